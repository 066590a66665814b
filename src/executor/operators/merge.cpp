#include "executor/expression/slices.h"
#include "executor/operators/modify.h"
#include "executor/operators/operators.h"
#include "executor/operators/partition_router.h"
#include "executor/rows/row_locker.h"
#include "executor/rows/seen_keys.h"

namespace aerolith {
namespace {

using Kind = MergeAction::Kind;

/// The sides of the join that have a row.
enum class MergeSides : std::uint8_t { kBoth, kSourceOnly, kTargetOnly };

/// One WHEN clause, with the rows of the current chunk that it applies to.
class WhenClause {
  public:
    WhenClause(const PhysicalMerge& node, const PhysicalMergeAction& action, ExecContext& context)
        : kind(action.kind),
          sides(action.by_source ? MergeSides::kTargetOnly
                : action.matched ? MergeSides::kBoth
                                 : MergeSides::kSourceOnly),
          condition(action.condition, context),
          keys(*node.table, node.row),
          action_(action) {
        for (const auto& [position, value] : action.values) {
            keys.add(position);
            values_.push_back(make_evaluator(*value, context));
        }
        for (const auto& [position, value] : node.generated) keys.add(position);
        // A BEFORE trigger can change any key.
        if (std::ranges::count(node.table->triggers, 'b', &TriggerDescriptor::timing) > 0)
            for (std::size_t position = 0; position < node.row.size(); ++position)
                keys.add(position);
    }

    bool changes_rows() const { return kind == Kind::kUpdate || kind == Kind::kDelete; }
    /// Evaluates the clause's assignments into `after`.
    Status evaluate(const Chunk& chosen) {
        after.size = chosen.size;
        after.columns.resize(std::max(after.columns.size(), values_.size()));
        for (std::size_t i = 0; i < values_.size(); ++i)
            after.columns[action_.values[i].first] = TRY(values_[i]->evaluate(chosen));
        return {};
    }

    const Kind kind;
    const MergeSides sides;
    const Predicate condition;
    KeyColumns keys;
    Selection rows;
    Chunk before, after;
    Vector row_keys;
    Chunk joined;             // for RETURNING: the child's columns and the name of the action
    std::size_t written = 0;  // how many of `rows` are done
    std::uint64_t total = 0;

  private:
    const PhysicalMergeAction& action_;
    std::vector<EvaluatorPtr> values_;
};

class MergeOperator final : public Operator, ModifyBase {
  public:
    MergeOperator(const PhysicalMerge& node, ExecContext& context)
        : ModifyBase(node, context),
          node_(node),
          child_(node.children.empty() ? nullptr : make_operator_tree(node.child(), context)),
          locker_(node.mark, node.recheck, RowLocker::For::kMerge, context) {
        for (const PhysicalMergeAction& action : node.actions)
            clauses_.push_back(std::make_unique<WhenClause>(node, action, context));
        for (const auto& member : node.members)
            members_.push_back(std::make_unique<MergeOperator>(*member, context));
        std::vector<std::int16_t> updated;
        for (const PhysicalMergeAction& action : node.actions)
            for (const auto& [position, value] : action.values)
                if (action.kind == Kind::kUpdate) updated.push_back(node.row[position]);
        set_updated(std::move(updated));
    }

    Status run(PushTarget& target) override {
        target_ = &target;
        for (const auto& member : members_) member->target_ = &target;
        PacedSink sink(pace_, [this](Chunk& part) -> Status {
            joined_ += part.size;
            TRY(pass_to_members(part));
            TRY(merge(part));
            return {};
        });
        TRY(run_merge_between(node_, *child_, sink));
        if (context_.worker.statistics) context_.note(node_, counts());
        return {};
    }

  private:
    /// Lets the descendant tables merge their rows. Leaves in `chunk` the rows that no descendant matches, or matches
    /// any longer.
    Status pass_to_members(Chunk& chunk) {
        if (members_.empty()) return {};
        std::vector<bool> is_done(chunk.size);
        for (const auto& member : members_) {
            auto rows = std::make_shared<Selection>();
            for (std::uint32_t row = 0; row < chunk.size; ++row)
                if (!chunk.columns[member->node_.mark.row_key_slot].is_null(row))
                    rows->push_back(row);
            if (rows->empty()) continue;
            Chunk own = chunk;
            own.select(rows);
            for (std::uint32_t row : *rows) is_done[row] = true;
            for (std::uint32_t at : TRY(member->merge(own))) is_done[(*rows)[at]] = false;
        }
        auto left = std::make_shared<Selection>();
        for (std::uint32_t row = 0; row < chunk.size; ++row)
            if (!is_done[row]) left->push_back(row);
        chunk.select(left);
        return {};
    }

