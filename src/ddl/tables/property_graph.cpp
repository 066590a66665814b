// CREATE and ALTER PROPERTY GRAPH. Both make every default of the definition explicit, so that later changes of the
// tables' columns and constraints do not affect it, and store it as the view SELECT * FROM PROPERTY GRAPH (...).
// features/property_graphs validates it.
#include "catalog/property_graph.h"

#include "ddl/access/authorize.h"
#include "ddl/errors.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "planner/deparse/print_tree.h"

namespace aerolith {
namespace {

/// The element tables of a graph while a statement changes them. Owns the syntax nodes that it creates.
class GraphDraft {
  public:
    explicit GraphDraft(StatementContext& context) : context_(context) {}

    Status add_tables(ast::List<ast::GraphElementTable> added) {
        const std::size_t first = elements_.size();
        elements_.insert(elements_.end(), added.begin(), added.end());
        const std::span fresh = std::span(elements_).subspan(first);
        for (ast::GraphElementTable& element : fresh) {
            const RelationPtr table = TRY(table_of(element));
            for (const ConstraintDescriptor& constraint : table->constraints)
                if (constraint.kind == 'p' && element.key.empty())
                    element.key = names_of(*table, constraint.columns);
            element.labels = TRY(complete_labels(element, element.labels));
        }
        for (ast::GraphElementTable& element : fresh) {
            if (!element.is_edge) continue;
            TRY(complete_endpoint(element, element.source));
            TRY(complete_endpoint(element, element.destination));
        }
        return {};
    }

    Status alter(const ast::AlterPropertyGraphStatement& statement) {
        using Action = ast::AlterPropertyGraphStatement::Action;
        if (statement.action == Action::kAddTables) return add_tables(statement.elements);
        if (statement.action == Action::kDropTables) return drop_tables(statement);
        ast::GraphElementTable& element = *TRY(find(statement.element, statement.is_edge));
        std::vector<ast::GraphLabel> labels(element.labels.begin(), element.labels.end());
        const ast::List<ast::GraphLabel> given = TRY(complete_labels(element, statement.labels));
        const auto label = std::ranges::find(labels, statement.label, &ast::GraphLabel::name);
        if (statement.action == Action::kAddLabels) {
            labels.insert(labels.end(), given.begin(), given.end());
        } else if (label == labels.end()) {
            return error(SqlState::kUndefinedObject, "element table \"{}\" has no label \"{}\"",
                         element.alias, statement.label);
        } else if (statement.action != Action::kDropLabel) {
            TRY(change_properties(*label, given, statement.names));
        } else if (labels.erase(label); labels.empty()) {
            return error(SqlState::kInvalidObjectDefinition,
                         "cannot drop the last label of element table \"{}\"", element.alias)
                .hint("Add another label first, or drop the element table.");
        }
        element.labels = keep(std::move(labels));
        return {};
    }

    /// Creates or replaces the view that `view` names.
    Status store(ast::CreateViewStatement view) {
        ast::PropertyGraph graph;
        graph.elements = elements_;
        const ast::TableRef* const from = &graph;
        ast::ColumnRef star;
        star.star = true;
        const ast::Target all{&star};
        ast::SelectStatement query;
        query.targets = {&all, 1};
        query.from = {&from, 1};
        view.query = &query;
        TRY(execute_create_view(view, context_));
        return {};
    }

  private:
    template <class T>
    ast::List<T> keep(std::vector<T> items) {
        const auto owned = std::make_shared<const std::vector<T>>(std::move(items));
        kept_.push_back(owned);
        return *owned;
    }

    Result<RelationPtr> table_of(const ast::GraphElementTable& element) {
        RelationPtr table = TRY(find_relation(element.table, context_));
        if (table->sequence) return wrong_object_type(table->name, "table or view");
        kept_.push_back(table);
        return table;
    }

    ast::List<ast::Identifier> names_of(const RelationDescriptor& table,
                                        const std::vector<std::int16_t>& columns) {
        std::vector<ast::Identifier> names;
        for (const std::int16_t number : columns) names.push_back({table.column(number).name});
        return keep(std::move(names));
    }

