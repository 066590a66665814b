#pragma once

#include <memory>
#include <vector>

#include "common/arena.h"
#include "common/result.h"

namespace aerolith {

/// Goes through the rows that an index names, in the order of their keys. A row is its key without
/// the table's prefix.
class RowCursor {
  public:
    virtual ~RowCursor() = default;
    /// To the first row that is not below `row`, which may be where it is, but never back; false:
    /// there is none, and it is not asked again. `row` is none that this cursor has given out.
    virtual Result<bool> seek(std::string_view row) = 0;
    /// Until it moves.
    std::string_view row() const { return row_; }

  protected:
    std::string_view row_;
};
/// Null stands for all rows of the table.
using RowCursorPtr = std::unique_ptr<RowCursor>;

/// Those that all of them name.
RowCursorPtr common_rows(std::vector<RowCursorPtr> parts);
/// Those that any of them names.
RowCursorPtr united_rows(std::vector<RowCursorPtr> parts);

/// Rows that come in another order, and are sorted first.
class GatheredRows final : public RowCursor {
  public:
    /// Takes its bytes from `room`; false: there are not so many.
    bool add(std::string_view row, std::size_t& room);
    Result<bool> seek(std::string_view row) override;

  private:
    Arena arena_{1024};
    std::vector<std::string_view> rows_;
    std::size_t at_ = 0;
    bool is_sorted_ = false;
};

}  // namespace aerolith
