#include "txn/locks/deadlock.h"

#include <algorithm>
#include <set>

#include "common/assert.h"
#include "common/mutex_held.h"

namespace aerolith {

LockGraph::LockGraph(LockTable& table) : table_(table) {
    for (LockTable::Partition& partition : table.partitions_)
        DEBUG_ASSERT(is_held(partition.mutex));
}

LockGraph::LockGraph(LockTable& table, const RemoteWaits& remote, std::int32_t checker)
    : LockGraph(table) {
    for (const RemoteWait& wait : remote) {
        const auto is_victim = [&](const LockTable::RemoteVictim& victim) {
            return victim.process_id == wait.process_id &&
                   victim.transaction_id == wait.transaction_id && !victim.until.passed();
        };
        if (wait.process_id == checker || std::ranges::none_of(table.remote_victims_, is_victim))
            remote_.try_emplace(wait.process_id, wait);
    }
    for (const LockOwner* owner : table.owners_)
        if (owner->waiting_) waiting_.try_emplace(owner->process_id(), owner);
    // Many owners share this number.
    remote_.erase(0);
    waiting_.erase(0);
}

const LockOwner* LockGraph::find_waiting(std::int32_t process_id) const {
    if (const auto own = waiting_.find(process_id); own != waiting_.end()) return own->second;
    const auto found = remote_.find(process_id);
    return found == remote_.end() ? nullptr : &found->second.node;
}

std::optional<Error> LockGraph::resolve(const LockOwner& start) {
    std::optional<Error> deadlock = find_cycle(start);
    if (!deadlock) return {};
    std::vector<Step> cycle = path_;
    for (auto step = cycle.rbegin(); step != cycle.rend(); ++step) {  // same order as PostgreSQL
        if (let_pass(*step, start)) return {};
    }
    return deadlock;
}

bool LockGraph::let_pass(const Step& step, const LockOwner& start) {
    const LockWaiter* request = step.owner->waiting_;
    if (!request) return false;
    const LockTag& tag = request->tag;
    LockTable::Entry& entry = table_.partition_of(tag).entries.find(tag)->second;
    const LockTable::Grant* held = LockTable::find_grant(entry, *step.blocker);
    if (held && (held->mask & lock_conflicts(tag.lock_class, request->mode))) return false;
    std::vector<LockWaiter*>& queue = *entry.queue;
    auto waiter = std::ranges::find(queue, request);
    auto blocker = std::find_if(queue.begin(), waiter, [&](const LockWaiter* other) {
        return other->owner == step.blocker;
    });
    std::vector<LockWaiter*> before = queue;
    std::rotate(blocker, waiter, waiter + 1);
    bool solved = !find_cycle(start) && std::ranges::none_of(queue, [&](const LockWaiter* other) {
        return find_cycle(*other->owner).has_value();
    });
    if (solved)
        LockTable::grant_waiters(entry);
    else
        queue = std::move(before);
    return solved;
}

// The depth-first search has a stack of its own, because other nodes determine the length of a chain of remote waits.
std::optional<Error> LockGraph::find_cycle(const LockOwner& start) {
    struct Visit {
        const LockOwner* owner;
        std::vector<const LockOwner*> blockers;
        std::size_t next = 0;
    };
    std::set<const LockOwner*> visited{&start};
    for (std::vector<Visit> stack{{&start, awaited_by(start)}}; !stack.empty();) {
        Visit& top = stack.back();
        if (top.next == top.blockers.size()) {
            stack.pop_back();
            continue;
        }
        const LockOwner& next = waiting_node_of(*top.blockers[top.next++]);
        if (&next == &start) {
            path_.clear();
            for (const Visit& each : stack)
                path_.push_back({each.owner, each.blockers[each.next - 1]});
            return describe();
        }
        if (visited.insert(&next).second) stack.push_back({&next, awaited_by(next)});
    }
    return {};
}

std::vector<const LockOwner*> LockGraph::awaited_by(const LockOwner& owner) const {
    if (owner.waiting_) return blockers(*owner.waiting_);
    std::vector<const LockOwner*> owners;
    const auto remote = remote_.find(owner.process_id());
    if (remote == remote_.end()) return owners;
    for (const std::int32_t process_id : remote->second.blockers) {
        // A session can wait for its previous transaction, whose locks are about to be released.
        const LockOwner* blocker = find_waiting(process_id);
        if (blocker && blocker != &owner) owners.push_back(blocker);
    }
    return owners;
}

const LockOwner& LockGraph::waiting_node_of(const LockOwner& owner) const {
    const auto remote = owner.waiting_ ? remote_.end() : remote_.find(owner.process_id());
    return remote == remote_.end() ? owner : remote->second.node;
}

std::vector<const LockOwner*> LockGraph::blockers(const LockWaiter& waiter) const {
    std::vector<const LockOwner*> result;
    auto& partition = table_.partition_of(waiter.tag);
    auto found = partition.entries.find(waiter.tag);
    if (found == partition.entries.end()) return result;
    const LockMask conflicts = lock_conflicts(waiter.tag.lock_class, waiter.mode);
    for (const LockTable::Grant& grant : found->second.grants) {
        if (grant.owner != waiter.owner && (grant.mask & conflicts)) result.push_back(grant.owner);
    }
    for (const LockWaiter* earlier : found->second.waiters()) {
        if (earlier == &waiter) break;
        if (lock_bit(earlier->mode) & conflicts) result.push_back(earlier->owner);
    }
    return result;
}

Error LockGraph::describe() const {
    std::string detail;
    for (const Step& step : path_) {
        const LockWaiter* request = step.owner->waiting_;
        const std::string what =
            !request || request->tag.lock_class == LockClass::kRow
                ? fmt::format("ShareLock on transaction {}", step.blocker->transaction_id())
                : describe_lock({request->tag, request->mode}, step.owner->database);
        detail += fmt::format("{}Process {} waits for {}; blocked by process {}.",
                              detail.empty() ? "" : "\n", step.owner->process_id(), what,
                              step.blocker->process_id());
    }
    return Error(SqlState::kDeadlockDetected, "deadlock detected")
        .detail(std::move(detail))
        .hint("See server log for query details.");
}

// The waits are not listed atomically, so a cycle counts only if a second listing shows one too.
RemoteWaits LockTable::remote_waits_if_in_cycle(std::int32_t process_id, CancelToken& cancel) {
    const RemoteWaits remote = list_remote_waits_ ? list_remote_waits_(cancel) : RemoteWaits();
    if (remote.empty()) return {};
    {
        const std::lock_guard lock(owners_mutex_);
        const AllLocks all = lock_all();
        LockGraph graph(*this, remote, process_id);
        const LockOwner* start = graph.find_waiting(process_id);
        if (!start || !graph.find_cycle(*start)) return {};
    }
    return list_remote_waits_(cancel);
}

Result<bool> LockTable::check_remote_wait(std::int32_t process_id, bool may_abort,
                                          CancelToken& cancel) {
    constexpr std::chrono::seconds kWithdrawalTime{2};
    const RemoteWaits remote = remote_waits_if_in_cycle(process_id, cancel);
    if (remote.empty()) return false;
    if (!may_abort) return true;
    const std::lock_guard lock(owners_mutex_);
    const AllLocks all = lock_all();
    LockGraph graph(*this, remote, process_id);
    const LockOwner* start = graph.find_waiting(process_id);
    std::optional<Error> deadlock = start ? graph.resolve(*start) : std::nullopt;
    if (!deadlock) return false;
    std::erase_if(remote_victims_, [](const RemoteVictim& each) { return each.until.passed(); });
    remote_victims_.push_back(
        {process_id, start->transaction_id(), Deadline::after(kWithdrawalTime)});
    return std::move(*deadlock);
}

}  // namespace aerolith
