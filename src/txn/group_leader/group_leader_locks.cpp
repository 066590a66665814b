
#include "common/mutex_held.h"
#include "storage/cache/index_summary.h"
#include "txn/group_leader/group_leader.h"
#include "txn/local_rows/execute_row_read.h"
#include "txn/protocol/injected_lies.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith {

/// Reads the granted keys that no commit was writing at the grant. A later commit is above `answer.time`.
static Status add_locked_rows(MvccStore& store, const LockKeys& request,
                              const std::vector<bool>& is_pending, LockKeys::Answer& answer) {
    constexpr std::size_t kMaxBytes = 1u << 20;
    for (std::size_t i = 0, bytes = 0; i < is_pending.size() && bytes < kMaxBytes; ++i) {
        auto& version = answer.rows.emplace_back();
        if (is_pending[i]) continue;
        version = TRY(read_newest_version(store, request.locks[i].key, *request.rows_since));
        if (!version) continue;
        answer.versions[i] = version->commit;
        bytes += version->row.size();
    }
    return {};
}

std::string GroupLeader::lock_record(std::string_view key) {
    constexpr std::uint32_t kBuckets = 4093;
    std::uint32_t hash = 2166136261u;  // FNV-1a
    for (const char byte : key) hash = (hash ^ static_cast<unsigned char>(byte)) * 16777619u;
    return kLockRecord + encode_fields(static_cast<std::uint16_t>(hash % kBuckets));
}

bool GroupLeader::has_pinned_locks(GlobalTransactionId id) const {
    if (id.node == PreparedHolds::kNoGateway) return true;
    const auto found = locks_.holders().find(id);
    return found != locks_.holders().end() && found->second.is_committing;
}

bool GroupLeader::has_pending_write(std::string_view key) const {
    DEBUG_ASSERT(is_held(mutex_));
    return pending_.writer_of(key) != nullptr;
}

// A lost lock is as good as held if no other holder has committed since the grant. An unchanged row does not prove that:
// a transaction may have locked it to insert a row that references it.
Result<bool> GroupLeader::may_relock(const KeyLock& lock) {
    DEBUG_ASSERT(is_held(mutex_));
    DEBUG_ASSERT(lock.granted != Timestamp());
    if (!guards(GroupGuard::kRelockCheck)) return true;
    if (ownership_.adopted_at > lock.granted) return false;  // lock records do not move
    if (TRY(read_record<Timestamp>(kLockRecord)).value_or(Timestamp()) > lock.granted) return false;
    const Timestamp last_locked =
        TRY(read_record<Timestamp>(lock_record(lock.key))).value_or(Timestamp());
    if (last_locked > lock.granted || has_pending_write(lock.key)) return false;
    RowBuffer row;
    const MvccStore::Version version = TRY(host_.store.latest(lock.key, row));
    return (version.found ? version.commit : host_.store.horizon_of(lock.key)) <= lock.granted;
}

// A gateway answers its client once all groups have prepared. A sole participant releases the locks before it votes.
bool GroupLeader::may_have_ended(const KeyLockTable::Holder& holder) const {
    DEBUG_ASSERT(is_held(mutex_));
    const auto found = pending_.find(holder.id);
    if (!holder.is_committing || found == pending_.end()) return holder.is_committing;
    const PendingCommit& commit = *found->second;
    if (commit.phase == PendingCommit::Phase::kPrepared) return !commit.in_doubt_at.passed();
    return commit.phase > PendingCommit::Phase::kPrepared &&
           (commit.share.participants.size() > 1 || commit.is_large());
}

std::vector<GlobalTransactionId> GroupLeader::committers_before(
    const KeyLockTable::Holder& waiter) const {
    DEBUG_ASSERT(is_held(mutex_) && waiter.awaited);
    std::vector<GlobalTransactionId> ids;
    for (const KeyLockTable::Holder* other : locks_.conflicts(waiter, *waiter.awaited)) {
        const auto found = pending_.find(other->id);
        if (found != pending_.end() && found->second->phase != PendingCommit::Phase::kResolving)
            ids.push_back(other->id);
    }
    return ids;
}

