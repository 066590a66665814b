#include "common/scoped_value.h"
#include "executor/context.h"
#include "executor/expression/slices.h"
#include "executor/modifying_cte.h"
#include "executor/operators/modify.h"
#include "executor/operators/operators.h"
#include "executor/rows/key_columns.h"
#include "executor/rows/row_locker.h"
#include "planner/nodes/scan.h"

namespace aerolith {
namespace {

/// While the result lives, the scan in `input` locks its rows in the request that fetches them; see
/// Transaction::lock_if_unchanged(). Does nothing unless `input` passes on every row that the scan reads by its key.
/// REQUIRES: the caller locks all rows of `input` in `mode`, if that is set.
ScopedValue<LockOnRead> lock_on_read(const PhysicalNode& input, std::optional<RowLockMode> mode,
                                     ExecContext& context) {
    if (input.kind == PlanKind::kProject) return lock_on_read(input.child(), mode, context);
    const auto* scan =
        input.kind == PlanKind::kScan ? static_cast<const PhysicalScan*>(&input) : nullptr;
    // A row that a condition rejects must stay unlocked, and a trigger must not find later rows locked.
    if (!scan || !mode || scan->by_ctid || !scan->filter.empty() ||
        !scan->table->triggers.empty() || context.statement.in_turn)
        return {context.worker.lock_on_read, LockOnRead()};
    return {context.worker.lock_on_read, LockOnRead{scan, *mode}};
}

class UpdateOperator final : public Operator, ModifyBase {
  public:
    UpdateOperator(const PhysicalUpdate& node, ExecContext& context)
        : ModifyBase(node, context),
          node_(node),
          child_(make_operator_tree(node.child(), context)),
          locker_(node.mark, node.recheck, RowLocker::For::kUpdate, context),
          keys_(*node.table, node.row) {
        for (const auto& [position, value] : node.assignments) {
            if (keys_.add(position) && volatility_of(*value) != Volatility::kVolatile)
                predictable_.push_back(assignments_.size());
            assignments_.push_back(make_evaluator(*value, context));
        }
        set_assigned(node.assignments, keys_);
    }

    Status run(PushTarget& target) override {
        PacedSink sink(pace_, [&](Chunk& chunk) -> Status {
            TRY(locker_.lock(chunk, may_repeat_rows(node_.child()), strengths_for(chunk)));
            if (!triggers_.fires_before(Change::kUpdate)) return update(chunk, target);
            for (std::size_t row = TRY(update_batched(chunk, target)); row < chunk.size; ++row) {
                TRY(context_.eval.check_interrupts());
                TRY(update_one(row_at(chunk, row), target));
            }
            return {};
        });
        // An update that may change a key must not hold a weaker lock while it waits, which could cause a deadlock.
        const auto locking = lock_on_read(node_.child(),
                                          node_.mark.strength == RowLockStrength::kUpdate
                                              ? std::nullopt
                                              : std::optional(RowLockMode::kNoKeyUpdate),
                                          context_);
        return run_between(Change::kUpdate, *child_, sink);
    }

  private:
    Result<Chunk> assigned(const Chunk& chunk, Chunk rows) {
        for (std::size_t i = 0; i < assignments_.size(); ++i)
            rows.columns[node_.assignments[i].first] = TRY(assignments_[i]->evaluate(chunk));
        return rows;
    }

    /// A subquery of an assignment can run a data-changing WITH query after the rows were locked.
    Status drop_written_by_cte(Chunk& chunk, Chunk& old_rows, Chunk& new_rows) {
        const auto kept = std::make_shared<Selection>();
        const VectorView keys = chunk.columns[node_.mark.row_key_slot].view();
        for (std::uint32_t row = 0; row < chunk.size; ++row)
            if (!TRY(locker_.written_by_cte(keys.get<std::string_view>(row)))) kept->push_back(row);
        if (kept->size() < chunk.size)
            for (Chunk* rows : {&chunk, &old_rows, &new_rows}) rows->select(kept);
        return {};
    }

