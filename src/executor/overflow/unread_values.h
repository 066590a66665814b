#pragma once

#include "executor/rows/table_format.h"
#include "txn/transaction.h"

namespace aerolith {

/// The columns whose out-of-line values an UPDATE, DELETE, MERGE or ON CONFLICT does not load (see
/// planner/logical/unread_columns.h). The statement's old rows hold references instead of values in these columns, and
/// so do its new rows unless it assigns the column.
struct UnreadValues {
    std::vector<std::int16_t> in_old_rows, in_new_rows;  ///< by attnum

    /// Returns row `row` of `rows`, which are new rows of `table`, with its out-of-line values loaded. `rows` has the
    /// live columns of `layout`, which is `table` or one of its ancestors.
    /// REQUIRES: the row is locked and has not been deleted.
    Result<Chunk> load(const Chunk& rows, std::size_t row, const RelationDescriptor& layout,
                       const RelationPtr& table, Transaction& transaction) const;
};

}  // namespace aerolith
