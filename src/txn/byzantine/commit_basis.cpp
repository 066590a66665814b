#include "txn/byzantine/commit_basis.h"

#include "cluster/state/commit_checker.h"
#include "txn/commit/read_spans.h"
#include "txn/locks/lock_conflicts.h"
#include "txn/locks/lock_manager.h"
#include "txn/protocol/group_layout.h"
#include "txn/rows/committed_rows.h"

namespace aerolith {

namespace {

/// Returns the number of rows in the span, or a number above `limit`.
Result<std::uint64_t> count_rows(CommittedRows& rows, const KeySpan& span, Timestamp at,
                                 std::uint64_t limit, CancelToken& cancel) {
    constexpr std::size_t kRowsAtOnce = 256;
    const auto cursor = rows.scan(span, at, Direction::kForward, cancel);
    KeyValueBatch batch;
    std::uint64_t count = 0;
    do {
        TRY(cancel.check());
        TRY(cursor->next(batch, kRowsAtOnce));
        count += batch.size();
    } while (!batch.empty() && count <= limit);
    return count;
}

}  // namespace

void CommitBasis::note_row(std::string_view key, Timestamp version) {
    std::string value;
    append_little(value, version.value);
    rows_.add(key, value, WriteKind::kReplace, 0);
    ++position_;
}

Result<std::optional<Timestamp>> CommitBasis::version_of(std::string_view key) const {
    RowBuffer value;
    if (!TRY(rows_.find(key, 1, value))) return std::optional<Timestamp>();
    return std::optional(Timestamp{load_little<std::uint64_t>(value.view().data())});
}

Status CommitBasis::spill(SpillSpace& space, const Pause& pause) {
    TRY(rows_.spill(space, pause));
    return rows_.merge_if_due(pause);
}

void CommitBasis::add_note(Note::Kind kind) {
    notes_.push_back({position_++, kind});
}

void CommitBasis::note_table(Oid table, RelationLockMode mode, Timestamp since) {
    const auto number = static_cast<std::uint8_t>(mode);
    const auto is_same = [&](const TableLockCondition& lock) {
        return lock.table == table && lock.mode == number;
    };
    if (std::ranges::any_of(tables_, is_same)) return;
    tables_.push_back({table, number, lock_conflicts(LockClass::kRelation, number), since});
    add_note(Note::kTable);
}

void CommitBasis::note_lock(NamedLock lock) {
    if (!locks_.accepts(lock.name)) return;
    locks_.add(std::move(lock));
    add_note(Note::kLock);
}

Status CommitBasis::note_row_lock(std::string_view key, RowLockMode mode, Timestamp since) {
    const LockName name(LockManager::row_tag(key), static_cast<std::uint8_t>(mode));
    if (!locks_.accepts(name)) return {};
    const bool is_absent = TRY(version_of(key)) == Timestamp();
    note_lock({name, since, std::string(key), is_absent});
    return {};
}

void CommitBasis::note_new_span(KeySpan span) {
    new_spans_.push_back(std::move(span));
    add_note(Note::kNewSpan);
}

Status CommitBasis::check_tables(MvccStore& store) const {
    for (const TableLockCondition& lock : tables_) {
        if (TRY(still_holds(store, lock))) continue;
        return Error(
                   SqlState::kSerializationFailure,
                   "could not serialize access because the leader granted conflicting table locks")
            .hint("The transaction might succeed if retried.");
    }
    return {};
}

CommitConditions CommitBasis::barrier(Oid table, RelationLockMode mode, Timestamp began) const {
    CommitConditions conditions;
    for (const TableLockCondition& lock : tables_) {
        if (lock.table == table) conditions.locks.push_back({table, 0, lock.conflicts, lock.since});
    }
    conditions.locks.push_back({table, static_cast<std::uint8_t>(mode), 0, began});
    return conditions;
}

void CommitBasis::pass_barrier(Oid table, Timestamp began) {
    for (TableLockCondition& lock : tables_) {
        if (lock.table == table) lock.since = std::max(lock.since, began);
    }
}

// The commit of the PREPARE record counts as a holder of these locks. A lock that conflicts with one of them is
// therefore dated from that commit, up to which it has already been checked.
void CommitBasis::note_prepared(const std::vector<TableLockCondition>& tables,
                                std::vector<NamedLock> others, Timestamp prepared_at) {
    std::map<Oid, LockMask> held;
    for (const TableLockCondition& lock : tables) held[lock.table] |= lock_bit(lock.mode);
    for (const TableLockCondition& lock : tables) {
        note_table(lock.table, static_cast<RelationLockMode>(lock.mode),
                   (lock.conflicts & held[lock.table]) != 0 ? prepared_at : lock.since);
    }
    for (NamedLock& lock : others) {
        lock.since = prepared_at;
        note_lock(std::move(lock));
    }
    commits_prepared_ = true;
}

void CommitBasis::undo_after(std::size_t position) {
    for (; !notes_.empty() && notes_.back().position >= position; notes_.pop_back()) {
        if (notes_.back().kind == Note::kTable)
            tables_.pop_back();
        else if (notes_.back().kind == Note::kLock)
            locks_.remove_last();
        else
            new_spans_.pop_back();
    }
    // Every other position is a row.
    rows_.undo_after(position - notes_.size());
    position_ = position;
}

Result<std::optional<Timestamp>> CommitBasis::replaced_by(WriteEffect effect,
                                                          std::string_view key) const {
    if (effect == WriteEffect::kInsertNew) {
        const auto has_key = [key](const KeySpan& span) { return span.contains(key); };
        return std::ranges::any_of(new_spans_, has_key) ? std::nullopt : std::optional(Timestamp());
    }
    return version_of(key);
}

Result<CommitConditions> CommitBasis::conditions(const WriteSet* writes, const ReadSpans* reads,
                                                 Timestamp snapshot, CommittedRows& rows,
                                                 CancelToken& cancel) const {
    CommitConditions conditions{{}, tables_, snapshot, {}};
    conditions.held_locks = TRY(locks_.conditions(writes, rows.groups() != nullptr));
    conditions.commits_prepared = commits_prepared_;
    if (!reads) return conditions;
    std::uint64_t left = kMaxCheckedRows;
    for (KeySpan span : reads->spans()) {
        if (span.end.empty()) span.end.assign(8, '\xff');
        if (span.start >= span.end) continue;
        // The members of a commit group need no count, and check ranges of any size.
        const bool is_in_groups = rows.groups() && span.end > data_keys().start;
        const std::uint64_t count =
            is_in_groups ? 0 : TRY(count_rows(rows, span, snapshot, left, cancel));
        if (count > left) continue;
        left -= count;
        conditions.reads.push_back({std::move(span.start), std::move(span.end), count});
    }
    return conditions;
}

}  // namespace aerolith
