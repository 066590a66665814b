#pragma once

#include <atomic>

#include "cluster/state/origin_registry.h"
#include "txn/commit/commit_manager.h"
#include "txn/gateway/gateway_locks.h"

namespace aerolith {

/// Implements snapshots and commits for this node's sessions by sending requests to the leader.
class GatewayCommits final : public CommitManager {
  public:
    /// `first_number` must be above every commit number that this node has used before. A transaction that writes more
    /// than `piece_bytes` stages its writes, in parts of half that size, before it commits.
    GatewayCommits(LeaderClient& client, SnapshotBatcher& snapshots, GatewayLocks& locks,
                   Replica& replica, OriginRegistry& origins, std::uint64_t first_number,
                   std::size_t piece_bytes)
        : client_(client),
          snapshots_(snapshots),
          locks_(locks),
          replica_(replica),
          origins_(origins),
          piece_bytes_(piece_bytes),
          next_number_(first_number) {}

    Status commit(LockOwner& session, CommitRequest request) override;
    std::size_t large_commit_bytes() const override { return piece_bytes_; }
    Result<Timestamp> snapshot(CancelToken& cancel) override;
    Timestamp visible() const override { return client_.visible(); }
    std::optional<Timestamp> recent() const override;
    Status close(Timestamp timestamp, CancelToken& cancel) override;
    Status advance_past(Timestamp timestamp, CancelToken& cancel) override;
    Result<Timestamp> begin_serializable(LockOwner& session, CancelToken& cancel) override;
    /// Does nothing: the leader ends the snapshot together with the transaction, or when the next snapshot begins.
    void end_serializable(LockOwner&, Timestamp) override {}
    bool uses_ssi() const override { return true; }
    Result<std::unique_ptr<SsiTransaction>> begin_ssi(LockOwner& owner, SsiMode mode,
                                                      ReadSpans& reads,
                                                      CancelToken& cancel) override;
    std::uint64_t commits() const override { return commits_.load(std::memory_order_relaxed); }

    /// Counts a commit that has bypassed the system group.
    void count_commit() { commits_.fetch_add(1, std::memory_order_relaxed); }

    // --- Request builders, also used by ByzantineCommits
    /// Returns a new commit number. Together with the node id, it identifies the commit in the log (see Origin).
    std::uint64_t next_number() { return next_number_.fetch_add(1); }
    /// The parts that the leader of `term` has logged before a commit.
    struct Staged {
        RaftTerm term = 0;
        std::uint32_t parts = 0;
        std::shared_ptr<WrittenKeys> keys{};  ///< of all writes to the system group
    };
    /// Returns whether the transaction is so large that stage() must precede its commit.
    bool needs_staging(const CommitRequest& request) const {
        return request.large_writes || has_large_entry(request);
    }
    /// Stages the writes of the commit `number`. If the leader changes meanwhile, Staged::term is 0.
    Result<Staged> stage(GatewaySession& session, const CommitRequest& request,
                         std::uint64_t number);
    /// Passes the request's encoded writes to `then`, in the order in which replicas will apply them.
    Status for_each_in_log_order(const CommitRequest& request,
                                 const std::function<Status(std::string_view writes)>& then) const;
    /// Encodes the request for the commit `number` (see next_number()). Returns nullopt if the session is already in a
    /// later term than `leader`.
    Result<std::optional<std::string>> message(GatewaySession& session, const Leadership& leader,
                                               const CommitRequest& request, const Staged& staged,
                                               std::uint64_t number,
                                               const std::optional<CommitAuthor>& author = {});
    /// Sends the leader a request to close `timestamp` (see CommitManager::close()), and returns its reply.
    Result<Reply> ask_to_close(Timestamp timestamp, CancelToken& cancel);

  private:
    bool has_large_entry(const CommitRequest& request) const {
        return request.entry.size() > piece_bytes_;
    }
    Status commit_as(GatewaySession& session, const CommitRequest& request, std::uint64_t number,
                     OriginRegistry::Outcome& outcome);
    /// Converts the leader's reply into the outcome of the commit. Returns nullopt if the request must be retried.
    std::optional<Status> conclude(GatewaySession& session, const Leadership& leader, Reply& reply,
                                   OriginRegistry::Outcome& outcome, CancelToken& cancel);

    LeaderClient& client_;
    SnapshotBatcher& snapshots_;
    GatewayLocks& locks_;
    Replica& replica_;
    OriginRegistry& origins_;
    const std::size_t piece_bytes_;
    std::atomic<std::uint64_t> next_number_;
    std::atomic<std::uint64_t> commits_{0};
};

}  // namespace aerolith
