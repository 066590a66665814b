#include "txn/node/recovery_point_tracker.h"

#include "txn/gateway/commit_groups.h"

namespace aerolith {

constexpr std::chrono::milliseconds kRecoveryPointInterval{500};
/// The point moves on without a group that has lagged by kStalledGroupLag for kMaxStalledRounds.
constexpr std::chrono::seconds kStalledGroupLag{5};
constexpr int kMaxStalledRounds = 120;

void RecoveryPointTracker::start(TransactionManager& transactions, Scheduler& scheduler) {
    transactions_ = &transactions;
    history_ = transactions.attach_session(0);
    if (const Timestamp saved = point().timestamp; saved != Timestamp()) {
        CommitGroups& groups = *transactions.rows().groups();
        const RecoveryPoint stored = read_stored_recovery_point(transactions.store());
        (void)transactions.hold_history(*history_, saved);
        if (stored.timestamp < saved) {
            stored_at_start_ = stored.timestamp;
            resume(groups, stored);
        }
        resume(groups, point());
    }
    service_ = scheduler.start_service({"recovery", {}, kRecoveryPointInterval}, [this] {
        advance();
        return false;
    });
}

void RecoveryPointTracker::stop() {
    if (!service_) return;
    service_.reset();
    advance();
    history_.reset();
}

Status RecoveryPointTracker::invalidate() {
    const std::lock_guard lock(file_mutex_);
    set_point({});
    return file_.remove();
}

RecoveryPoint RecoveryPointTracker::point() {
    const std::lock_guard lock(point_mutex_);
    return point_;
}

void RecoveryPointTracker::set_point(RecoveryPoint point) {
    const std::lock_guard lock(point_mutex_);
    point_ = std::move(point);
}

void RecoveryPointTracker::resume(CommitGroups& groups, const RecoveryPoint& saved) {
    if (groups.host().find(kSystemGroup)->visible() < saved.system) return;
    CancelToken never;
    if (!groups.host().byzantine)
        (void)groups.host().system.reach({saved.timestamp, saved.system}, never);
    for (const auto& [group, index] : saved.groups)
        groups.rows().note_resolved(group, {saved.timestamp, index});
}

RecoveryPoint RecoveryPointTracker::next_point(CommitGroups& groups,
                                               const RecoveryPoint& previous) {
    const CommitGroupsHost& host = groups.host();
    const Timestamp visible = host.system.visible();
    const auto system = host.find(kSystemGroup);
    RecoveryPoint next{visible, system->visible(), {}};
    if (system->is_suspended()) return {};
    // Without a quorum in the system group nothing commits, so waiting for a group loses nothing.
    const bool has_progress = std::exchange(last_visible_, visible) < visible;
    const Result<GroupDirectory> directory = GroupDirectory::read(host.store);
    for (const GroupId group : host.layout.groups()) {
        const auto replica = host.find(group);
        if (!replica || !groups.rows().is_member(group) || !replica->has_rows()) continue;
        const ResolvedTimestamp applied = groups.rows().applied_through(group);
        int& stalled = stalled_rounds_[group];
        if (visible < timestamp_after(applied.timestamp, kStalledGroupLag)) stalled = 0;
        if (stalled == kMaxStalledRounds) continue;
        // The rows of a group without a quorum stay readable until it returns or is repaired.
        const GroupSpec* spec = directory.ok() ? directory->find(group) : nullptr;
        if (has_progress && !(spec && spec->is_down && !spec->is_vacant)) ++stalled;
        if (applied.timestamp <= previous.timestamp &&
            std::ranges::count(previous.groups, group, &RecoveryPoint::Position::group) == 0)
            continue;
        next.timestamp = std::min(next.timestamp, applied.timestamp);
        next.groups.push_back({group, applied.index});
    }
    return next;
}

void RecoveryPointTracker::advance() {
    CommitGroups* groups = transactions_->rows().groups();
    const std::lock_guard lock(file_mutex_);
    const RecoveryPoint previous = point();
    RecoveryPoint next = next_point(*groups, previous);
    if (next.timestamp <= previous.timestamp) return;
    if (previous.timestamp == Timestamp() &&
        (next.timestamp < transactions_->store().horizon() ||
         !transactions_->hold_history(*history_, next.timestamp)))
        return;
    groups->host().store.sync_log();
    // An idle node must not write to its store. If this write fails, local reads after a crash are older.
    if (next.groups != previous.groups || next.system != previous.system)
        (void)store_recovery_point(transactions_->store(), next);
    // On a full disk, an old point must not keep garbage from being collected.
    if (!file_.write(next).ok() && !file_.remove().ok()) return;
    set_point(next);
    (void)transactions_->hold_history(*history_, next.timestamp);
}

Timestamp RecoveryPointTracker::local_snapshot(CancelToken& cancel) {
    const RecoveryPoint saved = point();
    const Timestamp visible = transactions_->visible();
    CommitGroups* groups = transactions_->rows().groups();
    const CommitGroupsHost& host = groups->host();
    Timestamp snapshot = visible;
    for (const auto& [group, index] : saved.groups) {
        // While the leaders answer, a session sees its own commits.
        if (snapshot == visible && groups->rows().applied_through(group).timestamp < visible)
            groups->rows().apply_read_index(group, visible, cancel);
        snapshot = std::min(snapshot, groups->rows().applied_through(group).timestamp);
        if (const Result<GroupOwnership> keys = GroupOwnership::read(host.store, group); keys.ok())
            groups->routes().learn(keys->owned, group);
    }
    const bool is_resumed = stored_at_start_ != Timestamp() && snapshot == stored_at_start_;
    return snapshot < saved.timestamp && !is_resumed ? visible : snapshot;
}

}  // namespace aerolith
