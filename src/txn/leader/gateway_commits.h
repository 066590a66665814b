#pragma once

#include <atomic>

#include "cluster/origin_registry.h"
#include "txn/commit_manager.h"
#include "txn/leader/gateway_locks.h"

namespace aerolith {

/// Snapshots and commits of this node's sessions, decided by whoever leads.
class GatewayCommits final : public CommitManager {
  public:
    /// `first_number`: above every number that this node gave to a commit before. `piece_bytes`: a
    /// transaction that writes more is brought to the leader in such pieces, ahead of its commit.
    GatewayCommits(LeaderClient& client, GatewayLocks& locks, Replica& replica,
                   OriginRegistry& origins, std::uint64_t first_number, std::size_t piece_bytes)
        : client_(client),
          locks_(locks),
          replica_(replica),
          origins_(origins),
          piece_bytes_(piece_bytes),
          next_number_(first_number) {}

    Status commit(LockOwner& session, CommitRequest request) override;
    std::size_t large_commit_bytes() const override { return piece_bytes_; }
    Result<Timestamp> snapshot(CancelToken& cancel) override;
    Timestamp visible() const override { return replica_.visible(); }
    std::optional<Timestamp> recent() const override;
    Status close(Timestamp timestamp, CancelToken& cancel) override;
    Result<Timestamp> begin_serializable(LockOwner& session, CancelToken& cancel) override;
    void end_serializable(LockOwner& session, Timestamp snapshot) override;
    std::uint64_t commits() const override { return commits_.load(std::memory_order_relaxed); }

    // --- The requests, which ByzantineCommits sends too
    /// Returns the number for the origin of a new commit.
    std::uint64_t next_number() { return next_number_.fetch_add(1); }
    /// What one leader has been sent ahead of a commit.
    struct Staged {
        RaftTerm term = 0;
        std::uint64_t bytes = 0;
    };
    /// Returns whether stage() has to precede the commit.
    Result<bool> needs_staging(const CommitRequest& request) const;
    /// Sends the writes to the leader piece by piece, and starts again if the leader changes.
    Result<Staged> stage(GatewaySession& session, const CommitRequest& request,
                         std::uint64_t number);
    /// `staged`: bytes of writes that the leader has. Nothing: the session is ahead of the leader.
    Result<std::optional<std::string>> message(GatewaySession& session, const Leadership& leader,
                                               const CommitRequest& request, std::uint64_t staged,
                                               std::uint64_t number);
    Result<Reply> ask_to_close(Timestamp timestamp, CancelToken& cancel);

  private:
    Status commit_as(GatewaySession& session, const CommitRequest& request, std::uint64_t number,
                     OriginRegistry::Outcome& outcome);
    /// What an answer means; nothing: ask again.
    std::optional<Status> conclude(GatewaySession& session, const Leadership& leader, Reply& reply,
                                   OriginRegistry::Outcome& outcome, CancelToken& cancel);

    LeaderClient& client_;
    GatewayLocks& locks_;
    Replica& replica_;
    OriginRegistry& origins_;
    const std::size_t piece_bytes_;
    std::atomic<std::uint64_t> next_number_;
    std::atomic<std::uint64_t> commits_{0};
};

}  // namespace aerolith