    bool goes_row_by_row(Kind kind) const {
        return router_ || node_.has_returning || needs_system_columns() ||
               triggers_.fires_before(operation_of(kind));
    }

    /// Merges a chunk and returns the positions of the unmatched rows.
    Result<Selection> merge(Chunk& chunk) {
        TRY(context_.eval.check_interrupts());
        chosen_.assign(chunk.size, nullptr);
        const Vector seen = chunk.columns[node_.mark.row_key_slot];
        Selection matched, unmatched;
        for (std::uint32_t row = 0; row < chunk.size; ++row)
            (seen.is_null(row) ? unmatched : matched).push_back(row);
        const Selection sourceless = TRY(take_failing(has_source_, chunk, matched));
        TRY(choose(chunk, MergeSides::kBoth, std::move(matched)));
        TRY(choose(chunk, MergeSides::kTargetOnly, sourceless));
        const Selection separated = TRY(lock(chunk, unmatched));
        TRY(choose(chunk, MergeSides::kSourceOnly, unmatched));
        for (const auto& clause : clauses_) TRY(evaluate(chunk, *clause));
        TRY(write(chunk.size, seen));
        TRY(note_changes());
        if (separated.empty()) return unmatched;
        Chunk sources = select_rows(chunk, separated);
        sources.columns[node_.mark.row_key_slot] = Vector::constant(Value::null(seen.type()));
        TRY(merge(sources));
        unmatched.insert(unmatched.end(), separated.begin(), separated.end());
        return unmatched;
    }

    /// Removes the rows that do not satisfy `condition` from the ascending `rows`, and returns them.
    static Result<Selection> take_failing(const Predicate& condition, const Chunk& chunk,
                                          Selection& rows) {
        Selection passing, failing;
        if (condition.empty() || rows.empty()) return failing;
        const SelectionPtr meet = TRY(condition.matching(select_rows(chunk, rows)));
        for (std::uint32_t at : *meet) passing.push_back(rows[at]);
        std::ranges::set_difference(rows, passing, std::back_inserter(failing));
        rows = std::move(passing);
        return failing;
    }

    /// Assigns to each row the first clause whose condition it meets.
    Status choose(const Chunk& chunk, MergeSides sides, Selection rows) {
        for (const auto& clause : clauses_) {
            if (clause->sides != sides || rows.empty()) continue;
            const SelectionPtr meet = TRY(clause->condition.matching(select_rows(chunk, rows)));
            for (std::uint32_t at : *meet) chosen_[rows[at]] = clause.get();
            std::erase_if(rows, [this](std::uint32_t row) { return chosen_[row] != nullptr; });
        }
        return {};
    }

    /// Locks the rows to be changed. A concurrent update may select another clause, or leave the source row unmatched.
    /// Returns the rows whose two sides no longer match and may each have an action; only the target's is chosen.
    Result<Selection> lock(Chunk& chunk, Selection& unmatched) {
        Vector& keys = chunk.columns[node_.mark.row_key_slot];
        std::vector<RowLockStrength> strengths(chunk.size, RowLockStrength::kNoKeyUpdate);
        Vector wanted(keys.type(), keys.physical(), chunk.size);
        for (std::size_t row = 0; row < chunk.size; ++row) {
            if (!chosen_[row] || !chosen_[row]->changes_rows()) {
                wanted.set_null(row);
                continue;
            }
            if (TRY(changed_.contains(keys.at(row).as<std::string_view>()))) return merged_twice();
            wanted.set(row, keys.at(row));
            if (chosen_[row]->kind == Kind::kDelete) strengths[row] = RowLockStrength::kUpdate;
        }
        keys = std::move(wanted);
        const std::vector<RowLocker::Fate> fates = TRY(locker_.lock_all(chunk, false, strengths));
        Selection changed, sourceless;
        for (std::uint32_t row = 0; row < chunk.size; ++row) {
            if (fates[row] == RowLocker::Fate::kSame) continue;
            const bool is_gone = fates[row] == RowLocker::Fate::kGone;
            if (std::exchange(chosen_[row], nullptr)->sides == MergeSides::kBoth)
                (is_gone ? unmatched : changed).push_back(row);
            else if (!is_gone)
                sourceless.push_back(row);
        }
        Selection separated = TRY(take_failing(rejoin_, chunk, changed));
        TRY(choose(chunk, MergeSides::kBoth, std::move(changed)));
        TRY(choose(chunk, MergeSides::kTargetOnly, std::move(sourceless)));
        TRY(choose(chunk, MergeSides::kTargetOnly, separated));
        return separated;
    }

