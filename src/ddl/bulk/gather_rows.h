#pragma once

#include "ddl/statement_context.h"
#include "executor/parallel/worker_group.h"
#include "executor/rows/index_writer.h"
#include "runtime/jobs.h"

namespace aerolith {

/// Returns the workers for a maintenance scan of `table`: up to max_parallel_maintenance_workers additional threads, or
/// none if the table is smaller than min_parallel_table_scan_size.
WorkerGroup maintenance_workers(const RelationDescriptor& table, StatementContext& context);

/// Consumes table rows during an index build. Each thread has its own instance.
class IndexRowConsumer {
  public:
    virtual ~IndexRowConsumer() = default;
    virtual Status add(const IndexedRow& row) = 0;
    virtual Status add_all(const Chunk& rows, const std::string_view* keys);
    /// Called at the end of a key range. Later rows belong to a different range.
    virtual void end_part() {}
};
/// Creates the IndexRowConsumer of one thread. `threads` is the total number of threads.
using MakeRowConsumer = std::function<std::unique_ptr<IndexRowConsumer>(const IndexedTable& table,
                                                                        std::size_t threads)>;

/// Scans the rows of `span` that are visible at `snapshot` and passes each to one of the consumers that `make` creates,
/// one per thread. Scans in parallel with maintenance_workers(), unless the index's expressions must run on the
/// session's thread. Columns that the index does not use may be passed as NULL.
Status gather_rows(const RelationPtr& table, const IndexDescriptor& index, const KeySpan& span,
                   const Snapshot& snapshot, StatementContext& context, Job& job,
                   const MakeRowConsumer& make);
/// Like gather_rows(), for those of the rows with the storage keys `keys` that exist. Uses only the session's thread.
Status gather_rows_at(const RelationPtr& table, const IndexDescriptor& index,
                      std::span<const std::string_view> keys, const ExecContext& context,
                      const MakeRowConsumer& make);

}  // namespace aerolith
