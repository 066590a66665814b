#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/result.h"

namespace aerolith {

enum class JsonKind : std::uint8_t { kNull, kFalse, kTrue, kNumber, kString, kArray, kObject };

/// The maximum nesting depth of a JSON value. Functions that process JSON are recursive and run on 4 MB stacks.
inline constexpr int kMaxJsonLevels = 8000;

struct JsonMember;

/// A JSON document as a mutable tree, for building and modifying documents. Numbers are held in the text format of
/// numeric.
struct JsonTree {
    JsonKind kind = JsonKind::kNull;
    std::string text;                 // the value of a number or string
    std::vector<JsonTree> items;      // the elements of an array
    std::vector<JsonMember> members;  // the members of an object, in any order

    static JsonTree null();
    static JsonTree boolean(bool truth);
    static JsonTree number(std::string text);
    static JsonTree string(std::string_view text);
    static JsonTree array();
    static JsonTree object();
    bool is_scalar() const { return kind < JsonKind::kArray; }
};

/// An object member. std::pair cannot be used, because JsonTree is still incomplete where `members` is declared.
struct JsonMember {
    JsonMember(std::string key, JsonTree value) : first(std::move(key)), second(std::move(value)) {}
    std::string first;
    JsonTree second;
};

inline JsonTree JsonTree::null() {
    return {};
}
inline JsonTree JsonTree::boolean(bool truth) {
    return {truth ? JsonKind::kTrue : JsonKind::kFalse};
}
inline JsonTree JsonTree::number(std::string text) {
    return {JsonKind::kNumber, std::move(text)};
}
inline JsonTree JsonTree::string(std::string_view text) {
    return {JsonKind::kString, std::string(text)};
}
inline JsonTree JsonTree::array() {
    return {JsonKind::kArray};
}
inline JsonTree JsonTree::object() {
    return {JsonKind::kObject};
}

/// Parses `text` into a tree, normalizing numbers to the text format of numeric and decoding string escapes.
Result<JsonTree> parse_json(std::string_view text);
/// Checks only the syntax of `text`, as the json type requires. Fails with 22P02 if it is invalid.
Status check_json(std::string_view text);

/// Appends `text` to `out` as a quoted and escaped JSON string.
void append_json_string(std::string_view text, std::string& out);
/// Appends a scalar as JSON. `text` is the content of a number or string.
inline void append_json_scalar(JsonKind kind, std::string_view text, std::string& out) {
    if (kind == JsonKind::kString)
        append_json_string(text, out);
    else if (kind == JsonKind::kNumber)
        out += text;
    else
        out += kind == JsonKind::kNull ? "null" : kind == JsonKind::kTrue ? "true" : "false";
}

}  // namespace aerolith
