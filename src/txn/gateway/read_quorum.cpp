#include "txn/gateway/read_quorum.h"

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
        if (waited == WaitResult::kTimeout && round_ <= round_before + 1) is_in_flight_ = false;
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
    bool somebody_waits = false;
    for (Waiter* waiter : waiters_) {
        if (waiter->is_confirmed) continue;
        waiter->is_confirmed =
            applied.index != 0 && is_quorum(applied.members, [&](RaftNode member) {
                const auto found = waiter->reported.find(member);
                return found != waiter->reported.end() && found->second <= applied.index;
            });
        if (waiter->is_confirmed)
            waiter->done.set();
        else
            somebody_waits = true;
    }
    if (!wants_round_ || !somebody_waits) return;
    const auto has_answered = [this](RaftNode member) { return answered_.contains(member); };
    if (is_in_flight_ && !is_quorum(applied.members, has_answered)) return;
    wants_round_ = false;
    is_in_flight_ = true;
    answered_ = {replica_.self()};
    const std::uint64_t round = ++round_;
    lock.unlock();
    for (const RaftMember& member : applied.members) {
        if (member.role == RaftRole::kVoter && member.id != replica_.self())
            send(member.id, Kind::kProbe, round, 0);
    }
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