    Status evaluate(const Chunk& chunk, WhenClause& clause) {
        clause.rows.clear();
        clause.written = 0;
        for (std::uint32_t row = 0; row < chunk.size && clause.kind != Kind::kNothing; ++row) {
            if (chosen_[row] == &clause) clause.rows.push_back(row);
        }
        if (clause.rows.empty()) return {};
        const Chunk chosen = select_rows(chunk, clause.rows);
        if (node_.has_returning) {
            clause.joined = chosen;
            clause.joined.columns.push_back(
                Vector::constant(Value::text(clause.kind == Kind::kInsert   ? "INSERT"
                                             : clause.kind == Kind::kUpdate ? "UPDATE"
                                                                            : "DELETE")));
        }
        if (clause.changes_rows()) {
            clause.row_keys = chosen.columns[node_.mark.row_key_slot];
            clause.after = clause.before = old_rows_of(chosen, node_.mark, node_.row);
        }
        const Triggers::Operation operation = operation_of(clause.kind);
        const bool by_row = goes_row_by_row(clause.kind);
        if (clause.changes_rows() && !by_row)
            TRY(checks_.check(RowCheck::Kind::kPolicyOfOldRow, operation, clause.before));
        if (clause.kind == Kind::kDelete) return {};
        TRY(clause.evaluate(chosen));
        if (!by_row) TRY(check_rows(operation, clause.after));
        if (clause.kind == Kind::kUpdate)
            prelock_index_entries(clause.before, clause.after, clause.row_keys);
        return {};
    }

    /// Writes in row order, because a row may insert a key that an earlier row deleted.
    Status write(std::size_t rows, const Vector& seen) {
        for (std::size_t row = 0; row < rows;) {
            std::size_t end = row + 1;
            while (end < rows && chosen_[end] == chosen_[row]) ++end;
            if (chosen_[row] && chosen_[row]->kind != Kind::kNothing)
                TRY(write(*chosen_[row], end - row, seen));
            row = end;
        }
        return {};
    }

    Status write(WhenClause& clause, std::size_t count, const Vector& seen) {
        const std::size_t from = std::exchange(clause.written, clause.written + count);
        if (goes_row_by_row(clause.kind)) return write_one_by_one(clause, from, seen);
        if (clause.kind == Kind::kInsert)
            return writer_.insert(count == clause.rows.size()
                                      ? clause.after
                                      : rows_between(clause.after, from, clause.written));
        for (std::size_t at = from; at < clause.written; ++at) {
            if (!TRY(changed_.insert(seen.at(clause.rows[at]).as<std::string_view>())))
                return merged_twice();
            const auto key = clause.row_keys.at(at).as<std::string_view>();
            TRY(check_not_self_modified(key, command_, {}));
            if (clause.kind == Kind::kUpdate) {
                TRY(update_row(key, clause.before, clause.after, at, clause.keys));
            } else {
                // If the clause was chosen again after locking, the row has only the weaker lock.
                TRY(context_.transaction.lock_row(key, RowLockMode::kUpdate));
                TRY(erase_row(key, clause.before, at));
            }
        }
        return {};
    }

