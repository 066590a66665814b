#pragma once

#include <functional>
#include <map>
#include <mutex>

#include "executor/distributed/messages.h"
#include "executor/filters/key_filter.h"
#include "executor/spill/partitions.h"
#include "planner/nodes/exchange.h"

namespace aerolith {

/// Rows hash-partitioned by their join keys: one RowRun per partition, each row stored with its key.
struct PartitionedRows {
    std::vector<RowRun> partitions;
    KeyFilter keys;  ///< Bloom filter of their keys, if requested
};
/// Calls `run` and hash-partitions the rows that it pushes by the join keys of `node`. `filtering` specifies the Bloom
/// filters to apply and to build.
Result<PartitionedRows> partition_rows(const PhysicalExchange& node, const KeyFiltering& filtering,
                                       ExecContext& context,
                                       const std::function<Status(PushTarget&)>& run);

/// The hash-partitioned rows that this node has produced for one input of a partitioned join, indexed by the number of
/// the work unit (scan range or join partition) that produced them. Thread-safe.
class ExchangeRows {
  public:
    /// `filter_bytes` is the size of the Bloom filter over all keys, or 0 for no filter.
    explicit ExchangeRows(std::size_t filter_bytes) : keys_(filter_bytes) {}

    void add(std::uint32_t part, PartitionedRows rows);
    KeyFilter keys() const;
    /// Returns the rows of `partition` that the work units numbered `parts` produced. Fails with SQLSTATE 08006 if the
    /// rows of one of them are not on this node.
    Result<std::vector<RowRun>> take(std::size_t partition,
                                     const std::vector<std::uint32_t>& parts) const;
    /// Like take(), but serializes the rows for another node, about kAnswerBytes per call.
    Result<PartitionRows> read(const FetchPartition& request) const;

  private:
    mutable std::mutex mutex_;
    std::map<std::uint32_t, std::vector<RowRun>> parts_;
    KeyFilter keys_;
};

}  // namespace aerolith
