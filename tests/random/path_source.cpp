#include "path_source.h"

#include <array>
#include <string_view>
#include <utility>

namespace aerolith::testing {

namespace {

constexpr std::string_view kKeys[] = {"a", "b", "c", "key one"};
constexpr std::string_view kScalars[] = {"1",
                                         "0",
                                         "2",
                                         "-3",
                                         "1.5",
                                         "10",
                                         "1e3",
                                         "true",
                                         "false",
                                         "null",
                                         "\"a\"",
                                         "\"abc\"",
                                         "\"b\"",
                                         "\"\"",
                                         "\"1.5\"",
                                         "\"A\\nb\"",
                                         "\"12:34:56\"",
                                         "\"2024-02-29\"",
                                         "0.10",
                                         "\"Ab\"",
                                         "100000000",
                                         "\"12:34+02\"",
                                         "\"2024-02-29 12:34:56\"",
                                         "\"2024-02-29T12:34:56+02:00\""};
constexpr std::string_view kMethods[] = {"type()",     "size()",     "abs()",
                                         "floor()",    "ceiling()",  "double()",
                                         "datetime()", "keyvalue()", "datetime(\"HH24:MI:SS\")"};

std::string sql_literal(std::string_view text) {
    std::string out = "'";
    for (char c : text) out.append(c == '\'' ? 2 : 1, c);
    return out + "'";
}

}  // namespace

std::string PathSource::scalar() {
    return std::string(choices_.one_of(kScalars));
}

std::string PathSource::document(int depth) {
    std::uint32_t kind = depth == 0 ? 0 : choices_.below(3);
    if (kind == 0) return scalar();
    std::string out = kind == 1 ? "{" : "[";
    for (std::uint32_t i = 0, size = choices_.below(4); i < size; ++i) {
        if (i) out += ", ";
        if (kind == 1) out.append("\"").append(choices_.one_of(kKeys)).append("\": ");
        out += document(depth - 1);
    }
    return out + (kind == 1 ? "}" : "]");
}

std::string PathSource::subscript(int depth) {
    bool outer = std::exchange(in_subscript_, true);
    std::string out = choices_.happens(70) ? std::to_string(choices_.below(3)) : value(depth - 1);
    if (choices_.happens(20)) out += " to " + value(depth - 1);
    in_subscript_ = outer;
    return out;
}

std::string PathSource::accessor(int depth) {
    switch (choices_.below(depth > 0 ? 10 : 5)) {
        case 0:
        case 1: {
            std::string_view key = choices_.one_of(kKeys);
            return key.size() == 1 ? "." + std::string(key) : ".\"" + std::string(key) + "\"";
        }
        case 2:
            return "[*]";
        case 3:
            return ".*";
        case 4:
            return "." + std::string(choices_.one_of(kMethods));
        case 5:
        case 6: {
            std::string out = "[" + subscript(depth);
            if (choices_.happens(20)) out += ", " + subscript(depth);
            return out + "]";
        }
        case 7: {
            constexpr std::string_view kLevels[] = {"", "{1}", "{0 to 1}", "{last}", "{2 to last}"};
            return ".**" + std::string(choices_.one_of(kLevels));
        }
        default: {
            bool outer = std::exchange(in_filter_, true);
            std::string out = " ? (" + condition(depth - 1) + ")";
            in_filter_ = outer;
            return out;
        }
    }
}

std::string PathSource::value(int depth) {
    std::uint32_t kind = choices_.below(depth > 0 ? 12 : 8);
    if (kind >= 10) {
        constexpr std::string_view kSigns[] = {"+", "-", "*", "/", "%"};
        return "(" + value(depth - 1) + " " + std::string(choices_.one_of(kSigns)) + " " +
               value(depth - 1) + ")";
    }
    if (kind == 9) return "-" + value(depth - 1);
    if (kind == 8) return "(" + condition(depth - 1) + ").type()";
    std::string out = in_filter_ && kind < 4 ? "@" : "$";
    if (kind == 7) return scalar();
    if (kind == 6) return choices_.happens(50) && in_subscript_ ? "last" : "$x";
    for (std::uint32_t i = 0, size = choices_.below(4); i < size; ++i) out += accessor(depth);
    return out;
}

std::string PathSource::condition(int depth) {
    switch (choices_.below(depth > 0 ? 10 : 6)) {
        case 6:
            return "(" + condition(depth - 1) + " && " + condition(depth - 1) + ")";
        case 7:
            return "(" + condition(depth - 1) + " || " + condition(depth - 1) + ")";
        case 8:
            return "!(" + condition(depth - 1) + ")";
        case 9:
            return "((" + condition(depth - 1) + ") is unknown)";
        case 5:
            return "exists(" + value(depth) + ")";
        case 4:
            return value(depth) + " starts with \"a\"";
        case 3: {
            constexpr std::string_view kPatterns[] = {"\"^a\"", "\"B\" flag \"i\"",
                                                      "\"a.b\" flag \"s\"", "\"[0-9]+$\""};
            return value(depth) + " like_regex " + std::string(choices_.one_of(kPatterns));
        }
        default: {
            constexpr std::string_view kSigns[] = {"==", "!=", "<", "<=", ">", ">="};
            return value(depth) + " " + std::string(choices_.one_of(kSigns)) + " " + value(depth);
        }
    }
}

std::string PathSource::path() {
    std::string mode = choices_.happens(40) ? "strict " : "";
    return mode + (choices_.happens(20) ? condition(3) : value(3));
}

std::string PathSource::statement() {
    std::string target = sql_literal(document()) + "::jsonb", followed = sql_literal(path());
    constexpr std::string_view kFunctions[] = {
        "jsonb_path_query_array", "jsonb_path_query_first",    "jsonb_path_exists",
        "jsonb_path_match",       "jsonb_path_query_array_tz", "jsonb_path_match_tz"};
    std::uint32_t kind = choices_.below(10);
    // The operators take no variables, and PostgreSQL's minor releases differ on an undefined one.
    const bool has_variable = followed.find("$x") != std::string::npos;
    if (kind == 9 && !has_variable) return "SELECT " + target + " @? " + followed;
    if (kind == 8 && !has_variable) return "SELECT " + target + " @@ " + followed;
    if (kind == 7) return "SELECT " + followed + "::jsonpath";
    std::string more = ", " + sql_literal("{\"x\": " + document(1) + "}");
    if (choices_.happens(50)) more += ", true";
    if (kind == 6) return "SELECT * FROM jsonb_path_query(" + target + ", " + followed + more + ")";
    return "SELECT " + std::string(choices_.one_of(kFunctions)) + "(" + target + ", " + followed +
           more + ")";
}

}  // namespace aerolith::testing
