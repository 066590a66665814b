#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>

#include "cluster/commit_decision.h"
#include "runtime/wait.h"

namespace aerolith {

/// What this node learns from the log about what it has asked for. An entry may come back although
/// the leader that was asked for it could not answer; and locks may be gone without a word from the
/// leader that gave them. Thread-safe.
class OriginRegistry {
  public:
    explicit OriginRegistry(std::uint64_t node) : node_(node) {}

    struct Outcome {
        Event applied;                        ///< set once the entry is visible here
        std::atomic<std::uint64_t> index{0};  ///< where it is in the log, before it is visible
        std::atomic<bool> missed{false};      ///< or it may be, and nobody saw it
        // Of a CheckedCommit only
        std::optional<CommitTicket> ticket;
        /// Set once an entry with this origin has taken effect or has used up the ticket.
        Event decided;
        CommitDecision decision;  ///< valid once `decided` is set
    };
    using OutcomePtr = std::shared_ptr<Outcome>;

    /// Before the entry is asked for; forget() ends it. `ticket`: of a CheckedCommit.
    OutcomePtr expect(std::uint64_t number, std::optional<CommitTicket> ticket = {});
    void forget(std::uint64_t number);
    bool is_expected(const Origin& origin);

    /// By the replica, before the entries with these origins are visible.
    void placed(std::span<const AppliedOrigin> origins);
    /// And once they are.
    void applied(std::span<const AppliedOrigin> origins);
    /// By the replica, once the effects of these CheckedCommit entries are visible.
    void decided(std::span<const CommitDecision> decisions);
    /// Entries were not applied one by one: the state has been replaced by a later one.
    void missed();

    /// By the replica: a transaction was committed in the term.
    void committed_in(std::uint64_t term);
    /// By the replica: the leader let go of the locks of a node.
    void dropped_locks(std::uint64_t node);
    /// How often it was this node.
    std::uint64_t drops() const { return drops_.load(); }
    /// Whether others may have had, meanwhile, what this node's sessions hold: locks that were last
    /// known to the leader of the term `known_in`, and that are to be brought to the leader of
    /// `next`. REQUIRES: everything before `next` has been applied.
    bool had_others(std::uint64_t known_in, std::uint64_t next);

  private:
    /// nullptr: of another node, or nobody waits for it.
    Outcome* find(const Origin& origin);
    static void decide(Outcome& outcome, const CommitDecision& decision);

    const std::uint64_t node_;
    std::mutex mutex_;
    std::map<std::uint64_t, OutcomePtr> expected_;
    std::uint64_t newest_term_ = 0;  // of a commit; and the last one before it
    std::uint64_t earlier_term_ = 0;
    std::atomic<std::uint64_t> drops_{0};
};

}  // namespace aerolith
