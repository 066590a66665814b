#pragma once

#include <deque>
#include <mutex>

#include "txn/gateway/member_quorum.h"

// Commits the transactions of one group in batches; see docs/internals/byzantine-cuts.md.
namespace aerolith {

class GroupLeader;

/// Returns whether a cut can present these conditions of a transaction, after take_group_reads().
bool fits_cut(const CommitConditions& conditions);
/// Returns whether this node's replica of the system group has a reason why only that group can check the share: a
/// trace that may conflict with an update, or a prepared transaction whose reads a serializable one may overwrite.
Result<bool> needs_own_decision(MvccStore& store, const CheckShare& share);

/// Returns the bytes that the gateway of an order signs.
std::string signed_order(std::string_view cluster, GroupId group, CutOrder order);

/// Merges orders into a cut. The result depends only on the sequence of orders. Not thread-safe.
class CutBuilder {
  public:
    explicit CutBuilder(SigningGuards guards) : guards_(guards) {}

    /// Adds the order, unless its locks conflict with those of an earlier one, or their entries are too far apart.
    bool add(const CutOrder& order);
    /// Returns the cut_key(). REQUIRES: an order was added.
    std::string key(GroupId group) const;
    /// Returns the row, without signatures.
    GroupCut cut() const;
    const CommitConditions& conditions() const { return conditions_; }

  private:
    struct LockModes {
        std::uint16_t left = 0, excluded = 0;  ///< as in LockCondition::conflicts
    };

    const SigningGuards guards_;
    std::set<RaftIndex> entries_;
    std::map<std::pair<RaftNode, std::uint32_t>, ShareScope> authors_;
    std::map<std::pair<std::uint32_t, std::uint64_t>, LockModes> rows_;
    CommitConditions conditions_;
};

/// Serves ConfirmCut. Waits briefly for the entries, and then fails with 57P03. Fails with 08P01 for an invalid order.
Result<CutSignature> confirm_cut(CommitGroups& groups, GroupId group, const ConfirmCut& request,
                                 CancelToken& cancel);

/// Serves JoinCut for one group, with one cut at a time. The orders that arrive meanwhile share the next cut, which one
/// of their callers commits. Thread-safe.
class CutMaker {
  public:
    CutMaker(CommitGroups& groups, GroupId group) : groups_(groups), group_(group) {}

    /// `cancel` ends the caller's wait, and `cancel_cut` a cut that the caller commits for all.
    Result<Timestamp> serve(const JoinCut& request, CancelToken& cancel, CancelToken& cancel_cut);

  private:
    struct Waiter {
        CutOrder order;
        bool is_done = false;
        std::shared_ptr<Event> woken{};
    };
    using Waiters = std::deque<std::shared_ptr<Waiter>>;

    Result<bool> admits(const CutOrder& order);
    /// Returns once a cut with the order has been attempted, or the wait is cancelled.
    void await_cut(GroupLeader& leader, const CutOrder& order, CancelToken& cancel,
                   CancelToken& cancel_cut);
    /// Commits the next cut, without the mutex. REQUIRES: `lock` holds mutex_, and no cut is under way.
    void make_cut(std::unique_lock<std::mutex>& lock, GroupLeader& leader, CancelToken& cancel);
    /// Waits briefly for the orders of the shares that are already prepared. REQUIRES: `lock` holds mutex_.
    void await_orders(std::unique_lock<std::mutex>& lock, GroupLeader& leader, CancelToken& cancel);
    /// Returns how long to collect orders after a cut with so many of them, which has taken `duration`.
    std::chrono::nanoseconds pause_after(std::size_t orders,
                                         std::chrono::nanoseconds duration) const;
    Status commit(const CutBuilder& builder, const ConfirmCut& orders, CancelToken& cancel);
    /// Returns the signatures of this node and of f others. Fails with 57P03 if too few sign.
    Result<std::vector<CutSignature>> collect_signatures(const std::string& bytes,
                                                         const ConfirmCut& orders,
                                                         CancelToken& cancel);

    CommitGroups& groups_;
    const GroupId group_;
    std::mutex mutex_;
    Waiters queue_;  // the orders that are in no cut yet
    bool is_busy_ = false;
    std::size_t expected_orders_ = 0;
    std::shared_ptr<Event> have_orders_arrived_;  // set once queue_ has expected_orders_
    // Used only by the caller that has set `is_busy_`
    std::size_t first_signer_ = 0;
    Deadline next_cut_at_{0};
    std::chrono::nanoseconds last_duration_{};
};

}  // namespace aerolith
