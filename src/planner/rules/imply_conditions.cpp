#include "planner/logical/equalities.h"
#include "planner/rules/condition_order.h"
#include "planner/rules/rule.h"

/// Derives from an OR over several relations a condition on each single relation, which can be applied before the join:
///   (p.size = 1 AND l.mode = 'a') OR (p.size = 2 AND l.mode = 'b')   implies   p.size = 1 OR p.size = 2
/// Conjuncts that may fail are not used, because they would be evaluated before their guards:
///   SELECT * FROM t, u WHERE (u.ok AND 1 / t.a = 1) OR (u.ok AND t.a = 2)
/// Values that joined columns must both equal are compared with each other before any table is read:
///   t.a = u.a AND t.a = 1 AND u.a = $1   implies   1 = $1
/// A value is passed on to a joined column of a hashed key prefix, so that the scan reads one shard:
///   tenant.id = bill.tenant AND tenant.id = 7   implies   bill.tenant = 7
namespace aerolith {
namespace {

using RelationColumns = std::vector<std::set<ColumnId>>;

void add_joined_relations(const LogicalOp& op, RelationColumns& relations) {
    if (op.kind != LogicalKind::kJoin && op.kind != LogicalKind::kFilter)
        return relations.push_back(output_column_set(op));
    for (const LogicalPtr& child : op.children) add_joined_relations(*child, relations);
}

/// Returns the condition that an OR implies for `relation`, or null if some arm does not restrict it.
ExprPtr implied_for(const Expr& condition, const std::set<ColumnId>& relation) {
    std::vector<std::vector<ExprPtr>> arms = split_disjunction(condition);
    for (std::vector<ExprPtr>& arm : arms) {
        std::erase_if(arm, [&](const ExprPtr& part) {
            return !reads_only(*part, relation) || !is_harmless(*part);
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
            if (relations.size() == 1 || reads_only(condition, relation)) break;
            if (ExprPtr implied = implied_for(condition, relation))
                split_conjunction(std::move(implied), conditions);
        }
    }
}

/// Collects the equalities that hold for every row of a filter or an inner join.
void collect_equalities(const LogicalOp& op, std::vector<const Expr*>& equalities) {
    const auto* join = op.try_as<LogicalJoin>();
    if (join ? join->join != JoinKind::kInner : op.kind != LogicalKind::kFilter) return;
    for (const ExprPtr& condition : join ? join->conditions : op.as<LogicalFilter>().conditions)
        if (is_transitive_equality(*condition)) equalities.push_back(condition.get());
    for (const LogicalPtr& child : op.children) collect_equalities(*child, equalities);
}

/// Collects the hashed columns of the joined tables that have the option `hash_columns`.
void collect_hashed_prefixes(const LogicalOp& op, std::set<ColumnId>& columns) {
    if (op.kind == LogicalKind::kJoin || op.kind == LogicalKind::kFilter)
        for (const LogicalPtr& child : op.children) collect_hashed_prefixes(*child, columns);
    if (op.kind != LogicalKind::kScan) return;
    const auto& scan = op.as<LogicalScan>();
    if (!scan.table->sharding.is_hashed() || scan.table->sharding.hash_columns == 0) return;
    for (const ScanColumn& column : scan.columns)
        if (std::ranges::count(scan.table->hashed_columns(), column.number) > 0)
            columns.insert(column.id);
}

/// Returns the operand without the cast to text that a comparison adds to a varchar column.
const Expr* without_text_cast(const Expr& operand) {
    if (operand.kind != ExprKind::kRelabel || operand.type.oid != type_oid::kText) return &operand;
    const Expr& inner = *operand.children[0];
    return inner.kind == ExprKind::kColumn && inner.type.oid == type_oid::kVarchar ? &inner
                                                                                   : &operand;
}

void add_value_tests(LogicalFilter& filter) {
    std::vector<const Expr*> equalities;
    collect_equalities(filter, equalities);
    std::set<ColumnId> hashed;
    collect_hashed_prefixes(filter, hashed);
    if (equalities.size() < 3 && hashed.empty()) return;
    std::map<ColumnId, ColumnId> parents;  // a union-find forest of the columns that are equal
    const auto root_of = [&](ColumnId id) {
        while (parents.contains(id)) id = parents[id];
        return id;
    };
    std::vector<std::pair<ColumnId, const Expr*>> values;
    for (const Expr* equality : equalities) {
        const Expr *left = without_text_cast(*equality->children[0]),
                   *right = without_text_cast(*equality->children[1]);
        if (left->kind != ExprKind::kColumn) std::swap(left, right);
        if (left->kind != ExprKind::kColumn) continue;
        if (right->is_constant() || right->kind == ExprKind::kParameter) {
            values.emplace_back(left->column(), right);
            hashed.erase(left->column());
        } else if (right->kind == ExprKind::kColumn) {
            const ColumnId one = root_of(left->column()), other = root_of(right->column());
            if (one != other) parents[one] = other;
        }
    }
    std::map<ColumnId, const Expr*> first_values;
    for (const auto& [column, value] : values) {
        const Expr* first = first_values.try_emplace(root_of(column), value).first->second;
        if (ExprPtr test = make_equality_test(*first, *value))
            filter.conditions.push_back(std::move(test));
    }
    for (const Expr* equality : equalities) {
        for (const ExprPtr& side : equality->children) {
            const Expr* column = without_text_cast(*side);
            if (column->kind != ExprKind::kColumn || hashed.erase(column->column()) == 0) continue;
            const Expr* value = first_values[root_of(column->column())];
            if (ExprPtr test = value ? make_equality_test(*side, *value) : nullptr)
                filter.conditions.push_back(std::move(test));
        }
    }
}

}  // namespace

void imply_conditions(LogicalPtr& root, RuleContext& context) {
    for (LogicalPtr& child : root->children) imply_conditions(child, context);
    if (root->kind == LogicalKind::kFilter)
        add_implied(*root, root->as<LogicalFilter>().conditions);
    if (root->kind == LogicalKind::kFilter && root->child().kind == LogicalKind::kJoin)
        add_value_tests(root->as<LogicalFilter>());
    if (root->kind == LogicalKind::kJoin && root->as<LogicalJoin>().join != JoinKind::kFull)
        add_implied(*root, root->as<LogicalJoin>().conditions);
}

}  // namespace aerolith