    Status update(Chunk& chunk, PushTarget& target) {
        if (chunk.size == 0) return {};
        Chunk old_rows = old_rows_of(chunk, node_.mark, node_.row);
        Chunk new_rows = TRY(assigned(chunk, old_rows));
        if (has_modifying_cte(context_.statement))
            TRY(drop_written_by_cte(chunk, old_rows, new_rows));
        if (chunk.size == 0) return {};
        if (!router_ || TRY(checks_.belong(new_rows)))
            return check_and_write(chunk, old_rows, new_rows, target);
        for (std::size_t row = 0; row < chunk.size; ++row) {
            TRY(context_.eval.check_interrupts());
            TRY(admit_and_write(row_at(chunk, row), row_at(old_rows, row), row_at(new_rows, row),
                                target));
        }
        return {};
    }

    Status update_one(const Chunk& one, PushTarget& target) {
        const Chunk old_row = old_rows_of(one, node_.mark, node_.row);
        return admit_and_write(one, old_row, TRY(assigned(one, old_row)), target);
    }

    Status admit_and_write(const Chunk& one, const Chunk& old_row, Chunk new_row,
                           PushTarget& target) {
        const auto key = one.columns[node_.mark.row_key_slot].at(0).as<std::string_view>();
        if (!TRY(admit_update(key, old_row, new_row, &one, target))) return {};
        return write(one, old_row, new_row, target);
    }

    /// Updates the leading rows whose BEFORE triggers can run in a batch, and returns their number.
    Result<std::size_t> update_batched(const Chunk& chunk, PushTarget& target) {
        if (router_ || !triggers_.may_batch(chunk.size)) return std::size_t{0};
        const Chunk old_rows = old_rows_of(chunk, node_.mark, node_.row);
        Result<Chunk> proposed = assigned(chunk, old_rows);
        if (!proposed.ok()) return std::size_t{0};  // the row-by-row path raises the error
        clear_generated(*proposed);
        const Chunk rows = triggers_.before_rows_batched(Change::kUpdate, &old_rows, *proposed);
        if (rows.size > 0)
            TRY(check_and_write(rows_between(chunk, 0, rows.size),
                                rows_between(old_rows, 0, rows.size), rows, target));
        return rows.size;
    }

    Status check_and_write(const Chunk& chunk, const Chunk& old_rows, Chunk new_rows,
                           PushTarget& target) {
        TRY(checks_.check(RowCheck::Kind::kPolicyOfOldRow, Change::kUpdate, old_rows));
        TRY(check_rows(Change::kUpdate, new_rows));
        const VectorView keys = chunk.columns[node_.mark.row_key_slot].view();
        for (std::size_t row = 0; row < chunk.size; ++row)
            TRY(check_not_self_modified(keys.get<std::string_view>(row), command_, "updated"));
        return write(chunk, old_rows, new_rows, target);
    }

    Status write(const Chunk& chunk, const Chunk& old_rows, const Chunk& new_rows,
                 PushTarget& target) {
        const Vector& keys = chunk.columns[node_.mark.row_key_slot];
        prelock_index_entries(old_rows, new_rows, keys);
        for (std::size_t row = 0; row < chunk.size; ++row)
            TRY(update_row(keys.at(row).as<std::string_view>(), old_rows, new_rows, row, keys_));
        TRY(note(Change::kUpdate, &old_rows, &new_rows));
        return push_returning(new_rows, &chunk, target);
    }

    /// Returns the lock strength for each row, or an empty span to use the mark's. An update that assigns a key column
    /// without changing its value takes the weaker lock. This is judged from the snapshot's rows, before locking.
    std::span<const RowLockStrength> strengths_for(const Chunk& chunk) {
        if (node_.mark.strength != RowLockStrength::kUpdate) return {};
        Chunk old_rows = old_rows_of(chunk, node_.mark, node_.row);
        Chunk new_rows = old_rows;
        for (std::size_t i : predictable_) {
            Result<Vector> values = assignments_[i]->evaluate(chunk);
            if (!values.ok()) return {};  // the locked versions may not fail
            new_rows.columns[node_.assignments[i].first] = std::move(*values);
        }
        strengths_.assign(chunk.size, RowLockStrength::kNoKeyUpdate);
        for (std::size_t row = 0; row < chunk.size; ++row) {
            if (keys_.differ(old_rows, new_rows, row)) strengths_[row] = RowLockStrength::kUpdate;
        }
        return strengths_;
    }

