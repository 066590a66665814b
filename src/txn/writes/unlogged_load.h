#pragma once

#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

/// Bulk-loads rows directly into the store's table files, as if a commit at the given timestamp had written them. The
/// rows bypass the log, the commit archive and replication. Several loads may run concurrently.
/// REQUIRES: single-node mode, and no transaction accesses these keys until a later commit publishes them.
class UnloggedLoad {
  public:
    UnloggedLoad(MvccStore& store, Timestamp commit);

    /// Adds a row. REQUIRES: keys are added in ascending order.
    Status put(std::string_view key, std::string_view row);
    /// Durably adds the rows to the store, replacing any existing values of their keys.
    Status finish();

  private:
    MvccStore& store_;
    const std::unique_ptr<StoreLoad> load_;
    std::string version_;
};

}  // namespace aerolith
