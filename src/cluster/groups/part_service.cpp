#include "cluster/groups/part_service.h"
#include "runtime/timeout_scale.h"

namespace aerolith {

namespace {

/// How often a waiter checks whether the leader has changed.
constexpr std::chrono::milliseconds kLookAtLeader{20};
constexpr std::chrono::milliseconds kLookAtApplied{1};
/// Timeouts for an unanswered attempt, for a group without a leader, and for a part as a whole.
constexpr std::chrono::seconds kAnswerTimeout{3};
constexpr std::chrono::seconds kLeaderTimeout{10};
constexpr std::chrono::seconds kPartTimeout{60};
/// Limit on bytes in flight, so that parts do not starve other traffic between nodes.
constexpr std::size_t kBytesAtOnce = 8u << 20;

Error no_group_leader(std::uint64_t group) {
    return error(SqlState::kCannotConnectNow, "consensus group {} has no leader", group)
        .hint(
            "A majority of its members must be running and connected. The transaction might "
            "succeed if retried.");
}

/// A leader signs its log and is accountable for it, so it proposes nothing but parts on behalf of other nodes.
bool is_part(std::string_view entry) {
    ByteReader reader(entry);
    const Result<CommandKind> kind = reader.get<CommandKind>();
    return kind.ok() && *kind == StagePart::kId && StagePart::decode(reader).ok();
}

}  // namespace

Leadership PartService::leadership(std::uint64_t group) const {
    const std::shared_ptr<RaftReplica> replica = state_->find(group);
    return replica ? replica->leadership() : Leadership{};
}

void PartService::stop() {
    std::lock_guard lock(state_->mutex);
    state_->stopped = true;
    for (auto& [id, attempt] : std::exchange(state_->attempts, {})) attempt->answered.set();
}

void PartService::give_up(const AttemptPtr& attempt) {
    if (!attempt) return;
    std::lock_guard lock(state_->mutex);
    state_->attempts.erase(attempt->id);
}

void PartService::disconnected(RaftNode peer) {
    std::lock_guard lock(state_->mutex);
    std::erase_if(state_->attempts, [peer](const auto& each) {
        const bool is_lost = each.second->asked.leader == peer;
        if (is_lost) each.second->answered.set();
        return is_lost;
    });
}

void PartService::settle(State& state, std::uint64_t id, std::uint64_t index) {
    std::lock_guard lock(state.mutex);
    const auto found = state.attempts.find(id);
    if (found == state.attempts.end()) return;
    found->second->index = index;
    found->second->answered.set();
    state.attempts.erase(found);
}

void PartService::propose_here(const std::shared_ptr<State>& state, std::uint64_t group,
                               std::string entry, bool sync,
                               std::function<void(std::uint64_t index)> then) {
    const std::shared_ptr<RaftReplica> replica = state->find(group);
    if (!replica) return then(0);
    auto index = std::make_shared<std::uint64_t>(0);
    ProposeOptions options;
    options.sync = sync;
    options.index = index.get();
    replica->propose(
        std::move(entry), options,
        [index, then = std::move(then)](const Status& status) { then(status.ok() ? *index : 0); });
}

PartService::AttemptPtr PartService::attempt(const Part& part, bool sync) {
    const Leadership leader = leadership(part.group);
    if (leader.leader == 0) return nullptr;
    auto attempt = std::make_shared<Attempt>();
    attempt->asked = leader;
    std::string entry = part.entry();
    const std::shared_ptr<RaftReplica> replica = state_->find(part.group);
    if (replica && replica->replication() == ReplicationMode::kByzantine &&
        replica->guards().on(SigningGuards::kParts) && leader.leader != state_->self)
        attempt->digest = digest_of(std::string_view(entry).substr(sizeof(CommandKind)));
    {
        std::lock_guard lock(state_->mutex);
        if (state_->stopped) return nullptr;
        attempt->id = ++state_->last_id;
        state_->attempts.emplace(attempt->id, attempt);
    }
    const std::uint64_t id = attempt->id;
    if (leader.leader == state_->self) {
        propose_here(state_, part.group, std::move(entry), sync,
                     [state = state_, id](std::uint64_t index) { settle(*state, id, index); });
        return attempt;
    }
    ByteWriter message;
    message.put(Kind::kPropose).put(id).put(part.group).put(sync);
    message.bytes().append(entry);
    state_->network.send(leader.leader, PeerService::kParts, message.take());
    return attempt;
}

Status PartService::complete(const Part& part, AttemptPtr& current, bool sync,
                             const std::function<bool()>& go_on) {
    const Deadline end = Deadline::after(kPartTimeout * failure_timeout_scale);
    Deadline leaderless = Deadline::after(kLeaderTimeout * failure_timeout_scale);
    std::chrono::seconds answer_timeout = kAnswerTimeout * failure_timeout_scale;
    Deadline answer_deadline = Deadline::after(answer_timeout);
    for (;;) {
        if (current && current->index != 0) {
            if (is_staged(part.group, *current, go_on)) return {};
            current = nullptr;
        }
        if (leadership(part.group).leader != 0)
            leaderless = Deadline::after(kLeaderTimeout * failure_timeout_scale);
        if (!go_on() || leaderless.passed()) return no_group_leader(part.group);
        if (end.passed())
            return error(SqlState::kCannotConnectNow,
                         "timed out replicating writes in consensus group {}", part.group)
                .hint(
                    "Check the load and the connections of its members. The transaction might "
                    "succeed if retried.");
        Event never;
        Event& answered = current ? current->answered : never;
        const bool done = wait(answered, Deadline::after(kLookAtLeader)) == WaitResult::kReady;
        if (done && current->index != 0) continue;
        const bool same = current && leadership(part.group) == current->asked;
        if (same && !done && !answer_deadline.passed()) continue;
        // A retry queues behind the earlier attempts, so a slow group would never answer within a fixed timeout.
        if (same && !done) answer_timeout *= 3;
        if (same && done)
            (void)wait(never, Deadline::after(kLookAtLeader));  // leadership is changing
        give_up(current);
        current = attempt(part, sync);
        answer_deadline = Deadline::after(answer_timeout);
    }
}

// A commit that names a missing or different part would stop every node that applies it.
bool PartService::is_staged(std::uint64_t group, const Attempt& attempt,
                            const std::function<bool()>& go_on) {
    if (!attempt.digest) return true;
    const std::shared_ptr<RaftReplica> replica = state_->find(group);
    const Deadline answer_deadline = Deadline::after(kAnswerTimeout * failure_timeout_scale);
    while (replica->applied_index() < attempt.index) {
        if (!go_on() || answer_deadline.passed()) return false;
        Event never;
        (void)wait(never, Deadline::after(kLookAtApplied));
    }
    std::string body;
    const Result<bool> found = store_.get_state(state_names::part(group, attempt.index), body);
    if (found.ok() && *found && digest_of(body) == *attempt.digest) return true;
    if (found.ok() && go_on() && !replica->is_suspended())
        replica->depose(attempt.asked.term,
                        "it acknowledged a transaction part that is not in its log");
    return false;
}

Result<std::vector<std::uint64_t>> PartService::stage(const std::vector<Part>& parts, bool sync,
                                                      const std::function<bool()>& go_on) {
    std::vector<AttemptPtr> attempts;
    std::vector<std::uint64_t> places;
    std::size_t under_way = 0;
    for (std::size_t i = 0; i < parts.size(); ++i) {
        for (std::size_t next = attempts.size();
             next < parts.size() && (next == i || under_way + parts[next].bytes <= kBytesAtOnce);
             ++next) {
            attempts.push_back(attempt(parts[next], sync));
            under_way += parts[next].bytes;
        }
        TRY(complete(parts[i], attempts[i], sync, go_on));
        places.push_back(attempts[i]->index);
        under_way -= parts[i].bytes;
    }
    return places;
}

std::vector<PendingPart> PartService::remote_pending_parts(std::uint64_t group) {
    std::vector<PendingPart> kept;
    const std::shared_ptr<RaftReplica> replica = state_->find(group);
    if (!replica || !replica->is_spare()) return kept;
    ByteWriter request;
    request.put(group);
    const Result<std::string> answer =
        state_->network.call(replica->status().leader, PeerService::kParts, request.take(),
                             Deadline::after(kAnswerTimeout));
    if (!answer.ok()) return kept;
    for (ByteReader reader(*answer); reader.rest().size() >= 3 * sizeof(std::uint64_t);) {
        PendingPart& part = kept.emplace_back();
        part.group = group;
        for (std::uint64_t* field : {&part.index, &part.epoch, &part.number})
            *field = reader.get<std::uint64_t>().value();
    }
    return kept;
}

Result<std::string> PartService::called(RaftNode, std::string_view request, CancelToken&) {
    ByteReader reader(request);
    ByteWriter answer;
    for (const PendingPart& part : TRY(pending_parts(store_, TRY(reader.get<std::uint64_t>()))))
        answer.put(part.index).put(part.epoch).put(part.number);
    return answer.take();
}

void PartService::received(RaftNode from, std::string_view message) {
    ByteReader reader(message);
    const Result<Kind> kind = reader.get<Kind>();
    const Result<std::uint64_t> id = reader.get<std::uint64_t>();
    const Result<std::uint64_t> number = reader.get<std::uint64_t>();
    if (!number.ok()) return;
    if (*kind == Kind::kPlaced) return settle(*state_, *id, *number);
    const Result<std::uint8_t> sync = reader.get<std::uint8_t>();
    if (*kind != Kind::kPropose || !sync.ok() || !is_part(reader.rest())) return;
    propose_here(state_, *number, std::string(reader.rest()), *sync != 0,
                 [state = state_, from, id = *id](std::uint64_t index) {
                     std::lock_guard lock(state->mutex);
                     if (state->stopped) return;
                     ByteWriter answer;
                     answer.put(Kind::kPlaced).put(id).put(index);
                     state->network.send(from, PeerService::kParts, answer.take());
                 });
}

}  // namespace aerolith
