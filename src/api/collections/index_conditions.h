#pragma once

#include <map>
#include "api/collections/collection.h"
#include "functions/json/documents/filter.h"

namespace aerolith::api::collections {

/// Inclusive bounds on the keys of a field with an ordered index, or on the id.
struct KeyBounds {
    std::optional<std::string> lower, upper;

    void at_least(std::string key) {
        if (!lower || key > *lower) lower = std::move(key);
    }
    void at_most(std::string key) {
        if (!upper || key < *upper) upper = std::move(key);
    }
};
using FieldBounds = std::map<std::string, KeyBounds>;

/// Returns a condition that the indexes support, and that holds for every document that matches `filter` and is within
/// `bounds`. It may hold for other documents too. Returns an empty fragment if no index applies.
Sql index_conditions(const DocumentFilter& filter, const IndexedFields& indexed,
                     FieldBounds bounds);

}  // namespace aerolith::api::collections
