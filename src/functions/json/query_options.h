#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/oid.h"
#include "common/result.h"

namespace aerolith {

/// The functions that SQL/JSON's queries and assignments to parts of a document become, by OID.
namespace json_function {
inline constexpr Oid kExists = 15201, kValue = 15202, kQuery = 15203, kTable = 15205,
                     kAssign = 15230;
/// Added to the first three where time zones or formats of the session may matter.
inline constexpr Oid kStable = 40;
}  // namespace json_function

/// What JSON_EXISTS, JSON_VALUE and JSON_QUERY say besides their arguments. It travels as one of
/// them: a JSON text.
struct JsonQueryOptions {
    enum class Behavior : char {
        kError = 'e',
        kNull = 'n',
        kTrue = 't',
        kFalse = 'f',
        kEmptyArray = 'a',
        kEmptyObject = 'o',
        kDefault = 'd',  // an argument of its own, ON EMPTY's first
    };
    enum class Wrapper : char { kNone = '-', kConditional = 'c', kAlways = 'w' };

    Behavior on_empty = Behavior::kNull, on_error = Behavior::kNull;
    Wrapper wrapper = Wrapper::kNone;
    bool omits_quotes = false;
    std::string column;              // of JSON_TABLE
    std::vector<std::string> names;  // of PASSING's values, which follow

    /// "EMPTY ARRAY"
    static std::string_view words(Behavior behavior);
    std::string text() const;
    static JsonQueryOptions parse(std::string_view text);
};

}  // namespace aerolith
