#pragma once

#include "executor/context.h"
#include "txn/rows/rows_ahead.h"

namespace aerolith {

/// The rows of some keys of a table, as far as the statement's snapshot has them. They are looked
/// up one by one, and where they lie close together picked out of a scan.
class NamedRows final : public ScanCursor {
  public:
    /// The keys ascend, and outlive it.
    NamedRows(const RelationDescriptor& table, std::span<const std::string_view> keys,
              ExecContext& context);

    Status next(KeyValueBatch& batch, std::size_t max_rows) override;

  private:
    Status pick_from_scan(KeyValueBatch& batch, std::size_t max_rows);
    Status look_up(KeyValueBatch& batch, std::size_t max_rows);

    const RelationDescriptor& table_;
    const std::span<const std::string_view> keys_;
    ExecContext& context_;
    std::size_t at_ = 0;  // of keys_
    bool may_be_close_;
    std::optional<RowsAhead> ahead_;
    KeyValueBatch scanned_;
    RowBuffer row_;
};

}  // namespace aerolith
