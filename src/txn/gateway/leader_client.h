#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include "cluster/replica/leader_watch.h"
#include "cluster/replica/leadership.h"
#include "cluster/replica/replica.h"
#include "cluster/rpc/peer_network.h"
#include "txn/protocol/messages.h"
#include "txn/protocol/oracle_time.h"
#include "txn/protocol/reply.h"

namespace aerolith {

class RaftReplica;
class ReadQuorum;

/// Timeouts for requests to the leader.
struct LeaderTimeouts {
    /// How long a statement waits for a leader, counted from the last contact with one.
    std::chrono::milliseconds next_leader{10'000};
    /// How long to wait for the reply to a request that does not block at the leader.
    std::chrono::milliseconds answer{5'000};
    /// How long to wait for the confirmation of a lock release. After that, the release is retried in the background.
    std::chrono::milliseconds release{1'000};
    std::chrono::milliseconds retry{5};  ///< pause between retries

    /// Returns how long a request may make no progress in byzantine mode before the node complains about the leader, in
    /// nanoseconds. The statement then still has time to succeed under the next leader.
    std::int64_t complaint_nanos() const {
        return std::chrono::nanoseconds(next_leader).count() / 5 * 2;
    }
};

/// Sends this node's requests to the current leader, bypassing the network if this node is the leader. Thread-safe.
class LeaderClient {
  public:
    LeaderClient(LeadershipSource& source, PeerNetwork& network, PeerHandler& own, Replica& replica,
                 LeaderTimeouts timeouts, std::uint64_t incarnation)
        : source_(source),
          network_(network),
          own_(own),
          replica_(replica),
          timeout_(timeouts),
          incarnation_(incarnation) {}

    /// Enables byzantine mode. REQUIRES: no request has been sent yet, and both arguments outlive this object.
    void enable_byzantine_mode(RaftReplica& replica, ReadQuorum& quorum) {
        byzantine_ = &replica;
        quorum_ = &quorum;
    }
    bool is_byzantine() const { return byzantine_ != nullptr; }
    /// Returns whether a snapshot in the leader's reply can be used without confirmation by a quorum.
    bool trusts_snapshots() const;
    /// Deposes the leader of `term`, and returns the error (40001) for the statement that detected the false reply.
    /// REQUIRES: byzantine mode.
    Error depose_for_false_reply(RaftTerm term, const std::string& offence);
    /// In byzantine mode, makes this node complain about a leader under which the result exists for longer than `steps`
    /// times LeaderTimeouts::complaint_nanos(). Otherwise returns nullptr.
    LeaderWatch::Request watch_request(std::int64_t steps = 1);
    /// Returns true about once a second in byzantine mode while a call_long() is outstanding. The caller then sends a
    /// request that cannot block, to tell a silent leader from a long wait for a lock.
    bool poll_probe();

    /// Records that this node has registered its locks with the leader, which allows requests to be sent to that
    /// leader.
    void registered(const Leadership& leadership);
    /// Handles a leadership change: holds back new requests until registered(), and abandons outstanding calls to the
    /// previous leader.
    void changed(const Leadership& leadership);
    /// Makes all current and future waits for a leader fail.
    void stop();
    bool stopped();

    /// Waits until this node has registered with a leader, and returns that leader. Returns 57P03 after `deadline` or
    /// stop().
    Result<Leadership> leader(Deadline deadline, CancelToken& cancel);
    Deadline next_leader_deadline() const { return Deadline::after(timeout_.next_leader); }
    /// Returns the leader with which this node is registered, without waiting. Its `leader` field is 0 if there is
    /// none.
    Leadership current();
    /// Sleeps briefly before a retry. Returns early if the leadership changes.
    void pause();

    RequestHead head(const Leadership& leader) const { return {leader.term, incarnation_}; }
    RaftNode self() const { return source_.self(); }
    bool leads(const Leadership& leader) const { return leader.leader == source_.self(); }
    LeadershipSource& source() { return source_; }
    /// Returns whether another node is the leader and is connected.
    bool has_remote_leader();

    /// Sends one request and waits for the reply. If none arrives, returns a Reply with Verdict::kStale, and the
    /// request may or may not have been executed.
    Result<Reply> call(const Leadership& leader, std::string request, Deadline deadline,
                       CancelToken& cancel);
    /// Like call(), but without a deadline, for requests that may block at the leader. If the call took a while, it
    /// resets `next_leader`, the caller's deadline for finding a leader.
    Result<Reply> call_long(const Leadership& leader, std::string request, CancelToken& cancel,
                            Deadline& next_leader);
    /// Sends a one-way message, which may be lost.
    void send(const Leadership& leader, std::string message);

    /// Sends a request and retries until a leader replies. `make(leader)` encodes the request. Returns the leader's
    /// error if the request failed there, 40001 if the leader does not have the session's locks, and 57P03 if no leader
    /// replies in time.
    Result<Reply> ask(CancelToken& cancel,
                      const std::function<std::string(const Leadership&)>& make);
    /// Like the above, for a request of which only the `head` depends on the leader. Sets that field.
    Result<Reply> ask(auto&& request, CancelToken& cancel) {
        return ask(cancel, [&](const Leadership& leader) {
            request.head = head(leader);
            return encode_request(request);
        });
    }

    /// Waits until this node has applied all commits up to `timestamp`. Fails on cancellation or stop(). With
    /// `needs_leader`, it also fails with 57P03 if there has been no leader for LeaderTimeouts::next_leader.
    Status await_visible(Timestamp timestamp, CancelToken& cancel, bool needs_leader = false);
    /// Waits until this node has applied everything that the leader had applied when it replied. In byzantine mode, if
    /// a quorum knows of no such commit, it deposes the leader and fails with 40001.
    Status await_reply(const Reply& reply, CancelToken& cancel);

    /// Waits until this node can read at `time`, and raises visible() to it. Fails like await_visible().
    Status reach(const OracleTime& time, CancelToken& cancel);
    /// Like reach(), but returns false instead of waiting. REQUIRES: not byzantine mode.
    bool try_reach(const OracleTime& time);
    /// Returns the newest timestamp at which this node can read; 0 while it installs a snapshot.
    Timestamp visible() const {
        const Timestamp reached{reached_.load()}, system{reached_system_.load()};
        const Timestamp applied = replica_.visible();
        return applied < system ? applied : std::max(applied, reached);
    }
    /// Returns the newest commit of the system group that this node has applied.
    Timestamp applied() const { return replica_.visible(); }
    const LeaderTimeouts& timeouts() const { return timeout_; }

  private:
    /// Implements reach() in byzantine mode. Asks a quorum only if the commit does not arrive soon.
    Status reach_reported_commit(Timestamp commit, CancelToken& cancel);
    void wake_all();
    void note_outcome(LeaderRequest kind, bool has_succeeded);
    void raise_reached(const OracleTime& time);

    LeadershipSource& source_;
    PeerNetwork& network_;
    PeerHandler& own_;
    Replica& replica_;
    const LeaderTimeouts timeout_;
    const std::uint64_t incarnation_;
    RaftReplica* byzantine_ = nullptr;
    ReadQuorum* quorum_ = nullptr;
    std::atomic<std::uint64_t> reached_{0}, reached_system_{0};  // the newest argument of reach()
    std::atomic<int> long_calls_{0};                             // only in byzantine mode
    std::mutex mutex_;
    Deadline probe_at_{0};
    Leadership registered_;
    RaftNode last_leader_ = 0;
    bool stopped_ = false;
    std::vector<std::shared_ptr<Event>> waiting_;
};

}  // namespace aerolith
