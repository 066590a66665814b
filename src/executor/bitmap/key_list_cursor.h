#pragma once

#include "executor/context.h"

namespace aerolith {

/// A cursor over the rows with the given keys that are visible in the statement's snapshot. Uses a range scan where the
/// keys are dense, and point lookups otherwise.
class KeyListCursor final : public ScanCursor {
  public:
    /// REQUIRES: `keys` is ascending and outlives the cursor.
    KeyListCursor(std::span<const std::string_view> keys, ExecContext& context);

    Status next(KeyValueBatch& batch, std::size_t max_rows) override;

  private:
    Status pick_from_scan(KeyValueBatch& batch, std::size_t max_rows);
    Status look_up(KeyValueBatch& batch, std::size_t max_rows);

    const std::span<const std::string_view> keys_;
    ExecContext& context_;
    std::size_t at_ = 0;  // next index into keys_
    bool may_be_close_;
    KeyValueBatch scanned_;
    RowBuffer row_;
};

}  // namespace aerolith
