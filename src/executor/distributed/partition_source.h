#pragma once

#include "executor/context.h"
#include "executor/distributed/messages.h"
#include "executor/filters/key_filter.h"
#include "executor/spill/row_run.h"
#include "txn/node/cluster_node.h"

namespace aerolith {

/// Supplies the input partitions to the workers of a partitioned join. Thread-safe.
class PartitionSource {
  public:
    virtual ~PartitionSource() = default;
    /// Returns the rows of one partition with their keys. `side` is 0 for the left input and 1 for the right. In a
    /// cluster it waits for the network and must be called on a fiber.
    virtual Result<std::vector<RowRun>> take(std::size_t side, std::size_t partition,
                                             ExecContext& context) = 0;
};

/// Returns the rows of `partition` that `share.node` has produced for a fragment of coordinator `owner`. Rows from
/// another node are copied into a local temporary file.
Result<std::vector<RowRun>> take_share(RaftNode owner, std::uint64_t fragment,
                                       const ExchangeShare& share, std::size_t partition,
                                       const std::vector<Type>& types, ExecContext& context);

/// The PartitionSource of a plan fragment that runs for another node. `sides` lists the nodes that store the rows of
/// each join input.
class RemotePartitions final : public PartitionSource {
  public:
    RemotePartitions(RaftNode owner, const PhysicalNode& join, std::vector<ExchangeSide> sides)
        : owner_(owner), join_(join), sides_(std::move(sides)) {}

    Result<std::vector<RowRun>> take(std::size_t side, std::size_t partition,
                                     ExecContext& context) override;

  private:
    const RaftNode owner_;
    const PhysicalNode& join_;
    const std::vector<ExchangeSide> sides_;
};

/// Fetches the Bloom filter over the join keys of the rows that `node` has kept for `fragment`, a plan fragment that
/// this node coordinates.
Result<KeyFilter> fetch_keys(RaftNode node, std::uint64_t fragment, ExecContext& context);

}  // namespace aerolith