    Result<ast::GraphElementTable*> find(std::string_view alias, bool is_edge) {
        for (ast::GraphElementTable& element : elements_)
            if (element.alias == alias && element.is_edge == is_edge) return &element;
        return error(SqlState::kUndefinedObject, "property graph has no {} table \"{}\"",
                     is_edge ? "edge" : "vertex", alias);
    }

    Status complete_endpoint(const ast::GraphElementTable& edge, ast::GraphEndpoint& endpoint) {
        ast::GraphElementTable& vertex = *TRY(find(endpoint.vertex.name, false));
        if (endpoint.columns.empty()) {
            const RelationPtr from = TRY(table_of(edge)), to = TRY(table_of(vertex));
            const auto leads_there = [&](const ConstraintDescriptor& constraint) {
                return constraint.kind == 'f' && constraint.referenced_table == to->oid;
            };
            if (std::ranges::count_if(from->constraints, leads_there) != 1)
                return error(SqlState::kInvalidObjectDefinition,
                             "edge table \"{}\" does not have exactly one foreign key to \"{}\"",
                             edge.alias, vertex.alias)
                    .hint("Write KEY (columns) REFERENCES table (columns).")
                    .at(endpoint.vertex.location);
            const ConstraintDescriptor& key = *std::ranges::find_if(from->constraints, leads_there);
            endpoint.columns = names_of(*from, key.columns);
            endpoint.referenced = names_of(*to, key.referenced_columns);
        }
        if (endpoint.referenced.empty()) endpoint.referenced = vertex.key;
        if (vertex.key.empty()) vertex.key = endpoint.referenced;  // as in DuckPGQ
        return {};
    }

    Result<std::vector<ast::Target>> all_columns(const ast::GraphElementTable& element,
                                                 ast::List<ast::Identifier> excluded) {
        const RelationPtr table = TRY(table_of(element));
        for (const ast::Identifier& column : excluded) TRY(get_column(*table, column.name));
        std::vector<ast::Target> properties;
        for (const ColumnDescriptor& column : table->columns) {
            if (column.dropped || std::ranges::count(excluded, column.name, &ast::Identifier::name))
                continue;
            ast::ColumnRef reference;
            reference.parts = keep<std::string_view>({column.name});
            properties.push_back({keep<ast::ColumnRef>({reference}).data()});
        }
        return properties;
    }

    Result<ast::List<ast::GraphLabel>> complete_labels(const ast::GraphElementTable& element,
                                                       ast::List<ast::GraphLabel> given) {
        std::vector<ast::GraphLabel> labels;
        for (const ast::GraphLabel& label : given) {
            std::vector<ast::Target> properties(label.properties.begin(), label.properties.end());
            if (label.has_all_columns) properties = TRY(all_columns(element, label.excluded));
            for (ast::Target& property : properties)
                if (const auto* column = property.expr->try_as<ast::ColumnRef>();
                    column && !column->star && property.alias.empty())
                    property.alias = column->parts.back();
            labels.push_back({label.name.empty() ? element.alias : label.name,
                              keep(std::move(properties)), false});
        }
        return keep(std::move(labels));
    }

    Status change_properties(ast::GraphLabel& label, ast::List<ast::GraphLabel> added,
                             ast::List<ast::Identifier> dropped) {
        std::vector<ast::Target> properties(label.properties.begin(), label.properties.end());
        for (const ast::GraphLabel& list : added)
            properties.insert(properties.end(), list.properties.begin(), list.properties.end());
        for (const ast::Identifier& name : dropped)
            if (!std::erase_if(properties, [&](const auto& one) { return one.alias == name.name; }))
                return error(SqlState::kUndefinedObject, "label \"{}\" has no property \"{}\"",
                             label.name, name.name);
        label.properties = keep(std::move(properties));
        return {};
    }