    /// For rows that BEFORE triggers, partition routing or RETURNING must see individually.
    Status write_one_by_one(WhenClause& clause, std::size_t from, const Vector& seen) {
        for (std::size_t at = from; at < clause.written; ++at) {
            const bool has_before = clause.kind != Kind::kInsert;
            if (has_before &&
                !TRY(changed_.insert(seen.at(clause.rows[at]).as<std::string_view>())))
                return merged_twice();
            Chunk before, after;
            if (has_before) before = row_at(clause.before, at);
            if (clause.kind != Kind::kDelete) after = row_at(clause.after, at);
            const Chunk joined = node_.has_returning ? row_at(clause.joined, at) : Chunk();
            const std::uint64_t affected = context_.statement.rows_affected;
            TRY(clause.kind == Kind::kInsert
                    ? insert_one(after, joined)
                    : change_one(clause, clause.row_keys.at(at).as<std::string_view>(), before,
                                 after, joined));
            clause.total += context_.statement.rows_affected - affected;
        }
        return {};
    }

    Status insert_one(Chunk& row, const Chunk& joined) {
        if (router_) return router_->insert(row, *target_, &joined);
        if (!TRY(admit(Change::kInsert, nullptr, &row))) return {};
        TRY(writer_.insert(row));
        TRY(note(Change::kInsert, nullptr, &row));
        return push_returning(row, &joined, *target_);
    }

    Status change_one(const WhenClause& clause, std::string_view key, const Chunk& before,
                      Chunk& after, const Chunk& joined) {
        const Kind kind = clause.kind;
        const bool updates = kind == Kind::kUpdate;
        if (!TRY(updates ? admit_update(key, before, after, &joined, *target_)
                         : admit_change(Change::kDelete, key, command_, before, nullptr)))
            return {};
        if (!updates) TRY(context_.transaction.lock_row(key, RowLockMode::kUpdate));
        TRY(updates ? update_row(key, before, after, 0, clause.keys) : erase_row(key, before, 0));
        TRY(note(operation_of(kind), &before, updates ? &after : nullptr));
        if (updates) return push_returning(after, &joined, *target_);
        ++context_.statement.rows_affected;
        if (!node_.has_returning) return {};
        return push_returned(before, old_rows_of(joined, node_.mark, node_.system).columns, &joined,
                             *target_);
    }

    std::uint64_t total_of(Kind kind) const {
        std::uint64_t total = 0;
        for (const auto& clause : clauses_) total += clause->kind == kind ? clause->total : 0;
        for (const auto& member : members_) total += member->total_of(kind);
        return total;
    }

    Status note_changes() {
        for (const auto& clause : clauses_) {
            if (clause->rows.empty() || goes_row_by_row(clause->kind)) continue;
            clause->total += clause->rows.size();
            context_.statement.rows_affected += clause->rows.size();
            TRY(note(operation_of(clause->kind),
                     clause->kind == Kind::kInsert ? nullptr : &clause->before,
                     clause->kind == Kind::kDelete ? nullptr : &clause->after));
        }
        return {};
    }

    /// For EXPLAIN ANALYZE.
    std::vector<std::string> counts() const {
        if (joined_ == 0) return {};
        std::string text = "Tuples:";
        std::uint64_t skipped = joined_;
        for (const auto& [kind, name] :
             {std::pair(Kind::kInsert, "inserted"), std::pair(Kind::kUpdate, "updated"),
              std::pair(Kind::kDelete, "deleted")}) {
            const std::uint64_t count = total_of(kind);
            skipped -= count;
            if (count > 0) text += fmt::format(" {}={}", name, count);
        }
        if (skipped > 0) text += fmt::format(" skipped={}", skipped);
        return {text};
    }

    const PhysicalMerge& node_;
    OperatorPtr child_;
    RowLocker locker_;
    std::vector<std::unique_ptr<WhenClause>> clauses_;
    std::vector<std::unique_ptr<MergeOperator>> members_;
    const Predicate has_source_{node_.has_source, context_}, rejoin_{node_.rejoin, context_};
    PushTarget* target_ = nullptr;
    std::vector<WhenClause*> chosen_;  // per row of the chunk; null: no clause
    SeenKeys changed_{context_};       // keys of target rows, as of the snapshot
    std::uint64_t joined_ = 0;
};

}  // namespace

OperatorPtr make_merge(const PhysicalMerge& node, ExecContext& context) {
    return std::make_unique<MergeOperator>(node, context);
}

}  // namespace aerolith
