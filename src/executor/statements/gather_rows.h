#pragma once

#include "executor/parallel/crew.h"
#include "executor/rows/index_writer.h"
#include "executor/statements/statement_context.h"
#include "runtime/jobs.h"

namespace aerolith {

/// For a large table, up to max_parallel_maintenance_workers more threads.
Crew maintenance_crew(const RelationDescriptor& table, StatementContext& context);

/// What one thread makes of rows for an index.
class RowGatherer {
  public:
    virtual ~RowGatherer() = default;
    virtual Status add(const IndexedRow& row) = 0;
    virtual Status add_all(const Chunk& rows, const std::string_view* keys);
    /// The next rows are of another range of keys.
    virtual void end_part() {}
};
/// `threads`: how many there are.
using MakeGatherer =
    std::function<std::unique_ptr<RowGatherer>(const IndexedTable& table, std::size_t threads)>;

/// Gives each row of a span that a snapshot shows to one of the gatherers of that crew, or of the session alone if the
/// index's expressions need it. Columns that the index does not read may be NULL.
Status gather_rows(const RelationPtr& table, const IndexDescriptor& index, const KeySpan& span,
                   const Snapshot& snapshot, StatementContext& context, Job& job,
                   const MakeGatherer& make);

}  // namespace aerolith
