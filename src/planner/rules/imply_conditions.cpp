#include "planner/rules/condition_order.h"
#include "planner/rules/rule.h"

/// What an OR over several relations says of each of them becomes a further condition, which can be
/// asked before they are joined:
///   (p.size = 1 AND l.mode = 'a') OR (p.size = 2 AND l.mode = 'b')   has   p.size = 1 OR p.size = 2
/// Not what may fail, which would come before what guards it:
///   SELECT * FROM t, u WHERE (u.ok AND 1 / t.a = 1) OR (u.ok AND t.a = 2)
namespace aerolith {
namespace {

using RelationColumns = std::vector<std::set<ColumnId>>;

void add_joined_relations(const LogicalOp& op, RelationColumns& relations) {
    if (op.kind != LogicalKind::kJoin && op.kind != LogicalKind::kFilter) {
        const std::vector<ColumnId> ids = output_columns(op);
        relations.emplace_back(ids.begin(), ids.end());
        return;
    }
    for (const LogicalPtr& child : op.children) add_joined_relations(*child, relations);
}

bool is_only_of(const Expr& condition, const std::set<ColumnId>& relation) {
    std::set<ColumnId> read;
    collect_columns(condition, read);
    return !read.empty() && std::ranges::includes(relation, read);
}

/// Null: some arm says nothing of it.
ExprPtr implied_for(const Expr& condition, const std::set<ColumnId>& relation) {
    std::vector<std::vector<ExprPtr>> arms = split_disjunction(condition);
    for (std::vector<ExprPtr>& arm : arms) {
        std::erase_if(arm, [&](const ExprPtr& part) {
            return !is_only_of(*part, relation) || !is_harmless(*part);
        });
        if (arm.empty()) return nullptr;
    }
    return disjunction(std::move(arms));
}

void add_implied(const LogicalOp& op, std::vector<ExprPtr>& conditions) {
    RelationColumns relations;
    for (std::size_t i = 0, given = conditions.size(); i < given; ++i) {
        const Expr& condition = *conditions[i];
        if (condition.kind != ExprKind::kOr) continue;
        if (relations.empty()) add_joined_relations(op, relations);
        for (const std::set<ColumnId>& relation : relations) {
            if (relations.size() == 1 || is_only_of(condition, relation)) break;
            if (ExprPtr implied = implied_for(condition, relation))
                split_conjunction(std::move(implied), conditions);
        }
    }
}

}  // namespace

void imply_conditions(LogicalPtr& root, RuleContext& context) {
    for (LogicalPtr& child : root->children) imply_conditions(child, context);
    if (root->kind == LogicalKind::kFilter)
        add_implied(*root, static_cast<LogicalFilter&>(*root).conditions);
    if (root->kind == LogicalKind::kJoin &&
        static_cast<LogicalJoin&>(*root).join != JoinKind::kFull)
        add_implied(*root, static_cast<LogicalJoin&>(*root).conditions);
}

}  // namespace aerolith
