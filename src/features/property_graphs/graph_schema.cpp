#include "features/property_graphs/graph_schema.h"

#include "catalog/property_graph.h"
#include "features/property_graphs/from_items.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/from/relations.h"
#include "planner/bind/query/locking.h"
#include "planner/bind/query/sort_items.h"
#include "planner/bind/resolve.h"
#include "runtime/stack_depth.h"

namespace aerolith {
namespace {

Error invalid_element(const ast::GraphElementTable& element, std::string_view problem) {
    return error(SqlState::kInvalidObjectDefinition, "element table \"{}\" {}", element.alias,
                 problem)
        .at(element.table.location);
}

/// Binds and validates all element tables of a definition.
class GraphDefinitionBinder {
  public:
    explicit GraphDefinitionBinder(BindContext& context) : context_(context) {}

    Status bind(const ast::PropertyGraph& graph) {
        for (const ast::GraphElementTable& element : graph.elements) {
            if (!by_alias_.emplace(element.alias, elements.size()).second)
                return error(SqlState::kDuplicateAlias,
                             "element table name \"{}\" specified more than once", element.alias)
                    .hint("Give one of the tables an alias with AS.")
                    .at(element.table.location);
            elements.push_back({&element});
            const ScopeTable& table =
                scans_.emplace_back(TRY(ElementScan::open(context_, element))).scope->tables.back();
            TableRecord& part = parts.emplace_back();
            part.alias = element.alias;
            part.relation = table.source;
            for (const ScopeColumn& column : table.columns)
                part.columns.push_back({column.id, column.unaliased_name()});
        }
        for (std::size_t at = 0; at < elements.size(); ++at) {
            GraphElement& element = elements[at];
            TRY(bind_key(at));
            if (element.syntax->is_edge) {
                element.source = TRY(bind_endpoint(at, element.syntax->source));
                element.destination = TRY(bind_endpoint(at, element.syntax->destination));
            }
            TRY(bind_labels(at));
        }
        return {};
    }

    std::vector<GraphElement> elements;
    std::vector<TableRecord> parts;

  private:
    /// Resolves the operators by which queries compare keys, so that the graph's symbol table has them.
    Status resolve_equalities(const Expr& one, const Expr& other) {
        for (const Expr* left : {&one, &other})
            for (const Expr* right : {&one, &other})
                TRY(make_operator("=", left->clone(), right->clone(), context_.coercer,
                                  one.location));
        return {};
    }

    std::string collation_of(const TableRecord& table, ColumnId id) const {
        const RelationPtr relation = context_.environment.catalog.relation(table.relation);
        const auto column = std::ranges::find(table.columns, id, &TableRecord::Column::id);
        if (!relation || column == table.columns.end()) return {};
        return relation->find_column(column->name)->collation;
    }

    Status bind_key(std::size_t at) {
        const ast::GraphElementTable& element = *elements[at].syntax;
        if (element.key.empty() && !element.is_edge)
            return invalid_element(element, "has no key")
                .hint("Write KEY (columns), or give the table a primary key.");
        for (ExprPtr& column : TRY(scans_[at].columns(context_, element.key))) {
            TRY(check_comparable_type(column->type.oid, column->location));
            TRY(resolve_equalities(*column, *column));
            std::vector<KeySlot>& key = elements[at].key;
            const auto position = std::ranges::count(key, column->type.oid, &KeySlot::type);
            key.push_back({column->type.oid, static_cast<std::size_t>(position),
                           collation_of(parts[at], column->column())});
            parts[at].values.push_back(std::move(column));
        }
        return {};
    }

