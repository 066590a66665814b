#include "catalog/cold_rows.h"
#include "catalog/descriptor_codec.h"
#include "catalog/system_columns.h"
#include "planner/logical/make.h"
#include "planner/rules/foreign/remote_query.h"
#include "planner/rules/foreign/ship.h"

namespace aerolith {
namespace {

using ScanConditions = std::vector<const Expr*>;

LogicalPtr cold_scan_call(const LogicalScan& scan, const ScanConditions& conditions,
                          RuleContext& context) {
    auto rows = std::make_unique<LogicalSetFunction>();
    rows->alias = scan.table->name;
    SetFunctionItem& call = rows->items.emplace_back();
    call.function = &cold_scan_routine().set;
    call.is_defined = true;
    call.arguments.push_back(make_constant(
        Value::of<std::string_view>({type_oid::kBytea}, encode_descriptor(*scan.table))));
    for (const Expr* condition : conditions) add_file_bound(*condition, scan, call.arguments);
    std::vector<ProjectItem> items;
    for (const ScanColumn& column : scan.columns) {
        // A cold row has no ctid, so the scan reports an error for it.
        const bool is_stored = column.number > 0 || column.number == kCtidColumn;
        if (is_stored)
            call.columns.push_back(context.new_column(
                column.type, column.number > 0 ? scan.table->column(column.number).name : "ctid"));
        items.push_back({{column.id, column.name, column.type},
                         is_stored ? make_column(call.columns.back())
                                   : make_constant(foreign_system_value(column, scan.table->oid))});
    }
    if (call.columns.empty()) call.columns.push_back(context.new_column({type_oid::kText}));
    return project_above(std::move(rows), std::move(items));
}

/// Uses only conditions that cannot reveal a row that row security hides.
LogicalPtr cold_probe(const LogicalScan& scan, const ScanConditions& conditions) {
    std::vector<ExprPtr> kept, unused;
    for (const Expr* condition : conditions)
        if (!contains_kind(*condition, ExprKind::kSubquery) && !is_volatile(*condition) &&
            (reads_no_columns(*condition) || add_file_bound(*condition, scan, unused)))
            kept.push_back(condition->clone());
    LogicalPtr rows = scan.clone();
    std::erase_if(rows->as<LogicalScan>().columns,
                  [](const ScanColumn& column) { return column.number <= 0; });
    if (!kept.empty()) rows = filter_above(std::move(rows), std::move(kept));
    return project_above(std::move(rows), {});
}

/// `conditions` hold for the rows of `plan` that the statement uses.
void replace_cold_scans(LogicalPtr& plan, ScanConditions conditions, RuleContext& context) {
    if (const auto* scan = plan->try_as<LogicalScan>(); scan && is_cold(*scan->table)) {
        if (std::ranges::count(scan->columns, kRowKeyColumn, &ScanColumn::number) > 0)
            context.cold_writes.emplace_back(scan->table->oid, cold_probe(*scan, conditions));
        else
            plan = cold_scan_call(*scan, conditions, context);
        return;
    }
    if ((plan->kind == LogicalKind::kInsert || plan->kind == LogicalKind::kMerge) &&
        is_cold(*plan->as<LogicalModify>().table))
        context.cold_writes.emplace_back(plan->as<LogicalModify>().table->oid, nullptr);
    if (const auto* filter = plan->try_as<LogicalFilter>())
        std::ranges::copy(condition_list(filter->conditions), std::back_inserter(conditions));
    else if (plan->kind == LogicalKind::kProject)
        std::erase_if(conditions,
                      [](const Expr* condition) { return !reads_no_columns(*condition); });
    else
        conditions.clear();
    for (LogicalPtr& child : plan->children) replace_cold_scans(child, conditions, context);
}

}  // namespace

void read_cold_partitions(LogicalPtr& root, RuleContext& context) {
    if (context.has_cold_tables) replace_cold_scans(root, {}, context);
}

}  // namespace aerolith
