#pragma once

#include <charconv>
#include <span>

#include "types/json/jsonb.h"

namespace aerolith {

/// Fast path for updating a jsonb document without decoding it into a JsonTree. Appends to `out` a copy of `document`
/// in which the value at `path` is replaced by `value`. If `may_add` is true, the last path element may be a new object
/// key. Returns false and appends nothing if the fast path does not apply.
inline bool append_with_member(JsonbView document, std::span<const std::string_view> path,
                               JsonbView value, bool may_add, std::string& out) {
    // Longer paths and larger values take the general path, which checks the nesting depth of the result.
    constexpr std::size_t kMaxSteps = 64, kMaxBytes = 4096;
    if (path.empty() || path.size() > kMaxSteps || document.is_scalar() ||
        (!value.is_scalar() && value.bytes().size() > kMaxBytes))
        return false;
    const std::string_view step = path[0];
    std::int32_t index = 0;
    const auto [end, failure] = std::from_chars(step.begin(), step.end(), index);
    if (document.is_array() && (failure != std::errc() || end != step.end())) return false;
    const auto old = document.is_array() ? document.find(std::int64_t{index}) : document.find(step);
    if (!old && (path.size() > 1 || !may_add || document.is_array())) return false;
    std::string below;
    if (path.size() > 1 && !append_with_member(*old, path.subspan(1), value, may_add, below))
        return false;
    const JsonbView changed = path.size() > 1 ? JsonbView(below) : value;

    if (document.is_array()) {
        std::vector<JsonbView> items;
        items.reserve(document.size());
        for (std::size_t at = 0; at < document.size(); ++at) items.push_back(document.item(at));
        (index < 0 ? items.end() : items.begin())[index] = changed;
        encode_jsonb_array(items, out);
        return true;
    }
    std::vector<std::pair<std::string_view, JsonbView>> members;
    members.reserve(document.size() + 1);
    for (std::size_t at = 0; at < document.size(); ++at)
        members.emplace_back(document.key(at), document.member(at));
    const auto place = std::ranges::partition_point(
        members, [&](const auto& member) { return compare_jsonb_keys(member.first, step) < 0; });
    if (old)
        place->second = changed;
    else
        members.emplace(place, step, changed);
    encode_jsonb_object(members, out);
    return true;
}

}  // namespace aerolith
