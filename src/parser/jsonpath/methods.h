#pragma once

#include <cstdint>
#include <string_view>

namespace aerolith {

/// The argument list that a jsonpath item method accepts.
enum class JsonPathArguments : std::uint8_t {
    kNone,
    kTemplate,  // an optional string
    kPrecision,  // an optional unsigned integer
    kDecimal,  // an optional precision and an optional scale
    kTwoTexts,
    kTextAndNumber,
};

struct JsonPathMethod {
    std::string_view name;
    JsonPathArguments arguments = JsonPathArguments::kNone;
};

/// The supported item methods: first those of PostgreSQL 15, then those added in 17, then those added in 19.
inline constexpr JsonPathMethod kJsonPathMethods[] = {
    {"abs"},
    {"ceiling"},
    {"datetime", JsonPathArguments::kTemplate},
    {"double"},
    {"floor"},
    {"keyvalue"},
    {"size"},
    {"type"},
    {"bigint"},
    {"boolean"},
    {"date"},
    {"decimal", JsonPathArguments::kDecimal},
    {"integer"},
    {"number"},
    {"string"},
    {"time", JsonPathArguments::kPrecision},
    {"time_tz", JsonPathArguments::kPrecision},
    {"timestamp", JsonPathArguments::kPrecision},
    {"timestamp_tz", JsonPathArguments::kPrecision},
    {"btrim", JsonPathArguments::kTemplate},
    {"initcap"},
    {"lower"},
    {"ltrim", JsonPathArguments::kTemplate},
    {"replace", JsonPathArguments::kTwoTexts},
    {"rtrim", JsonPathArguments::kTemplate},
    {"split_part", JsonPathArguments::kTextAndNumber},
    {"upper"},
};

/// Returns the method with the lower-case `name`, or nullptr if there is none.
constexpr const JsonPathMethod* find_json_path_method(std::string_view name) {
    for (const JsonPathMethod& method : kJsonPathMethods)
        if (method.name == name) return &method;
    return nullptr;
}

}  // namespace aerolith
