#include "planner/bind/views/simple_view.h"

#include "catalog/foreign_tables.h"
#include "catalog/system_columns.h"
#include "catalog/tree_codec.h"
#include "planner/bind/collations.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/bind/from/relations.h"
#include "planner/bind/query/plain_select.h"
#include "planner/bind/stored/stored_trees.h"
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
    if (query.from[0]->as<ast::RelationRef>().has_system_time())
        return "containing FOR SYSTEM_TIME";
    return query.from[0]->as<ast::RelationRef>().sample ? "containing TABLESAMPLE" : "";
}

/// Binds expressions of a simple view's query over a row of its base relation.
class BaseRow {
  public:
    BaseRow(const SimpleView& view, BindContext& context)
        : view_(view),
          context_(context),
          inside_(context, *view.tree),
          scope_(context.new_scope()) {}

    Status open(const std::vector<ScanColumn>& row) {
        const auto& from = view_.query().from[0]->as<ast::RelationRef>();
        ScopeTable& entry = scope_.tables.emplace_back();
        entry.alias = from.alias.name.empty() ? from.name.name : from.alias.name;
        entry.source = view_.base->oid;
        entry.system = &system;
        for (const ScanColumn& column : row) {
            context_.reserve_columns(column.id + 1);
            if (column.number > 0)
                entry.columns.push_back({column.name, column.id, column.type, 0});
        }
        collations_.learn(*view_.base, row);
        context_.uses.note_collations_of(*view_.base);
        return name_last_table(context_, view_.base.get(), from, scope_);
    }
    Result<std::vector<ProjectItem>> targets(ast::List<ast::Target> list) {
        std::vector<ProjectItem> items =
            TRY(bind_target_list(context_, list, scope_, ExprPlace::kSelect));
        for (ProjectItem& item : items) TRY(collations_.apply(item.expr));
        return items;
    }
    Result<ExprPtr> where() {
        return bind_in_row_scope(context_, *view_.query().where, scope_, collations_,
                                 ExprPlace::kWhere);
    }
    /// Returns whether a subquery contains an aggregate that belongs to the view's own query.
    bool has_inner_aggregates() const { return !scope_.inner_aggregates.empty(); }
    bool reads_system_column(const Expr& expr) const {
        std::set<ColumnId> read = columns_read_by(expr);
        return std::ranges::any_of(system,
                                   [&](const ScanColumn& c) { return read.contains(c.id); });
    }

    std::vector<ScanColumn> system;  ///< the system columns referenced so far

  private:
    const SimpleView& view_;
    BindContext& context_;
    const InsideTree inside_;
    Scope& scope_;
    Collations collations_{context_};
};

std::string_view obstacle_in_values(const std::vector<ProjectItem>& values,
                                    bool has_inner_aggregates) {
    const auto any_has = [&](ExprKind kind) {
        return std::ranges::any_of(
            values, [&](const ProjectItem& item) { return contains_kind(*item.expr, kind); });
    };
    return has_inner_aggregates || any_has(ExprKind::kAggregate) ? "that return aggregate functions"
           : any_has(ExprKind::kWindow)                          ? "that return window functions"
           : any_has(ExprKind::kSetFunction) ? "that return set-returning functions"
                                             : "";
}

/// Sets the sources of the view's columns, or its obstacle.
Status examine_columns(SimpleView& view, BindContext& context) {
    BaseRow row(view, context);
    TRY(row.open(numbered_row(*view.base)));
    std::vector<ProjectItem> values = TRY(row.targets(view.query().targets));
    for (const ProjectItem& item : values) {
        const bool is_column = item.expr->kind == ExprKind::kColumn;
        const bool is_system = is_column && row.reads_system_column(*item.expr);
        view.sources.push_back(
            static_cast<std::int16_t>(is_column && !is_system ? item.expr->column() : 0));
        if (is_system) view.system_columns.insert(static_cast<std::int16_t>(view.sources.size()));
    }
    for (const ast::SortItem& item : view.query().order_by) {
        // A bare name may refer to an output column.
        if (item.expr->is<ast::ColumnRef>()) continue;
        const ast::Target key{item.expr};
        std::ranges::move(TRY(row.targets({&key, 1})), std::back_inserter(values));
    }
    view.obstacle = obstacle_in_values(values, row.has_inner_aggregates());
    return {};
}

}  // namespace

