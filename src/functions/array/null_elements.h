#pragma once

#include <optional>

#include "types/array/array.h"

namespace aerolith {

inline bool has_null_element(const ArrayView& array) {
    ArrayView::Cursor element = array.elements();
    while (element.next())
        if (element.is_null()) return true;
    return false;
}

/// A nullable value of a type that is stored as bytes.
using NullableBytes = std::optional<std::string_view>;

/// Returns the elements of an array whose element type is stored as bytes. They point into `array`.
inline std::vector<NullableBytes> byte_elements(std::string_view array) {
    std::vector<NullableBytes> elements;
    for (auto element = ArrayView(array).elements(); element.next();)
        elements.push_back(element.is_null() ? NullableBytes()
                                             : element.datum().as<std::string_view>());
    return elements;
}

}  // namespace aerolith
