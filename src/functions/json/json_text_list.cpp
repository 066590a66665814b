
#include "common/number_spelling.h"
#include "functions/families.h"
#include "functions/json/json_text_iterator.h"
#include "functions/member_rows.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/array/array.h"
#include "types/json/jsonb.h"

/// Operators and functions for the json type. A json value keeps its input text, so these functions return substrings
/// of it instead of rebuilding values.
namespace aerolith {
namespace {

bool is_object(std::string_view json) {
    return trimmed_json(json).starts_with('{');
}
bool is_array(std::string_view json) {
    return trimmed_json(json).starts_with('[');
}

/// Appends `json` without whitespace and null members and, if `in_arrays`, without null array elements.
void strip_json(std::string_view json, bool in_arrays, std::string& out) {
    json = trimmed_json(json);
    if (json.starts_with('"')) return append_json_string(json_string_text(json), out);
    bool object = json.starts_with('{');
    if (!object && !json.starts_with('[')) {
        out += json;
        return;
    }
    out += json.front();
    for (JsonTextIterator parts(json); parts.next();) {
        if ((object || in_arrays) && parts.value() == "null") continue;
        if (object) {
            append_json_string(parts.key(), out);
            out += ':';
        }
        strip_json(parts.value(), in_arrays, out);
        out += ',';
    }
    if (out.back() == ',') out.pop_back();
    out += object ? '}' : ']';
}

Status strip_json_nulls(std::string_view json, bool in_arrays, std::string& out) {
    TRY(check_json_strings(json));
    strip_json(json, in_arrays, out);
    return {};
}

using MaybeText = std::optional<std::string_view>;

MaybeText member(std::string_view json, std::string_view key) {
    MaybeText found;
    if (!is_object(json)) return found;
    for (JsonTextIterator parts(json); parts.next();) {
        if (parts.key() == key) found = parts.value();
    }
    return found;
}

std::int64_t count_elements(std::string_view json) {
    std::int64_t count = 0;
    for (JsonTextIterator parts(json); parts.next();) ++count;
    return count;
}

MaybeText element(std::string_view json, std::int64_t index) {
    if (!is_array(json)) return std::nullopt;
    if (index < 0) index += count_elements(json);
    for (JsonTextIterator parts(json); index >= 0 && parts.next(); --index) {
        if (index == 0) return parts.value();
    }
    return std::nullopt;
}

MaybeText follow_json(std::string_view json, std::string_view path) {
    ArrayView view(path);
    MaybeText at = trimmed_json(json);
    for (ArrayView::Cursor step = view.elements(); at && step.next();) {
        if (step.is_null()) return std::nullopt;
        std::string_view name = step.datum().as<std::string_view>();
        if (is_object(*at)) {
            at = member(*at, name);
            continue;
        }
        const auto index = exact_number<std::int64_t>(name);
        if (!index) return std::nullopt;
        at = element(*at, *index);
    }
    return at;
}

/// Appends `value` as SQL text, with strings unquoted. Returns false (SQL NULL) for a missing value or JSON null.
Result<bool> write_as_text(const MaybeText& value, std::string& out) {
    if (!value || *value == "null") return false;
    if (value->starts_with('"'))
        out += json_string_text(*value);
    else
        out += *value;
    return true;
}

template <auto find, class Step = std::string_view>
Result<MaybeText> json_part(std::string_view json, Step step) {
    TRY(check_json_strings(json));
    return find(json, step);
}
template <auto find, class Step = std::string_view>
Result<bool> json_part_text(std::string_view json, Step step, std::string& out) {
    return write_as_text(TRY(json_part<find>(json, step)), out);
}

Result<std::int32_t> json_length(std::string_view json) {
    if (is_array(json)) return static_cast<std::int32_t>(count_elements(json));
    return error(SqlState::kInvalidParameterValue, "cannot get array length of a {}",
                 is_object(json) ? "non-array" : "scalar");
}

std::string_view json_kind(std::string_view json) {
    return json_kind_name(kind_of_json(json));
}

Status strip_json_members(std::string_view value, std::string& out) {
    return strip_json_nulls(value, false, out);
}

constexpr FunctionSpec kJsonTextFunctions[] = {

    function(15150, "json_strip_nulls(json, boolean) -> json", vectorise<strip_json_nulls>,
             "Removes object fields that are null, and also null array elements if the second "
             "argument is true.",
             {}),
    function(3261, "json_strip_nulls(json) -> json", vectorise<strip_json_members>,
             "Removes all object fields that are null, recursively.",
             {"SELECT json_strip_nulls('{\"a\": 1, \"b\": null}')", "{\"a\":1}"}),
    internal(3947, "json_object_field(json, text) -> json", vectorise<json_part<member>>),
    internal(3948, "json_object_field_text(json, text) -> text", vectorise<json_part_text<member>>),
    internal(3949, "json_array_element(json, integer) -> json",
             vectorise<json_part<element, std::int32_t>>),
    internal(3950, "json_array_element_text(json, integer) -> text",
             vectorise<json_part_text<element, std::int32_t>>),
    function(3951, "json_extract_path(json, variadic text[]) -> json",
             vectorise<json_part<follow_json>>, "Extracts the JSON value at a path.",
             {"SELECT json_extract_path('{\"a\":{\"b\":[1,2]}}', 'a', 'b')", "[1,2]"}),
    function(3953, "json_extract_path_text(json, variadic text[]) -> text",
             vectorise<json_part_text<follow_json>>, "Extracts the JSON value at a path, as text.",
             {"SELECT json_extract_path_text('{\"a\":\"x\"}', 'a')", "x"}),
    function(3956, "json_array_length(json) -> integer", vectorise<json_length>,
             "Number of elements in a JSON array.", {"SELECT json_array_length('[1,2,3]')", "3"}),
    function(3968, "json_typeof(json) -> text", vectorise<json_kind>,
             "Type of a JSON value: object, array, string, number, boolean or null.",
             {"SELECT json_typeof('-123.4')", "number"}),
};

enum class JsonPart : std::uint8_t { kElements, kElementTexts, kKeys, kEach, kEachText };

template <JsonPart part>
class JsonMembers {
  public:
    Status start(std::string_view json) {
        constexpr bool kWantsArray = part == JsonPart::kElements || part == JsonPart::kElementTexts;
        constexpr std::string_view kName = part == JsonPart::kElements ? "json_array_elements"
                                           : part == JsonPart::kElementTexts
                                               ? "json_array_elements_text"
                                           : part == JsonPart::kKeys ? "json_object_keys"
                                           : part == JsonPart::kEach ? "json_each"
                                                                     : "json_each_text";
        if (kWantsArray && !is_array(json)) {
            return error(SqlState::kInvalidParameterValue, "cannot call {} on a {}", kName,
                         is_object(json) ? "non-array" : "scalar");
        }
        if (!kWantsArray && !is_object(json)) {
            if (part == JsonPart::kKeys)
                return error(SqlState::kInvalidParameterValue, "cannot call {} on {}", kName,
                             is_array(json) ? "an array" : "a scalar");
            return error(SqlState::kInvalidParameterValue, "cannot deconstruct {}",
                         is_array(json) ? "an array as an object" : "a scalar");
        }
        if (part != JsonPart::kElements) TRY(check_json_strings(json));
        parts_.emplace(json);
        return {};
    }

