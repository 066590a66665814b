
#include "common/number_spelling.h"
#include "common/stop_point.h"
#include "functions/argument_row.h"
#include "functions/families.h"
#include "functions/json/changed_member.h"
#include "functions/json/query_options.h"
#include "functions/json/to_json.h"
#include "functions/spec.h"
#include "types/array/array.h"

// Implements UPDATE t SET doc['a'][0] = value. Missing containers along the path are created, and gaps in arrays are
// filled with null.
namespace aerolith {
namespace {

using Bytes = std::string_view;

Error not_composite() {
    return Error(SqlState::kInvalidParameterValue, "cannot replace existing key")
        .detail("The path assumes key is a composite object, but it is a scalar value.");
}

/// Returns the container to create for a missing path element: an array if the next subscript is an integer, otherwise
/// an object.
JsonTree container_for(const std::string& step) {
    return exact_number<std::int32_t>(step) ? JsonTree::array() : JsonTree::object();
}

Result<JsonTree*> element_at_step(JsonTree& array, const std::string& step, std::size_t depth) {
    auto index = exact_number<std::int32_t>(step);
    if (!index) {
        return error(SqlState::kInvalidTextRepresentation,
                     "path element at position {} is not an integer: \"{}\"", depth + 1, step);
    }
    auto size = static_cast<std::int64_t>(array.items.size());
    std::int64_t at = *index < 0 ? *index + size : *index;
    if (at < 0) {
        return error(SqlState::kInvalidParameterValue,
                     "path element at position {} is out of range: {}", depth + 1, *index);
    }
    constexpr std::int64_t kMaxElements = 1 << 25, kAtOnce = 1 << 16;
    if (at >= kMaxElements) {
        return error(SqlState::kProgramLimitExceeded,
                     "number of jsonb array elements exceeds the maximum allowed ({})",
                     kMaxElements - 1);
    }
    for (; size <= at; stop_point()) {
        size = std::min(size + kAtOnce, at + 1);
        array.items.resize(static_cast<std::size_t>(size));
    }
    return &array.items[static_cast<std::size_t>(at)];
}

JsonTree* member_at_step(JsonTree& object, const std::string& key) {
    for (JsonMember& member : object.members)
        if (member.first == key) return &member.second;
    return &object.members.emplace_back(key, JsonTree::null()).second;
}

Status assign_at(JsonTree& tree, const std::vector<std::string>& steps, JsonTree value) {
    JsonTree* at = &tree;
    for (std::size_t depth = 0; depth < steps.size(); ++depth) {
        if (at->is_scalar()) return not_composite();
        std::size_t before = at->items.size() + at->members.size();
        JsonTree* next = at->kind == JsonKind::kArray
                             ? TRY(element_at_step(*at, steps[depth], depth))
                             : member_at_step(*at, steps[depth]);
        bool is_new = at->items.size() + at->members.size() > before;
        if (is_new && depth + 1 < steps.size()) *next = container_for(steps[depth + 1]);
        at = next;
    }
    *at = std::move(value);
    return {};
}

/// The arguments are the document, the new value and the subscripts.
Status assign_jsonb(const ArgumentRow& call, std::string& out) {
    std::vector<std::string> steps;
    ArrayView subscripts(call.bytes(2));
    for (ArrayView::Cursor step = subscripts.elements(); step.next();) {
        if (step.is_null()) {
            return Error(SqlState::kNullValueNotAllowed,
                         "jsonb subscript in assignment must not be null");
        }
        steps.emplace_back(step.datum().as<Bytes>());
    }
    if (!call.is_null(0) && !call.is_null(1) &&
        append_with_member(JsonbView(call.bytes(0)), std::vector<Bytes>(steps.begin(), steps.end()),
                           JsonbView(call.bytes(1)), true, out))
        return {};
    JsonTree tree =
        call.is_null(0) ? container_for(steps[0]) : TRY(bounded_tree(JsonbView(call.bytes(0))));
    JsonTree value =
        call.is_null(1) ? JsonTree::null() : TRY(bounded_tree(JsonbView(call.bytes(1))));
    TRY(assign_at(tree, steps, std::move(value)));
    encode_jsonb(tree, out);
    return {};
}

constexpr FunctionSpec kAssignFunctions[] = {
    on_null(internal(json_function::kAssign, "aerolith.jsonb_assign(jsonb, jsonb, text[]) -> jsonb",
                     row_by_row<assign_jsonb>)),
};

}  // namespace

std::span<const FunctionSpec> json_assign_functions() {
    return kAssignFunctions;
}

}  // namespace aerolith