    /// Returns the position of the vertex table.
    Result<std::size_t> bind_endpoint(std::size_t at, const ast::GraphEndpoint& endpoint) {
        const ast::GraphElementTable& edge = *elements[at].syntax;
        const auto vertex = by_alias_.find(endpoint.vertex.name);
        if (vertex == by_alias_.end() || elements[vertex->second].syntax->is_edge)
            return error(SqlState::kUndefinedObject, "property graph has no vertex table \"{}\"",
                         endpoint.vertex.name)
                .at(endpoint.vertex.location);
        if (endpoint.columns.empty() || endpoint.columns.size() != endpoint.referenced.size())
            return invalid_element(edge, "must list as many referencing as referenced columns");
        std::vector<ExprPtr> own = TRY(scans_[at].columns(context_, endpoint.columns));
        std::vector<ExprPtr> referenced =
            TRY(scans_[vertex->second].columns(context_, endpoint.referenced));
        for (std::size_t i = 0; i < own.size(); ++i)
            TRY(resolve_equalities(*own[i], *referenced[i]));
        std::ranges::move(own, std::back_inserter(parts[at].values));
        std::ranges::move(referenced, std::back_inserter(parts[at].values));
        return vertex->second;
    }

    Status bind_labels(std::size_t at) {
        const ast::GraphElementTable& element = *elements[at].syntax;
        std::set<std::string_view> labels;
        std::map<std::string_view, const Expr*> known;
        for (const ast::GraphLabel& label : element.labels) {
            if (label.name.empty() || label.has_all_columns)
                return invalid_element(element, "must list its labels and properties")
                    .hint("Use CREATE PROPERTY GRAPH, which supplies the defaults.");
            if (!labels.insert(label.name).second)
                return invalid_element(element, fmt::format("has label \"{}\" twice", label.name));
            std::set<std::string_view> names;
            for (const ast::Target& property : label.properties) {
                if (property.alias.empty())
                    return invalid_element(element, "has a property without a name")
                        .hint("Write AS and a name after an expression that is not a column.");
                const Expr& value =
                    *parts[at].values.emplace_back(TRY(scans_[at].property(context_, property)));
                const auto [first, is_new] = known.emplace(property.alias, &value);
                if (!names.insert(property.alias).second ||
                    (!is_new && !same_expr(*first->second, value)))
                    return invalid_element(
                        element, fmt::format("defines property \"{}\" twice", property.alias));
                if (is_new) elements[at].properties.emplace_back(&property, value.type);
            }
        }
        return {};
    }

