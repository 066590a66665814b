#pragma once

#include <boost/range/irange.hpp>

#include "common/short_bytes.h"
#include "types/json/jsonb.h"

namespace aerolith {

/// Returns true if `object` has `key` and stores the key's index in `place`. The initial value of `place` is tried
/// before a binary search, because consecutive documents usually have the same keys.
[[gnu::always_inline]] inline bool find_key_index(JsonbView object, std::string_view key,
                                                  std::uint32_t& place) {
    if (place < object.size() && equal_short(object.key(place), key)) [[likely]]
        return true;
    // Not std::views::iota, which the clang of the fuzz targets cannot compile.
    const auto places = boost::irange(static_cast<std::uint32_t>(object.size()));
    const auto found = std::partition_point(places.begin(), places.end(), [&](std::uint32_t at) {
        return compare_jsonb_keys(object.key(at), key) < 0;
    });
    if (found == places.end() || !equal_short(object.key(*found), key)) return false;
    place = *found;
    return true;
}

}  // namespace aerolith
