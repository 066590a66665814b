#pragma once

#include <array>

#include "executor/distributed/exchange_rows.h"
#include "executor/distributed/partition_source.h"
#include "executor/parallel/pipeline.h"

namespace aerolith {

/// One input of a partitioned join. It runs as a ParallelPipeline, but its rows stay, hash-partitioned, on the node
/// that produced them. The rows of a failed node are recomputed on this node.
class PartitionedSide {
  public:
    PartitionedSide(const PhysicalExchange& node, const Parallelism& division,
                    KeyFiltering filtering, ExecContext& context);
    ~PartitionedSide();
    PartitionedSide(const PartitionedSide&) = delete;
    PartitionedSide& operator=(const PartitionedSide&) = delete;

    Status run();
    /// Returns the rows of one partition, fetched from all nodes that hold some. Thread-safe.
    Result<std::vector<RowRun>> take(std::size_t partition, ExecContext& context);
    /// Returns the Bloom filter of all keys. It is empty if none was requested or a node did not supply its filter.
    KeyFilter keys();
    /// Returns which node currently holds the output rows of each work unit (scan range or join partition).
    ExchangeSide places() const;
    void report();

  private:
    Status make(ParallelPipeline::Worker& worker, std::size_t part);
    Status recompute_parts_of(RaftNode lost);

    const PhysicalExchange& node_;
    ExecContext& context_;
    const KeyFiltering filtering_;
    const std::uint64_t number_;
    const RaftNode self_;  // 0 in single-node mode
    const std::shared_ptr<ExchangeRows> rows_;
    ParallelPipeline pipeline_;
    bool divided_ = false;

    mutable std::mutex mutex_;
    std::vector<RaftNode> holders_;  // the node that holds the rows of each work unit
    FiberMutex recompute_mutex_;
};

/// Both inputs of a partitioned join, as managed by the query's coordinator.
class PartitionedSides final : public PartitionSource {
  public:
    PartitionedSides(const PhysicalHashJoin& join, const Parallelism& division,
                     ExecContext& context);

    Status run();
    Result<std::vector<RowRun>> take(std::size_t side, std::size_t partition,
                                     ExecContext& context) override {
        return sides_[side]->take(partition, context);
    }
    std::vector<ExchangeSide> places() const { return {sides_[0]->places(), sides_[1]->places()}; }
    void report();

  private:
    const PhysicalHashJoin& join_;
    const Parallelism& division_;
    ExecContext& context_;
    std::array<std::unique_ptr<PartitionedSide>, 2> sides_;
};

}  // namespace aerolith