Result<bool> GroupLeader::try_lock(KeyLockTable::Holder& holder, const LockKeys& request) {
    DEBUG_ASSERT(is_held(mutex_));
    DEBUG_ASSERT(!holder.is_committing && holder.count() >= request.held.count);
    if (!request.queues) locks_.truncate(holder, holder.count());
    if (holder.awaited) return false;
    for (std::size_t i = holder.count() - request.held.count; i < request.locks.size(); ++i) {
        const KeyLock& wanted = request.locks[i];
        if (wanted.mode < RowLockMode::kKeyShare || wanted.mode > RowLockMode::kUpdate)
            return FieldReader::corrupt();
        const auto others = locks_.conflicts(holder, wanted);
        if (wanted.granted != Timestamp() && (!others.empty() || !TRY(may_relock(wanted)))) break;
        if (request.read_at && (!others.empty() || has_pending_write(wanted.key))) break;
        if (others.empty() || tells_lie(*replica_, lies::kGrantRowLocks)) {
            locks_.grant(holder, wanted);
            continue;
        }
        // Even NOWAIT must find the row free after the holder's client has been answered.
        const auto ends_soon = [this](const KeyLockTable::Holder* other) {
            return may_have_ended(*other);
        };
        if (!request.queues && !std::ranges::all_of(others, ends_soon)) break;
        locks_.enqueue(holder, wanted);
        return false;
    }
    return true;
}

// The limit also keeps the `Prepare` record small, which has the locks that are in memory.
Status GroupLeader::spill_locks(Lock& lock, const LockKeys& request) {
    DEBUG_ASSERT(lock.owns_lock());
    constexpr std::size_t kMaxBytes = 8u << 20;
    if (!host_.spill || ended_ || request.locks.empty()) return {};
    KeyLockTable::Holder& holder = locks_.holder(request.transaction);
    const std::size_t first = holder.spilled.count;
    // The transactions of all gateways meet here, so each spills early while together they have too much.
    constexpr std::size_t kSmallBytes = 64 * 1024;
    const auto is_crowded = [&] {
        std::size_t total = 0;
        for (const auto& [id, each] : locks_.holders()) total += each.bytes;
        return total > host_.spill->lock_bytes();
    };
    if (holder.spilling || (holder.bytes <= std::min(kMaxBytes, host_.spill->lock_bytes() / 4) &&
                            (holder.bytes <= kSmallBytes || !is_crowded())))
        return {};
    if (!holder.file) holder.file = std::make_shared<KeyLockFile>(*host_.spill);
    const std::shared_ptr<KeyLockFile> file = holder.file;
    const std::vector<KeyLock> locks = holder.locks;
    holder.spilling = holder.count();
    lock.unlock();
    Status written = file->write(first, locks);
    lock.lock();
    // The transaction may have released locks, or ended.
    KeyLockTable::Holder& current = locks_.holder(request.transaction);
    if (current.file != file) return {};
    DEBUG_ASSERT(current.spilling);
    if (written.ok()) locks_.evict(current, *current.spilling);
    current.spilling.reset();
    return written;
}

