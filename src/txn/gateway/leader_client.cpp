#include "txn/gateway/leader_client.h"

#include <algorithm>
#include <array>

#include "cluster/replica/raft_replica.h"
#include "txn/gateway/read_quorum.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith {

namespace {

/// A stopped replica applies nothing more, so waits check for stop() at this interval.
constexpr std::chrono::seconds kLookWhetherStopped{1};
/// If a commit that the leader has reported has not arrived after this long, the node asks a quorum about it.
constexpr std::chrono::milliseconds kCommitIsLate{50};

}  // namespace

void LeaderClient::wake_all() {
    for (const std::shared_ptr<Event>& waiter : std::exchange(waiting_, {})) waiter->set();
}

void LeaderClient::registered(const Leadership& leadership) {
    std::lock_guard lock(mutex_);
    registered_ = leadership;
    wake_all();
}

void LeaderClient::changed(const Leadership& leadership) {
    RaftNode earlier = 0;
    {
        std::lock_guard lock(mutex_);
        if (registered_ != leadership) registered_ = {};
        if (leadership.leader != 0) earlier = std::exchange(last_leader_, leadership.leader);
        wake_all();
    }
    // The previous leader may be hanging rather than disconnected, so abandon the calls to it.
    if (earlier != 0 && earlier != leadership.leader && earlier != self())
        network_.give_up(earlier, PeerService::kLeader);
}

void LeaderClient::stop() {
    std::lock_guard lock(mutex_);
    stopped_ = true;
    wake_all();
}

bool LeaderClient::stopped() {
    std::lock_guard lock(mutex_);
    return stopped_;
}

Result<Leadership> LeaderClient::leader(Deadline deadline, CancelToken& cancel) {
    for (;;) {
        auto changed = std::make_shared<Event>();
        {
            std::lock_guard lock(mutex_);
            if (stopped_) return no_leader_error();
            if (registered_.leader != 0) return registered_;
            waiting_.push_back(changed);
        }
        switch (wait(*changed, deadline, &cancel)) {
            case WaitResult::kReady:
                break;
            case WaitResult::kTimeout:
                return no_leader_error();
            case WaitResult::kCancelled:
                return cancel.error();
        }
    }
}

Leadership LeaderClient::current() {
    std::lock_guard lock(mutex_);
    return registered_;
}

bool LeaderClient::has_remote_leader() {
    const Leadership leader = current();
    return leader.leader != 0 && !leads(leader) && network_.connected(leader.leader);
}

void LeaderClient::pause() {
    auto changed = std::make_shared<Event>();
    {
        std::lock_guard lock(mutex_);
        waiting_.push_back(changed);
    }
    (void)wait(*changed, Deadline::after(timeout_.retry));
    std::lock_guard lock(mutex_);
    std::erase(waiting_, changed);
}

Result<Reply> LeaderClient::call(const Leadership& leader, std::string request, Deadline deadline,
                                 CancelToken& cancel) {
    const auto kind = static_cast<LeaderRequest>(request[1]);
    Result<std::string> answer = leads(leader)
                                     ? own_.called(self(), request, cancel)
                                     : network_.call(leader.leader, PeerService::kLeader,
                                                     std::move(request), deadline, &cancel);
    if (answer.ok()) {
        Result<Reply> reply = decode_reply(*answer);
        if (reply.ok()) reply->term = leader.term;
        if (byzantine_ && !cancel.is_cancelled())
            note_outcome(kind, reply.ok() && reply->verdict == Verdict::kDone);
        return reply;
    }
    if (cancel.is_cancelled()) return cancel.error();
    if (answer.error().state() == SqlState::kProgramLimitExceeded) return answer.take_error();
    if (byzantine_) note_outcome(kind, false);
    return Reply{};
}

/// A client can make the other kinds of requests fail as often as it likes.
void LeaderClient::note_outcome(LeaderRequest kind, bool has_succeeded) {
    using enum LeaderRequest;
    constexpr std::array kWatched{kAcquire, kAcquireRows,       kAcquireAll, kCommit,
                                  kStage,   kBeginSerializable, kTakeValues};
    if (std::ranges::find(kWatched, kind) == kWatched.end()) return;
    LeaderWatch& watch = byzantine_->leader_watch();
    if (has_succeeded) return watch.note_success(static_cast<std::uint8_t>(kind));
    watch.note_failure(static_cast<std::uint8_t>(kind), timeout_.complaint_nanos(),
                       current_clock().monotonic_nanos());
}

LeaderWatch::Request LeaderClient::watch_request(std::int64_t steps) {
    if (!byzantine_) return nullptr;
    return byzantine_->leader_watch().begin_request(steps * timeout_.complaint_nanos(),
                                                    current_clock().monotonic_nanos());
}

