#pragma once

#include <memory>

#include "storage/encoding/key_value.h"
#include "txn/writes/write_set.h"

namespace aerolith {

/// A cursor that overlays the transaction's own writes on the committed rows. Writes made while the cursor is open
/// belong to later commands and are not visible to it.
class MergedCursor final : public ScanCursor {
  public:
    MergedCursor(std::unique_ptr<ScanCursor> base, const WriteSet& own, KeySpan span,
                 Direction direction, CommandId visible_before);

    Status next(KeyValueBatch& batch, std::size_t max_rows) override;

  private:
    /// Copies the next batch of the transaction's writes. A copy is needed because a spill may free them while the
    /// cursor is open.
    Status fetch_own(std::size_t max_rows);
    bool before(std::string_view a, std::string_view b) const {
        return direction_ == Direction::kForward ? a < b : a > b;
    }

    std::unique_ptr<ScanCursor> base_;
    const WriteSet& own_;
    KeySpan span_;  // the range of own writes not yet fetched
    Direction direction_;
    CommandId visible_before_;
    KeyValueBatch own_rows_;
    std::vector<bool> own_deleted_;
    std::size_t own_at_ = 0, fetch_rows_ = 0;
    bool own_done_ = false;
    KeyValueBatch base_rows_;
    std::size_t base_at_ = 0;
    bool base_done_ = false;
};

}  // namespace aerolith
