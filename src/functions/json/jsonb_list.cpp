
#include <set>
#include "common/number_spelling.h"
#include "common/stop_point.h"
#include "functions/argument_row.h"
#include "functions/array/null_elements.h"
#include "functions/families.h"
#include "functions/json/changed_member.h"
#include "functions/json/containment_matcher.h"
#include "functions/json/prefetch_document.h"
#include "functions/json/to_json.h"
#include "functions/numeric/to_float.h"
#include "functions/spec.h"
#include "types/array/array.h"
#include "types/integer/integer.h"
#include "types/json/jsonb.h"

namespace aerolith {
namespace {

using Bytes = std::string_view;
using MaybeView = std::optional<JsonbView>;

bool write_text(const MaybeView& found, std::string& out) {
    if (!found || found->kind() == JsonKind::kNull) return false;
    if (found->kind() == JsonKind::kString)
        out += found->text();
    else
        print_jsonb(*found, out);
    return true;
}
bool write_value(const MaybeView& found, std::string& out) {
    if (found) out.append(found->bytes());
    return found.has_value();
}

std::optional<Bytes> jsonb_field(Bytes value, Bytes key) {
    MaybeView found = JsonbView(value).find(key);
    return found ? std::optional(found->bytes()) : std::nullopt;
}
bool jsonb_field_text(Bytes value, Bytes key, std::string& out) {
    return write_text(JsonbView(value).find(key), out);
}
/// A top-level scalar is treated as an array of one element.
MaybeView element_at(JsonbView value, std::int32_t index) {
    if (value.is_scalar() && (index == 0 || index == -1)) return value;
    return value.find(std::int64_t{index});
}
std::optional<Bytes> jsonb_element(Bytes value, std::int32_t index) {
    MaybeView found = element_at(JsonbView(value), index);
    return found ? std::optional(found->bytes()) : std::nullopt;
}
bool jsonb_element_text(Bytes value, std::int32_t index, std::string& out) {
    return write_text(element_at(JsonbView(value), index), out);
}

MaybeView follow(JsonbView value, Bytes path) {
    MaybeView at = value;
    for (const auto& step : byte_elements(path)) {
        if (!step) return std::nullopt;
        if (at->is_object())
            at = at->find(*step);
        else if (auto index = exact_number<std::int64_t>(*step); at->is_array() && index)
            at = at->find(*index);
        else
            return std::nullopt;
        if (!at) return std::nullopt;
    }
    return at;
}
bool extract_path(Bytes value, Bytes path, std::string& out) {
    return write_value(follow(JsonbView(value), path), out);
}
bool extract_path_text(Bytes value, Bytes path, std::string& out) {
    return write_text(follow(JsonbView(value), path), out);
}

/// `outer` is the index of the argument that must contain the other.
template <std::size_t outer>
Status contains_jsonb(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                      Vector& out) {
    const bool has_nulls = detail::propagate_nulls(arguments, count, out);
    const VectorView documents = arguments[outer].view(), parts = arguments[1 - outer].view();
    bool* const answers = out.data<bool>();
    std::optional<ContainmentMatcher> members;
    if (count > 1 && arguments[1 - outer].is_constant() && !parts.is_null(0))
        if (const JsonbView part(parts.get<Bytes>(0)); part.is_object()) members.emplace(part);
    for (std::size_t row = 0; row < count; ++row) {
        if (has_nulls && out.is_null(row)) continue;
        if (!has_nulls) prefetch_document(documents, row, count);
        const JsonbView document(documents.get<Bytes>(row));
        answers[row] = members ? members->are_in(document)
                               : jsonb_contains(document, JsonbView(parts.get<Bytes>(row)));
    }
    return {};
}

bool exists_key(JsonbView value, Bytes key) {
    if (value.is_object()) return value.find(key).has_value();
    if (!value.is_array()) return value.kind() == JsonKind::kString && value.text() == key;
    stop_point();
    for (std::size_t at = 0; at < value.size(); ++at) {
        JsonbView item = value.item(at);
        if (item.kind() == JsonKind::kString && item.text() == key) return true;
    }
    return false;
}
bool jsonb_exists(Bytes value, Bytes key) {
    return exists_key(JsonbView(value), key);
}
bool jsonb_exists_any(Bytes value, Bytes keys) {
    for (const auto& key : byte_elements(keys))
        if (key && exists_key(JsonbView(value), *key)) return true;
    return false;
}
bool jsonb_exists_all(Bytes value, Bytes keys) {
    for (const auto& key : byte_elements(keys))
        if (key && !exists_key(JsonbView(value), *key)) return false;
    return true;
}

/// If both objects have a key, the value from `right` wins.
void merge_objects(JsonbView left, JsonbView right, std::string& out) {
    std::vector<std::pair<Bytes, JsonbView>> members;
    members.reserve(left.size() + right.size());
    for (std::size_t l = 0, r = 0; l < left.size() || r < right.size();) {
        const int order = l == left.size()    ? 1
                          : r == right.size() ? -1
                                              : compare_jsonb_keys(left.key(l), right.key(r));
        if (order < 0)
            members.emplace_back(left.key(l), left.member(l));
        else
            members.emplace_back(right.key(r), right.member(r));
        l += order <= 0;
        r += order >= 0;
    }
    encode_jsonb_object(members, out);
}

Status concatenate_jsonb(Bytes left_bytes, Bytes right_bytes, std::string& out) {
    const JsonbView left(left_bytes), right(right_bytes);
    if (left.is_object() && right.is_object()) {
        merge_objects(left, right, out);
        return {};
    }
    std::vector<JsonbView> items;
    for (JsonbView side : {left, right}) {
        // Checks the depth: it is nested one level deeper
        if (side.is_object()) TRY(bounded_tree(side));
        if (!side.is_array()) items.push_back(side);
        for (std::size_t at = 0; side.is_array() && at < side.size(); ++at)
            items.push_back(side.item(at));
    }
    encode_jsonb_array(items, out);
    return {};
}

Error bad_delete(Bytes message) {
    return Error(SqlState::kInvalidParameterValue, std::string(message));
}

/// Copies `value` without the object keys or array strings for which `goes` returns true.
Status delete_where(JsonbView value, const auto& goes, std::string& out) {
    if (value.is_scalar()) return bad_delete("cannot delete from scalar");
    std::vector<std::pair<Bytes, JsonbView>> members;
    std::vector<JsonbView> items;
    WorkCounter work;
    for (std::size_t at = 0; at < value.size(); ++at) {
        work.add();
        if (value.is_object()) {
            if (!goes(value.key(at))) members.emplace_back(value.key(at), value.member(at));
        } else if (value.item(at).kind() != JsonKind::kString || !goes(value.item(at).text())) {
            items.push_back(value.item(at));
        }
    }
    value.is_object() ? encode_jsonb_object(members, out) : encode_jsonb_array(items, out);
    return {};
}
Status delete_key(Bytes value, Bytes key, std::string& out) {
    return delete_where(
        JsonbView(value), [&](Bytes other) { return other == key; }, out);
}
Status delete_keys(Bytes value, Bytes keys, std::string& out) {
    const ArrayView array(keys);
    if (array.dimension_count() > 1)
        return Error(SqlState::kArraySubscriptError, "wrong number of array subscripts");
    std::set<Bytes> all;
    for (ArrayView::Cursor key = array.elements(); key.next();)
        if (!key.is_null()) all.insert(key.datum().as<Bytes>());
    return delete_where(
        JsonbView(value), [&](Bytes key) { return all.contains(key); }, out);
}
Status delete_index(Bytes value, std::int32_t index, std::string& out) {
    JsonTree tree = TRY(bounded_tree(JsonbView(value)));
    if (tree.is_scalar()) return bad_delete("cannot delete from scalar");
    if (tree.kind == JsonKind::kObject)
        return bad_delete("cannot delete from object using integer index");
    std::int64_t count = static_cast<std::int64_t>(tree.items.size()),
                 at = index < 0 ? index + count : index;
    if (at >= 0 && at < count) tree.items.erase(tree.items.begin() + at);
    encode_jsonb(tree, out);
    return {};
}

/// The operation to apply at the end of a path.
enum class Change { kDelete, kReplace, kSet, kInsertBefore, kInsertAfter };
using Steps = std::vector<NullableBytes>;

Status change_at(JsonTree& tree, const Steps& steps, std::size_t depth, Change change,
                 const JsonTree& value);

Status change_object(JsonTree& tree, const Steps& steps, std::size_t depth, Change change,
                     const JsonTree& value) {
    bool last = depth + 1 == steps.size();
    const Bytes key = *steps[depth];
    auto found = std::find_if(tree.members.begin(), tree.members.end(),
                              [&](auto& member) { return member.first == key; });
    if (found == tree.members.end()) {
        if (last && change != Change::kDelete && change != Change::kReplace)
            tree.members.emplace_back(std::string(key), value);
        return {};
    }
    if (!last) return change_at(found->second, steps, depth + 1, change, value);
    if (change == Change::kInsertBefore || change == Change::kInsertAfter) {
        return bad_delete("cannot replace existing key")
            .hint("Try using the function jsonb_set to replace key value.");
    }
    if (change == Change::kDelete)
        tree.members.erase(found);
    else
        found->second = value;
    return {};
}

Status change_array(JsonTree& tree, const Steps& steps, std::size_t depth, Change change,
                    const JsonTree& value) {
    const bool needs_element = change == Change::kDelete || change == Change::kReplace;
    if (tree.items.empty() && needs_element) return {};
    auto index = exact_number<std::int64_t>(*steps[depth]);
    if (!index) {
        return error(SqlState::kInvalidTextRepresentation,
                     "path element at position {} is not an integer: \"{}\"", depth + 1,
                     *steps[depth]);
    }
    std::int64_t count = static_cast<std::int64_t>(tree.items.size()),
                 at = *index < 0 ? *index + count : *index;
    bool inside = at >= 0 && at < count;
    if (depth + 1 < steps.size()) {
        return inside ? change_at(tree.items[static_cast<std::size_t>(at)], steps, depth + 1,
                                  change, value)
                      : Status();
    }
    if (change == Change::kDelete) {
        if (inside) tree.items.erase(tree.items.begin() + at);
    } else if (inside && (change == Change::kReplace || change == Change::kSet)) {
        tree.items[static_cast<std::size_t>(at)] = value;
    } else if (change != Change::kReplace) {
        if (inside && change == Change::kInsertAfter) ++at;
        tree.items.insert(tree.items.begin() + std::clamp<std::int64_t>(at, 0, count), value);
    }
    return {};
}

Status change_at(JsonTree& tree, const Steps& steps, std::size_t depth, Change change,
                 const JsonTree& value) {
    if (tree.is_scalar()) return {};
    if (!steps[depth]) {
        return error(SqlState::kNullValueNotAllowed, "path element at position {} is null",
                     depth + 1);
    }
    return tree.kind == JsonKind::kObject ? change_object(tree, steps, depth, change, value)
                                          : change_array(tree, steps, depth, change, value);
}

Status change_path(Bytes value, Bytes path, Change change, const JsonTree& replacement,
                   Bytes scalar_message, std::string& out) {
    JsonbView view(value);
    if (ArrayView(path).dimension_count() > 1)
        return Error(SqlState::kArraySubscriptError, "wrong number of array subscripts");
    if (view.is_scalar()) return bad_delete(scalar_message);
    Steps steps = byte_elements(path);
    const bool removes_or_replaces = change == Change::kDelete || change == Change::kReplace;
    if (steps.empty() || (removes_or_replaces && view.size() == 0)) {
        out.append(value);
        return {};
    }
    JsonTree tree = TRY(bounded_tree(view));
    TRY(change_at(tree, steps, 0, change, replacement));
    encode_jsonb(tree, out);
    return {};
}
Status delete_path(Bytes value, Bytes path, std::string& out) {
    return change_path(value, path, Change::kDelete, {}, "cannot delete path in scalar", out);
}
Status set_path(Bytes value, Bytes path, Bytes replacement, bool create, std::string& out) {
    std::vector<Bytes> steps;
    const ArrayView array(path);
    bool is_plain = array.dimension_count() == 1;
    for (ArrayView::Cursor step = array.elements(); step.next() && (is_plain &= !step.is_null());)
        steps.push_back(step.datum().as<Bytes>());
    if (is_plain &&
        append_with_member(JsonbView(value), steps, JsonbView(replacement), create, out))
        return {};
    return change_path(value, path, create ? Change::kSet : Change::kReplace,
                       TRY(bounded_tree(JsonbView(replacement))), "cannot set path in scalar", out);
}
Status insert_path(Bytes value, Bytes path, Bytes added, bool after, std::string& out) {
    return change_path(value, path, after ? Change::kInsertAfter : Change::kInsertBefore,
                       TRY(bounded_tree(JsonbView(added))), "cannot set path in scalar", out);
}

/// Implements jsonb_set_lax: like jsonb_set, but the last argument specifies how to treat a new value of SQL NULL.
Result<bool> set_path_lax(const ArgumentRow& call, std::string& out) {
    if (call.is_null(0) || call.is_null(1) || call.is_null(3)) return false;
    Bytes target = call.bytes(0), path = call.bytes(1);
    Bytes treatment = call.is_null(4) ? Bytes() : call.bytes(4);
    bool create = call.datum(3).as<bool>();
    if (!call.is_null(2) && !call.is_null(4)) {
        TRY(set_path(target, path, call.bytes(2), create, out));
    } else if (treatment == "use_json_null") {
        TRY(set_path(target, path, Bytes("\0", 1), create, out));
    } else if (treatment == "delete_key") {
        TRY(delete_path(target, path, out));
    } else if (treatment == "return_target") {
        out = target;
    } else if (treatment == "raise_exception") {
        return Error(SqlState::kNullValueNotAllowed, "JSON value must not be null")
            .detail("Exception was raised because null_value_treatment is \"raise_exception\".")
            .hint(
                "To avoid, either change the null_value_treatment argument or ensure that an "
                "SQL NULL is not passed.");
    } else {
        return Error(SqlState::kInvalidParameterValue,
                     "null_value_treatment must be \"delete_key\", \"return_target\", "
                     "\"use_json_null\", or \"raise_exception\"");
    }
    return true;
}

void jsonb_strip(JsonTree& tree, bool in_arrays) {
    if (in_arrays)
        std::erase_if(tree.items, [](auto& item) { return item.kind == JsonKind::kNull; });
    std::erase_if(tree.members, [](auto& member) { return member.second.kind == JsonKind::kNull; });
    for (auto& member : tree.members) jsonb_strip(member.second, in_arrays);
    for (JsonTree& item : tree.items) jsonb_strip(item, in_arrays);
}
Status strip_nulls(Bytes value, bool in_arrays, std::string& out) {
    JsonTree tree = TRY(bounded_tree(JsonbView(value)));
    jsonb_strip(tree, in_arrays);
    encode_jsonb(tree, out);
    return {};
}
void jsonb_pretty(Bytes value, std::string& out) {
    print_jsonb_pretty(JsonbView(value), out);
}
Bytes jsonb_type_of(Bytes value) {
    return json_kind_name(JsonbView(value).kind());
}
Result<std::int32_t> jsonb_array_length(Bytes bytes) {
    JsonbView value(bytes);
    if (value.is_object())
        return Error(SqlState::kInvalidParameterValue, "cannot get array length of a non-array");
    if (!value.is_array())
        return Error(SqlState::kInvalidParameterValue, "cannot get array length of a scalar");
    return static_cast<std::int32_t>(value.size());
}

// Casts to SQL scalars. A JSON null becomes NULL.
Error cannot_cast(JsonbView value, Bytes target) {
    Bytes kind = value.kind() == JsonKind::kNumber ? "numeric" : json_kind_name(value.kind());
    return error(SqlState::kInvalidParameterValue, "cannot cast jsonb {} to type {}", kind, target);
}
bool is_json_null(Bytes bytes) {
    return JsonbView(bytes).kind() == JsonKind::kNull;
}
Result<std::optional<bool>> jsonb_to_bool(Bytes bytes) {
    if (is_json_null(bytes)) return std::optional<bool>();
    JsonbView value(bytes);
    if (value.kind() != JsonKind::kTrue && value.kind() != JsonKind::kFalse)
        return cannot_cast(value, "boolean");
    return std::optional(value.kind() == JsonKind::kTrue);
}
Result<Numeric> number_for(Bytes bytes, Bytes target) {
    JsonbView value(bytes);
    if (value.kind() != JsonKind::kNumber) return cannot_cast(value, target);
    return jsonb_number(value);
}
Result<bool> jsonb_to_numeric(Bytes bytes, std::string& out) {
    if (is_json_null(bytes)) return false;
    encode_numeric(TRY(number_for(bytes, "numeric")), out);
    return true;
}
template <class T>
Result<std::optional<T>> jsonb_to_integer(Bytes bytes) {
    if (is_json_null(bytes)) return std::optional<T>();
    auto whole = jsonb_integer(JsonbView(bytes));
    if (!whole) whole = numeric_to_int64(TRY(number_for(bytes, integer_type_name<T>())));
    if (!whole || static_cast<T>(*whole) != *whole) return integer_out_of_range<T>();
    return std::optional(static_cast<T>(*whole));
}
Result<std::optional<double>> jsonb_to_double(Bytes bytes) {
    if (is_json_null(bytes)) return std::optional<double>();
    const Numeric number = TRY(number_for(bytes, "double precision"));
    return std::optional(TRY(numeric_to_float8(number)));
}
Result<std::optional<float>> jsonb_to_float(Bytes bytes) {
    if (is_json_null(bytes)) return std::optional<float>();
    const Numeric number = TRY(number_for(bytes, "real"));
    return std::optional(TRY(numeric_to_float4(number)));
}

Status strip_jsonb_members(std::string_view value, std::string& out) {
    return strip_nulls(value, false, out);
}

constexpr FunctionSpec kJsonbFunctions[] = {

    internal(3478, "jsonb_object_field(jsonb, text) -> jsonb", vectorise<jsonb_field>),
    internal(3214, "jsonb_object_field_text(jsonb, text) -> text", vectorise<jsonb_field_text>),
    internal(3215, "jsonb_array_element(jsonb, integer) -> jsonb", vectorise<jsonb_element>),
    internal(3216, "jsonb_array_element_text(jsonb, integer) -> text",
             vectorise<jsonb_element_text>),
    function(3217, "jsonb_extract_path(jsonb, variadic text[]) -> jsonb", vectorise<extract_path>,
             "Extracts the JSON value at a path."),
    function(3940, "jsonb_extract_path_text(jsonb, variadic text[]) -> text",
             vectorise<extract_path_text>, "Extracts the JSON value at a path, as text."),
    internal(4046, "jsonb_contains(jsonb, jsonb) -> boolean", contains_jsonb<0>),
    internal(4050, "jsonb_contained(jsonb, jsonb) -> boolean", contains_jsonb<1>),
    internal(4047, "jsonb_exists(jsonb, text) -> boolean", vectorise<jsonb_exists>),
    internal(4048, "jsonb_exists_any(jsonb, text[]) -> boolean", vectorise<jsonb_exists_any>),
    internal(4049, "jsonb_exists_all(jsonb, text[]) -> boolean", vectorise<jsonb_exists_all>),
    internal(3301, "jsonb_concat(jsonb, jsonb) -> jsonb", vectorise<concatenate_jsonb>),
    internal(3302, "jsonb_delete(jsonb, text) -> jsonb", vectorise<delete_key>),
    internal(3303, "jsonb_delete(jsonb, integer) -> jsonb", vectorise<delete_index>),
    internal(3343, "jsonb_delete(jsonb, variadic text[]) -> jsonb", vectorise<delete_keys>),
    internal(3304, "jsonb_delete_path(jsonb, text[]) -> jsonb", vectorise<delete_path>),
    on_null(function(
        5054,
        "jsonb_set_lax(jsonb, text[], jsonb, boolean = true, text = use_json_null) -> "
        "jsonb",
        row_by_row<set_path_lax>,
        "Like jsonb_set, but the last argument specifies how to treat a new value of SQL NULL.",
        {"SELECT jsonb_set_lax('{\"a\": 1}', '{a}', null, true, 'delete_key')", "{}"})),
    function(
        3305, "jsonb_set(jsonb, text[], jsonb, boolean = true) -> jsonb", vectorise<set_path>,
        "Replaces the value at a path, or adds it if it is missing and the last argument is true.",
        {"SELECT jsonb_set('{\"a\":1}', '{a}', '2', true)", "{\"a\": 2}"}),
    function(3579, "jsonb_insert(jsonb, text[], jsonb, boolean = false) -> jsonb",
             vectorise<insert_path>,
             "Inserts a value at a path: before the array element there, or after it if the last "
             "argument is true.",
             {"SELECT jsonb_insert('[0,2]', '{1}', '1', false)", "[0, 1, 2]"}),
    function(15151, "jsonb_strip_nulls(jsonb, boolean) -> jsonb", vectorise<strip_nulls>,
             "Removes object fields that are null, and also null array elements if the second "
             "argument is true.",
             {}),
    function(3262, "jsonb_strip_nulls(jsonb) -> jsonb", vectorise<strip_jsonb_members>,
             "Removes all object fields that are null, recursively.",
             {"SELECT jsonb_strip_nulls('{\"a\":1,\"b\":null}')", "{\"a\": 1}"}),
    function(3306, "jsonb_pretty(jsonb) -> text", vectorise<jsonb_pretty>,
             "Formats a JSON value as indented text.", {"SELECT jsonb_pretty('[]')", "[\n]"}),
    function(3210, "jsonb_typeof(jsonb) -> text", vectorise<jsonb_type_of>,
             "Type of a JSON value: object, array, string, number, boolean or null.",
             {"SELECT jsonb_typeof('-123.4')", "number"}),
    function(3207, "jsonb_array_length(jsonb) -> integer", vectorise<jsonb_array_length>,
             "Number of elements in a JSON array.", {"SELECT jsonb_array_length('[1,2,3]')", "3"}),
    internal(3556, "bool(jsonb) -> boolean", vectorise<jsonb_to_bool>),
    internal(3449, "numeric(jsonb) -> numeric", vectorise<jsonb_to_numeric>),
    internal(3450, "int2(jsonb) -> smallint", vectorise<jsonb_to_integer<std::int16_t>>),
    internal(3451, "int4(jsonb) -> integer", vectorise<jsonb_to_integer<std::int32_t>>),
    internal(3452, "int8(jsonb) -> bigint", vectorise<jsonb_to_integer<std::int64_t>>),
    internal(3453, "float4(jsonb) -> real", vectorise<jsonb_to_float>),
    internal(2580, "float8(jsonb) -> double precision", vectorise<jsonb_to_double>),
};

}  // namespace

std::span<const FunctionSpec> jsonb_functions() {
    return kJsonbFunctions;
}

}  // namespace aerolith
