#pragma once

#include "planner/incremental/incremental_query.h"
#include "replication/stream/change_reader.h"
#include "replication/views/spooled_cte.h"

namespace aerolith {

class SessionContext;
class StatementRunner;
class ViewRows;

/// Brings the rows and the state of an incremental view to the snapshot of the session's statement.
/// REQUIRES: the transaction has locked the view, its header and `tables` before taking that snapshot.
class ViewUpdate {
  public:
    ViewUpdate(RelationPtr view, const IncrementalQuery& query, std::span<const TableUse> tables,
               SessionContext& session, StatementRunner& runner);

    /// Applies the changes that `reader` has not returned yet, and returns their number. Returns nullopt, without
    /// writing, if the view needs rebuild() instead.
    Result<std::optional<std::uint64_t>> apply_changes(ChangeReader& reader);
    /// Replaces all rows and the state. Other transactions read the old rows until the commit.
    Status rebuild();

  private:
    using Inputs = std::map<std::uint32_t, CteSource*>;

    Status apply(std::vector<LogicalPtr> plans, const Inputs& inputs, ViewRows& rows);
    Status run(const PhysicalPlanPtr& plan, const Inputs& inputs, ChunkVisitor::Visit visit);

    const RelationPtr view_;
    const IncrementalQuery& query_;
    const std::span<const TableUse> tables_;
    SessionContext& session_;
    StatementRunner& runner_;
    const std::unique_ptr<ExecContext> context_;
};

}  // namespace aerolith