    Status drop_tables(const ast::AlterPropertyGraphStatement& statement) {
        for (const ast::Identifier& dropped : statement.names) {
            TRY(find(dropped.name, statement.is_edge));
            const auto refers = [&](const ast::GraphElementTable& edge) {
                return edge.source.vertex.name == dropped.name ||
                       edge.destination.vertex.name == dropped.name;
            };
            if (const auto edge = std::ranges::find_if(elements_, refers);
                edge != elements_.end() && statement.behavior != ast::DropBehavior::kCascade)
                return error(SqlState::kDependentObjectsStillExist,
                             "cannot drop vertex table \"{}\" because edge table \"{}\" depends on "
                             "it",
                             dropped.name, edge->alias)
                    .hint("Use CASCADE to drop its edge tables too.");
            std::erase_if(elements_, [&](const ast::GraphElementTable& element) {
                return element.alias == dropped.name || refers(element);
            });
        }
        return {};
    }

    StatementContext& context_;
    std::vector<ast::GraphElementTable> elements_;
    std::vector<std::shared_ptr<const void>> kept_;
};

/// The stored tree has the names that the tables and columns had when it was created. Printing yields the current ones.
Status change_property_graph(const ast::AlterPropertyGraphStatement& statement,
                             const RelationDescriptor& graph, StatementContext& context) {
    const std::string text = TRY(print_tree(*graph.query, &graph,
                                            {.names = {context.catalog(), context.search_path()},
                                             .eval = context.eval(),
                                             .has_standard_formats = true}));
    const std::vector<RawStatement> parsed = TRY(Parser().parse(text));
    const ast::TableRef& item = *parsed.front().statement->as<ast::SelectStatement>().from[0];
    GraphDraft draft(context);
    TRY(draft.add_tables(item.as<ast::PropertyGraph>().elements));
    TRY(draft.alter(statement));
    const std::string schema = context.catalog().schema(graph.schema)->name;
    ast::CreateViewStatement view;
    view.view = {.schema = schema, .name = graph.name};
    view.replace = true;
    return draft.store(view);
}

}  // namespace

Result<std::string> execute_create_property_graph(
    const ast::CreatePropertyGraphStatement& statement, StatementContext& context) {
    const std::string tag = "CREATE PROPERTY GRAPH";
    if (statement.persistence == ast::Persistence::kUnlogged)
        return Error(SqlState::kSyntaxError,
                     "property graphs cannot be unlogged because they do not have storage");
    const Oid schema = TRY(creation_schema(statement.graph, statement.persistence, context));
    if (const RelationPtr existing =
            context.catalog().find_relation(schema, statement.graph.name)) {
        if (!statement.replace) {
            TRY(context.skip_or_fail(statement.if_not_exists,
                                     error(SqlState::kDuplicateTable,
                                           "relation \"{}\" already exists", existing->name)));
            return tag;
        }
        if (!TRY(decode_property_graph(*existing)))
            return wrong_object_type(existing->name, "property graph");
    }
    GraphDraft draft(context);
    TRY(draft.add_tables(statement.elements));
    ast::CreateViewStatement view;
    view.view = statement.graph;
    view.persistence = statement.persistence;
    view.replace = statement.replace;
    TRY(draft.store(view));
    return tag;
}

Result<std::string> execute_alter_property_graph(const ast::AlterPropertyGraphStatement& statement,
                                                 StatementContext& context) {
    const std::string tag = "ALTER PROPERTY GRAPH";
    RelationPtr graph;
    for (Oid locked = kInvalidOid;;) {
        graph = TRY(find_relation(statement.graph, context, statement.if_exists));
        if (!graph) {
            skip_notice("relation", statement.graph.name, context);
            return tag;
        }
        if (!TRY(decode_property_graph(*graph)))
            return wrong_object_type(graph->name, "property graph");
        TRY(require_owner(*graph, context));
        if (std::exchange(locked, graph->oid) == graph->oid) break;
        TRY(context.lock_latest(locked, RelationLockMode::kAccessExclusive));
    }
    if (Status changed = change_property_graph(statement, *graph, context); !changed.ok())
        return without_position(changed.take_error());
    return tag;
}

}  // namespace aerolith
