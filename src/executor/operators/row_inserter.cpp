#include "executor/operators/row_inserter.h"

#include "common/tenant_registry.h"
#include "executor/foreign_keys/exclusion.h"
#include "executor/operators/expected_locks.h"
#include "executor/operators/later_runs.h"
#include "executor/operators/partition_router.h"
#include "executor/overflow/overflow_reader.h"

namespace aerolith {

RowInserter::RowInserter(const PhysicalInsert& node, ExecContext& context, RowOrigin* origin)
    : ModifyBase(node, context, origin), node_(node), keys_(*node.table, node.row) {
    for (const auto& [position, value] : node.conflict_assignments) {
        if (keys_.add(position)) conflict_lock_ = RowLockMode::kUpdate;
        assignments_.push_back(make_evaluator(*value, context));
    }
    set_assigned(node.conflict_assignments, keys_);
    if (node.conflict_where) conflict_where_ = make_evaluator(*node.conflict_where, context);
}

/// Returns whether the plan yields at most one chunk.
static bool is_short_list(const PhysicalNode& source) {
    if (source.kind == PlanKind::kProject) return is_short_list(source.child());
    if (source.kind != PlanKind::kValues) return source.kind == PlanKind::kEmpty;
    const auto& values = static_cast<const PhysicalValues&>(source);
    return !values.from_copy && !values.past && values.tuples.size() <= kVectorSize;
}

Status RowInserter::lock_expected_rows(LaterRuns& runs) {
    if (!may_lock_ahead(node_)) return {};
    const Chunk rows = expected_rows(node_, runs, context_);
    if (rows.size < 2) return {};
    Transaction& transaction = context_.transaction;
    const SavepointId before = transaction.savepoint();
    auto referenced = foreign_keys_.referenced_rows(rows, true);
    // The check of one run must not wait while the transaction holds the locks of later runs.
    bool is_safe = referenced.ok() && referenced->is_complete;
    if (is_safe && node_.conflict == ConflictClause::Action::kNone) {
        writer_.lock_with_next_insert(referenced->keys);
        writer_.lock_expected_rows(rows);
    } else if (is_safe && referenced->keys.empty()) {  // a row that conflicts references no row
        runs.conflicts = writer_.prelock_conflicts(rows, node_.arbiters, lock_of_conflicts());
    }
    const auto is_locked = [&](const std::string& key) { return transaction.has_locked(key); };
    if (!is_safe || !std::ranges::all_of(referenced->keys, is_locked))
        transaction.rollback_to(before);
    transaction.release(before);
    TRY(std::move(referenced));
    return {};
}

Status RowInserter::insert(Chunk rows, PushTarget& target) {
    if (router_) return router_->insert(rows, target);
    if (node_.foreign) return insert_foreign(rows, target);
    if (LaterRuns* runs = context_.statement.pipeline; runs && runs->current == 0 &&
                                                       rows.size == 1 && !node_.children.empty() &&
                                                       is_short_list(node_.child()))
        TRY(lock_expected_rows(*runs));
    if (node_.conflict != ConflictClause::Action::kNone) return insert_or_resolve(rows, target);
    if (!triggers_.fires_before(Change::kInsert)) return admit_and_write(rows, target);
    for (std::size_t row = TRY(insert_batched(rows, target)); row < rows.size; ++row) {
        TRY(context_.eval.check_interrupts());
        Chunk one = row_at(rows, row);
        TRY(admit_and_write(one, target));
    }
    return {};
}

Status RowInserter::admit_and_write(Chunk& rows, PushTarget& target) {
    if (!TRY(admit(Change::kInsert, nullptr, &rows))) return {};
    return write(rows, target);
}

Result<std::size_t> RowInserter::insert_batched(const Chunk& proposed, PushTarget& target) {
    if (!triggers_.may_batch(proposed.size)) return std::size_t{0};
    Chunk rows = triggers_.before_rows_batched(Change::kInsert, nullptr, proposed);
    if (rows.size == 0) return rows.size;
    TRY(check_rows(Change::kInsert, rows));
    TRY(write(rows, target));
    return rows.size;
}

Status RowInserter::write(const Chunk& rows, PushTarget& target) {
    // The checks take these locks after all others, so the statement must have no more rows to wait for.
    if (!node_.children.empty() && triggers_.empty() && !context_.statement.in_turn &&
        context_.statement.ctes.empty() && is_short_list(node_.child()))
        writer_.lock_with_next_insert(TRY(foreign_keys_.referenced_rows(rows, false)).keys);
    TRY(writer_.insert(rows));
    TRY(note(Change::kInsert, nullptr, &rows));
    return push_returning(rows, nullptr, target);
}

Status RowInserter::insert_or_resolve(Chunk& rows, PushTarget& target) {
    const bool by_row = triggers_.fires_before(Change::kInsert);
    if (!by_row) TRY(check_rows(Change::kInsert, rows));
    const bool locks_others = node_.conflict == ConflictClause::Action::kUpdate;
    if (by_row)  // a trigger can change the keys
        writer_.use_conflicts(nullptr);
    else if (const LaterRuns* runs = context_.statement.pipeline; runs && runs->conflicts)
        writer_.use_conflicts(runs->conflicts);
    else
        writer_.prelock_conflicts(rows, node_.arbiters, lock_of_conflicts());
    for (std::size_t row = 0; row < rows.size; ++row) {
        TRY(context_.eval.check_interrupts());
        Chunk one = row_at(rows, row);
        if (by_row && !TRY(admit(Change::kInsert, nullptr, &one))) continue;
        auto conflict = TRY(find_and_lock(one));
        if (conflict) {
            TRY(check_visible(*conflict));
            if (node_.conflict == ConflictClause::Action::kUpdate)
                TRY(update_existing(*conflict, one, target));
            continue;
        }
        if (!locks_others && TRY(is_excluded(one))) continue;
        TRY(writer_.insert(one));
        TRY(note(Change::kInsert, nullptr, &one));
        TRY(remember(one));
        TRY(push_returning(one, nullptr, target));
    }
    return {};
}

Result<std::optional<TableWriter::Conflict>> RowInserter::find_and_lock(const Chunk& one) {
    for (;;) {
        auto conflict = TRY(writer_.find_conflict(one, 0, node_.arbiters, lock_of_conflicts()));
        if (!conflict || node_.conflict == ConflictClause::Action::kNothing) return conflict;
        TRY(context_.transaction.lock_row(conflict->row_key, conflict_lock_));
        if (TRY(writer_.persists(*conflict))) return conflict;
        TRY(context_.eval.check_interrupts());
    }
}

Result<bool> RowInserter::is_excluded(const Chunk& one) {
    for (const ForeignKeyUse& use : node_.references) {
        const ConstraintDescriptor& constraint = use.constraint();
        if (constraint.operators.empty() ||
            (!node_.arbiters.empty() && std::ranges::count(node_.arbiters, constraint.index) == 0))
            continue;
        TRY(writer_.end_load());  // the search must see the earlier rows of the statement
        std::vector<Value> row;
        for (const std::int16_t number : constraint.columns)
            row.push_back(
                one.columns.begin()[std::ranges::find(node_.row, number) - node_.row.begin()].value(
                    0));
        const bool needs_visible =
            context_.transaction.isolation() != IsolationLevel::kReadCommitted;
        if (TRY(has_exclusion_conflict(use, row, needs_visible, *context_.session.internal,
                                       context_.eval.format())))
            return true;
    }
    return false;
}

Status RowInserter::remember(const Chunk& one) {
    if (node_.conflict != ConflictClause::Action::kUpdate || writer_.format().has_hidden_key())
        return {};
    std::string key;
    writer_.format().encode_key(one, 0, 0, key);
    TRY(touched_.insert(key));
    return {};
}

Status RowInserter::check_visible(const TableWriter::Conflict& conflict) {
    if (context_.transaction.isolation() == IsolationLevel::kReadCommitted) return {};
    const LatestVersion latest = TRY(context_.transaction.latest(conflict.row_key, buffer_));
    const bool is_changed =
        latest.source == LatestVersion::Source::kOwn
            ? TRY(context_.transaction.changed_since(context_.snapshot, conflict.row_key))
            : latest.commit > context_.snapshot.timestamp;
    if (!is_changed) {
        // The row decides the statement's outcome even if nothing is written.
        context_.transaction.note_key_read(conflict.row_key);
        return {};
    }
    if (latest.source == LatestVersion::Source::kOwn) return {};
    return Error(SqlState::kSerializationFailure,
                 "could not serialize access due to concurrent update");
}

Status RowInserter::update_existing(const TableWriter::Conflict& conflict, const Chunk& proposed,
                                    PushTarget& target) {
    LatestVersion latest = TRY(context_.transaction.latest(conflict.row_key, buffer_));
    if (!latest.exists())
        return Error(SqlState::kIndexCorrupted, "a unique index points to a missing row");
    const CommandId seen_at = context_.transaction.command();
    bool ours = latest.source == LatestVersion::Source::kOwn &&
                latest.command == context_.transaction.command();
    if (ours || !TRY(touched_.insert(conflict.row_key))) {
        return error(SqlState::kCardinalityViolation,
                     "ON CONFLICT DO UPDATE command cannot affect row a second time")
            .hint(
                "Ensure that no rows proposed for insertion within the same command have "
                "duplicate constrained values.");
    }
    std::vector<Type> types;
    types.reserve(node_.row.size());
    for (std::int16_t number : node_.row) types.push_back(node_.table->column(number).type);
    std::string_view keys[] = {conflict.row_key}, rows[] = {buffer_.view()};
    Chunk existing;
    TRY(writer_.format().decode(keys, rows, 1, node_.row, types, existing));
    count_usage(&TenantUsage::rows_read, 1);  // RETURNING can show the row
    OverflowReader values(writer_.format(), node_.row, context_.transaction, node_.unread);
    TRY(values.read_latest(existing, {&latest, 1}));
    if (context_.worker.statistics)
        (*context_.worker.statistics)[&node_].large_values_read += values.values_read();
    // Before any expression of the statement sees the row: an error or a notice could print it.
    TRY(check_old_row(Change::kUpdate, conflict.row_key, existing));
    TRY(check_for_target_relation(RowCheck::Kind::kViewOfOldRow, Change::kUpdate, existing));
    Chunk both = existing;
    both.columns.insert(both.columns.end(), proposed.columns.begin(), proposed.columns.end());
    if (conflict_where_) {
        Vector truth = TRY(conflict_where_->evaluate(both));
        if (truth.is_null(0) || !truth.at(0).as<bool>()) return {};
    }
    Chunk changed = existing;
    for (std::size_t i = 0; i < assignments_.size(); ++i) {
        changed.columns[node_.conflict_assignments[i].first] = TRY(assignments_[i]->evaluate(both));
    }
    if (!TRY(admit_change(Change::kUpdate, conflict.row_key, seen_at, existing, &changed)))
        return {};
    TRY(update_row(conflict.row_key, existing, changed, 0, keys_));
    TRY(note(Change::kUpdate, &existing, &changed));
    // As in PostgreSQL, xmax keeps the id of the locking transaction. Clients use it to tell updates from inserts.
    if (!node_.system.empty())
        deleter_ = static_cast<std::int32_t>(context_.transaction.transaction_id());
    TRY(push_returning(changed, nullptr, target, &existing));
    deleter_ = 0;
    return {};
}

}  // namespace aerolith
