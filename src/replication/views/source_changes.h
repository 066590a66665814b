#pragma once

#include <unordered_map>

#include "planner/incremental/incremental_query.h"
#include "replication/stream/change_reader.h"
#include "replication/views/spooled_cte.h"

namespace aerolith {

/// Collects the changes of a view's tables as the input of make_delta_plans(). Rows that cancel each other, such as
/// those of an update of unused columns, are dropped as far as memory allows.
class SourceChanges {
  public:
    /// The changes of the `ignored` tables are not collected.
    SourceChanges(const IncrementalQuery& query, const std::set<Oid>& ignored, ExecContext& context)
        : query_(query), ignored_(ignored), context_(context) {}

    /// Reads all transactions up to the context's snapshot. Returns false if a table has changed in a way that its rows
    /// do not describe, or if they exceed memory and IncrementalQuery::can_keep_rows. The view must then be rebuilt.
    Result<bool> read(ChangeReader& reader);
    /// Returns the rows of each table that has changed.
    std::map<Oid, SpooledCte>& tables() { return tables_; }

  private:
    Result<bool> read_transaction(ChangeReader& reader);
    void add(const IncrementalQuery::Source& source, const ChangeRow& row, int weight);
    Status spool();

    const IncrementalQuery& query_;
    const std::set<Oid>& ignored_;
    ExecContext& context_;
    std::map<Oid, std::unordered_map<std::string, std::int64_t>> weights_;  // by packed row
    std::size_t bytes_ = 0;
    std::map<Oid, SpooledCte> tables_;
};

}  // namespace aerolith
