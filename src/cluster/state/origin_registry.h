#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>

#include "cluster/state/commit_decision.h"
#include "runtime/wait.h"

namespace aerolith {

/// Tracks the outcome of this node's requests by watching the applied log. A commit can take effect even though the
/// leader never responded, and a leader can release this node's locks without notifying it. Thread-safe.
class OriginRegistry {
  public:
    explicit OriginRegistry(std::uint64_t node) : node_(node) {}

    /// The progress of one expected entry.
    struct Outcome {
        Event applied;                        ///< set once the entry is visible on this node
        std::atomic<std::uint64_t> index{0};  ///< log index; set before the entry is visible
        std::atomic<bool> missed{false};  ///< a snapshot was installed, which may include the entry
        // Used only for a CheckedCommit.
        std::optional<CommitTicket> ticket;
        /// Set once a log entry for this request has taken effect or has invalidated `ticket`.
        Event decided;
        CommitDecision decision;  ///< valid once `decided` is set
    };
    using OutcomePtr = std::shared_ptr<Outcome>;

    /// Starts tracking a request until discard() is called. Call before sending the request. `ticket` is set for a
    /// CheckedCommit.
    OutcomePtr expect(std::uint64_t number, std::optional<CommitTicket> ticket = {});
    void discard(std::uint64_t number);

    /// Records the log index of each tracked request. The replica calls this before the entries become visible.
    void placed(std::span<const AppliedOrigin> origins);
    /// Wakes the waiters. The replica calls this after the entries have become visible.
    void applied(std::span<const AppliedOrigin> origins);
    /// Records whether each CheckedCommit passed its checks. The replica calls this once the effects of those entries
    /// are visible.
    void decided(std::span<const CommitDecision> decisions);
    /// Marks all tracked requests as missed, because a snapshot has replaced entry-by-entry application.
    void missed();

    /// Called by the replica when it applies a transaction that was committed in `term`.
    void committed_in(std::uint64_t term);
    /// Called by the replica when the log records that the leader released all locks of `node`.
    void dropped_locks(std::uint64_t node);
    /// Returns how many times the leader has released all locks of this node.
    std::uint64_t drops() const { return drops_.load(); }
    /// Returns whether a transaction committed in a term after `known_in` and before `next`. If so, other transactions
    /// may have taken locks that this node's sessions last held at the leader of `known_in` and want to reacquire at
    /// the leader of `next`.
    /// REQUIRES: all entries before term `next` have been applied.
    bool had_commits_between(std::uint64_t known_in, std::uint64_t next);

  private:
    /// Returns nullptr if the origin belongs to another node or is not tracked.
    Outcome* find(const Origin& origin);

    const std::uint64_t node_;
    std::mutex mutex_;
    std::map<std::uint64_t, OutcomePtr> expected_;
    std::uint64_t newest_term_ = 0;  // the two newest terms with a commit
    std::uint64_t earlier_term_ = 0;
    std::atomic<std::uint64_t> drops_{0};
};

}  // namespace aerolith
