#pragma once

#include <chrono>
#include <mutex>
#include <unordered_map>

#include "catalog/descriptors.h"
#include "runtime/clock.h"
#include "txn/node_storage.h"

namespace aerolith {

/// What tables and indexes take in the store: plans of tables without statistics go by it. The store
/// is asked at most once a second for each, and after many rows were written. Thread-safe.
class TableSizes {
  public:
    TableSizes(NodeStorage& storage, Clock& clock) : storage_(storage), clock_(clock) {}

    std::uint64_t bytes(IndexId index);
    /// A transaction has committed so many rows, of whatever tables.
    void rows_written(std::int64_t rows);

  private:
    struct Size {
        std::uint64_t bytes = 0;
        std::int64_t asked = 0;
    };
    static constexpr std::int64_t kFreshNanos = 1'000'000'000;

    NodeStorage& storage_;
    Clock& clock_;
    std::mutex mutex_;
    std::unordered_map<IndexId, Size> sizes_;
};

}  // namespace aerolith
