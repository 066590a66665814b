// Statements that need no call to the system group; see docs/internals/point-statements.md.
#include "common/scoped_value.h"
#include "txn/commit/commit_manager.h"
#include "txn/gateway/group_locks.h"
#include "txn/transaction.h"
#include "txn/transaction_manager.h"
#include "txn/writes/write_set.h"

namespace aerolith {

Result<bool> Transaction::lock_relations_locally(std::span<const RelationToLock> relations) {
    return isolation() == IsolationLevel::kReadCommitted &&
           TRY(lock_under_catalog_lease(relations));
}

Status Transaction::hold_relations(std::span<const RelationToLock> relations) {
    if (!TRY(lock_under_catalog_lease(relations))) TRY(lock_relations(relations));
    return {};
}

Result<bool> Transaction::lock_under_catalog_lease(std::span<const RelationToLock> relations) {
    if (!manager_.rows_.groups() || basis_) return false;
    std::vector<LockManager::Wanted> locks;
    locks.reserve(relations.size());
    for (const auto& [relation, mode] : relations)
        locks.push_back({{LockClass::kRelation, 0, relation}, static_cast<std::uint8_t>(mode)});
    return manager_.rows_.groups()->host().locks.lock_under_catalog_lease(session_.locks_, locks);
}

Status Transaction::recall_catalog_leases() {
    if (manager_.rows_.groups()->host().disabled == GroupGuard::kCatalogRecall) return {};
    // The request waits for nodes, never for a transaction.
    const ScopedValue timeout(session_.locks_.lock_timeout);
    session_.locks_.lock_timeout = {};
    TRY(lock_relation(kCatalogLock, RelationLockMode::kShare));
    return {};
}

Result<Snapshot> Transaction::begin_point_statement(std::string_view key,
                                                    std::optional<RowLockMode> lock) {
    const std::optional<Timestamp> snapshot = TRY(point_snapshot(key, lock));
    return snapshot ? begin_without_oracle(*snapshot) : begin_statement();
}

Result<Snapshot> Transaction::begin_blind_statement() {
    return begin_without_oracle(visible());
}

Status Transaction::with_provisional_reads(const std::function<Status()>& run) {
    point_row_ = {};
    const ScopedValue checked(
        provisional_, ReadTime(snapshot_.timestamp, manager_.rows_.groups()->rows().next_ticket()));
    Status outcome = run();
    // The group may have collected the snapshot's versions before this node could protect them.
    if (outcome.ok() ||
        (!is_read_restart(outcome.error()) && outcome.error().state() != SqlState::kSnapshotTooOld))
        return outcome;
    manager_.rows_.groups()->read_restarts().fetch_add(1, std::memory_order_relaxed);
    return read_restart();
}

Result<Snapshot> Transaction::begin_without_oracle(Timestamp timestamp) {
    manager_.rows_.groups()->point_statements().fetch_add(1, std::memory_order_relaxed);
    const Snapshot snapshot = TRY(begin_statement(timestamp));
    may_miss_commits_ = true;
    return snapshot;
}

Result<Timestamp> Transaction::current_timestamp() {
    if (may_miss_commits_) TRY(manager_.commits_.snapshot(session_.cancel_));
    may_miss_commits_ = false;
    return visible();
}

Result<std::optional<Timestamp>> Transaction::point_snapshot(std::string_view key,
                                                             std::optional<RowLockMode> lock) {
    const std::optional<Timestamp> none;
    if (manager_.rows_.is_local(key)) return std::optional(visible());
    if (!GroupLayout::is_data(key)) return none;
    // A grant raises visible() above the row's newest version.
    if (lock && !has_locked(key)) {
        lock_if_unchanged({{UINT64_MAX}, 0}, {&key, 1}, *lock);
        if (has_locked(key)) return std::optional(visible());
    }
    if (find_locked(key, LockedRowCache::kForever)) return std::optional(visible());
    if (RowBuffer own; write_set_ && TRY(write_set_->find(key, UINT32_MAX, own)))
        return std::optional(visible());

    CommitGroups& groups = *manager_.rows_.groups();
    const GroupId group = groups.routes().group_of(key);
    if (groups.rows().has_all_commits(group)) {
        RowReadRequest read{RowReadKind::kRow, visible(), {}, KeySpan::of_key(key)};
        read.ticket = groups.rows().next_ticket();
        if (groups.rows().local_version(group, read)) return std::optional(read.at);
    }
    auto answers = TRY(groups.client().ask_all<ReadCurrentRow>(
        {{group, {std::string(key), visible()}}}, session_.cancel_));
    ReadCurrentRow::Answer& answer = answers.at(group);
    if (!answer.snapshot) return none;
    TRY(groups.host().system.reach(*answer.snapshot, session_.cancel_));
    point_row_ = {std::string(key), answer.snapshot->timestamp, std::move(answer.row)};
    return std::optional(answer.snapshot->timestamp);
}

}  // namespace aerolith
