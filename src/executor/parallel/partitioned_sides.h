#pragma once

#include <array>

#include "executor/distributed/exchange_rows.h"
#include "executor/distributed/partition_source.h"
#include "executor/parallel/pipeline.h"

namespace aerolith {

/// One side of a partitioned join: run part by part like any pipeline, but its rows stay, divided
/// by key, where they are made. What a lost node had is made again here.
class PartitionedSide {
  public:
    PartitionedSide(const PhysicalExchange& node, const WorkDivision& division,
                    KeyFiltering filtering, ExecContext& context);
    ~PartitionedSide();
    PartitionedSide(const PartitionedSide&) = delete;
    PartitionedSide& operator=(const PartitionedSide&) = delete;

    Status run();
    Result<std::vector<RowRun>> take(std::size_t partition, ExecContext& context);
    /// Of all rows; empty when nobody asked for it, or some node does not say.
    KeyFilter keys();
    /// Where the rows lie now.
    ExchangeSide places() const;
    void report();

  private:
    Status make(ParallelPipeline::Worker& worker, std::size_t part);
    Status make_again(RaftNode lost);

    const PhysicalExchange& node_;
    ExecContext& context_;
    const KeyFiltering filtering_;
    const std::uint64_t number_;
    const RaftNode self_;  // 0: not in a cluster
    const std::shared_ptr<ExchangeRows> rows_;
    ParallelPipeline pipeline_;
    bool divided_ = false;

    mutable std::mutex mutex_;
    std::vector<RaftNode> holders_;  // by part
    FiberMutex making_again_;
};

/// Both sides, as whoever wants the rows of the join has them made.
class PartitionedSides final : public PartitionSource {
  public:
    PartitionedSides(const PhysicalHashJoin& join, const WorkDivision& division,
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
    const WorkDivision& division_;
    ExecContext& context_;
    std::array<std::unique_ptr<PartitionedSide>, 2> sides_;
};

}  // namespace aerolith
