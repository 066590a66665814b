#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/oid.h"
#include "common/result.h"

namespace aerolith {

/// OIDs of the internal functions that implement the SQL/JSON query functions and jsonb subscript assignment.
namespace json_function {
inline constexpr Oid kExists = 15201, kValue = 15202, kQuery = 15203, kTable = 15205,
                     kAssign = 15230;
/// Added to kExists, kValue or kQuery to get the stable variant, which is used when the result may depend on the
/// session's time zone or format settings.
inline constexpr Oid kStable = 40;
}  // namespace json_function

/// The clauses of a JSON_EXISTS, JSON_VALUE or JSON_QUERY call. They are passed to the implementing function as one
/// argument, encoded as JSON by text().
struct JsonQueryOptions {
    enum class Behavior : char {
        kError = 'e',
        kNull = 'n',
        kTrue = 't',
        kFalse = 'f',
        kEmptyArray = 'a',
        kEmptyObject = 'o',
        // The DEFAULT expression, passed as a function argument. That of ON EMPTY precedes that of ON ERROR.
        kDefault = 'd',
    };
    enum class Wrapper : char { kNone = '-', kConditional = 'c', kAlways = 'w' };

    Behavior on_empty = Behavior::kNull, on_error = Behavior::kNull;
    Wrapper wrapper = Wrapper::kNone;
    bool omits_quotes = false;
    std::string column;  // The JSON_TABLE column name, or empty.
    // Names of the PASSING variables, whose values are the arguments that follow the options.
    std::vector<std::string> names;

    /// Returns the SQL keywords of `behavior`, such as "EMPTY ARRAY".
    static std::string_view words(Behavior behavior);
    std::string text() const;
    static JsonQueryOptions parse(std::string_view text);
};

}  // namespace aerolith
