#pragma once

#include <mutex>
#include <vector>

#include "cluster/signing/signing_guards.h"
#include "txn/byzantine/entry_checks.h"
#include "txn/gateway/gateway_commits.h"
#include "txn/gateway/read_quorum.h"

namespace aerolith {

/// The detail of the error, 40001, for a commit that a conflict with one of its LockConditions has failed.
inline constexpr std::string_view kLockConflictDetail =
    "A leader has granted a conflicting lock to another transaction.";

/// Implements snapshots and commits for this node's sessions in byzantine mode. The leader still orders commits, but
/// its replies are not trusted: a quorum confirms each snapshot, and the outcome of a commit is read from the confirmed
/// log. A leader whose reply proves false is deposed. See "Transactions in byzantine mode" in
/// docs/internals/signing.md. Thread-safe.
class ByzantineCommits final : public CommitManager {
  public:
    /// `requests` builds the requests to the leader, which are the same as under ordinary crash-tolerant Raft.
    ByzantineCommits(GatewayCommits& requests, LeaderClient& client, GatewayLocks& locks,
                     OriginRegistry& origins, RaftReplica& replica, MvccStore& store,
                     ReadQuorum& quorum)
        : requests_(requests),
          client_(client),
          locks_(locks),
          origins_(origins),
          replica_(replica),
          store_(store),
          quorum_(quorum) {}

    /// Signs and commits the request, and returns success only if it has taken effect. After any error other than
    /// 40003, the commit has not taken effect and never will. Fails with 57P03 if this node's key is not recorded in
    /// time.
    /// REQUIRES: request.conditions is not null.
    Status commit(LockOwner& session, CommitRequest request) override;
    std::size_t large_commit_bytes() const override { return requests_.large_commit_bytes(); }
    Result<Timestamp> snapshot(CancelToken& cancel) override;
    Timestamp visible() const override { return requests_.visible(); }
    std::optional<Timestamp> recent() const override { return requests_.recent(); }
    Status close(Timestamp timestamp, CancelToken& cancel) override;
    Result<Timestamp> begin_serializable(LockOwner& session, CancelToken& cancel) override;
    void end_serializable(LockOwner&, Timestamp) override {}
    bool needs_conditions() const override { return true; }
    std::uint64_t commits() const override {
        return commits_.load(std::memory_order_relaxed) + requests_.commits();
    }

  private:
    /// One commit, from its first request to its outcome.
    struct Pending {
        GatewaySession& session;
        const CommitRequest& request;
        const std::uint64_t number;
        OriginRegistry::Outcome& outcome;
        const CommitAuthor author;
        Deadline deadline{};
        GatewayCommits::Staged staged = {};
        unsigned requests = 0;  ///< number of requests that may have reached a leader
        /// The error to return once the commit can no longer take effect, because its CommitTicket has been consumed.
        /// While this is set, the node sends AbandonRequest messages to the leader.
        std::optional<Error> failure{};
        RaftTerm refused_in = 0;  ///< the term whose leader rejected the first request
    };

    Status commit_in_slot(GatewaySession& session, CommitRequest& request, std::uint32_t slot);
    /// Waits until the replicas accept this node's signatures. A new cluster has a leader before that.
    Status await_own_key(CancelToken& cancel);
    /// Signs `commit`, whose writes are those of `request`. `request` is nullptr for an abandonment.
    Result<CommitAuthor> sign(const CheckedCommit& commit, const CommitRequest* request) const;
    Status await_outcome(Pending& commit);
    /// Returns the next request for the leader; nullopt if it cannot be sent yet.
    Result<std::optional<std::string>> next_request(Pending& commit, const Leadership& leader);
    void take_reply(Pending& commit, Reply& reply);
    /// Returns whether the log contains the entry that the leader reported as committed. Deposes the leader if a quorum
    /// shows that it does not.
    bool verify_done(Pending& commit, const Reply& reply);
    Status conclude(Pending& commit);
    bool guards(SigningGuards::Guard guard) const;
    Result<std::uint32_t> take_slot();
    Status pass_oracle_timestamps(CancelToken& cancel);

    GatewayCommits& requests_;
    LeaderClient& client_;
    GatewayLocks& locks_;
    OriginRegistry& origins_;
    RaftReplica& replica_;
    MvccStore& store_;
    ReadQuorum& quorum_;
    EntryChecks entry_checks_{client_, quorum_, replica_, store_};
    std::atomic<std::uint64_t> commits_{0};
    std::mutex slots_mutex_;
    std::vector<std::uint32_t> free_slots_;
    std::uint32_t slots_ = 0;
    std::atomic<bool> has_passed_oracle_{false};
};

}  // namespace aerolith
