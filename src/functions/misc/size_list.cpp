// Conversions between byte counts and human-readable sizes.
#include <algorithm>

#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/numeric/numeric_math.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

constexpr std::string_view kSizeUnits[] = {"bytes", "kB", "MB", "GB", "TB", "PB"};

Status print_size(Numeric size, std::string& out) {
    constexpr std::int64_t kLimit = 10 * 1024;
    auto is_below = [&](std::int64_t limit) {
        return compare_numerics(size.negative ? negate_numeric(size) : size, Numeric::of(limit)) <
               0;
    };
    std::size_t unit = 0;
    if (!is_below(kLimit)) {
        // Keep one extra bit for rounding at the end.
        size = TRY(divide_integral(size, Numeric::of(512)));
        for (unit = 1; !is_below(2 * kLimit - 1) && unit + 1 < std::size(kSizeUnits); ++unit)
            size = TRY(divide_integral(size, Numeric::of(1024)));
        size =
            TRY(divide_integral(TRY(add_numerics(size, Numeric::of(size.sign()))), Numeric::of(2)));
    }
    fmt::format_to(std::back_inserter(out), "{} {}", numeric_text(size), kSizeUnits[unit]);
    return {};
}
Status print_whole_size(std::int64_t size, std::string& out) {
    return print_size(Numeric::of(size), out);
}
Status print_any_size(std::string_view size, std::string& out) {
    return print_size(decode_numeric(size), out);
}

/// Returns the length of the prefix of `text` that looks like a number, such as -1.5e3.
std::size_t number_length(std::string_view text) {
    auto skip = [&](std::size_t at, std::string_view allowed, std::size_t most = SIZE_MAX) {
        return at + std::min({text.substr(at).find_first_not_of(allowed), text.size() - at, most});
    };
    constexpr std::string_view kDigits = "0123456789";
    const std::size_t end = skip(skip(skip(skip(0, "+-", 1), kDigits), ".", 1), kDigits);
    const std::size_t letter = skip(end, "eE", 1), exponent = skip(letter, "+-", 1);
    return letter > end && skip(exponent, kDigits) > exponent ? skip(exponent, kDigits) : end;
}

Result<std::int64_t> parse_size(std::string_view written) {
    Error invalid = error(SqlState::kInvalidParameterValue, "invalid size: \"{}\"", written);
    const std::string_view text = trim_spaces(written),
                           number = text.substr(0, number_length(text)),
                           unit = trim_spaces(text.substr(number.size()));
    if (number.find_first_of("0123456789") == number.npos) return invalid;
    const Numeric count = TRY(parse_numeric(number));
    const auto* known = std::ranges::find_if(kSizeUnits, [&](std::string_view name) {
        auto lower = [](char c) { return c | 0x20; };
        return unit.empty() || unit == "B" || unit == "b" ||
               std::ranges::equal(name, unit, {}, lower, lower);
    });
    if (known == std::end(kSizeUnits)) {
        return std::move(invalid)
            .detail(fmt::format("Invalid size unit: \"{}\".", unit))
            .hint(R"(Valid units are "bytes", "B", "kB", "MB", "GB", "TB", and "PB".)");
    }
    const Numeric factor = Numeric::of(std::int64_t{1} << (10 * (known - kSizeUnits)));
    if (const auto bytes = numeric_to_int64(TRY(multiply_numerics(count, factor)))) return *bytes;
    return Error(SqlState::kNumericValueOutOfRange, "bigint out of range");
}

constexpr FunctionSpec kSizeFunctions[] = {
    function(2288, "pg_size_pretty(bigint) -> text", vectorise<print_whole_size>,
             "Formats a size in bytes with a unit such as kB, MB or GB.",
             {"SELECT pg_size_pretty(1000000000::bigint)", "954 MB"}),
    function(3166, "pg_size_pretty(numeric) -> text", vectorise<print_any_size>,
             "Formats a size in bytes with a unit such as kB, MB or GB.",
             {"SELECT pg_size_pretty(sum(x)) FROM (VALUES (20000::bigint)) t(x)", "20 kB"}),
    function(3334, "pg_size_bytes(text) -> bigint", vectorise<parse_size>,
             "Converts a size with a unit such as kB, MB or GB to bytes.",
             {"SELECT pg_size_bytes('1.5 kB')", "1536"}),
};

}  // namespace

std::span<const FunctionSpec> size_functions() {
    return kSizeFunctions;
}

}  // namespace aerolith
