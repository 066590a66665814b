#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace aerolith {

/// The kind of a node in an SQL/JSON path. The comment on an enumerator describes the fields of JsonPathNode that it
/// uses. Unless noted otherwise, `left` and `right` are node indexes.
enum class JsonPathKind : std::uint8_t {
    // Values.
    kNull,
    kTrue,
    kFalse,
    kNumber,  // `text` is the literal as written, including its sign
    kString,  // `text` is the string's value
    kVariable,  // $name; `text` is the name
    kRoot,      // $
    kCurrent,   // @
    kLast,
    // Accessors.
    kKey,  // .key; `text` is the key
    kAnyKey,      // .*
    kAnyElement,  // [*]
    kElements,  // [subscript, ...]; `left` is the first kSubscript node
    kSubscript,  // [left to right], or [left] if `right` is 0; `next` is the next subscript
    kLevels,  // .**{left to right}; `left` and `right` are nesting depths, or kLastLevel for `last`
    kFilter,  // ? (condition); `left` is the condition
    kMethod,  // .method(); `text` is its name, `left` and `right` its arguments
    // Arithmetic.
    kAdd,
    kSubtract,
    kMultiply,
    kDivide,
    kModulo,
    kPlus,
    kMinus,
    // Conditions.
    kEqual,
    kNotEqual,
    kLess,
    kLessEqual,
    kGreater,
    kGreaterEqual,
    kAnd,
    kOr,
    kNot,
    kIsUnknown,
    kExists,
    kStartsWith,
    kLikeRegex,  // `left` like_regex `text`; `right` is a mask of JsonPathFlags
};

/// The flags of like_regex, with the letter that selects each.
enum JsonPathFlags : std::uint32_t {
    kIgnoreCase = 1,    // i
    kDotAll = 2,        // s
    kMultiLine = 4,     // m
    kIgnoreSpace = 8,   // x
    kLiteralText = 16,  // q
};

/// Represents `last` (unbounded depth) in .**{m to n}.
inline constexpr std::uint32_t kLastLevel = UINT32_MAX;

struct JsonPathNode {
    JsonPathKind kind = JsonPathKind::kNull;
    std::uint32_t next = 0;  // index of the accessor applied to this node's result; 0 if none
    std::uint32_t left = 0, right = 0;
    std::string text;
};

/// A parsed SQL/JSON path. Nodes refer to each other by index into `nodes`; index 0 means no node.
struct JsonPathTree {
    bool lax = true;
    std::uint32_t root = 0;  // 0 if the input was empty
    std::vector<JsonPathNode> nodes = std::vector<JsonPathNode>(1);
};

/// Parses an SQL/JSON path. Fails with the same errors as PostgreSQL's jsonpath input function. Does not compile
/// regular expressions or convert numeric literals.
Result<JsonPathTree> parse_json_path(std::string_view text);

}  // namespace aerolith
