#pragma once

#include <functional>
#include <vector>

#include "types/json/jsonb.h"

namespace aerolith {

/// A value within a jsonb document, and the way to it.
struct JsonbLeaf {
    /// The keys from the root, with nullopt for an element of an array.
    std::span<const std::optional<std::string_view>> steps;
    JsonbView value;

    std::vector<std::string> keys() const;
    /// Returns the smallest document that has the value at this place. A container is replaced by an empty one.
    std::string document() const;
};

/// Calls `visit` for the scalars, objects and empty arrays of a document, down to eight levels, and for at most the first
/// 16 elements of each array.
void each_jsonb_leaf(JsonbView document, const std::function<void(const JsonbLeaf&)>& visit);

}  // namespace aerolith
