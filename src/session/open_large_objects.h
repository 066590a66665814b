#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "txn/transaction.h"

namespace aerolith {

/// The large object descriptors of a session. Like file descriptors they are small integers. Each is valid until the
/// transaction ends or rolls back to a savepoint before its lo_open().
class OpenLargeObjects {
  public:
    struct Descriptor {
        Oid object = kInvalidOid;
        std::int64_t position = 0;
        /// The snapshot of a read-only descriptor. A writable descriptor has nullopt and sees the current contents.
        std::optional<Snapshot> snapshot;
        std::size_t savepoints = 0;  ///< savepoint depth at lo_open()
    };

    /// Pins the descriptor's snapshot, if any, and returns the lowest unused descriptor number.
    std::int32_t open(Descriptor descriptor, Transaction& transaction);
    /// Returns the descriptor. Fails with 42704 if `number` is not open.
    Result<Descriptor*> find(std::int32_t number);
    void close(std::int32_t number, Transaction& transaction);
    void close_object(Oid object, Transaction& transaction);
    /// Handles ROLLBACK TO: closes the descriptors opened at a savepoint depth above `savepoints`.
    void roll_back(std::size_t savepoints, Transaction& transaction);
    /// Handles RELEASE: moves the descriptors of deeper savepoints to depth `savepoints`.
    void release(std::size_t savepoints);
    /// Discards all descriptors. Called when the transaction has ended.
    void clear() { descriptors_.clear(); }

  private:
    template <class Condition>
    void close_if(Condition condition, Transaction& transaction);

    std::vector<std::optional<Descriptor>> descriptors_;
};

}  // namespace aerolith
