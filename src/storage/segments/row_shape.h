#pragma once

#include <optional>

#include "common/assert.h"
#include "storage/row_codec.h"

namespace aerolith {

/// The columns of a table's rows, dropped ones too, whichever layout version a row has. Immutable.
class RowShape {
  public:
    struct Column {
        PhysicalKind kind;
        /// The bytes of its value in rows that are older than the column; nothing: NULL.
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
    /// REQUIRES: at most size().
    const RowLayout& layout(std::size_t version) const {
        DEBUG_ASSERT(version <= size());
        return layouts_[version];
    }
    /// XX001 unless the bytes are a whole row of one of the layouts.
    Status check(std::string_view row) const;
    /// REQUIRES: the row is checked.
    RowValue value(std::string_view row, std::size_t column) const;

  private:
    std::vector<Column> columns_;
    std::vector<RowLayout> layouts_;  // by version, which is the number of their columns
};

/// Some of a shape's columns, a bit each; the last bit stands for all from there on.
struct ColumnMask {
    std::uint64_t bits = 0;

    static ColumnMask all() { return {UINT64_MAX}; }
    static ColumnMask of(std::size_t column) {
        return {std::uint64_t{1} << std::min<std::size_t>(column, 63)};
    }
    void add(ColumnMask more) { bits |= more.bits; }
    bool meets(ColumnMask other) const { return (bits & other.bits) != 0; }
    bool has(std::size_t column) const { return meets(of(column)); }
};

using RowShapePtr = std::shared_ptr<const RowShape>;

}  // namespace aerolith
