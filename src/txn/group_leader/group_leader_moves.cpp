#include "cluster/shards/group_directory.h"
#include "common/mutex_held.h"
#include "txn/group_leader/group_leader.h"
#include "txn/group_leader/justified_handover.h"
#include "txn/local_rows/execute_row_read.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith {

/// The size of the row versions in a handover. They are unavailable while two groups log one entry each.
constexpr std::size_t kHandoverBytes = 512u << 10;
/// A row and its history are applied in one batch, in memory.
constexpr std::size_t kMaxHandoverBytes = 256u << 20;
/// In byzantine mode, several nodes hash them within one request.
constexpr std::size_t kMaxCheckedHandoverBytes = 32u << 20;

bool GroupLeader::owns(const RowReadRequest& read) const {
    DEBUG_ASSERT(is_held(mutex_));
    return reads_within(read, ownership_.owned) || !guards(GroupGuard::kOwnerCheck);
}

bool GroupLeader::owns(const PendingCommit& commit) const {
    DEBUG_ASSERT(is_held(mutex_));
    const SpanSet& owned = ownership_.owned;
    for (const KeySpan& span : commit.reads)
        if (!owned.covers(span)) return false;
    // IdleGroups may be about to delete a group without keys.
    if (!commit.records.empty() && owned.empty() && group() != kFirstCommitGroup) return false;
    return !guards(GroupGuard::kOwnerCheck) ||
           std::ranges::all_of(commit.keys, [&](std::string_view key) {
               return owned.contains(key) || (is_journal_key(key) && !is_checked_);
           });
}

bool GroupLeader::has_draining_lock(GlobalTransactionId id) const {
    DEBUG_ASSERT(is_held(mutex_) && draining_);
    const auto found = locks_.holders().find(id);
    if (found == locks_.holders().end()) return false;
    const auto drains = [&](const KeyLock& lock) { return draining_->contains(lock.key); };
    const KeyLockTable::Holder& holder = found->second;
    return (holder.awaited && drains(*holder.awaited)) || std::ranges::any_of(holder.locks, drains);
}

bool GroupLeader::may_lock(const LockKeys& request) const {
    DEBUG_ASSERT(is_held(mutex_));
    bool drains = false;
    for (const KeyLock& lock : request.locks) {
        if (!ownership_.owned.contains(lock.key) && guards(GroupGuard::kOwnerCheck)) return false;
        drains =
            drains || (draining_ && draining_->contains(lock.key) && lock.granted == Timestamp());
    }
    return !drains || has_draining_lock(request.transaction);
}

bool GroupLeader::awaits_move(const PendingCommit& commit) const {
    DEBUG_ASSERT(is_held(mutex_));
    if (!draining_ || commit.share.ends_prepared) return false;
    return commit.writes_in(*draining_) && !has_draining_lock(commit.id.transaction);
}

GroupLeader::KeysInUse GroupLeader::keys_in_use(const KeySpan& within) const {
    DEBUG_ASSERT(is_held(mutex_));
    KeysInUse used;
    if (!guards(GroupGuard::kDrain)) return used;
    const auto add = [&](const KeySpan& span, bool may_end_soon) {
        if (!used.span) used.span = span;
        if (span.start < used.span->start) used.span->start = span.start;
        if (span.end > used.span->end) used.span->end = span.end;
        used.may_end_soon = used.may_end_soon || may_end_soon;
    };
    const auto add_key = [&](std::string_view key, bool may_end_soon) {
        if (within.contains(key)) add(KeySpan::of_prefix(key), may_end_soon);
    };
    const auto add_rows = [&](const KeySpan& span) {
        const KeySpan common{std::max(span.start, within.start), std::min(span.end, within.end)};
        if (common.start < common.end) add(common, false);
    };
    for (const auto& [id, parts] : staged_.all())
        for (const auto& [number, part] : parts) std::ranges::for_each(part->spans, add_rows);
    for (const auto& [id, lease] : locks_.leases().all())
        for (const std::uint32_t index : lease.indexes) add_rows(keys_of_index(index));
    for (const auto& [id, holder] : locks_.holders()) {
        for (const auto& range : holder.spilled.ranges)
            add_rows({range.first, prefix_end(range.last)});
        const bool is_young = holder.is_committing ||
                              (id.node != PreparedHolds::kNoGateway && !holder.check_at.passed());
        for (const KeyLock& each : holder.locks) add_key(each.key, is_young);
    }
    for (const auto& [id, commit] : pending_)
        for (const std::string_view key : commit->keys) add_key(key, true);
    // The bounds of a read can lie between a row and its history.
    for (const auto& [id, commit] : pending_)
        if (commit->reads.first_within(within)) add(within, true);
    return used;
}

