#include "txn/gateway/read_quorum.h"

#include "cluster/raft/raft_configuration.h"
#include "cluster/replica/raft_replica.h"
#include "storage/encoding/fields.h"

namespace aerolith {

namespace {

/// Messages get lost, and a reported certificate may be replaced by a shorter one. The pause doubles, because a busy node
/// is more often waiting to apply the reported entries, and further probes only add to its load.
constexpr std::chrono::milliseconds kMinProbePause{100}, kMaxProbePause{800};

Error no_read_quorum() {
    return Error(SqlState::kCannotConnectNow, "could not confirm a snapshot with a quorum of nodes")
        .hint(
            "More than two thirds of the nodes must be running and connected. The transaction "
            "might succeed if retried.");
}

bool is_quorum(const RaftConfiguration& members, const auto& counts) {
    const auto votes = std::ranges::count_if(members, [&](const RaftMember& member) {
        return member.role == RaftRole::kVoter && counts(member.id);
    });
    return static_cast<std::size_t>(votes) >=
           quorum_of(ReplicationMode::kByzantine, count_voters(members));
}

}  // namespace

ReadQuorum::ReadQuorum(RaftReplica& replica, PeerNetwork& network, std::uint64_t life)
    : replica_(replica), network_(network), round_(life / 2) {
    replica.on_position([this] { advance(std::unique_lock(mutex_)); });
}

Status ReadQuorum::catch_up(Deadline deadline, CancelToken& cancel) {
    Waiter waiter;
    std::unique_lock lock(mutex_);
    waiter.first_round = round_ + 1;
    const auto place = waiters_.insert(waiters_.end(), &waiter);
    for (auto pause = kMinProbePause;
         !waiter.is_confirmed && !stopped_ && !deadline.passed() && !cancel.is_cancelled();
         pause = std::min(2 * pause, kMaxProbePause)) {
        report(waiter, replica_.self(), replica_.certified_index());
        wants_round_ = true;
        const std::uint64_t round_before = round_;
        advance(std::move(lock));
        const WaitResult waited =
            wait(waiter.done, earlier(deadline, Deadline::after(pause)), &cancel);
        lock = std::unique_lock(mutex_);
        if (waited != WaitResult::kTimeout || waiter.is_confirmed) continue;
        if (round_ <= round_before + 1 || !preferred_.empty()) is_in_flight_ = false;
        preferred_.clear();
    }
    waiters_.erase(place);
    if (waiter.is_confirmed) return {};
    TRY(cancel.check());
    return no_read_quorum();
}

void ReadQuorum::stop() {
    std::lock_guard lock(mutex_);
    stopped_ = true;
    for (Waiter* waiter : waiters_) {
        if (!waiter->done.is_set()) waiter->done.set();
    }
}

void ReadQuorum::report(Waiter& waiter, RaftNode member, RaftIndex index) {
    RaftIndex& lowest = waiter.reported.try_emplace(member, index).first->second;
    lowest = std::min(lowest, index);
}

void ReadQuorum::advance(std::unique_lock<std::mutex> lock) {
    if (waiters_.empty() || stopped_) return;
    const AppliedPosition applied = replica_.applied_position();
    const auto is_preferred = [this](RaftNode member) {
        return member == replica_.self() || preferred_.contains(member);
    };
    bool somebody_waits = false;
    for (Waiter* waiter : waiters_) {
        if (waiter->is_confirmed) continue;
        const auto confirms = [&](RaftNode member) {
            const auto found = waiter->reported.find(member);
            return found != waiter->reported.end() && found->second <= applied.index;
        };
        waiter->is_confirmed = applied.index != 0 && is_quorum(applied.members, confirms);
        somebody_waits = somebody_waits || !waiter->is_confirmed;
        if (!waiter->is_confirmed) continue;
        waiter->done.set();
        if (!preferred_.empty()) continue;
        for (const auto& [member, index] : waiter->reported)
            if (confirms(member) && !is_quorum(applied.members, is_preferred))
                preferred_.insert(member);
    }
    if (!wants_round_ || !somebody_waits) return;
    const auto has_answered = [this](RaftNode member) { return answered_.contains(member); };
    if (is_in_flight_ && !is_quorum(applied.members, has_answered)) return;
    wants_round_ = false;
    is_in_flight_ = true;
    answered_ = {replica_.self()};
    const std::uint64_t round = ++round_;
    const auto is_down = [this](RaftNode node) {
        return node != replica_.self() && !network_.connected(node);
    };
    if (!is_quorum(applied.members, is_preferred) || std::ranges::any_of(preferred_, is_down))
        preferred_.clear();
    const std::set<RaftNode> asked = preferred_.empty() ? voters_of(applied.members) : preferred_;
    lock.unlock();
    for (const RaftNode node : asked)
        if (node != replica_.self()) send(node, Kind::kProbe, round, 0);
}

void ReadQuorum::send(RaftNode to, Kind kind, std::uint64_t round, RaftIndex index) {
    network_.send(to, PeerService::kReadQuorum, encode_fields(kind, round, index));
}

void ReadQuorum::received(RaftNode from, std::string_view message) {
    FieldReader reader(message);
    Kind kind{};
    std::uint64_t round = 0;
    RaftIndex index = 0;
    reader(kind, round, index);
    if (!reader.finish().ok()) return;
    if (kind == Kind::kProbe) return send(from, Kind::kReport, round, replica_.certified_index());
    std::unique_lock lock(mutex_);
    if (kind != Kind::kReport || round > round_) return;
    if (round == round_) answered_.insert(from);
    for (Waiter* waiter : waiters_) {
        if (round >= waiter->first_round) report(*waiter, from, index);
    }
    advance(std::move(lock));
}

Result<std::string> ReadQuorum::called(RaftNode, std::string_view, CancelToken&) {
    return Error(SqlState::kProtocolViolation,
                 "the read quorum service accepts only one-way messages, not requests");
}

}  // namespace aerolith
