#include "planner/bind/views/simple_view.h"

#include "catalog/system_columns.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/table_exprs.h"
#include "runtime/stack_depth.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr std::string_view kNotOneRelation = "that do not select from a single table or view";

std::string_view obstacle_in_clauses(const ast::SelectStatement& query) {
    if (query.distinct || !query.distinct_on.empty()) return "containing DISTINCT";
    if (!query.group_by.empty()) return "containing GROUP BY";
    if (query.having) return "containing HAVING";
    if (query.set_operation != ast::SetOperation::kNone)
        return "containing UNION, INTERSECT, or EXCEPT";
    if (query.with) return "containing WITH";
    if (query.limit || query.offset) return "containing LIMIT or OFFSET";
    if (query.from.size() != 1 || !query.from[0]->is<ast::RelationRef>()) return kNotOneRelation;
    return query.from[0]->as<ast::RelationRef>().sample ? "containing TABLESAMPLE" : "";
}

Result<std::string_view> obstacle_in_values(const SimpleView& view, BindContext& context) {
    std::vector<ScanColumn> row;
    for (const ColumnDescriptor& column : view.base->columns)
        row.push_back({column.number, static_cast<ColumnId>(column.number),
                       view.aliased.column(column.number).name, column.type});
    for (const SystemColumn& column : kSystemColumns)
        row.push_back({column.number,
                       static_cast<ColumnId>(row.size() + 1),
                       std::string(column.name),
                       {column.type}});
    context.reserve_columns(static_cast<ColumnId>(row.size() + 1));
    std::erase_if(row, [&](const ScanColumn& column) {
        return column.number > 0 ? view.base->column(column.number).dropped
                                 : view.aliased.find_column(column.name) != nullptr;
    });
    std::vector<const ast::Expr*> values;
    for (const ast::Target& target : view.query().targets) values.push_back(target.expr);
    for (const ast::SortItem& item : view.query().order_by) values.push_back(item.expr);
    if (!view.query().windows.empty()) return std::string_view("that return window functions");
    bool has_windows = false, has_sets = false;
    for (const ast::Expr* syntax : values) {
        const ExprPtr value =
            TRY(bind_table_expression(context, *syntax, &view.aliased, row, ExprPlace::kSelect));
        if (contains_kind(*value, ExprKind::kAggregate))
            return std::string_view("that return aggregate functions");
        has_windows |= contains_kind(*value, ExprKind::kWindow);
        has_sets |= contains_kind(*value, ExprKind::kSetFunction);
    }
    return std::string_view(has_windows ? "that return window functions"
                            : has_sets  ? "that return set-returning functions"
                                        : "");
}

}  // namespace

Result<SimpleView> SimpleView::of(const RelationDescriptor& descriptor,
                                  BindEnvironment environment) {
    TRY(check_stack_depth());  // views may have been replaced so that they read each other
    SimpleView view{.statement = TRY(Parser().parse(descriptor.view_sql)).front()};
    view.obstacle = obstacle_in_clauses(view.query());
    if (!view.obstacle.empty()) return view;
    environment.role = kBootstrapRole;
    environment.purpose = BindPurpose::kDescribe;
    ParameterTypes none;
    BindContext context(environment, none);
    const auto& from = view.query().from[0]->as<ast::RelationRef>();
    view.base = TRY(context.names.find_relation(from.name, true));
    if (!view.base ||
        (view.base->kind != RelationKind::kTable && view.base->kind != RelationKind::kView))
        return SimpleView{kNotOneRelation};
    view.aliased.name = from.alias.name.empty() ? from.name.name : from.alias.name;
    view.aliased.columns = view.base->columns;
    auto alias = from.alias.columns.begin();
    for (ColumnDescriptor& column : view.aliased.columns)
        if (!column.dropped && alias != from.alias.columns.end()) column.name = alias++->name;
    for (const ast::Target& target : view.query().targets) {
        const auto* name = target.expr->try_as<ast::ColumnRef>();
        const ColumnDescriptor* column =
            name && !name->star ? view.aliased.find_column(name->parts.back()) : nullptr;
        view.sources.push_back(column ? column->number : std::int16_t{0});
    }
    view.obstacle = TRY(obstacle_in_values(view, context));
    return view;
}

Result<ExprPtr> SimpleView::bind(const ast::Expr& expr, std::vector<ScanColumn> row,
                                 BindContext& context) const {
    std::erase_if(row, [&](const ScanColumn& column) {
        return column.number <= 0 || aliased.column(column.number).dropped;
    });
    for (ScanColumn& column : row) column.name = aliased.column(column.number).name;
    Result<ExprPtr> bound = bind_table_expression(context, expr, &aliased, row, ExprPlace::kSelect);
    if (!bound.ok() && bound.error().state() == SqlState::kUndefinedColumn)
        return not_supported("reading system columns in a change through a view");
    return bound;
}

Oid reader_of(const RelationDescriptor& view) {
    const std::string_view as_invoker = view.option("security_invoker");
    if (as_invoker.empty()) return view.owner;
    std::string unused;
    return type_info(type_oid::kBool).parse(as_invoker, -1, {}, unused).value().as<bool>()
               ? kInvalidOid
               : view.owner;
}

Result<std::uint8_t> possible_changes(const RelationDescriptor& relation, std::int16_t column,
                                      bool by_triggers, const BindEnvironment& environment) {
    using Event = TriggerDescriptor;
    if (relation.kind == RelationKind::kTable)
        return std::uint8_t{Event::kInsert | Event::kUpdate | Event::kDelete};
    std::uint8_t events = relation.replaced_by_rules();
    if (by_triggers) events |= relation.instead_of();
    if (relation.kind != RelationKind::kView) return events;
    const SimpleView view = TRY(SimpleView::of(relation, environment));
    if (!view.obstacle.empty()) return events;
    for (const ColumnDescriptor& each : relation.columns) {
        if ((column != 0 && each.number != column) ||
            (events & Event::kInsert && events & Event::kUpdate && events & Event::kDelete))
            continue;
        const std::int16_t source = view.source_of(each.number);
        const std::uint8_t below =
            TRY(possible_changes(*view.base, source, by_triggers, environment));
        events |= source ? below : below & Event::kDelete;
    }
    return events;
}

bool is_updatable(const RelationDescriptor& relation, std::int16_t column,
                  const BindEnvironment& environment) {
    const Result<std::uint8_t> events = possible_changes(relation, column, false, environment);
    return events.ok() && (*events & TriggerDescriptor::kUpdate);
}

}  // namespace aerolith
