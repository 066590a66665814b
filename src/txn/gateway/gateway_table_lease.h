#pragma once

#include <mutex>

#include "txn/protocol/messages.h"

namespace aerolith {

/// This node's side of its table lease; see TableLeases. Grants and recalls may arrive in any order. Thread-safe.
class GatewayTableLease {
  public:
    /// Records that the leader has added `tables` to the lease `id`, unless that lease has ended. `drops` is
    /// OriginRegistry::drops() from before the request.
    void add(TableLeaseId id, std::span<const LockName> tables, std::uint64_t drops);
    /// Returns whether `id` is the newest lease, and was requested after this many drops of the node's locks.
    bool follows(TableLeaseId id, std::uint64_t drops);
    /// Returns the current lease if all `locks` can be granted under it.
    std::optional<TableLeaseId> covering(std::span<const LockName> locks);
    /// Stops granting locks under the lease `id` and earlier ones.
    void end(TableLeaseId id);
    /// Returns the number of the newest ended lease of `term`, or 0 if the leader has confirmed its return.
    std::uint64_t to_return(RaftTerm term);
    void confirm_return(TableLeaseId id);

  private:
    std::mutex mutex_;
    TableLeaseId newest_, ended_, returned_;
    boost::unordered_flat_set<std::uint64_t> tables_;  // of newest_
    std::uint64_t drops_ = 0;                          // at the first request of newest_
};

}  // namespace aerolith
