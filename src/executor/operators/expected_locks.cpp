#include "executor/operators/expected_locks.h"

#include "executor/foreign_keys/foreign_key_events.h"
#include "executor/operators/later_runs.h"
#include "executor/rows/table_writer.h"
#include "planner/physical/plan.h"

namespace aerolith {

/// Returns whether the rows come from VALUES, and `holds` is true for each of their expressions.
static bool holds_for_values(const PhysicalNode& source, bool (*holds)(const ExprPtr&)) {
    if (source.kind == PlanKind::kProject)
        return std::ranges::all_of(static_cast<const PhysicalProject&>(source).exprs, holds) &&
               holds_for_values(source.child(), holds);
    if (source.kind != PlanKind::kValues) return source.kind == PlanKind::kEmpty;
    return std::ranges::all_of(static_cast<const PhysicalValues&>(source).tuples,
                               [&](const auto& row) { return std::ranges::all_of(row, holds); });
}

static bool is_repeatable(const ExprPtr& expr) {
    return volatility_of(*expr) != Volatility::kVolatile &&
           !contains_kind(*expr, ExprKind::kSubquery);
}

static bool makes_fixed_calls(const ExprPtr& expr) {
    using enum ExprKind;
    const bool is_lazy =
        expr && (expr->kind == kCase || expr->kind == kCoalesce || expr->kind == kAnd ||
                 expr->kind == kOr || expr->kind == kSubquery);
    return !expr ||
           (is_lazy ? is_repeatable(expr) : std::ranges::all_of(expr->children, makes_fixed_calls));
}

bool has_fixed_calls(const PhysicalInsert& insert) {
    return std::ranges::all_of(insert.values, makes_fixed_calls) &&
           holds_for_values(insert.child(), makes_fixed_calls);
}

static bool never_waits(const ExprPtr& expr) {
    return !expr || (std::ranges::all_of(expr->children, never_waits) &&
                     (expr->kind != ExprKind::kFunction ||
                      !expr->call().function->signature.name.starts_with("pg_advisory")));
}

bool may_lock_ahead(const PhysicalInsert& insert) {
    // A role must not lock the key of a row that a policy rejects.
    return std::ranges::count(insert.checks, RowCheck::Kind::kPolicy, &RowCheck::kind) == 0 &&
           std::ranges::all_of(insert.values, never_waits) &&
           std::ranges::all_of(insert.returning, never_waits) &&
           holds_for_values(insert.child(), never_waits);
}

bool has_predictable_locks(const PhysicalInsert& insert) {
    if (insert.route || !may_lock_ahead(insert) ||
        insert.conflict != ConflictClause::Action::kNone || !insert.generated.empty() ||
        !has_fixed_calls(insert))
        return false;
    for (const ForeignKeyUse& use : insert.references)
        for (std::size_t i = 0; i < insert.row.size(); ++i)
            if (std::ranges::count(use.constraint().columns, insert.row[i]) > 0 &&
                !is_repeatable(insert.values[i]))
                return false;
    return insert.references.empty() || holds_for_values(insert.child(), is_repeatable);
}

Result<bool> add_expected_locks(const PhysicalInsert& insert, ExecContext& context,
                                std::vector<ExpectedLock>& locks) {
    const Chunk row = expected_rows(insert, {[](auto, auto&) {}, 0, 1}, context);
    if (row.size != 1) return false;
    auto keys = TableWriter(insert.table, context).expected_keys(row);
    auto referenced = TRY(ForeignKeyEventCollector(insert, context).referenced_rows(row, true));
    if (!keys || !referenced.is_complete) return false;
    for (std::string& key : *keys)
        locks.push_back({std::move(key), RowLockMode::kUpdate, ExpectedLock::Row::kAbsent});
    for (std::string& key : referenced.keys)
        locks.push_back({std::move(key), RowLockMode::kKeyShare, ExpectedLock::Row::kPresent});
    return true;
}

Result<bool> take_expected_locks(std::span<const ExpectedLock> locks, Transaction& transaction) {
    std::vector<Transaction::RowToLock> wanted;
    for (const ExpectedLock& lock : locks)
        if (!transaction.has_locked(lock.key, lock.mode)) wanted.push_back({lock.key, lock.mode});
    if (transaction.lock_ahead(wanted) < wanted.size()) return false;
    // An earlier statement may insert or delete the row, so only the first write of a key counts.
    std::set<std::string_view> seen;
    RowBuffer row;
    for (const ExpectedLock& lock : locks)
        if (lock.mode != RowLockMode::kKeyShare && seen.insert(lock.key).second &&
            TRY(transaction.latest(lock.key, row)).exists() !=
                (lock.row == ExpectedLock::Row::kPresent))
            return false;
    return true;
}

}  // namespace aerolith