    const PhysicalUpdate& node_;
    OperatorPtr child_;
    RowLocker locker_;
    std::vector<EvaluatorPtr> assignments_;
    KeyColumns keys_;
    std::vector<std::size_t> predictable_;  // non-volatile assignments to key columns
    std::vector<RowLockStrength> strengths_;
};

class DeleteOperator final : public Operator, ModifyBase {
  public:
    DeleteOperator(const PhysicalDelete& node, ExecContext& context)
        : ModifyBase(node, context),
          node_(node),
          child_(make_operator_tree(node.child(), context)),
          locker_(node.mark, node.recheck, RowLocker::For::kDelete, context) {}

    Status run(PushTarget& target) override {
        CallbackSink sink([&](Chunk& chunk) -> Status {
            TRY(locker_.lock(chunk, may_repeat_rows(node_.child())));
            if (!triggers_.fires_before(Change::kDelete)) return erase(chunk, target);
            for (std::size_t row = 0; row < chunk.size; ++row)
                TRY(erase(row_at(chunk, row), target));
            return {};
        });
        const auto locking = lock_on_read(node_.child(), RowLockMode::kUpdate, context_);
        return run_between(Change::kDelete, *child_, sink);
    }

  private:
    Status erase(const Chunk& chunk, PushTarget& target) {
        if (chunk.size == 0) return {};
        Chunk old_rows = old_rows_of(chunk, node_.mark, node_.row);
        const Vector& keys = chunk.columns[node_.mark.row_key_slot];
        auto key = [&](std::size_t row) { return keys.at(row).as<std::string_view>(); };
        // If a BEFORE trigger can skip a row, the chunk has only that row.
        if (!TRY(admit_change(Change::kDelete, key(0), command_, old_rows, nullptr))) return {};
        for (std::size_t row = 0; row < chunk.size; ++row) {
            if (row > 0) TRY(check_not_self_modified(key(row), command_, "deleted"));
            TRY(erase_row(key(row), old_rows, row));
        }
        TRY(note(Change::kDelete, &old_rows, nullptr));
        return push_returning(old_rows, &chunk, target);
    }

    const PhysicalDelete& node_;
    OperatorPtr child_;
    RowLocker locker_;
};

class LockRowsOperator final : public Operator {
  public:
    LockRowsOperator(const PhysicalLockRows& node, ExecContext& context)
        : node_(node), context_(context), child_(make_operator_tree(node.child(), context)) {
        for (const PhysicalRowMark& mark : node.marks)
            lockers_.push_back(
                std::make_unique<RowLocker>(mark, node.recheck, RowLocker::For::kSelect, context));
    }

    Status run(PushTarget& target) override {
        CallbackTarget transform([&](const Chunk& chunk) -> Result<bool> {
            // Lock only as many rows as are needed: a LIMIT above must not leave rows locked that it does not
            // return.
            for (std::size_t row = 0; row < chunk.size;) {
                const std::size_t end =
                    row + std::min<std::uint64_t>(target.wanted(), chunk.size - row);
                const bool all = end - row == chunk.size;
                Chunk some = all ? chunk : rows_between(chunk, row, end);
                for (auto& locker : lockers_) TRY(locker->lock(some, false));
                if (some.size > 0 && !TRY(target.push(some))) return false;
                row = end;
            }
            return true;
        });
        const bool locks_all = target.wanted() == UINT64_MAX && node_.marks.size() == 1 &&
                               node_.marks[0].strength > RowLockStrength::kKeyShare;
        const auto locking = lock_on_read(
            node_.child(),
            locks_all ? std::optional(lock_mode(node_.marks[0].strength)) : std::nullopt, context_);
        return child_->run(transform);
    }

  private:
    const PhysicalLockRows& node_;
    ExecContext& context_;
    OperatorPtr child_;
    std::vector<std::unique_ptr<RowLocker>> lockers_;
};

}  // namespace

OperatorPtr make_update(const PhysicalUpdate& node, ExecContext& context) {
    return std::make_unique<UpdateOperator>(node, context);
}
OperatorPtr make_delete(const PhysicalDelete& node, ExecContext& context) {
    return std::make_unique<DeleteOperator>(node, context);
}
OperatorPtr make_lock_rows(const PhysicalLockRows& node, ExecContext& context) {
    return std::make_unique<LockRowsOperator>(node, context);
}

}  // namespace aerolith