// Polling keeps the bookkeeping for moves out of locks and commits.
bool GroupLeader::await_condition(Lock& lock, const std::function<bool()>& condition,
                                  CancelToken& cancel) {
    DEBUG_ASSERT(lock.owns_lock());
    const Deadline deadline = Deadline::after(kGroupWaitSlice);
    for (std::chrono::milliseconds pause{1}; !condition(); ++pause) {
        if (deadline.passed() || cancel.is_cancelled() || ended_) return false;
        lock.unlock();
        (void)pause_for(pause, &cancel);
        lock.lock();
    }
    return true;
}

Status GroupLeader::await_ownership(Lock& lock, CancelToken& cancel) {
    if (await_condition(
            lock, [&] { return !is_changing_ownership_; }, cancel))
        return {};
    return no_leader_error();
}

Status GroupLeader::change_ownership(Lock& lock, const ChangeOwnership& entry,
                                     CancelToken& cancel) {
    DEBUG_ASSERT(lock.owns_lock() && !is_changing_ownership_);
    DEBUG_ASSERT(entry.next.clock.of(group()) >= ownership_.clock.of(group()));
    DEBUG_ASSERT(entry.next.adopted_at >= ownership_.adopted_at &&
                 entry.next.horizon >= ownership_.horizon);
    is_changing_ownership_ = true;
    propose(entry, [this, next = entry.next] {
        DEBUG_ASSERT(is_changing_ownership_);
        ownership_ = next;
        is_changing_ownership_ = false;
    });
    return await_ownership(lock, cancel);
}

GroupOwnership GroupLeader::ownership() {
    const Lock lock(mutex_);
    return ownership_;
}

RaftIndex GroupLeader::map_index() {
    const Lock lock(mutex_);
    return map_index_;
}

Result<SpanSet> GroupLeader::serve(const ListOwnedKeys&, CancelToken&) {
    TRY(check_lease());
    return ownership().owned;
}

/// Returns the smallest span around `span` whose bounds are keys of stored rows, or bounds of `within`.
static Result<KeySpan> widen_to_stored_rows(MvccStore& store, const KeySpan& span,
                                            const KeySpan& within) {
    KeySpan wide = within;
    const auto rows = store.engine().iterate(Family::kRows, within.start, within.end);
    for (rows->seek(within.start); rows->valid() && rows->key() < span.end; rows->next())
        if (rows->key() <= span.start) wide.start = rows->key();
    TRY(rows->status());
    if (rows->valid()) wide.end = rows->key();
    return wide;
}