    Result<bool> next(Chunk& out) {
        if (!parts_->next()) return false;
        if constexpr (part == JsonPart::kElements)
            set(out.columns[0], out.size, parts_->value());
        else if constexpr (part == JsonPart::kElementTexts)
            TRY(set_text(out.columns[0], out.size, parts_->value()));
        else
            set(out.columns[0], out.size, parts_->key());
        if constexpr (part == JsonPart::kEach) set(out.columns[1], out.size, parts_->value());
        if constexpr (part == JsonPart::kEachText)
            TRY(set_text(out.columns[1], out.size, parts_->value()));
        return true;
    }

  private:
    static void set(Vector& column, std::size_t row, std::string_view text) {
        column.set(row, Datum::of(text));
    }
    static Status set_text(Vector& column, std::size_t row, std::string_view value) {
        std::string text;
        if (TRY(write_as_text(value, text)))
            set(column, row, text);
        else
            column.set_null(row);
        return {};
    }
    std::optional<JsonTextIterator> parts_;
};

using JsonColumn = std::pair<std::string_view, Oid>;
constexpr JsonColumn kJsonEach[] = {{"key", type_oid::kText}, {"value", type_oid::kJson}};
constexpr JsonColumn kJsonEachText[] = {{"key", type_oid::kText}, {"value", type_oid::kText}};
constexpr JsonColumn kJsonElements[] = {{"value", type_oid::kJson}};
constexpr JsonColumn kJsonElementTexts[] = {{"value", type_oid::kText}};

constexpr SetFunctionSpec kJsonTextSets[] = {
    {.oid = 3955,
     .signature = "json_array_elements(json) -> setof json",
     .summary = "Expands a JSON array into one row per element.",
     .columns = kJsonElements,
     .open_batch = MemberRows<JsonMembers<JsonPart::kElements>>::open},
    {.oid = 3969,
     .signature = "json_array_elements_text(json) -> setof text",
     .summary = "Expands a JSON array into one row per element, as text.",
     .columns = kJsonElementTexts,
     .open_batch = MemberRows<JsonMembers<JsonPart::kElementTexts>>::open},
    {.oid = 3957,
     .signature = "json_object_keys(json) -> setof text",
     .summary = "Returns one row for each key of a JSON object.",
     .open_batch = MemberRows<JsonMembers<JsonPart::kKeys>>::open},
    {.oid = 3958,
     .signature = "json_each(json) -> setof record",
     .summary = "Expands a JSON object into key/value rows.",
     .columns = kJsonEach,
     .open_batch = MemberRows<JsonMembers<JsonPart::kEach>>::open},
    {.oid = 3959,
     .signature = "json_each_text(json) -> setof record",
     .summary = "Expands a JSON object into key/value rows, with the values as text.",
     .columns = kJsonEachText,
     .open_batch = MemberRows<JsonMembers<JsonPart::kEachText>>::open},
};

}  // namespace

std::span<const FunctionSpec> json_text_functions() {
    return kJsonTextFunctions;
}
std::span<const SetFunctionSpec> json_text_set_functions() {
    return kJsonTextSets;
}

}  // namespace aerolith
