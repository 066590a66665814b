#pragma once

#include <deque>

#include "cluster/raft/raft_core.h"
#include "cluster/replica/commit_announcer.h"
#include "cluster/replica/raft_proposals.h"

namespace aerolith {

/// Holds proposals until the Raft core accepts them, and submits them in batches. Not thread-safe.
class ProposalQueue {
  public:
    struct Proposal {
        RaftTerm term;  // the proposal fails in any other term
        RaftBytes entry;
        Replica::OnApplied done;
        RaftIndex* index = nullptr;
        bool quiet = false;
    };

    /// Accepted proposals move to `appended`. A batch has at most `max_batch` entries.
    ProposalQueue(std::size_t max_batch, RaftProposals& appended, CommitAnnouncer& announcer)
        : max_batch_(max_batch), appended_(appended), announcer_(announcer) {}

    bool empty() const { return waiting_.empty(); }
    void push_back(Proposal&& proposal) { waiting_.push_back(std::move(proposal)); }
    void push_front(Proposal&& proposal) { waiting_.push_front(std::move(proposal)); }
    /// Submits the next batch and returns the core's update, or `nullopt` if the queue is empty or the core is busy.
    /// A proposal fails with 57P03 unless this replica is the leader of the proposal's term.
    std::optional<RaftUpdate> submit_batch(RaftCore& core);
    void fail_all(const Error& error);

  private:
    // Limit per call to RaftCore::propose()
    static constexpr std::size_t kProposalBytes = 16u << 20;

    const std::size_t max_batch_;
    RaftProposals& appended_;
    CommitAnnouncer& announcer_;
    std::deque<Proposal> waiting_;
};

}  // namespace aerolith
