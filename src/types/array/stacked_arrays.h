#pragma once

#include "types/array/array.h"

namespace aerolith {

/// Returns error 54000 for an array with `count` dimensions, which exceeds kMaxArrayDimensions.
Error too_many_dimensions(std::size_t count);

/// Builds an array of N+1 dimensions from N-dimensional arrays that all have the same dimensions.
class StackedArrays {
  public:
    explicit StackedArrays(Oid element) : elements_(element) {}

    /// Appends a sub-array. Returns false if its dimensions differ from those of the first one.
    bool add(const ArrayView& slice);
    /// Returns the encoded size of the elements added so far.
    std::size_t bytes() const { return elements_.bytes(); }
    /// Appends the result to `out`. If the sub-arrays are empty, so is the result. Fails with 54000 if there are too
    /// many dimensions.
    Status finish(std::string& out);

  private:
    ArrayBuilder elements_;
    std::vector<ArrayDimension> shape_;
    std::int32_t slices_ = 0;
};

}  // namespace aerolith
