#pragma once

#include "cluster/replica/replica.h"

namespace aerolith {

/// Extends Replica with the operations needed for shutdown and background maintenance.
class StoredReplica : public Replica {
  public:
    /// Finishes or fails the pending proposals, and accepts no more.
    virtual void stop() = 0;
    /// Returns the index up to which the log may be deleted: neither recovery nor another replica needs those entries.
    /// Called periodically, after a flush of the store.
    virtual Result<std::uint64_t> droppable_index() = 0;
    /// Returns how many log entries were not yet applied to the store at the last start.
    virtual std::uint64_t replayed_entries() const = 0;
};

}  // namespace aerolith