Result<SimpleView> SimpleView::of(const RelationDescriptor& descriptor,
                                  BindEnvironment environment) {
    TRY(check_stack_depth());  // CREATE OR REPLACE VIEW can create a cycle of views
    SimpleView view{.tree = descriptor.query,
                    .statement = TRY(decode_statement(descriptor.query->nodes))};
    view.obstacle = obstacle_in_clauses(view.query());
    if (!view.obstacle.empty()) return view;
    environment.purpose = BindPurpose::kDescribe;
    ParameterTypes none;
    BindContext context(environment, none);
    const InsideTree inside(context, *view.tree);
    view.base =
        TRY(context.names.find_relation(view.query().from[0]->as<ast::RelationRef>().name, true));
    if (!view.base || (view.base->kind != RelationKind::kTable &&
                       view.base->kind != RelationKind::kView && !view.base->server))
        return SimpleView{kNotOneRelation};
    if (!view.query().windows.empty()) return SimpleView{"that return window functions"};
    TRY(examine_columns(view, context));
    return view;
}

Result<ExprPtr> SimpleView::bind_where(const std::vector<ScanColumn>& row,
                                       BindContext& context) const {
    BaseRow base_row(*this, context);
    TRY(base_row.open(row));
    ExprPtr condition = TRY(base_row.where());
    if (!base_row.system.empty()) return system_column_through_view();
    return condition;
}

Result<std::vector<ExprPtr>> SimpleView::bind_columns(const std::vector<ScanColumn>& row,
                                                      BindContext& context) const {
    BaseRow base_row(*this, context);
    TRY(base_row.open(row));
    std::vector<ExprPtr> values;
    for (ProjectItem& item : TRY(base_row.targets(query().targets)))
        values.push_back(base_row.reads_system_column(*item.expr) ? nullptr : std::move(item.expr));
    return values;
}

Error system_column_through_view() {
    return not_supported("reading system columns when modifying a table through a view");
}

Oid view_access_role(const RelationDescriptor& view) {
    const std::string_view as_invoker = view.option("security_invoker");
    if (as_invoker.empty()) return view.owner;
    std::string unused;
    return type_info(type_oid::kBool).parse(as_invoker, -1, {}, unused).value().as<bool>()
               ? kInvalidOid
               : view.owner;
}

Result<std::uint8_t> updatable_events(const RelationDescriptor& relation, std::int16_t column,
                                      bool by_triggers, const BindEnvironment& environment) {
    using Event = TriggerDescriptor;
    if (relation.kind == RelationKind::kTable ||
        (relation.server &&
         check_foreign_change(relation, Event::kUpdate, environment.catalog).ok()))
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
            TRY(updatable_events(*view.base, source, by_triggers, environment));
        events |= source ? below : below & Event::kDelete;
    }
    return events;
}

bool is_updatable(const RelationDescriptor& relation, std::int16_t column,
                  const BindEnvironment& environment) {
    const Result<std::uint8_t> events = updatable_events(relation, column, false, environment);
    return events.ok() && (*events & TriggerDescriptor::kUpdate) &&
           (*events & TriggerDescriptor::kDelete);
}

bool is_insertable(const RelationDescriptor& relation, const BindEnvironment& environment) {
    const Result<std::uint8_t> events = updatable_events(relation, 0, false, environment);
    return events.ok() && (*events & TriggerDescriptor::kInsert);
}

}  // namespace aerolith
