#pragma once

#include <optional>

#include "common/assert.h"
#include "storage/encoding/row_codec.h"

namespace aerolith {

/// Describes all columns of a table, including dropped ones, and decodes rows of any layout version. Immutable.
class RowShape {
  public:
    struct Column {
        PhysicalKind kind;
        /// The column's value in rows written before it was added; nullopt means NULL.
        std::optional<std::string> missing;
        bool is_numeric = false;
        bool operator==(const Column&) const = default;
        void fields(auto& archive) { archive(kind, missing, is_numeric); }
    };

    explicit RowShape(std::vector<Column> columns);
    bool operator==(const RowShape& other) const {
        return this == &other || columns_ == other.columns_;
    }

    std::size_t size() const { return columns_.size(); }
    const std::vector<Column>& columns() const { return columns_; }
    const Column& column(std::size_t column) const { return columns_[column]; }
    /// Returns the layout with the given version. REQUIRES: version <= size().
    const RowLayout& layout(std::size_t version) const {
        DEBUG_ASSERT(version <= size());
        return layouts_[version];
    }
    /// Fails with XX001 unless `row` is a valid row of one of the layouts.
    Status check(std::string_view row) const;
    /// Returns the value of `column` in `row`. REQUIRES: `row` passes check().
    RowValue value(std::string_view row, std::size_t column) const;

  private:
    std::vector<Column> columns_;
    std::vector<RowLayout> layouts_;  // Indexed by version, which equals the number of columns.
};

/// A set of columns with one bit per column. The last bit represents column 63 and all later columns.
struct ColumnMask {
    std::uint64_t bits = 0;

    static ColumnMask all() { return {UINT64_MAX}; }
    static ColumnMask of(std::size_t column) {
        return {std::uint64_t{1} << std::min<std::size_t>(column, 63)};
    }
    void add(ColumnMask more) { bits |= more.bits; }
    bool meets(ColumnMask other) const { return (bits & other.bits) != 0; }
    bool covers(ColumnMask other) const { return (other.bits & ~bits) == 0; }
    bool has(std::size_t column) const { return meets(of(column)); }
};

using RowShapePtr = std::shared_ptr<const RowShape>;

}  // namespace aerolith
