#pragma once

#include "storage/mvcc_store.h"

namespace aerolith {

/// Rows that go straight into the files of a store, as if the commit at some timestamp had written them. No log, archive
/// or other node hears of them. Several may be under way.
/// REQUIRES: the node is on its own; nobody reads or writes these keys before a later commit makes them known.
class UnloggedLoad {
  public:
    UnloggedLoad(MvccStore& store, Timestamp commit);

    /// REQUIRES: the keys ascend.
    Status put(std::string_view key, std::string_view row);
    /// They are there, durably, in the place of what the keys had.
    Status finish();

  private:
    MvccStore& store_;
    const std::unique_ptr<StoreLoad> load_;
    std::string version_;
};

}  // namespace aerolith