Result<LockKeys::Answer> GroupLeader::serve(const LockKeys& request, CancelToken& cancel) {
    DEBUG_ASSERT(first_index_ != 0);
    using State = LockKeys::Answer::State;
    const Deadline deadline =
        Deadline::after(std::min(kGroupWaitSlice, std::chrono::milliseconds(request.wait_millis)));
    LockKeys::Answer answer;
    Lock lock(mutex_);
    TRY(spill_locks(lock, request));
    const auto has_no_recall = [&] {
        return !conflicts_with_lease(request.transaction, [&](std::uint32_t index) {
            return std::ranges::any_of(request.locks, [&](const KeyLock& each) {
                return index_of_key(each.key) == index;
            });
        });
    };
    for (;;) {
        if (!await_condition(lock, has_no_recall, cancel) && is_current())
            return LockKeys::Answer{State::kWaiting};
        if (!is_current() || revoking_.contains(request.transaction)) return no_leader_error();
        KeyLockTable::Holder& holder = locks_.holder(request.transaction);
        if (request.number > holder.request) locks_.end_lease(holder, request.held.leased);
        if (holder.is_committing || request.number < holder.request || !holder.has(request.held))
            return LockKeys::Answer{State::kLocksMissing};
        const bool is_new = std::exchange(holder.request, request.number) != request.number;
        if (is_new) {
            locks_.truncate(holder, request.held.count);
            holder.process_id = request.process_id;
            holder.transaction_id = request.transaction_id;
            holder.has_waited = false;
        }
        // A faulty peer can repeat a request number with fewer locks than it was granted under that number.
        if (holder.count() - request.held.count + holder.awaited.has_value() > request.locks.size())
            return LockKeys::Answer{State::kLocksMissing};
        if (!may_lock(request)) {
            locks_.truncate(holder, request.held.count);
            if (holder.count() == 0) locks_.remove(request.transaction);
            return LockKeys::Answer{State::kMoved};
        }
        if (TRY(try_lock(holder, request))) {
            answer.token = holder.token;
            answer.has_waited = holder.has_waited;
            answer.versions.resize(holder.count() - request.held.count);
            if (holder.count() == 0)
                locks_.remove(request.transaction);
            else
                answer.lease = grant_lease(holder, request);
            break;
        }
        if (is_new && !request.queues) {
            LockKeys::Answer waiting{State::kWaiting};
            waiting.committers = committers_before(holder);
            if (!waiting.committers.empty()) return waiting;
        }
        const std::shared_ptr<Event> wakeup = holder.wakeup = std::make_shared<Event>();
        lock.unlock();
        // Without `queues`, the wait also ends if another transaction gets the row, which sets no event.
        const Deadline until =
            request.queues ? deadline : earlier(deadline, Deadline::after(kGroupWaitSlice / 50));
        if (wait(*wakeup, until, &cancel) != WaitResult::kReady &&
            (deadline.passed() || cancel.is_cancelled()))
            return LockKeys::Answer{State::kWaiting};
        lock.lock();
    }
    answer.time = newest_;
    std::vector<bool> is_pending(request.rows_since ? answer.versions.size() : 0);
    for (std::size_t i = 0; i < is_pending.size(); ++i)
        is_pending[i] = has_pending_write(request.locks[i].key);
    lock.unlock();
    if (!answer.lease.keys.empty()) replica_->announce_commits();
    TRY(add_locked_rows(host_.store, request, is_pending, answer));
    if (request.read_at) {
        const auto is_live = [&](const auto& row) { return is_live_at(row, *request.read_at); };
        answer.rows.erase(std::ranges::find_if_not(answer.rows, is_live), answer.rows.end());
        if (answer.rows.size() < answer.versions.size()) undo_grant(request, answer.rows.size());
        answer.versions.resize(answer.rows.size());
    }
    TRY(check_lease());
    return answer;
}

void GroupLeader::undo_grant(const LockKeys& request, std::size_t kept) {
    const Lock lock(mutex_);
    KeyLockTable::Holder& holder = locks_.holder(request.transaction);
    if (holder.is_committing || holder.request > request.number) return;
    locks_.truncate(holder, request.held.count + kept);
    if (holder.count() == 0) locks_.remove(request.transaction);
}

Result<ListKeyLocks::Answer> GroupLeader::serve(const ListKeyLocks& request, CancelToken&) {
    const Lock lock(mutex_);
    return locks_.list(request.only_waiting);
}

void GroupLeader::drop_locks(GlobalTransactionId id) {
    const Lock lock(mutex_);
    remove_holder(id);
}

void GroupLeader::remove_holder(GlobalTransactionId id) {
    DEBUG_ASSERT(is_held(mutex_));
    if (!locks_.holder(id).is_committing) locks_.remove(id);
    discard_parts(id);
}

}  // namespace aerolith
