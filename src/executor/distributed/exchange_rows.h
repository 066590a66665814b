#pragma once

#include <functional>
#include <map>
#include <mutex>

#include "executor/distributed/key_filter.h"
#include "executor/distributed/messages.h"
#include "executor/spill/partitions.h"
#include "planner/nodes/exchange.h"

namespace aerolith {

/// Rows divided by their keys: a run for each partition, of rows with their keys.
struct PartitionedRows {
    std::vector<RowRun> partitions;
    KeyFilter keys;  ///< that they have, if it was asked for
};
/// Runs something that pushes rows, and divides these as the node says.
Result<PartitionedRows> partition_rows(const PhysicalExchange& node, const KeyFiltering& filtering,
                                       ExecContext& context,
                                       const std::function<Status(PushTarget&)>& run);

/// What this node has made of one side of a partitioned join, by the part of the plan it is of.
/// Thread-safe.
class ExchangeRows {
  public:
    /// `filter_bytes`: of a filter of all their keys; 0: none.
    explicit ExchangeRows(std::size_t filter_bytes) : keys_(filter_bytes) {}

    void add(std::uint32_t part, PartitionedRows rows);
    KeyFilter keys() const;
    /// The partition's rows that are of these parts. 08006: some part is not here.
    Result<std::vector<RowRun>> take(std::size_t partition,
                                     const std::vector<std::uint32_t>& parts) const;
    /// The same for another node, about kAnswerBytes at a time.
    Result<PartitionRows> read(const FetchPartition& request) const;

  private:
    mutable std::mutex mutex_;
    std::map<std::uint32_t, std::vector<RowRun>> parts_;
    KeyFilter keys_;
};

}  // namespace aerolith
