#pragma once

#include "executor/operators/late_routes.h"
#include "planner/bind/bound_statement.h"
#include "planner/physical/plan_fwd.h"

namespace aerolith {

class SessionContext;

/// Plans a running statement again, with routes to `arrivals`; see StatementPlanner::plan_for_arrivals().
using ArrivalPlanner =
    std::function<Result<PhysicalPlanPtr>(Oid partition, std::set<Oid> arrivals)>;

/// Creates, thaws, locks and binds the partitions at which the rows of one execution of `plan` arrive.
class PartitionArrivals final : public LateRoutes {
  public:
    PartitionArrivals(PhysicalPlanPtr plan, ArrivalPlanner planner, SessionContext& session)
        : plans_{std::move(plan)}, planner_(std::move(planner)), session_(session) {}

    Result<Found> find(const PhysicalRoute& root, const RelationDescriptor& table,
                       const Value* key) override;

  private:
    /// Returns null if no partition can hold the key.
    Result<RelationPtr> open_partition(const RelationDescriptor& table, const Value* key);

    std::vector<PhysicalPlanPtr> plans_;  // the statement's own comes first
    const ArrivalPlanner planner_;
    SessionContext& session_;
};

/// Makes serializable transactions conflict on tables whose partitions appear or move while they are read. Such a partition has
/// no keys that a reader could name, so readers read, and writers write, the otherwise empty storage of the partitioned table.
/// Does nothing at other isolation levels.
Status declare_partition_access(std::span<const TableUse> tables, bool reads,
                                const Snapshot& snapshot, SessionContext& session);

}  // namespace aerolith
