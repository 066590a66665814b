#pragma once

#include "ddl/statement_context.h"
#include "runtime/jobs.h"

namespace aerolith::ivf {

inline constexpr std::string_view kMaintenanceJob = "list maintenance";

struct MaintenanceTask {
    Oid table = kInvalidOid, index = kInvalidOid;
    bool purges = true;  ///< reads the row of every entry, and erases the stale entries

    void fields(auto& archive) { archive(table, index, purges); }
};

/// Splits the large lists of an index and drops the empty ones, in many short transactions that block no reader or
/// writer. Stops if the index is dropped or rebuilt. Waits for the table's older writers, without holding a lock.
Status maintain_lists(const MaintenanceTask& task, StatementContext& context, Job& job);

/// Implements IndexKind::vacuum. Like maintain_lists(), but waits only a second for writers.
Status vacuum_lists(Oid table, Oid index, WaitPolicy policy, StatementContext& context);

}  // namespace aerolith::ivf
