#pragma once

#include <algorithm>
#include <boost/container/flat_map.hpp>

#include "txn/leader/messages.h"

namespace aerolith {

/// A session's lease on the row locks of some indexes, as its own node sees it; IndexLeases is the leader's side. A
/// lease is identified by the number of its LeaseRequest. The session's next request returns it, and so does
/// GatewayLocks::maintain(). Guarded by GatewaySession::mutex.
class GatewayLease {
  public:
    /// Counts a call to the leader for rows of `index`, and returns whether to request a lease instead. That is the case
    /// after `min_calls` calls of the transaction, and after four times as many each time that the leader has refused.
    bool count_call(std::uint32_t index, std::uint64_t min_calls) {
        Demand& demand = demands_[index];
        return demand.is_wanted = ++demand.calls > std::max(min_calls, 4 * demand.refused_at);
    }
    void end_transaction() { demands_.clear(); }

    /// Records that the request `number` is about to be sent, and returns the indexes that it asks for.
    std::vector<std::uint32_t> request(std::uint64_t number) {
        number_ = number;
        std::vector<std::uint32_t> wanted;
        for (const auto& [index, demand] : demands_)
            if (demand.is_wanted) wanted.push_back(index);
        return wanted;
    }
    /// Starts using the `granted` indexes, unless the lease has ended since request().
    /// REQUIRES: this node has applied all commits that preceded the leader's reply.
    void activate(std::vector<std::uint32_t> granted) {
        for (auto& [index, demand] : demands_)
            if (demand.is_wanted && std::ranges::count(granted, index) == 0)
                demand = {.calls = demand.calls, .refused_at = demand.calls};
        if (number_ != 0) indexes_ = std::move(granted);
    }
    bool is_active() const { return !indexes_.empty(); }

    /// Grants a row lock as the acquisition `number`. Returns false if the lease does not cover the row, or is full.
    bool try_grant(const LockName& row, std::uint64_t number) {
        if (granted_.size() == kMaxLocks || std::ranges::count(indexes_, row.high) == 0)
            return false;
        granted_.push_back({number, row});
        return true;
    }
    /// Ends the lease, also one that was only requested, and adds its locks to unconfirmed().
    void end() {
        if (number_ == 0) return;
        unconfirmed_.through = std::exchange(number_, 0);
        unconfirmed_.locks.insert(unconfirmed_.locks.end(), granted_.begin(), granted_.end());
        granted_.clear();
        indexes_.clear();
    }
    /// Returns the ended leases whose return the leader has not confirmed.
    const LeaseReturn& unconfirmed() const { return unconfirmed_; }
    void confirm() { unconfirmed_ = {}; }
    /// Ends the lease without returning it, because the leader that granted it no longer has the session's locks.
    void discard() {
        end();
        confirm();
    }

  private:
    /// Bounds the size of a return, and the time that the leader takes to apply it.
    static constexpr std::size_t kMaxLocks = 2048;

    struct Demand {
        std::uint64_t calls = 0;
        std::uint64_t refused_at = 0;  // the value of `calls` at the last refusal
        bool is_wanted = false;
    };

    boost::container::flat_map<std::uint32_t, Demand> demands_;  // by index
    std::uint64_t number_ = 0;
    std::vector<std::uint32_t> indexes_;
    std::vector<LeaseReturn::Lock> granted_;
    LeaseReturn unconfirmed_;
};

}  // namespace aerolith
