#pragma once

#include <vector>

#include "catalog/descriptors.h"
#include "types/vector.h"

namespace aerolith {

/// The key columns among those that a statement assigns. Changing a key locks the row FOR UPDATE, because foreign keys
/// may reference it. Other updates lock it FOR NO KEY UPDATE.
class KeyColumns {
  public:
    /// `row` gives the attnum of each chunk column. Both arguments must outlive this object.
    KeyColumns(const RelationDescriptor& table, const std::vector<std::int16_t>& row)
        : table_(table), row_(row) {}

    /// Registers the assigned column at `position` of `row`. Returns true if it is a key column.
    bool add(std::size_t position);
    /// Returns true if any registered key column differs between the old and the new row.
    bool differ(const Chunk& old_rows, const Chunk& new_rows, std::size_t row) const;

  private:
    const RelationDescriptor& table_;
    const std::vector<std::int16_t>& row_;
    std::vector<std::size_t> positions_;
};

}  // namespace aerolith
