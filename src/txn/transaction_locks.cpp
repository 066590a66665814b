#include "cluster/commands/write_transaction.h"
#include "txn/commit/commit_basis.h"
#include "txn/commit/commit_manager.h"
#include "txn/gateway/group_locks.h"
#include "txn/locks/lock_manager.h"
#include "txn/protocol/leader_errors.h"
#include "txn/rows/locked_row_cache.h"
#include "txn/transaction.h"
#include "txn/transaction_manager.h"

namespace aerolith {

namespace {

/// Commits an empty transaction with the conditions, in a session of its own that holds no locks.
Status commit_barrier(CommitConditions conditions, LockManager& locks, CommitManager& commits,
                      SessionSlot& session) {
    CommitRequest request;
    request.entry = WriteTransactionBuilder({}).take();
    request.cancel = &session.cancel();
    request.conditions = &conditions;
    LockOwner owner(session.process_id());
    locks.attach(owner);
    Status committed = commits.commit(owner, std::move(request));
    locks.detach(owner);
    // The client's own transaction is not in doubt.
    if (!committed.ok() && committed.error().state() == SqlState::kStatementCompletionUnknown)
        return session.cancel().is_cancelled() ? session.cancel().error() : no_leader_error();
    return committed;
}

}  // namespace

GroupLocks& Transaction::group_locks() {
    if (!group_locks_)
        group_locks_ = std::make_unique<GroupLocks>(*manager_.rows_.groups(), session_.locks_,
                                                    session_.cancel_);
    return *group_locks_;
}

// Locks spill only here, so the lock that a writer has just taken is still in memory when put() looks for it.
Status Transaction::before_row_locks() {
    ASSERT(active_);
    (void)transaction_id();
    if (basis_) TRY(bound_memory());
    return manager_.locks_.bound_memory(session_.locks_, &session_.cancel_);
}

Result<LockOutcome> Transaction::lock_row(std::string_view key, RowLockMode mode,
                                          WaitPolicy policy) {
    TRY(before_row_locks());
    const auto noted = [&](LockOutcome outcome) -> Result<LockOutcome> {
        if (basis_ && mode >= RowLockMode::kShare && outcome != LockOutcome::kNotAvailable)
            TRY(note_locked_row(key));
        return outcome;
    };
    // The result after a wait must not depend on when a restart took its snapshot.
    if (provisional_.ticket != 0 && policy == WaitPolicy::kBlock) {
        const LockOutcome outcome = TRY(lock_row(key, mode, WaitPolicy::kNoWait));
        if (outcome == LockOutcome::kNotAvailable) return read_restart();
        return outcome;
    }
    if (manager_.rows_.is_in_group(key))
        return noted(
            TRY(group_locks().acquire({std::string(key), mode, {}}, policy, history_needed())));
    return noted(
        TRY(manager_.locks_.acquire(session_.locks_, LockManager::row_tag(key),
                                    static_cast<std::uint8_t>(mode), policy, session_.cancel_)));
}

// The caller looks at the row after this, so it sees the noted version or a later one. With a later
// one the commit fails.
Status Transaction::note_locked_row(std::string_view key) {
    if (TRY(basis_->has_row(key))) return {};
    RowBuffer row;
    const auto* cached = find_locked(key, LockedRowCache::kForever);
    const MvccStore::Version newest =
        cached ? MvccStore::Version{cached->found, cached->deleted, cached->commit}
               : TRY(manager_.rows_.latest(key, Timestamp{UINT64_MAX}, row, session_.cancel_));
    // changed_since() overlooks a version that is stored and not yet visible.
    TRY(manager_.commits_.close(newest.commit, session_.cancel_));
    basis_->note_row(key, newest.deleted ? Timestamp() : newest.commit);
    return {};
}

Result<std::vector<LockName>> Transaction::held_locks() {
    return manager_.locks_.held(session_.locks_);
}

bool Transaction::is_distributed() const {
    return manager_.locks_.is_remote();
}

void Transaction::lock_if_unchanged(const Snapshot& snapshot,
                                    std::span<const std::string_view> keys, RowLockMode mode) {
    if (basis_ || keys.empty() || !manager_.rows_.is_in_group(keys.front()) ||
        !before_row_locks().ok())
        return;
    // begin_point_statement() has tried already.
    if (point_row_.at == snapshot.timestamp && point_row_.key == keys.front()) return;
    std::vector<KeyLock> wanted;
    for (const std::string_view key : keys)  // the group does not have this transaction's rows
        if (!has_written_in(KeySpan::of_key(key))) wanted.push_back({std::string(key), mode, {}});
    group_locks().acquire_available(wanted, snapshot.timestamp, true);
}

std::size_t Transaction::lock_ahead(std::span<const RowToLock> rows) {
    if (!is_distributed() || rows.empty() || !before_row_locks().ok()) return 0;
    if (!manager_.rows_.is_in_group(rows.front().key)) {
        std::vector<LockManager::Wanted> locks;
        locks.reserve(rows.size());
        for (const RowToLock& row : rows)
            locks.push_back({LockManager::row_tag(row.key), static_cast<std::uint8_t>(row.mode)});
        return manager_.locks_.lock_ahead(session_.locks_, locks, session_.cancel_);
    }
    std::vector<KeyLock> wanted;
    for (const RowToLock& row : rows) {
        if (!GroupLayout::is_data(row.key)) break;
        wanted.push_back({std::string(row.key), row.mode, {}});
    }
    const std::size_t locked = group_locks().acquire_available(wanted, history_needed());
    cache_locked_rows(rows.first(locked));
    return locked;
}

void Transaction::cache_locked_rows(std::span<const RowToLock> rows) {
    const Timestamp before = visible();
    std::vector<RowToLock> unknown;
    std::vector<std::string_view> keys;
    for (const RowToLock& row : rows) {
        const bool permits_updates = row.mode == RowLockMode::kKeyShare;
        if (find_locked(row.key, permits_updates ? snapshot_.timestamp : LockedRowCache::kForever))
            continue;
        unknown.push_back(row);
        keys.push_back(row.key);
    }
    if (keys.size() < 2) return;
    const PrefetchedVersions versions = prefetch_latest(keys);
    for (const auto& [key, mode] : unknown)
        if (const PrefetchedVersions::Version* version = versions.find(key))
            group_locks_->rows().add(
                key, *version, mode == RowLockMode::kKeyShare ? before : LockedRowCache::kForever);
}

bool Transaction::claim_rows(std::span<const std::string_view> keys) {
    if (!before_row_locks().ok()) return false;
    if (keys.empty()) return true;
    if (!manager_.rows_.is_in_group(keys.front())) {
        std::vector<LockTag> tags;
        tags.reserve(keys.size());
        for (std::string_view key : keys) tags.push_back(LockManager::row_tag(key));
        return manager_.locks_.claim_rows(session_.locks_, tags);
    }
    std::vector<KeyLock> wanted;
    for (const std::string_view key : keys)
        wanted.push_back({std::string(key), RowLockMode::kUpdate, {}});
    return group_locks().acquire_available(wanted, history_needed()) == keys.size();
}

Result<LockOutcome> Transaction::lock_relation(Oid relation, RelationLockMode mode,
                                               WaitPolicy policy) {
    ASSERT(active_);
    const Timestamp began = basis_ ? visible() : Timestamp();
    const LockOutcome outcome =
        TRY(manager_.locks_.acquire(session_.locks_, {LockClass::kRelation, 0, relation},
                                    static_cast<std::uint8_t>(mode), policy, session_.cancel_));
    if (basis_ && outcome != LockOutcome::kNotAvailable)
        basis_->note_table(relation, mode, visible());
    if (basis_ && policy == WaitPolicy::kOutwait) {
        // Only the leader's reply shows that the holders have ended. The barrier ensures that any remaining holder can
        // never commit.
        TRY(commit_barrier(basis_->barrier(relation, mode, began), manager_.locks_,
                           manager_.commits_, session_));
        basis_->pass_barrier(relation, began);
    }
    return outcome;
}

Result<std::optional<Timestamp>> Transaction::lock_relations(
    std::span<const RelationToLock> relations) {
    ASSERT(active_);
    std::vector<LockManager::Wanted> locks;
    locks.reserve(relations.size());
    for (const auto& [relation, mode] : relations)
        locks.push_back({{LockClass::kRelation, 0, relation}, static_cast<std::uint8_t>(mode)});
    const std::optional<Timestamp> newest =
        TRY(manager_.locks_.acquire_all(session_.locks_, locks, session_.cancel_));
    if (basis_) {
        for (const auto& [relation, mode] : relations)
            basis_->note_table(relation, mode, visible());
    }
    return newest;
}

Status Transaction::lock_relation_without_snapshot(Oid relation, RelationLockMode mode) {
    ASSERT(active_);
    const LockManager::Wanted lock{{LockClass::kRelation, 0, relation},
                                   static_cast<std::uint8_t>(mode)};
    TRY(manager_.locks_.acquire_without_snapshot(session_.locks_, lock, session_.cancel_));
    if (basis_) basis_->note_table(relation, mode, visible());
    return {};
}

Result<LockOutcome> Transaction::lock_object(LockClass lock_class, std::uint32_t high,
                                             std::uint64_t low, RelationLockMode mode,
                                             WaitPolicy policy) {
    ASSERT(active_);
    ASSERT(lock_class == LockClass::kObject);
    return manager_.locks_.acquire(session_.locks_, {lock_class, high, low},
                                   static_cast<std::uint8_t>(mode), policy, session_.cancel_);
}

bool Transaction::has_locked(std::string_view key, RowLockMode mode) const {
    if (manager_.rows_.is_in_group(key)) return group_locks_ && group_locks_->holds(key, mode);
    const LockTag row = LockManager::row_tag(key);
    for (const RowLockMode held : {RowLockMode::kUpdate, RowLockMode::kNoKeyUpdate,
                                   RowLockMode::kShare, RowLockMode::kKeyShare}) {
        if (held >= mode &&
            manager_.locks_.holds(session_.locks_, row, static_cast<std::uint8_t>(held)))
            return true;
    }
    return false;
}

bool Transaction::locked_for_update(std::string_view key) const {
    if (group_locks_ && group_locks_->holds(key, RowLockMode::kUpdate)) return true;
    return manager_.locks_.holds(session_.locks_, LockManager::row_tag(key),
                                 static_cast<std::uint8_t>(RowLockMode::kUpdate));
}

}  // namespace aerolith
