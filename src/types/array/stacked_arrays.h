#pragma once

#include "types/array/array.h"

namespace aerolith {

/// 54000
Error too_many_dimensions(std::size_t count);

/// Arrays of one shape as the slices of one with a dimension more.
class StackedArrays {
  public:
    explicit StackedArrays(Oid element) : elements_(element) {}

    /// false: it has another shape than those before.
    bool add(const ArrayView& slice);
    /// Of the elements so far.
    std::size_t bytes() const { return elements_.bytes(); }
    /// Empty slices make an empty array.
    Status finish(std::string& out);

  private:
    ArrayBuilder elements_;
    std::vector<ArrayDimension> shape_;
    std::int32_t slices_ = 0;
};

}  // namespace aerolith
