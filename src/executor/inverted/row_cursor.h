#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "common/arena.h"
#include "common/result.h"

namespace aerolith {

/// A list of storage keys of one table's rows, stored contiguously.
class RowKeys {
  public:
    explicit RowKeys(std::string prefix) : prefix_(std::move(prefix)) {}
    const std::string& prefix() const { return prefix_; }
    std::size_t size() const { return ends_.size(); }
    void clear();
    /// Appends the key that consists of the table's prefix and `row`.
    void add(std::string_view row);
    /// Appends one key per number. Its suffix is the last `width` bytes of the number in big-endian order.
    void add(std::span<const std::uint64_t> rows, std::size_t width);
    /// Returns the keys. They are valid until the list is modified.
    std::span<const std::string_view> keys();

  private:
    const std::string prefix_;
    std::string bytes_;
    std::vector<std::size_t> ends_;
    std::vector<std::string_view> keys_;
};

/// Iterates in key order over the rows that an index search matches. A row is identified by its storage key without the
/// table's prefix.
class RowCursor {
  public:
    virtual ~RowCursor() = default;
    /// Moves to the first row >= `row`. The cursor may stay in place but never moves backward. Returns false if there
    /// is no such row, after which the cursor must not be used. `row` must not point into this cursor's own row().
    virtual Result<bool> seek(std::string_view row) = 0;
    /// Bulk alternative to seek(). Appends the rows in [`position`, `end`) until `out` holds `most` keys, and advances
    /// `position` past them. Returns false if the cursor is exhausted, including beyond `end`.
    virtual Result<bool> read(std::string& position, std::optional<std::string_view> end,
                              std::size_t most, RowKeys& out);
    /// Returns the current row, valid until the cursor moves.
    std::string_view row() const { return row_; }

  protected:
    std::string_view row_;
};
/// Owns a RowCursor. A null pointer stands for a search that matches all rows of the table.
using RowCursorPtr = std::unique_ptr<RowCursor>;

/// Returns the intersection of the cursors.
RowCursorPtr intersect_cursors(std::vector<RowCursorPtr> parts);
/// Returns the union of the cursors.
RowCursorPtr union_cursors(std::vector<RowCursorPtr> parts);
/// Returns the rows that at least `minimum` of the cursors match. REQUIRES: minimum >= 1, and no cursor is null.
RowCursorPtr rows_of_at_least(std::size_t minimum, std::vector<RowCursorPtr> parts);

/// A cursor over rows that are collected in any order and sorted on the first seek().
class SortedRowBuffer final : public RowCursor {
  public:
    /// Adds a row and subtracts its size from the memory budget `room`. Returns false if the budget is too small.
    bool add(std::string_view row, std::size_t& room);
    Result<bool> seek(std::string_view row) override;

  private:
    Arena arena_{1024};
    std::vector<std::string_view> rows_;
    std::size_t at_ = 0;
    bool is_sorted_ = false;
};

}  // namespace aerolith
