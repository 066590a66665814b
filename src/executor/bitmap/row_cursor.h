#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "common/arena.h"
#include "common/result.h"

namespace aerolith {

/// Storage keys of some rows of a table, side by side.
class RowKeys {
  public:
    explicit RowKeys(std::string prefix) : prefix_(std::move(prefix)) {}
    const std::string& prefix() const { return prefix_; }
    std::size_t size() const { return ends_.size(); }
    void clear();
    void add(std::string_view row);
    /// Rows that are the last `width` bytes of big-endian numbers.
    void add(std::span<const std::uint64_t> rows, std::size_t width);
    /// Until it changes.
    std::span<const std::string_view> keys();

  private:
    const std::string prefix_;
    std::string bytes_;
    std::vector<std::size_t> ends_;
    std::vector<std::string_view> keys_;
};

/// Goes through the rows that an index names, in the order of their keys. A row is its key without
/// the table's prefix.
class RowCursor {
  public:
    virtual ~RowCursor() = default;
    /// To the first row that is not below `row`, which may be where it is, but never back; false:
    /// there is none, and it is not asked again. `row` is none that this cursor has given out.
    virtual Result<bool> seek(std::string_view row) = 0;
    /// Instead: adds rows from `position` on, which moves behind them, and below `end`, until `out`
    /// has so many. false: there are no more, beyond `end` neither.
    virtual Result<bool> read(std::string& position, std::optional<std::string_view> end,
                              std::size_t most, RowKeys& out);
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
/// Those that at least `minimum` of them name. REQUIRES: it is at least 1, and no part is null.
RowCursorPtr rows_of_at_least(std::size_t minimum, std::vector<RowCursorPtr> parts);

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
