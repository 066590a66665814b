#include "features/property_graphs/element_rows.h"

#include "planner/bind/resolve.h"
#include "planner/logical/make.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr std::string_view kGraphConstruct = "GRAPH_TABLE";

ExprPtr table_number(std::size_t table) {
    return make_constant(Value::int4(static_cast<std::int32_t>(table)));
}

Result<std::vector<ExprPtr>> pairwise_equal(BindContext& context, std::vector<ExprPtr> left,
                                            std::vector<ExprPtr> right) {
    for (std::size_t i = 0; i < left.size(); ++i)
        left[i] =
            TRY(make_operator("=", std::move(left[i]), std::move(right[i]), context.coercer, -1));
    return left;
}

/// Unlike IS NOT DISTINCT FROM, an equality of arrays can be the key of a hash join.
Result<ExprPtr> equal_or_both_null(BindContext& context, ExprPtr left, ExprPtr right) {
    const Oid type = TRY(context.coercer.common_type(
        std::array<const Expr*, 2>{left.get(), right.get()}, kGraphConstruct));
    const Type array{type_info(type).is_array() ? type : type_info(type).array};
    for (ExprPtr* side : {&left, &right})
        *side = make_expr(ExprKind::kArray, array,
                          expr_list(TRY(context.coercer.coerce_to_common(std::move(*side), type,
                                                                         kGraphConstruct))));
    return make_operator("=", std::move(left), std::move(right), context.coercer, -1);
}

/// Builds the UNION ALL of element tables, one table after the other.
class ElementUnion {
  public:
    enum Role : std::uint8_t { kOwn, kLeft, kRight, kProperty };

    ElementUnion(BindContext& context, const GraphSchema& graph,
                 std::span<const OutputColumn> properties)
        : context_(context), graph_(graph), properties_(properties) {}

    /// Starts the rows of a table. The other methods add to them.
    Status add_table(std::size_t table, bool needs_identity) {
        const GraphElement& element = graph_.elements[table];
        Arm& arm = arms_.emplace_back(Arm{TRY(ElementScan::open(context_, *element.syntax))});
        for (std::size_t i = 0; i < properties_.size(); ++i)
            if (const ast::Target* property = element.find_property(properties_[i].name))
                arm.values[{kProperty, {kInvalidOid, i}}] =
                    TRY(arm.scan.property(context_, *property));
        if (!needs_identity) return {};
        if (element.key.empty())
            return error(SqlState::kObjectNotInPrerequisiteState, "edge table \"{}\" has no key",
                         element.syntax->alias)
                .detail("A repeated edge variable must tell edges apart.")
                .hint("Give the edge table a KEY in the definition of the graph.");
        add_identity(kOwn, table, TRY(arm.scan.columns(context_, element.syntax->key)));
        return {};
    }

    Status add_endpoints(const EdgeUse& use) {
        const GraphElement& edge = graph_.elements[use.table];
        std::vector<ExprPtr> source = TRY(vertex_key(edge.syntax->source, edge.source));
        std::vector<ExprPtr> destination =
            TRY(vertex_key(edge.syntax->destination, edge.destination));
        if (use.skips_loops) {
            ExprPtr is_loop = conjunction(
                TRY(pairwise_equal(context_, clone_all(source), clone_all(destination))));
            LogicalPtr& plan = arms_.back().scan.plan;
            plan = filter_by(std::move(plan), make_predicate(ExprKind::kNot, std::move(is_loop)));
        }
        add_identity(use.is_reversed ? kRight : kLeft, edge.source, std::move(source));
        add_identity(use.is_reversed ? kLeft : kRight, edge.destination, std::move(destination));
        return {};
    }

