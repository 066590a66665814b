#include "executor/rows/key_columns.h"

#include <algorithm>

#include "planner/logical/operators.h"
#include "types/type_info.h"

namespace aerolith {

bool KeyColumns::add(std::size_t position) {
    if (!is_key_column(table_, row_[position])) return false;
    positions_.push_back(position);
    return true;
}

bool KeyColumns::differ(const Chunk& old_rows, const Chunk& new_rows, std::size_t row) const {
    return std::ranges::any_of(positions_, [&](std::size_t position) {
        return !same_image(old_rows.columns[position].value(row),
                           new_rows.columns[position].value(row));
    });
}

}  // namespace aerolith
