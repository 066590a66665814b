#pragma once

#include "executor/context.h"
#include "executor/inverted/row_cursor.h"
#include "txn/rows/rows_ahead.h"

namespace aerolith {

/// The rows of a table that a cursor names, as far as the statement's snapshot has them. They are
/// looked up one by one, and where they lie close together picked out of a scan.
class NamedRows final : public ScanCursor {
  public:
    NamedRows(const RelationDescriptor& table, RowCursorPtr names, ExecContext& context);

    Status next(KeyValueBatch& batch, std::size_t max_rows) override;

  private:
    Status read_names(std::size_t count);
    Status pick_from_scan(KeyValueBatch& batch, std::size_t max_rows);
    Status look_up(KeyValueBatch& batch, std::size_t max_rows);

    const RelationDescriptor& table_;
    RowCursorPtr names_;  // null at their end
    ExecContext& context_;
    std::string position_;
    std::vector<std::string> keys_;
    std::size_t at_ = 0;  // of keys_
    bool may_be_close_ = false;
    std::optional<RowsAhead> ahead_;
    KeyValueBatch scanned_;
    RowBuffer row_;
};

}  // namespace aerolith