    Result<ElementRows> finish() {
        if (arms_.empty())
            arms_.push_back({{filter_above(std::make_unique<LogicalEmpty>(),
                                           expr_list(make_constant(Value::boolean(false))))}});
        const std::map<Field, OutputColumn> columns = TRY(choose_columns());
        auto all = std::make_unique<LogicalSetOperation>();
        all->all = true;
        for (const auto& [field, column] : columns) {
            all->columns.push_back(column);
            if (field.first == kProperty) continue;
            ElementIdentity& identity = identities_[field.first];
            (field.second == kTableSlot ? identity.table : identity.key[field.second]) = column;
        }
        for (Arm& arm : arms_) {
            std::vector<ProjectItem> items;
            for (const auto& [field, column] : columns) {
                ExprPtr value = std::move(arm.values[field]);
                if (!value) value = make_constant(Value::null(column.type));
                items.push_back({arms_.size() == 1 ? column : context_.new_output("", column.type),
                                 TRY(context_.coercer.coerce_to_common(
                                     std::move(value), column.type.oid, kGraphConstruct))});
            }
            all->children.push_back(project_above(std::move(arm.scan.plan), std::move(items)));
            all->inputs.push_back(output_columns(*all->children.back()));
        }
        LogicalPtr plan = std::move(all);
        if (arms_.size() == 1) plan = LogicalPtr(std::move(plan->children[0]));
        return ElementRows{std::move(plan), identities_[kOwn], identities_[kLeft],
                           identities_[kRight]};
    }

  private:
    /// An output column. The slot of a property has its position.
    using Field = std::pair<Role, KeySlot>;
    static inline const KeySlot kTableSlot;
    struct Arm {
        ElementScan scan;
        std::map<Field, ExprPtr> values = {};
    };

    void add_identity(Role role, std::size_t table, std::vector<ExprPtr> key) {
        identities_[role].tables.insert(table);
        arms_.back().values[{role, kTableSlot}] = table_number(table);
        const std::vector<KeySlot>& slots = graph_.elements[table].key;
        for (std::size_t i = 0; i < slots.size(); ++i)
            arms_.back().values[{role, slots[i]}] = std::move(key[i]);
    }

    /// Returns the key of the vertex that the edge references. If it references other columns, that needs a join.
    Result<std::vector<ExprPtr>> vertex_key(const ast::GraphEndpoint& endpoint, std::size_t table) {
        ElementScan& edge = arms_.back().scan;
        const ast::GraphElementTable& vertex = *graph_.elements[table].syntax;
        std::vector<ExprPtr> referencing = TRY(edge.columns(context_, endpoint.columns)), key;
        if (std::ranges::is_permutation(vertex.key, endpoint.referenced, {}, &ast::Identifier::name,
                                        &ast::Identifier::name)) {
            for (const ast::Identifier& column : vertex.key) {
                const auto found =
                    std::ranges::find(endpoint.referenced, column.name, &ast::Identifier::name);
                key.push_back(referencing.begin()[found - endpoint.referenced.begin()]->clone());
            }
            return key;
        }
        ElementScan other = TRY(ElementScan::open(context_, vertex));
        key = TRY(other.columns(context_, vertex.key));
        std::vector<ExprPtr> referenced = TRY(other.columns(context_, endpoint.referenced));
        std::vector<ExprPtr> conditions =
            TRY(pairwise_equal(context_, std::move(referencing), std::move(referenced)));
        edge.plan = make_join(JoinKind::kInner, std::move(edge.plan), std::move(other.plan),
                              std::move(conditions));
        return key;
    }

    Result<std::map<Field, OutputColumn>> choose_columns() {
        std::map<Field, OutputColumn> columns;
        for (std::size_t i = 0; i < properties_.size(); ++i)
            columns[{kProperty, {kInvalidOid, i}}] = properties_[i];
        std::map<Field, std::vector<const Expr*>> given;
        for (const Arm& arm : arms_)
            for (const auto& [field, value] : arm.values)
                if (field.first != kProperty) given[field].push_back(value.get());
        for (const auto& [field, values] : given)
            columns[field] = context_.new_output(
                "key", {TRY(context_.coercer.common_type(values, kGraphConstruct))});
        return columns;
    }

