#include "cluster/groups/replica_stepper.h"

#include "cluster/groups/group_frames.h"

namespace aerolith {

ReplicaStepper::ReplicaStepper(std::string name, LogStore& log, Runtime& runtime,
                               std::chrono::microseconds poll, Send send)
    : log_(log), clock_(runtime.clock), send_(std::move(send)) {
    service_ = runtime.scheduler.start_service(
        {std::move(name), poll, kTick, [this] { return time_to_next_timer(); }},
        [this] { return step(); });
}

// Timers that are due in the same tick share a turn, and so their messages share frames.
std::chrono::nanoseconds ReplicaStepper::time_to_next_timer() {
    const std::lock_guard lock(turn_mutex_);
    if (!blocked_.empty()) return kTick;
    if (timers_.empty()) return std::chrono::seconds(1);
    const std::int64_t tick = std::chrono::nanoseconds(kTick).count(),
                       now = clock_.monotonic_nanos();
    return std::chrono::nanoseconds(std::max(std::get<0>(*timers_.begin()), now) / tick * tick +
                                    tick - now);
}

void ReplicaStepper::add(RaftReplica& replica) {
    auto entry = std::make_shared<Entry>(replica);
    {
        std::lock_guard lock(mutex_);
        added_.push_back(entry);
    }
    replica.start([this, entry] { wake(entry); }, [this, entry] { take_turn(entry); });
    wake(entry);
}

void ReplicaStepper::remove(RaftReplica& replica) {
    std::lock_guard turn(turn_mutex_);
    {
        std::lock_guard lock(mutex_);
        std::erase_if(added_, [&](const EntryPtr& entry) {
            if (entry->replica != &replica) return false;
            entry->replica = nullptr;
            return true;
        });
    }
    auto found = entries_.find(replica.group());
    if (found == entries_.end() || found->second->replica != &replica) return;
    schedule(found->second, INT64_MAX);
    found->second->replica = nullptr;
    entries_.erase(found);
}

void ReplicaStepper::wake(const EntryPtr& entry) {
    if (entry->is_ready.exchange(true)) return;
    {
        std::lock_guard lock(mutex_);
        ready_.push_back(entry);
    }
    if (service_) service_->wake();
}

bool ReplicaStepper::step() {
    std::lock_guard lock(turn_mutex_);
    if (!blocked_.empty() && !write(blocked_)) return false;
    const std::vector<EntryPtr> turn = take_ready();
    if (turn.empty()) return false;
    for (const EntryPtr& entry : turn) entry->replica->begin_turn();
    if (!write(turn)) {
        blocked_ = turn;
        return false;
    }
    for (const EntryPtr& entry : turn) entry->replica->end_turn();
    RaftReplica::send_messages(replicas_of(turn));
    for (const EntryPtr& entry : turn) schedule(entry, entry->replica->next_turn());
    flush();
    return true;
}

void ReplicaStepper::take_turn(const EntryPtr& entry) {
    entry->replica->begin_turn();
    if (!write({entry})) return;  // the enclosing turn retries
    entry->replica->end_turn();
    RaftReplica::send_messages({entry->replica});
    flush();
}

void ReplicaStepper::join(EntryPtr entry, std::vector<EntryPtr>& turn) {
    if (!entry->replica || std::exchange(entry->in_turn, true)) return;
    turn.push_back(std::move(entry));
}

std::vector<ReplicaStepper::EntryPtr> ReplicaStepper::take_ready() {
    std::vector<EntryPtr> turn, ready;
    {
        std::lock_guard lock(mutex_);
        std::swap(ready, ready_);
        for (EntryPtr& entry : std::exchange(added_, {})) entries_[entry->group] = entry;
    }
    for (EntryPtr& entry : ready) {
        entry->is_ready.store(false);  // new input now makes it ready again
        join(std::move(entry), turn);
    }
    const std::int64_t now = clock_.monotonic_nanos();
    while (!timers_.empty() && std::get<0>(*timers_.begin()) <= now) {
        EntryPtr entry = std::get<2>(*timers_.begin());
        schedule(entry, INT64_MAX);
        join(std::move(entry), turn);
    }
    for (EntryPtr& entry : std::exchange(blocked_, {})) join(std::move(entry), turn);
    for (const EntryPtr& entry : turn) entry->in_turn = false;
    return turn;
}

std::vector<RaftReplica*> ReplicaStepper::replicas_of(const std::vector<EntryPtr>& turn) {
    std::vector<RaftReplica*> replicas;
    for (const EntryPtr& entry : turn)
        if (entry->replica) replicas.push_back(entry->replica);
    return replicas;
}

bool ReplicaStepper::write(const std::vector<EntryPtr>& turn) {
    std::vector<RaftReplica*> writers;
    std::vector<LogRecord> records;
    for (;;) {
        writers.clear();
        records.clear();
        RaftReplica::settle(replicas_of(turn));
        for (const EntryPtr& entry : turn) {
            if (!entry->replica || !entry->replica->begin_write()) continue;
            entry->replica->gather(records);
            writers.push_back(entry->replica);
        }
        flush();  // followers write in parallel with this node
        if (writers.empty()) return true;
        if (!log_.append(records, true).ok()) return false;
        for (RaftReplica* replica : writers) replica->written();
    }
}

void ReplicaStepper::schedule(const EntryPtr& entry, std::int64_t due) {
    if (entry->due == due) return;
    if (entry->due != INT64_MAX) timers_.erase({entry->due, entry->group, entry});
    entry->due = due;
    if (due != INT64_MAX) timers_.insert({due, entry->group, entry});
}

void ReplicaStepper::send(RaftNode to, std::uint64_t group, std::string_view frame) {
    std::string& message = outbox_[to];
    if (!message.empty() && message.size() + frame.size() > kMessageBytes) flush(to, message);
    append_group_frame(message, group, frame);
}

void ReplicaStepper::flush(RaftNode to, std::string& message) {
    if (!message.empty()) send_(to, std::exchange(message, {}));
}

void ReplicaStepper::flush() {
    for (auto& [to, message] : outbox_) flush(to, message);
}

}  // namespace aerolith
