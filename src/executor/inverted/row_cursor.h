#pragma once

#include "catalog/operator_classes/terms.h"
#include "executor/context.h"
#include "executor/inverted/posting_keys.h"

namespace aerolith {

/// Goes through the rows that an inverted index names for a query, in the order of their keys.
class RowCursor {
  public:
    virtual ~RowCursor() = default;
    /// To the first row that is not below `row`, which may be where it is, but never back; false:
    /// there is none, and it is not asked again. `row` is none that a cursor has given out.
    virtual Result<bool> seek(std::string_view row) = 0;
    /// Until it moves.
    std::string_view row() const { return row_; }

  protected:
    std::string_view row_;
};
using RowCursorPtr = std::unique_ptr<RowCursor>;

/// Null: all rows of the table. The rows of prefixes are gathered and sorted; one for which
/// work_mem does not do is left out, and `query.is_exact` then becomes false. The arguments outlive
/// the cursor.
Result<RowCursorPtr> open_row_cursor(TermQuery& query, const PostingParts& index,
                                     ExecContext& context);

}  // namespace aerolith