bool LeaderClient::poll_probe() {
    if (long_calls_.load() == 0) return false;
    const std::lock_guard lock(mutex_);
    if (!probe_at_.passed()) return false;
    probe_at_ = Deadline::after(timeout_.next_leader / 10);
    return true;
}

Result<Reply> LeaderClient::call_long(const Leadership& leader, std::string request,
                                      CancelToken& cancel, Deadline& next_leader) {
    const Deadline soon = Deadline::after(timeout_.retry * 10);
    if (byzantine_) ++long_calls_;
    Result<Reply> reply = call(leader, std::move(request), Deadline::never(), cancel);
    if (byzantine_) --long_calls_;
    if (soon.passed()) next_leader = next_leader_deadline();
    return reply;
}

void LeaderClient::send(const Leadership& leader, std::string message) {
    if (leads(leader)) {
        own_.received(self(), message);
    } else {
        network_.send(leader.leader, PeerService::kLeader, std::move(message));
    }
}

Result<Reply> LeaderClient::ask(CancelToken& cancel,
                                const std::function<std::string(const Leadership&)>& make) {
    const Deadline deadline = next_leader_deadline();
    const LeaderWatch::Request watched = watch_request();
    for (;;) {
        Leadership leader = TRY(this->leader(deadline, cancel));
        Reply reply = TRY(call(leader, make(leader), Deadline::after(timeout_.answer), cancel));
        if (reply.verdict == Verdict::kFailed) return std::move(*reply.error);
        if (reply.verdict == Verdict::kLost) return locks_lost_error();
        if (reply.verdict == Verdict::kDone) return reply;
        if (deadline.passed()) return no_leader_error();
        TRY(cancel.check());
        pause();
    }
}

bool LeaderClient::trusts_snapshots() const {
    return !byzantine_ || !byzantine_->guards().on(SigningGuards::kReadQuorum);
}

Error LeaderClient::depose_for_false_reply(RaftTerm term, const std::string& offence) {
    byzantine_->depose(term, offence);
    return Error(SqlState::kSerializationFailure,
                 "could not serialize access due to a false reply from the cluster's leader")
        .detail(fmt::format("The leader of term {} is being deposed: {}.", term, offence))
        .hint("The transaction might succeed if retried.");
}

Status LeaderClient::await_reply(const Reply& reply, CancelToken& cancel) {
    if (!byzantine_) return await_visible(reply.visible, cancel);
    auto reached = std::make_shared<Event>();
    replica_.when_visible(reply.visible, [reached] { reached->set(); });
    if (wait(*reached, Deadline::after(kCommitIsLate), &cancel) == WaitResult::kReady) return {};
    TRY(quorum_->catch_up(next_leader_deadline(), cancel));
    if (reached->is_set()) return {};
    return depose_for_false_reply(reply.term, "it reported a commit that is not in the log");
}

Status LeaderClient::await_visible(Timestamp timestamp, CancelToken& cancel, bool needs_leader) {
    auto reached = std::make_shared<Event>();
    replica_.when_visible(timestamp, [reached] { reached->set(); });
    Deadline deadline;
    for (;;) {
        switch (wait(*reached, Deadline::after(kLookWhetherStopped), &cancel)) {
            case WaitResult::kReady:
                return {};
            case WaitResult::kCancelled:
                return cancel.error();
            case WaitResult::kTimeout:
                if (stopped()) return no_leader_error();
                if (!needs_leader || current().leader != 0)
                    deadline = Deadline::never();
                else if (deadline.passed())
                    return no_leader_error();
                else if (deadline.is_never())
                    deadline = next_leader_deadline();
        }
    }
}

Status LeaderClient::reach(const OracleTime& time, CancelToken& cancel) {
    if (byzantine_) return reach_reported_commit(time.timestamp, cancel);
    TRY(await_visible(time.system, cancel, true));
    raise_reached(time);
    return {};
}

// The sender may be faulty. A waiter for its timestamp could stay registered for ever, so each waits for the next
// commit.
Status LeaderClient::reach_reported_commit(Timestamp commit, CancelToken& cancel) {
    const Deadline late = Deadline::after(kCommitIsLate);
    for (Timestamp seen = applied(); seen < commit; seen = applied()) {
        auto advanced = std::make_shared<Event>();
        replica_.when_visible(Timestamp{seen.value + 1}, [advanced] { advanced->set(); });
        if (late.passed() || wait(*advanced, late, &cancel) != WaitResult::kReady)
            return quorum_->catch_up(next_leader_deadline(), cancel);
    }
    return {};
}

bool LeaderClient::try_reach(const OracleTime& time) {
    if (applied() < time.system) return false;
    raise_reached(time);
    return true;
}

void LeaderClient::raise_reached(const OracleTime& time) {
    const std::lock_guard lock(mutex_);
    reached_system_ = std::max(reached_system_.load(), time.system.value);
    reached_ = std::max(reached_.load(), time.timestamp.value);
}

}  // namespace aerolith
