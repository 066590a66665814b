#include "planner/rules/correlation.h"

namespace aerolith {

bool pull_correlated(LogicalPtr& plan, std::vector<ExprPtr>& out) {
    if (free_columns(*plan).empty()) return true;
    LogicalPtr copy = plan->clone();
    std::vector<ExprPtr> pulled;
    LogicalPtr* at = &copy;
    // Target expressions of EXISTS do not matter; those of IN are referenced by the join condition.
    while ((*at)->kind == LogicalKind::kProject) at = &(*at)->children.front();
    if ((*at)->kind != LogicalKind::kFilter) return false;
    auto& filter = static_cast<LogicalFilter&>(**at);
    if (!free_columns(filter.child()).empty()) return false;
    const std::set<ColumnId> own = output_column_set(filter.child());
    std::vector<ExprPtr> kept;
    std::set<ColumnId> needed;
    for (ExprPtr& condition : filter.conditions) {
        std::set<ColumnId> read = columns_read_by(*condition);
        bool correlated = !std::ranges::includes(own, read);
        if (correlated) {
            const bool has_subquery = contains_kind(*condition, ExprKind::kSubquery);
            if (has_subquery && is_volatile(*condition)) return false;
            for (ColumnId id : read) {
                if (!own.contains(id)) continue;
                if (has_subquery) return false;
                needed.insert(id);
            }
        }
        (correlated ? pulled : kept).push_back(std::move(condition));
    }
    filter.conditions = std::move(kept);
    // Projections above must let the columns of the pulled conditions through.
    for (LogicalPtr* above = &copy; above != at; above = &(*above)->children.front()) {
        auto& project = static_cast<LogicalProject&>(**above);
        const std::set<ColumnId> made = output_column_set(project);
        for (ColumnId id : needed) {
            if (made.contains(id)) continue;
            Type type;
            for (const ExprPtr& condition : pulled) {
                walk(*condition, [&](const Expr& node) {
                    if (node.kind == ExprKind::kColumn && node.column() == id) type = node.type;
                });
            }
            project.items.push_back({{id, "", type}, make_column(id, type)});
        }
    }
    if (!free_columns(*copy).empty()) return false;
    plan = std::move(copy);
    for (ExprPtr& condition : pulled) out.push_back(std::move(condition));
    return true;
}

}  // namespace aerolith