Result<std::string> GroupLeader::release(const KeySpan& span, const SpanSet& others,
                                         GroupId recipient, CancelToken& cancel) {
    DEBUG_ASSERT(recipient != group() && recipient != kSystemGroup);
    KeySpan keys = TRY(measure_leading_rows(host_.store, span, kHandoverBytes)).span;
    Lock lock(mutex_);
    DEBUG_ASSERT(!draining_);
    draining_ = keys;
    (void)await_condition(
        lock, [&] { return !is_changing_ownership_ && !keys_in_use(keys).may_end_soon; }, cancel);
    draining_.reset();
    // An earlier call may have given up waiting for its entry.
    if (is_changing_ownership_ || ownership_.outgoing || !ownership_.owned.covers(keys))
        return no_leader_error();
    // IdleGroups relies on this check being made under the mutex.
    if (const GroupDirectory directory = TRY(GroupDirectory::read(host_.store));
        !directory.find(recipient) || directory.find(recipient)->state == GroupSpec::State::kIdle ||
        directory.has_ended(recipient))
        return keys.end;
    if (std::optional<KeySpan> used = keys_in_use(keys).span) {
        // A Byzantine node can lock a key that lies between a row and its history.
        if (is_checked_) used = TRY(widen_to_stored_rows(host_.store, *used, keys));
        if (used->start == keys.start) return used->end;
        keys.end = used->start;
    }
    // Commits have added versions meanwhile.
    const MeasuredSpan part = TRY(measure_leading_rows(host_.store, keys, 2 * kHandoverBytes));
    if (part.bytes > (is_checked_ ? kMaxCheckedHandoverBytes : kMaxHandoverBytes))
        return part.span.end;
    DEBUG_ASSERT(ownership_.owned.covers(part.span));
    DEBUG_ASSERT(!keys_in_use(part.span).span);
    SpanSet released = span_set_of(part.span);
    // The shards of a new table or clone would otherwise cost three log entries each, one after the other.
    if (part.bytes == 0)
        for (const KeySpan& other : others)
            if (ownership_.owned.covers(other) && !keys_in_use(other).span &&
                TRY(measure_leading_rows(host_.store, other, 1)).bytes == 0)
                released.add(other);
    ChangeOwnership entry{ownership_};
    entry.next.owned.remove(released);
    entry.next.outgoing = std::move(released);
    entry.next.recipient = recipient;
    entry.next.clock.raise(group(), ownership_.clock.of(group()) + 1);
    TRY(justify_handover_step(host_.store, *replica_, is_checked_, entry,
                              {HandoverStep::Kind::kRelease}));
    ownership_.owned = entry.next.owned;
    ++releases_;
    TRY(change_ownership(lock, entry, cancel));
    return part.span.end;
}

// The rows can change only once the recipient has adopted them, and then it ignores the request.
Result<AdoptKeys> GroupLeader::export_outgoing() {
    const GroupOwnership state = ownership();
    if (!state.outgoing) return no_leader_error();
    SpanVersions rows = TRY(read_span_versions(host_.store, *state.outgoing));
    TRY(check_lease());
    const Lock lock(mutex_);
    return AdoptKeys{group(), state.clock, newest_, std::max(state.horizon, host_.store.horizon()),
                     std::move(rows)};
}

Result<bool> GroupLeader::serve(const AdoptKeys& request, CancelToken& cancel) {
    Lock lock(mutex_);
    TRY(await_ownership(lock, cancel));
    if (ownership_.clock.of(request.from) >= request.clock.of(request.from)) return true;
    ChangeOwnership entry{ownership_, request.rows};
    GroupOwnership& next = entry.next;
    next.owned.add_all(request.rows.keys);
    next.adopted_at = std::max(next.adopted_at, request.time.timestamp);
    next.horizon = std::max(next.horizon, request.horizon);
    for (GroupId each = 0; each < request.clock.counts.size(); ++each)
        next.clock.raise(each, request.clock.of(each));
    // The keys may be returning before this group has heard of their adoption.
    if (next.outgoing && request.clock.of(group()) == next.clock.of(group()))
        entry.erased = *std::exchange(next.outgoing, std::nullopt);
    TRY(justify_handover_step(host_.store, *replica_, is_checked_, entry, request.step()));
    ++adoptions_;
    // The signatures cover only the timestamp.
    const OracleTime& time = request.time;
    note_commit(
        {time.timestamp, is_checked_ ? std::min(time.system, time.timestamp) : time.system});
    map_index_ = std::max(map_index_, request.map_index);
    return change_ownership(lock, entry, cancel).ok();
}

Status GroupLeader::forget_outgoing(std::vector<HandoverSignature> signatures,
                                    CancelToken& cancel) {
    Lock lock(mutex_);
    TRY(await_ownership(lock, cancel));
    if (!ownership_.outgoing) return {};
    ChangeOwnership entry{ownership_};
    entry.erased = *std::exchange(entry.next.outgoing, std::nullopt);
    TRY(justify_handover_step(host_.store, *replica_, is_checked_, entry,
                              {HandoverStep::Kind::kErasure, std::move(signatures)}));
    return change_ownership(lock, entry, cancel);
}

}  // namespace aerolith
