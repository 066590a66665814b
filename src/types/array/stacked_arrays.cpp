#include "types/array/stacked_arrays.h"

namespace aerolith {

Error too_many_dimensions(std::size_t count) {
    return error(SqlState::kProgramLimitExceeded,
                 "number of array dimensions ({}) exceeds the maximum allowed ({})", count,
                 kMaxArrayDimensions);
}

bool StackedArrays::add(const ArrayView& slice) {
    if (slices_++ == 0) shape_ = slice.dimensions();
    if (slice.dimensions() != shape_) return false;
    for (ArrayView::Cursor element = slice.elements(); element.next();)
        element.is_null() ? elements_.add_null() : elements_.add(element.datum());
    return true;
}

Status StackedArrays::finish(std::string& out) {
    if (std::ssize(shape_) >= kMaxArrayDimensions) return too_many_dimensions(shape_.size() + 1);
    if (!shape_.empty()) shape_.insert(shape_.begin(), ArrayDimension{slices_, 1});
    elements_.finish(shape_, out);
    return {};
}

}  // namespace aerolith
