#pragma once

#include <map>
#include <set>

#include "runtime/clock.h"
#include "txn/protocol/group_messages.h"

namespace aerolith {

/// The leases that a group's leader has granted. The only transaction that uses an index can lease it: its gateway then
/// grants its row locks there, and reads the rows from its own replica. The transaction's next request reports these locks
/// and ends the lease. Another transaction that needs the index waits until the leader has recalled the lease (callback
/// locking; Carey, Franklin and Zaharioudakis, SIGMOD 1994). Not thread-safe.
class IndexLeases {
  public:
    struct Lease {
        std::uint64_t number = 0;  ///< LeasedKeyLocks::lease
        std::set<std::uint32_t> indexes{};
        void fields(auto& archive) { archive(number, indexes); }
        Deadline recall_at{0};
    };

    const std::map<GlobalTransactionId, Lease>& all() const { return leases_; }
    /// Returns the transaction's lease, whose number is 0 if it has none.
    Lease of(GlobalTransactionId id) const;
    /// Returns false if the index is leased, or if another transaction has recently had to wait for a lease of it.
    bool is_available(std::uint32_t index) const;
    /// REQUIRES: the transaction has no lease.
    void add(GlobalTransactionId id, Lease lease);
    void erase(GlobalTransactionId id) { leases_.erase(id); }
    /// Makes the leases of other transactions due if `needs` returns true for one of their indexes. Returns whether there
    /// are such leases.
    bool recall_for(GlobalTransactionId id, const std::function<bool(std::uint32_t)>& needs);
    /// Returns the requests for the leases that are due.
    std::vector<RecallLease> due() const;

  private:
    std::map<GlobalTransactionId, Lease> leases_;
    std::map<std::uint32_t, Deadline> backoffs_;
};

}  // namespace aerolith
