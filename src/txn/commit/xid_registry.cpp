#include "txn/commit/xid_registry.h"

#include <algorithm>

#include "cluster/replica/replica.h"
#include "runtime/scheduler.h"
#include "runtime/statement_cancel.h"
#include "txn/prepared/prepared_transaction.h"

namespace aerolith {

std::optional<Xid> xid_of_prepared(const PreparedHold& prepared) {
    for (const LockName& lock : prepared.locks)
        if (lock.lock_class == LockClass::kObject && lock.high == kXidLocks) return lock.low;
    return std::nullopt;
}

Status XidRegistry::recover(MvccStore& store, Timestamp complete_from) {
    complete_from_ = {std::max(replica_.visible(), complete_from), 0};
    const std::vector<PreparedTransaction> all = TRY(read_prepared_transactions(store));
    for (const PreparedTransaction& prepared : all)
        if (const std::optional<Xid> id = xid_of_prepared(prepared.hold)) running_.insert(*id);
    return {};
}

void XidRegistry::note_issued(Timestamp issued) {
    std::uint64_t known = issued_;
    while (known < issued.value && !issued_.compare_exchange_weak(known, issued.value)) {
    }
}

Timestamp XidRegistry::newest_snapshot() const {
    return std::max(replica_.visible(), Timestamp{issued_});
}

// A restart or a restore moves the sequence past IDs whose outcomes are unknown.
void XidRegistry::skip_to(Xid next) {
    if (next != next_) known_from_ = next_ = next;
}

Status XidRegistry::read_sequence() {
    TRY(allocation_.lock(statement_cancel_token()));
    const std::lock_guard allocating(allocation_, std::adopt_lock);
    const SequenceState now = TRY(sequences_.state(kTransactionIdSequence, kTransactionIdOptions));
    const std::lock_guard lock(mutex_);
    skip_to(static_cast<Xid>(now.last_value) + now.is_called);
    return {};
}

Result<Xid> XidRegistry::allocate(const LockOwner& owner) {
    TRY(allocation_.lock(statement_cancel_token()));
    const std::lock_guard allocating(allocation_, std::adopt_lock);
    const auto taken = TRY(sequences_.take(kTransactionIdSequence, kTransactionIdOptions));
    if (!taken) return Error(SqlState::kProgramLimitExceeded, "no transaction IDs are left");
    const std::lock_guard lock(mutex_);
    skip_to(static_cast<Xid>(taken->first));
    running_.insert(next_);
    bind(owner, {next_, Role::kOwn});
    return next_++;
}

void XidRegistry::resume(const LockOwner& owner, Xid id) {
    const std::lock_guard lock(mutex_);
    // The ID is already running if the transaction has been prepared without its session knowing.
    if (running_.insert(id).second) bind(owner, {id, Role::kOwn});
}

void XidRegistry::adopt(const LockOwner& owner, Xid prepared, bool commits) {
    const std::lock_guard lock(mutex_);
    bind(owner, {prepared, commits ? Role::kCommitsPrepared : Role::kAbortsPrepared});
}

void XidRegistry::cancel_adoption(const LockOwner& owner) {
    const std::lock_guard lock(mutex_);
    for (const Binding& binding : unbind(owner))
        if (binding.role == Role::kOwn) bind(owner, binding);
}

void XidRegistry::bind(const LockOwner& owner, Binding binding) {
    bindings_.emplace(&owner, binding);
    has_bindings_ = is_used_ = true;
}

std::vector<XidRegistry::Binding> XidRegistry::unbind(const LockOwner& owner) {
    std::vector<Binding> removed;
    while (const auto node = bindings_.extract(&owner)) removed.push_back(node.mapped());
    has_bindings_ = !bindings_.empty();
    return removed;
}

ProposedXids XidRegistry::note_commit(const LockOwner& owner, Timestamp commit, bool prepares) {
    ProposedXids ids;
    if (!has_bindings_) return ids;
    const std::lock_guard lock(mutex_);
    for (const auto& [id, role] : unbind(owner)) {
        ids.commit = commit;
        undecided_.emplace(commit, Undecided{{id, role}, &owner});
        if (!prepares) end(id, {commit, 0}, role != Role::kAbortsPrepared);
    }
    return ids;
}

void XidRegistry::finish_commit(const ProposedXids& ids, bool succeeded) {
    if (!ids.commit) return;
    const std::lock_guard lock(mutex_);
    while (const auto node = undecided_.extract(*ids.commit)) {
        if (succeeded) continue;
        const auto& [binding, owner] = node.mapped();
        reopen(binding.id);
        if (binding.role != Role::kOwn) continue;
        if (owner)
            bind(*owner, binding);
        else
            end(binding.id, {newest_snapshot(), system_clock().wall_micros()}, false);
    }
}

void XidRegistry::note_group_commits(std::span<const std::pair<Timestamp, Xid>> commits) {
    if (commits.empty()) return;
    std::set<Xid> ids;
    for (const auto& [commit, id] : commits) ids.insert(id);
    const std::lock_guard lock(mutex_);
    std::erase_if(bindings_, [&](const auto& each) { return ids.contains(each.second.id); });
    // A release follows the commit, so its time is not lower.
    std::vector<Ended> later;
    for (; !ended_.empty() && ended_.back().at.first >= commits.front().first; ended_.pop_back())
        if (!ids.contains(ended_.back().id)) later.push_back(ended_.back());
    for (const auto& [commit, id] : commits) {
        running_.erase(id);
        aborted_.erase(id);
        if (EndTime(commit, 0) > complete_from_) later.push_back({{commit, 0}, id});
    }
    std::ranges::sort(later, {}, &Ended::at);
    for (const Ended& each : later) end(each.id, each.at, true);
}

bool XidRegistry::is_decided_through(Timestamp at) {
    const std::lock_guard lock(mutex_);
    return undecided_.empty() || undecided_.begin()->first > at;
}

void XidRegistry::reopen(Xid id) {
    if (!running_.insert(id).second) return;
    aborted_.erase(id);
    const auto ended = std::ranges::find(ended_.rbegin(), ended_.rend(), id, &Ended::id);
    if (ended != ended_.rend()) ended_.erase(std::prev(ended.base()));
}

void XidRegistry::release(const LockOwner& owner, bool committed) {
    const std::lock_guard lock(mutex_);
    for (auto& [commit, undecided] : undecided_)
        if (undecided.owner == &owner) undecided.owner = nullptr;
    for (const auto& [id, role] : unbind(owner))
        if (role == Role::kOwn)
            end(id, {newest_snapshot(), system_clock().wall_micros()}, committed);
}

void XidRegistry::end(Xid id, EndTime at, bool committed) {
    running_.erase(id);
    ended_.insert(std::ranges::upper_bound(ended_, at, {}, &Ended::at), {at, id});
    if (ended_.size() > kMaxEnded) {
        complete_from_ = ended_.front().at;
        ended_.pop_front();
    }
    if (!committed) aborted_.insert(id);
    if (aborted_.size() > kMaxAborted) {
        known_from_ = std::max(known_from_, *aborted_.begin() + 1);
        aborted_.erase(aborted_.begin());
    }
}

std::vector<Xid> XidRegistry::running_at(EndTime at) const {
    std::vector<Xid> ids(running_.begin(), running_.end());
    for (auto ended = ended_.rbegin(); ended != ended_.rend() && ended->at > at; ++ended)
        ids.push_back(ended->id);
    return ids;
}

Result<XidRegistry::IdSnapshot> XidRegistry::snapshot(const LockOwner& owner, Timestamp at,
                                                      std::int64_t wall_micros) {
    std::unique_lock lock(mutex_);
    const auto binding = bindings_.find(&owner);
    const Xid own = binding == bindings_.end() ? 0 : binding->second.id;
    lock.unlock();
    return snapshot_for(own, at, wall_micros);
}

Result<XidRegistry::IdSnapshot> XidRegistry::snapshot_for(Xid own, Timestamp at,
                                                          std::int64_t wall_micros) {
    TRY(read_sequence());
    std::unique_lock lock(mutex_);
    if (EndTime(at, wall_micros) < complete_from_)
        return Error(SqlState::kSnapshotTooOld, "snapshot is too old to list its transaction IDs");
    IdSnapshot result{0, next_, running_at({at, wall_micros})};
    lock.unlock();

    // As in PostgreSQL, xmax follows the highest ended ID, and the caller's ID affects only xmin.
    std::vector<Xid>& running = result.running;
    std::ranges::sort(running);
    for (; !running.empty() && running.back() + 1 >= result.xmax; running.pop_back())
        result.xmax = std::min(result.xmax, running.back());
    result.xmin = running.empty() ? result.xmax : running.front();
    std::erase(running, own);
    return result;
}

Result<XidRegistry::State> XidRegistry::state(Xid id) {
    return state_at(id, newest_snapshot());
}

Result<XidRegistry::State> XidRegistry::state_at(Xid id, Timestamp at) {
    if (id < static_cast<Xid>(kTransactionIdOptions.start))
        return id == 0 ? State::kUnknown : State::kCommitted;
    TRY(read_sequence());
    const std::lock_guard lock(mutex_);
    if (id >= next_)
        return error(SqlState::kInvalidParameterValue, "transaction ID {} is in the future", id);
    if (std::ranges::count(running_at({at, INT64_MAX}), id)) return State::kRunning;
    if (id < known_from_) return State::kUnknown;
    return aborted_.contains(id) ? State::kAborted : State::kCommitted;
}

}  // namespace aerolith