    BindContext& context_;
    std::vector<ElementScan> scans_;
    std::map<std::string_view, std::size_t> by_alias_;
};

}  // namespace

const ast::Target* GraphElement::find_property(std::string_view name) const {
    for (const auto& [property, type] : properties)
        if (property->alias == name) return property;
    return nullptr;
}

Status VariableProperty::check_usable() const {
    if (!has_conflict) return {};
    return error(SqlState::kDatatypeMismatch,
                 "property \"{}\" has types that cannot be matched in different element tables",
                 column.name)
        .hint("Give the variable a label, or cast the property in the definition of the graph.");
}

Result<GraphSchema> GraphSchema::open(BindContext& context, const ast::RelationName& name,
                                      const ast::TableRef& item, const Scope& scope) {
    if (const auto locks = locks_on(from_item_alias(item), scope); !locks.empty())
        return not_lockable(locks.front(), "a property graph")
            .hint("Join the element table, and lock its rows with OF.");
    GraphSchema graph;
    graph.view = TRY(context.names.find_relation(name));
    graph.definition = TRY(decode_property_graph(*graph.view));
    if (!graph.definition) TRY(require_property_graph(*graph.view));
    if (!context.recorder.is_on()) TRY(check_views_allowed(context, *graph.view));
    context.uses.use_table(graph.view, TableAccess::kRead);
    context.uses.access(graph.view->oid).needed |= privilege::kSelect;

    // A context of its own keeps the tables that the pattern cannot match out of the statement.
    BindEnvironment environment = context.environment;
    environment.partitions = nullptr;
    environment.literals = nullptr;
    ParameterTypes no_parameters({}, false);
    BindContext inspection(environment, no_parameters);
    inspection.keep_written_form();
    const InsideTree inside(inspection, *graph.view->query);
    GraphDefinitionBinder binder(inspection);
    TRY(binder.bind(*graph.definition));
    graph.elements = std::move(binder.elements);
    return graph;
}

Result<ElementTables> GraphSchema::matching(const ast::LabelExpr* labels, bool is_edge) const {
    using enum ast::LabelExpr::Kind;
    static const ast::LabelExpr kAny{kWildcard};
    const ast::LabelExpr& label = labels ? *labels : kAny;
    TRY(check_stack_depth());
    std::vector<std::size_t> satisfied(elements.size());  // the number of operands, for each table
    for (const ast::LabelExpr* operand : label.operands)
        for (const std::size_t table : TRY(matching(operand, is_edge))) ++satisfied[table];
    ElementTables tables;
    for (std::size_t at = 0; at < elements.size(); ++at) {
        const ast::GraphElementTable& element = *elements[at].syntax;
        const bool matches = label.kind == kName  ? std::ranges::count(element.labels, label.name,
                                                                       &ast::GraphLabel::name) > 0
                             : label.kind == kNot ? satisfied[at] == 0
                             : label.kind == kOr  ? satisfied[at] > 0
                                                  : satisfied[at] == label.operands.size();
        if (matches && element.is_edge == is_edge) tables.insert(at);
    }
    if (label.kind == kName && tables.empty())
        return error(SqlState::kUndefinedObject, "property graph \"{}\" has no {} label \"{}\"",
                     view->name, is_edge ? "edge" : "vertex", label.name)
            .at(label.location);
    return tables;
}

std::vector<VariableProperty> GraphSchema::new_properties(BindContext& context,
                                                          const ElementTables& tables) const {
    std::vector<VariableProperty> all;
    std::map<std::string_view, std::size_t> positions;
    for (const std::size_t table : tables) {
        for (const auto& [property, type] : elements[table].properties) {
            const auto [position, is_new] = positions.emplace(property->alias, all.size());
            if (is_new) all.push_back({context.new_output(property->alias, type)});
            VariableProperty& known = all[position->second];
            if (known.column.type == type) continue;
            const Expr one(ExprKind::kColumn, known.column.type), other(ExprKind::kColumn, type);
            const Result<Oid> common = context.coercer.common_type(std::array{&one, &other}, "");
            if (common.ok()) known.column.type = {*common};
            known.has_conflict |= !common.ok();
        }
    }
    return all;
}

Result<ElementScan> ElementScan::open(BindContext& context, const ast::GraphElementTable& element) {
    ast::RelationRef table;
    table.name = element.table;
    table.alias.name = element.alias;
    Scope& scope = context.new_scope();
    const InsideDefinition inside(context);
    return ElementScan{TRY(bind_relation_ref(context, table, scope)), &scope};
}

Result<std::vector<ExprPtr>> ElementScan::columns(BindContext& context,
                                                  ast::List<ast::Identifier> names) const {
    std::vector<ExprPtr> found;
    for (const auto& [name, location] : names) {
        found.push_back(TRY(scope->find_column(name, location)).expr);
        if (!found.back())
            return error(SqlState::kUndefinedColumn,
                         "column \"{}\" of element table \"{}\" does not exist", name,
                         scope->tables.back().alias)
                .at(location);
        context.note_columns(*found.back());
    }
    return found;
}

Result<ExprPtr> ElementScan::property(BindContext& context, const ast::Target& property) const {
    return context.coercer.resolve_unknown(
        TRY(bind_expr(context, *property.expr, *scope, ExprPlace::kGraphProperty)));
}

Result<LogicalPtr> bind_graph_definition(BindContext& context, const ast::TableRef& ref,
                                         Scope& scope) {
    if (context.uses.is_executable())
        return Error(SqlState::kWrongObjectType, "cannot read a property graph as a table")
            .hint("Use GRAPH_TABLE (graph MATCH pattern COLUMNS (...)).");
    GraphDefinitionBinder binder(context);
    TRY(binder.bind(ref.as<ast::PropertyGraph>()));
    TableRecord written;
    written.parts = std::move(binder.parts);
    return add_from_item(context, ref, std::make_unique<LogicalEmpty>(), {}, std::move(written),
                         scope);
}

}  // namespace aerolith
