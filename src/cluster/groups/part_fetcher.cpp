#include "cluster/groups/part_fetcher.h"

#include "cluster/groups/part_transfer.h"
#include "cluster/state/state_names.h"
#include "common/assert.h"
#include "common/mutex_held.h"

namespace aerolith {

namespace {

bool is_right(const PartRef& part, const PartsResponse& answer) {
    if (answer.parts.size() != 1 || answer.parts[0].index != part.index) return false;
    ByteReader reader(answer.parts[0].body);
    const Result<StagePart> stored = StagePart::decode(reader);
    return stored.ok() && digest_of(stored->writes) == part.digest;
}

bool is_behind(const Result<PartsResponse>& answer) {
    return !answer.ok() && answer.error().state() == SqlState::kCannotConnectNow;
}

}  // namespace

std::vector<RaftNode> PartFetcher::sources(std::uint64_t group) const {
    std::vector<RaftNode> nodes;
    const std::shared_ptr<RaftReplica> replica = find_(group);
    if (!replica) return nodes;
    const RaftStatus status = replica->status();
    for (const RaftMember& member : status.configuration) {
        if (member.role != RaftRole::kVoter || member.id == replica->self()) continue;
        nodes.insert(member.id == status.leader ? nodes.begin() : nodes.end(), member.id);
    }
    return nodes;
}

void PartFetcher::ask(RaftNode from, const PartsRequest& request, Answered then) {
    fetch_(from, request.encode(),
           [self = shared_from_this(), from, then = std::move(then)](Result<std::string> answer) {
               if (!answer.ok()) return then(answer.take_error(), from);
               then(PartsResponse::decode(*answer), from);
           });
}

bool PartFetcher::store(std::uint64_t group, const std::vector<PartsResponse::Part>& parts,
                        RaftIndex entry) {
    const std::unique_lock<std::mutex> held = system_.hold_to_write();
    if (!held || system_.applied_index() >= entry) return false;
    auto batch = store_.engine().new_batch();
    for (const auto& [index, body] : parts)
        batch->put(Family::kState, state_names::part(group, index), body);
    return store_.engine().write(*batch).ok();
}

void PartFetcher::stop() {
    std::lock_guard lock(storing_);
    stopped_ = true;
}

void PartFetcher::ask_for_log(RaftNode from, RaftIndex behind) {
    ByteWriter request;
    request.put(kEntriesRequestTag).put(behind);
    fetch_(
        from, request.take(), [self = shared_from_this(), from](const Result<std::string>& answer) {
            Result<RaftMessage> message =
                answer.ok() ? decode_message(*answer) : Result<RaftMessage>(answer.error().clone());
            std::lock_guard storing(self->storing_);
            auto* page = message.ok() ? std::get_if<AppendEntries>(&message->body) : nullptr;
            if (self->stopped_ || !page) return;
            self->system_.take_missed(
                std::move(*page), [self, from](RaftIndex more) { self->ask_for_log(from, more); });
        });
}

// --- Single parts

void PartFetcher::want(const PartRef& part, RaftIndex entry) {
    {
        std::lock_guard lock(mutex_);
        const auto [wanted, is_new] = wanted_.try_emplace({part.group, part.index});
        if (!is_new) return;
        wanted->second.part = part;
        wanted->second.entry = entry;
        wanted->second.since = clock_.monotonic_nanos();
    }
    ask_for(part);
}

void PartFetcher::ask_for(const PartRef& part) {
    const std::vector<RaftNode> nodes = sources(part.group);
    RaftNode from;
    {
        std::lock_guard lock(mutex_);
        const auto wanted = wanted_.find({part.group, part.index});
        if (wanted == wanted_.end() || wanted->second.is_asked) return;
        Wanted& one = wanted->second;
        one.ask_at = clock_.monotonic_nanos() + kAgainNanos;
        if (nodes.empty()) return;
        from = nodes[one.attempts++ % nodes.size()];
        one.is_asked = true;
    }
    ask(from, {part.group, part.index, part.index, 0},
        [this, part](const Result<PartsResponse>& answer, RaftNode asked) {
            take(part, answer, asked);
        });
}

void PartFetcher::take(const PartRef& part, const Result<PartsResponse>& answer, RaftNode from) {
    std::lock_guard storing(storing_);
    if (stopped_) return;
    const std::vector<RaftNode> nodes = sources(part.group);
    const bool is_usable = answer.ok() && is_right(part, *answer);
    RaftIndex entry;
    bool is_gone;
    {
        std::lock_guard lock(mutex_);
        const auto wanted = wanted_.find({part.group, part.index});
        if (wanted == wanted_.end()) return;
        Wanted& one = wanted->second;
        one.is_asked = false;
        entry = one.entry;
        const bool ended = answer.ok() && answer->parts.empty();
        one.was_ended = one.was_ended || ended;
        // A member that stays down, or that sends wrong data, must not stall this node for ever.
        const bool is_overdue = clock_.monotonic_nanos() - one.since > kTimeout;
        if (ended || is_behind(answer) || (is_overdue && !is_usable)) one.without.insert(from);
        is_gone = is_overdue && one.was_ended && std::ranges::all_of(nodes, [&](RaftNode node) {
                      return one.without.contains(node);
                  });
        if (is_gone) wanted_.erase(wanted);
    }
    if (is_gone) return system_.need_state_with(entry);
    if (!is_usable || !store(part.group, answer->parts, entry)) return;
    {
        std::lock_guard lock(mutex_);
        wanted_.erase({part.group, part.index});
    }
    system_.look_again();
}

// --- All parts

void PartFetcher::want_all(std::uint64_t group, RaftIndex last) {
    std::lock_guard lock(mutex_);
    catching_up_[group] = CatchUp();
    catching_up_[group].last = last;
}

bool PartFetcher::is_catching_up(std::uint64_t group) const {
    std::lock_guard lock(mutex_);
    return catching_up_.contains(group);
}

bool PartFetcher::holds_back(const std::vector<PartRef>& parts) const {
    std::lock_guard lock(mutex_);
    if (catching_up_.empty()) return false;
    const std::int64_t now = clock_.monotonic_nanos();
    return std::ranges::any_of(parts, [&](const PartRef& part) {
        const auto found = catching_up_.find(part.group);
        return found != catching_up_.end() && now < found->second.held_until;
    });
}

/// Holds back entries during a request: a part erased here while the response is in flight would be stored again and
/// leak.
void PartFetcher::go_on(std::uint64_t group) {
    const std::int64_t now = clock_.monotonic_nanos();
    const std::vector<RaftNode> nodes = sources(group);
    const std::unique_lock<std::mutex> held = system_.try_hold();
    const RaftIndex applied = system_.applied_index();
    std::unique_lock lock(mutex_);
    const auto found = catching_up_.find(group);
    if (found == catching_up_.end()) return;
    CatchUp& one = found->second;
    if (one.is_whole) {
        if (applied < one.finished_at) return;
        const RaftIndex last = one.last;
        catching_up_.erase(found);
        lock.unlock();
        if (const auto replica = find_(group)) replica->on_parts_fetched(last);
        return;
    }
    const bool is_held = now < one.held_until;
    if (now < one.ask_at || (is_held && one.is_asked)) return;
    if (!held || system_.is_suspended() || nodes.empty()) return;
    if (!is_held) {
        one.held_until = now + kLongestHold;
        one.ask_at = one.held_until + kLongestHold;
        one.applied = applied;
    }
    one.is_asked = true;
    const std::size_t attempt = ++one.attempts;
    const PartsRequest request{group, one.next, one.last, one.applied};
    lock.unlock();
    ask(nodes[attempt % nodes.size()], request,
        [this, group, attempt](const Result<PartsResponse>& answer, RaftNode) {
            take_page(group, attempt, answer);
        });
}

PartFetcher::CatchUp* PartFetcher::awaiting(std::uint64_t group, std::size_t attempt) {
    DEBUG_ASSERT(is_held(mutex_));
    const auto found = catching_up_.find(group);
    const bool awaits = found != catching_up_.end() && found->second.attempts == attempt &&
                        clock_.monotonic_nanos() < found->second.held_until;
    return awaits ? &found->second : nullptr;
}

void PartFetcher::take_page(std::uint64_t group, std::size_t attempt,
                            const Result<PartsResponse>& answer) {
    std::lock_guard storing(storing_);
    if (stopped_) return;
    {
        std::lock_guard lock(mutex_);
        CatchUp* one = awaiting(group, attempt);
        if (!one) return;
        one->is_asked = false;
        one->ask_at = 0;
        if (!answer.ok()) return;
    }
    if (!answer->parts.empty() && !store(group, answer->parts)) return;
    {
        std::lock_guard lock(mutex_);
        CatchUp* one = awaiting(group, attempt);
        if (!one) return;
        if (!answer->parts.empty()) one->next = answer->parts.back().index + 1;
        one->is_whole = !answer->more;
        one->finished_at = answer->applied;
        one->held_until = 0;
    }
    system_.look_again();
}

void PartFetcher::run() {
    std::vector<PartRef> due;
    std::vector<std::uint64_t> groups;
    {
        std::lock_guard lock(mutex_);
        const std::int64_t now = clock_.monotonic_nanos();
        const RaftIndex applied = system_.applied_index();
        std::erase_if(wanted_, [&](const auto& each) { return each.second.entry <= applied; });
        for (const auto& [name, one] : wanted_) {
            if (!one.is_asked && now >= one.ask_at) due.push_back(one.part);
        }
        for (const auto& [group, one] : catching_up_) groups.push_back(group);
    }
    for (const PartRef& part : due) ask_for(part);
    for (const std::uint64_t group : groups) go_on(group);
}

}  // namespace aerolith
