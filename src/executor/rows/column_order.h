#pragma once

#include "catalog/descriptors.h"
#include "types/vector.h"

namespace aerolith {

/// Converts rows from the column order of one table to that of another, matching columns by name. `from` must have all
/// columns of `to`. Chunks hold the live columns.
class ColumnOrder {
  public:
    ColumnOrder(const RelationDescriptor& from, const RelationDescriptor& to) {
        for (const ColumnDescriptor& column : to.columns) {
            if (column.dropped) continue;
            const auto before = std::span(from.columns.data(), from.find_column(column.name));
            positions_.push_back(static_cast<std::size_t>(
                std::ranges::count(before, false, &ColumnDescriptor::dropped)));
        }
    }

    Chunk operator()(const Chunk& rows) const {
        Chunk ordered;
        ordered.size = rows.size;
        for (std::size_t position : positions_) ordered.columns.push_back(rows.columns[position]);
        return ordered;
    }

  private:
    std::vector<std::size_t> positions_;
};

}  // namespace aerolith