    BindContext& context_;
    const GraphSchema& graph_;
    const std::span<const OutputColumn> properties_;
    std::vector<Arm> arms_;
    ElementIdentity identities_[kProperty];
};

}  // namespace

ElementIdentity ElementIdentity::create(BindContext& context, const GraphSchema& graph,
                                        const ElementTables& tables) {
    ElementIdentity identity{tables, context.new_output("element_table", {type_oid::kInt4})};
    for (const std::size_t table : tables)
        for (const KeySlot& slot : graph.elements[table].key)
            identity.key.emplace(slot, context.new_output("key", {slot.type}));
    return identity;
}

std::vector<OutputColumn> ElementIdentity::columns() const {
    std::vector<OutputColumn> all;
    if (tables.size() != 1) all.push_back(table);
    for (const auto& [slot, column] : key) all.push_back(column);
    return all;
}

std::vector<ExprPtr> ElementIdentity::values_for(const ElementIdentity& wider) const {
    std::vector<ExprPtr> values;
    if (wider.tables.size() != 1) values.push_back(table_value());
    for (const auto& [slot, column] : wider.key)
        values.push_back(key.contains(slot) ? make_column(key.at(slot))
                                            : make_constant(Value::null(column.type)));
    return values;
}

ExprPtr ElementIdentity::table_value() const {
    if (tables.size() > 1) return make_column(table);
    return table_number(tables.empty() ? 0 : *tables.begin());
}

Result<std::vector<ExprPtr>> same_element(BindContext& context, const GraphSchema& graph,
                                          const ElementIdentity& one,
                                          const ElementIdentity& other) {
    std::size_t common = 0;
    std::map<KeySlot, std::size_t> users;
    for (const std::size_t table : one.tables) {
        if (!other.tables.contains(table)) continue;
        ++common;
        for (const KeySlot& slot : graph.elements[table].key) ++users[slot];
    }
    if (common == 0) return expr_list(make_constant(Value::boolean(false)));
    std::vector<ExprPtr> conditions;
    if (one.tables.size() > 1 || other.tables.size() > 1)
        conditions.push_back(make_comparison("=", one.table_value(), other.table_value()));
    for (const auto& [slot, count] : users) {
        ExprPtr left = make_column(one.key.at(slot)), right = make_column(other.key.at(slot));
        conditions.push_back(
            TRY(count == common
                    ? make_operator("=", std::move(left), std::move(right), context.coercer, -1)
                    : equal_or_both_null(context, std::move(left), std::move(right))));
    }
    return conditions;
}

Result<ElementRows> vertex_rows(BindContext& context, const GraphSchema& graph,
                                const ElementTables& tables,
                                std::span<const OutputColumn> properties) {
    ElementUnion rows(context, graph, properties);
    for (const std::size_t table : tables) TRY(rows.add_table(table, true));
    return rows.finish();
}

Result<ElementRows> edge_rows(BindContext& context, const GraphSchema& graph,
                              std::span<const EdgeUse> uses,
                              std::span<const OutputColumn> properties, bool needs_identity) {
    ElementUnion rows(context, graph, properties);
    for (const EdgeUse& use : uses) {
        TRY(rows.add_table(use.table, needs_identity));
        TRY(rows.add_endpoints(use));
    }
    return rows.finish();
}

ExprPtr subquery_of(BindContext& context, SubqueryKind kind, Type type, LogicalPtr rows,
                    ExprPtr value) {
    const OutputColumn column = context.new_output("", value->type);
    auto project = make_above<LogicalProject>(std::move(rows));
    project->items.push_back({column, std::move(value)});
    return make_expr(ExprKind::kSubquery, type, {}, -1,
                     SubqueryCall{kind, std::move(project), {column.id}});
}

}  // namespace aerolith
