#include "cluster/commands/write_transaction.h"
#include "storage/cache/index_summary.h"
#include "txn/byzantine/commit_basis.h"
#include "txn/commit/commit_manager.h"
#include "txn/gateway/group_locks.h"
#include "txn/gateway/locked_row_cache.h"
#include "txn/locks/lock_manager.h"
#include "txn/protocol/leader_errors.h"
#include "txn/transaction.h"
#include "txn/transaction_manager.h"

namespace aerolith {

Status Transaction::commit_barrier(CommitConditions conditions) {
    LockManager& locks = manager_.locks_;
    CommitRequest request;
    request.entry = WriteTransactionBuilder({}).take();
    request.cancel = &session_.cancel();
    request.conditions = &conditions;
    request.role = session_.login_role;
    LockOwner owner(session_.process_id());
    locks.attach(owner);
    Status committed = manager_.commits_.commit(owner, std::move(request));
    locks.detach(owner);
    // The client's own transaction is not in doubt.
    if (!committed.ok() && committed.error().state() == SqlState::kStatementCompletionUnknown)
        return session_.cancel().is_cancelled() ? session_.cancel().error() : no_leader_error();
    return committed;
}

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
    if (manager_.rows_.is_local(key) || session_.is_repeating) return LockOutcome::kAcquired;
    TRY(before_row_locks());
    const auto noted = [&](LockOutcome outcome) -> Result<LockOutcome> {
        if (!basis_ || outcome == LockOutcome::kNotAvailable) return outcome;
        if (mode >= RowLockMode::kShare) TRY(note_locked_row(key));
        TRY(basis_->note_row_lock(key, mode, visible()));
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
    if (rows.empty() || !before_row_locks().ok()) return 0;
    if (manager_.rows_.is_local(rows.front().key) || session_.is_repeating) return rows.size();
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
    const Timestamp granted = basis_ ? visible() : Timestamp();
    cache_locked_rows(rows.first(locked));
    if (!basis_) return locked;
    // The caller will read the cached rows, so their locks must not be dated from its later lock_row().
    for (const auto& [key, mode] : rows.first(locked)) {
        const LockName name(LockManager::row_tag(key), static_cast<std::uint8_t>(mode));
        if (const auto* cached = find_locked(key, {}); cached && cached->found && !cached->deleted)
            basis_->note_lock({name, granted, std::string(key)});
    }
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

// For ascending keys one range check suffices, and bulk loads mostly append.
Result<bool> Transaction::claim_absent(std::span<const std::string_view> keys) {
    constexpr std::size_t kMinClaims = 8;
    std::vector<LockTag> tags;
    tags.reserve(keys.size());
    for (const std::string_view key : keys) tags.push_back(LockManager::row_tag(key));
    if (!manager_.rows_.is_local(keys.front()) &&
        !manager_.locks_.claim_rows(session_.locks_, tags))
        return false;
    if (keys.size() >= kMinClaims && std::ranges::is_sorted(keys)) {
        const KeySpan span{std::string(keys.front()), std::string(keys.back()) + '\0'};
        if (!has_written_in(span) && TRY(manager_.rows_.untouched(span, session_.cancel_)))
            return true;
    }
    RowBuffer row;
    for (const std::string_view key : keys)
        if (TRY(latest(key, row)).exists()) return false;
    return true;
}

bool Transaction::lock_absent(std::span<const std::string_view> keys,
                              std::span<const std::string> referenced) {
    if ((keys.empty() && referenced.empty()) || session_.is_repeating || !before_row_locks().ok())
        return false;
    const SavepointId before = savepoint();
    bool keeps_locks = false;  // of the leading keys, up to one that is unavailable
    const auto lock = [&]() -> Result<bool> {
        if (!manager_.rows_.is_in_group(keys.empty() ? referenced.front() : keys.front())) {
            std::map<std::uint32_t, std::vector<std::string_view>> by_index;
            for (const std::string_view key : keys) by_index[index_of_key(key)].push_back(key);
            for (const auto& [index, own] : by_index)
                if (!TRY(claim_absent(own))) return false;
            return true;  // the checks lock the referenced rows just as cheaply
        }
        std::vector<RowToLock> locks;
        for (const std::string_view key : keys) locks.push_back({key, RowLockMode::kUpdate});
        for (const std::string_view key : referenced)
            locks.push_back({key, RowLockMode::kKeyShare});
        const std::size_t locked = std::min(lock_ahead(locks), keys.size());
        RowBuffer row;
        for (const std::string_view key : keys.first(locked))
            if (TRY(latest(key, row)).exists()) return false;
        if (locked < keys.size()) keeps_locks = true;
        return locked == keys.size();
    };
    const Result<bool> are_absent = lock();
    if ((!are_absent.ok() || !*are_absent) && !keeps_locks) rollback_to(before);
    release(before);
    return are_absent.ok() && *are_absent;
}

Result<LockOutcome> Transaction::lock_relation(Oid relation, RelationLockMode mode,
                                               WaitPolicy policy) {
    ASSERT(active_);
    if (session_.is_repeating) return LockOutcome::kAcquired;
    const Timestamp began = basis_ ? visible() : Timestamp();
    const LockOutcome outcome =
        TRY(manager_.locks_.acquire(session_.locks_, {LockClass::kRelation, 0, relation},
                                    static_cast<std::uint8_t>(mode), policy, session_.cancel_));
    if (basis_ && outcome != LockOutcome::kNotAvailable)
        basis_->note_table(relation, mode, visible());
    if (basis_ && policy == WaitPolicy::kOutwait) {
        // Only the leader's reply shows that the holders have ended. The barrier ensures that any remaining holder can
        // never commit.
        TRY(commit_barrier(basis_->barrier(relation, mode, began)));
        basis_->pass_barrier(relation, began);
    }
    return outcome;
}

Result<std::optional<Timestamp>> Transaction::lock_relations(
    std::span<const RelationToLock> relations) {
    ASSERT(active_);
    if (session_.is_repeating) return std::optional<Timestamp>();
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

Result<LockOutcome> Transaction::lock_object(LockClass lock_class, std::uint32_t high,
                                             std::uint64_t low, RelationLockMode mode,
                                             WaitPolicy policy) {
    ASSERT(active_);
    ASSERT(lock_class == LockClass::kObject || lock_class == LockClass::kAdvisory);
    if (session_.is_repeating) return LockOutcome::kAcquired;
    const LockName name({lock_class, high, low}, static_cast<std::uint8_t>(mode));
    LockManager& locks = manager_.locks_;
    const LockOutcome outcome =
        TRY(lock_class == LockClass::kObject
                ? locks.acquire(session_.locks_, name.tag(), name.mode, policy, session_.cancel_)
                : locks.acquire_advisory(session_.locks_, name.tag(), name.mode,
                                         LockDuration::kTransaction, policy, session_.cancel_));
    if (basis_ && outcome != LockOutcome::kNotAvailable) basis_->note_lock({name, visible()});
    return outcome;
}

bool Transaction::has_locked(std::string_view key, RowLockMode mode) const {
    if (manager_.rows_.is_local(key) || session_.is_repeating) return true;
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
