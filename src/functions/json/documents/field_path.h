#pragma once

#include <vector>

#include "common/stop_point.h"
#include "types/json/jsonb.h"

namespace aerolith {

/// The maximum number of steps in a field path, and the maximum nesting depth of a filter or a merge patch.
inline constexpr std::size_t kMaxDocumentQueryDepth = 200;

/// One step of a field path in MongoDB's dot notation, such as "items.0.sku".
struct FieldPathStep {
    std::string_view name;
    std::optional<std::uint32_t> position;  ///< set if the name is also an array index
};
using FieldSteps = std::span<const FieldPathStep>;
/// The value of a field, or nullopt if the field is missing.
using DocumentField = std::optional<JsonbView>;

/// Splits `text` at its dots. The steps point into `text`. Fails with 54001 above kMaxDocumentQueryDepth.
Result<std::vector<FieldPathStep>> parse_field_path(std::string_view text);
/// Like parse_field_path(), for sorts, projections and indexes. Fails with 22023 if a step is empty or begins with $.
Result<std::vector<FieldPathStep>> parse_plain_field_path(std::string_view text);

/// Calls `test(field, is_member)` for each value that `path` reaches from `value`, until a call returns true, and
/// returns whether one did. A step into an array applies to each element, and also selects an element if it is an
/// index. `is_member` is false for an element that the last step has selected.
template <class Test>
bool any_field_value(JsonbView value, FieldSteps path, const Test& test) {
    for (; !path.empty() && !value.is_array(); path = path.subspan(1)) {
        const DocumentField member = value.find(path[0].name);
        if (!member) return test(member, true);
        value = *member;
    }
    if (path.empty()) return test(DocumentField(value), true);
    for (std::size_t at = 0; at < value.size(); ++at) {
        stop_point();
        const JsonbView item = value.item(at);
        if (item.is_object() && any_field_value(item, path, test)) return true;
        if (path[0].position != at) continue;
        if (path.size() == 1 ? test(DocumentField(item), false)
                             : !item.is_scalar() && any_field_value(item, path.subspan(1), test))
            return true;
    }
    return false;
}

/// Like any_field_value(), but calls `test(field)`, and also for each element of a member that is an array.
template <class Test>
bool any_field_element(JsonbView value, FieldSteps path, const Test& test) {
    return any_field_value(value, path, [&](DocumentField field, bool is_member) {
        const std::size_t elements = is_member && field && field->is_array() ? field->size() : 0;
        for (std::size_t at = 0; at < elements; ++at) {
            stop_point();
            if (test(DocumentField(field->item(at)))) return true;
        }
        return test(field);
    });
}

}  // namespace aerolith
