#include "planner/logical/make.h"
#include "planner/rules/rule.h"

/// Removes a WITH query that is never referenced, unless it modifies data. Inlines one that is referenced once, so that
/// filters and limits can reach it. A query is not inlined if it is declared MATERIALIZED, modifies data or calls a
/// volatile function. For example,
///   WITH x AS (SELECT random() AS r) SELECT (SELECT r FROM x) FROM t
/// must compute a single number.
namespace aerolith {
namespace {

void replace_reference(LogicalPtr& op, std::uint32_t cte, LogicalPtr& definition,
                       const std::vector<ColumnId>& columns) {
    if (op->kind == LogicalKind::kCteScan && op->as<LogicalCteScan>().cte == cte) {
        auto project = make_above<LogicalProject>(std::move(definition));
        const auto& scan = op->as<LogicalCteScan>();
        for (std::size_t i = 0; i < scan.columns.size(); ++i) {
            project->items.push_back(
                {scan.columns[i], make_column(columns[i], scan.columns[i].type)});
        }
        op = std::move(project);
        return;
    }
    for (LogicalPtr& child : op->children) replace_reference(child, cte, definition, columns);
}

/// A recursive query is inlined even if MATERIALIZED: nothing is pushed into it, and an endless one needs its reader's
/// LIMIT.
bool is_recursive(const LogicalOp& definition) {
    if (definition.kind == LogicalKind::kProject) return is_recursive(*definition.children[0]);
    return definition.kind == LogicalKind::kRecursive;
}

}  // namespace

void inline_ctes(LogicalPtr& op, RuleContext& context) {
    for (LogicalPtr& child : op->children) inline_ctes(child, context);
    if (op->kind != LogicalKind::kCte) return;
    auto& cte = op->as<LogicalCte>();
    std::size_t references = count_cte_references(cte.child(1), cte.cte);
    if (references == 0 && !changes_data(cte.child(0))) {
        op = LogicalPtr(std::move(cte.children[1]));
        return;
    }
    const bool stays = cte.materialized && !is_recursive(cte.child(0));
    if (stays || !is_repeatable(cte.child(0)) || references != 1) return;
    LogicalPtr definition = std::move(cte.children[0]), body = std::move(cte.children[1]);
    replace_reference(body, cte.cte, definition, cte.columns);
    op = std::move(body);
}

}  // namespace aerolith
