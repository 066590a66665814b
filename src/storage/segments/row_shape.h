#pragma once

#include <optional>

#include "storage/row_codec.h"

namespace aerolith {

/// The columns of a table's rows, dropped ones too, whichever layout version a row has. Immutable.
class RowShape {
  public:
    struct Column {
        PhysicalKind kind;
        /// The bytes of its value in rows that are older than the column; nothing: NULL.
        std::optional<std::string> missing;
        bool operator==(const Column&) const = default;
    };

    explicit RowShape(std::vector<Column> columns);
    bool operator==(const RowShape& other) const {
        return this == &other || columns_ == other.columns_;
    }

    std::size_t size() const { return columns_.size(); }
    PhysicalKind kind(std::size_t column) const { return columns_[column].kind; }
    /// REQUIRES: at most size().
    const RowLayout& layout(std::size_t version) const { return layouts_[version]; }
    /// XX001 unless the bytes are a whole row of one of the layouts.
    Status check(std::string_view row) const;
    /// REQUIRES: the row is checked.
    RowValue value(std::string_view row, std::size_t column) const;

  private:
    std::vector<Column> columns_;
    std::vector<RowLayout> layouts_;  // by version, which is the number of their columns
};

using RowShapePtr = std::shared_ptr<const RowShape>;

}  // namespace aerolith
