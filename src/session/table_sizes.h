#pragma once

#include <chrono>
#include <mutex>
#include <unordered_map>

#include "catalog/descriptors.h"
#include "runtime/clock.h"
#include "txn/node/node_storage.h"

namespace aerolith {

/// Caches the approximate stored sizes of tables and indexes, which the planner uses for tables without statistics. A
/// size is refreshed at most once per second, and after a large write. Thread-safe.
class TableSizes {
  public:
    TableSizes(NodeStorage& storage, Clock& clock) : storage_(storage), clock_(clock) {}

    std::uint64_t bytes(IndexId index);
    /// Reports that a transaction has committed `rows` rows in any tables. A large count clears the cache.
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
    Timestamp
        written_at_;  // of the last large write, which the local replicas may not have applied yet
};

}  // namespace aerolith
