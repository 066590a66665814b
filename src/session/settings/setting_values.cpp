#include "session/settings/setting_values.h"

#include <cmath>
#include <limits>

#include "types/boolean/boolean.h"

namespace aerolith {
namespace {

struct Unit {
    std::string_view name;
    double size;  // in bytes or microseconds
};
constexpr Unit kMemoryUnits[] = {
    {"TB", 0x1p40}, {"GB", 0x1p30}, {"MB", 0x1p20}, {"kB", 0x1p10}, {"B", 1}};
constexpr Unit kTimeUnits[] = {{"d", 86400e6}, {"h", 3600e6}, {"min", 60e6},
                               {"s", 1e6},     {"ms", 1e3},   {"us", 1}};

bool is_memory(const SettingSpec& spec) {
    return spec.unit.ends_with("B");
}
std::span<const Unit> units_of(const SettingSpec& spec) {
    if (spec.unit.empty()) return {};
    return is_memory(spec) ? std::span<const Unit>(kMemoryUnits)
                           : std::span<const Unit>(kTimeUnits);
}
const Unit* find_unit(const SettingSpec& spec, std::string_view name) {
    for (const Unit& unit : units_of(spec)) {
        if (unit.name == name) return &unit;
    }
    return nullptr;
}
/// Returns the size of the setting's own unit, in bytes or microseconds.
double base_of(const SettingSpec& spec) {
    return spec.unit == "8kB" ? 8192 : find_unit(spec, spec.unit)->size;
}

std::string_view trim(std::string_view text) {
    while (!text.empty() && text.front() == ' ') text.remove_prefix(1);
    while (!text.empty() && text.back() == ' ') text.remove_suffix(1);
    return text;
}

Result<std::string> parse_bool(const SettingSpec& spec, std::string_view text) {
    if (std::optional<bool> truth = parse_boolean_word(text))
        return std::string(*truth ? "on" : "off");
    return error(SqlState::kInvalidParameterValue, "parameter \"{}\" requires a Boolean value",
                 spec.name);
}

/// Parses a number with an optional unit and converts it to the setting's own unit.
Result<double> parse_number(const SettingSpec& spec, std::string_view text) {
    std::string digits(trim(text));
    char* end = nullptr;
    auto number = static_cast<double>(std::strtoll(digits.c_str(), &end, 0));
    if (*end == '.' || *end == 'e' || *end == 'E' || std::abs(number) > 0x1p62)
        number = std::strtod(digits.c_str(), &end);
    if (end == digits.c_str() || !std::isfinite(number)) return invalid_setting(spec, text);
    std::string_view rest = trim(end);
    if (rest.empty()) return number;
    if (spec.unit.empty()) return invalid_setting(spec, text);
    const Unit* unit = find_unit(spec, rest);
    if (!unit) {
        return invalid_setting(spec, text)
            .hint(fmt::format("Valid units for this parameter are {}.",
                              is_memory(spec)
                                  ? "\"B\", \"kB\", \"MB\", \"GB\", and \"TB\""
                                  : "\"us\", \"ms\", \"s\", \"min\", \"h\", and \"d\""));
    }
    return number * (unit->size / base_of(spec));
}

Error out_of_range(const SettingSpec& spec, const std::string& number) {
    const std::string unit = spec.unit.empty() ? "" : fmt::format(" {}", spec.unit);
    auto limit = [&](double value) {
        return spec.type == SettingType::kReal ? fmt::format("{:g}{}", value, unit)
                                               : fmt::format("{:.0f}{}", value, unit);
    };
    return error(SqlState::kInvalidParameterValue,
                 "{}{} is outside the valid range for parameter \"{}\" ({} .. {})", number, unit,
                 spec.name, limit(spec.minimum), limit(spec.maximum));
}
bool is_in_range(const SettingSpec& spec, double number) {
    return spec.minimum >= spec.maximum || (number >= spec.minimum && number <= spec.maximum);
}

Result<std::string> parse_integer(const SettingSpec& spec, std::string_view text) {
    const double number = std::rint(TRY(parse_number(spec, text)));
    using Limits = std::numeric_limits<std::int32_t>;
    if (number < Limits::min() || number > Limits::max())
        return invalid_setting(spec, text).hint("Value exceeds integer range.");
    std::string kept = std::to_string(static_cast<std::int64_t>(number));
    if (!is_in_range(spec, number)) return out_of_range(spec, kept);
    return kept;
}

Result<std::string> parse_real(const SettingSpec& spec, std::string_view text) {
    const double number = TRY(parse_number(spec, text));
    std::string kept = fmt::format("{:g}", number);
    if (!is_in_range(spec, number)) return out_of_range(spec, kept);
    return kept;
}

Result<std::string> parse_choice(const SettingSpec& spec, std::string_view text) {
    std::string list;
    bool has_truth = false;
    for (std::size_t at = 0; at <= spec.choices.size();) {
        std::size_t comma = std::min(spec.choices.find(',', at), spec.choices.size());
        std::string_view choice = spec.choices.substr(at, comma - at);
        if (same_setting_word(choice, text)) return std::string(choice);
        has_truth = has_truth || choice == "on";
        list += (list.empty() ? "" : ", ") + std::string(choice);
        at = comma + 1;
    }
    if (std::optional<bool> truth = parse_boolean_word(text); truth && has_truth)
        return std::string(*truth ? "on" : "off");
    return invalid_setting(spec, text).hint(fmt::format("Available values: {}.", list));
}

}  // namespace

Error invalid_setting(const SettingSpec& spec, std::string_view value) {
    return error(SqlState::kInvalidParameterValue, "invalid value for parameter \"{}\": \"{}\"",
                 spec.name, value);
}

Result<std::string> canonical_setting(const SettingSpec& spec, std::string_view text) {
    switch (spec.type) {
        case SettingType::kBool:
            return parse_bool(spec, text);
        case SettingType::kInteger:
            return parse_integer(spec, text);
        case SettingType::kReal:
            return parse_real(spec, text);
        case SettingType::kEnum:
            return parse_choice(spec, text);
        case SettingType::kMode:
        case SettingType::kString:
            return std::string(text);
    }
    UNREACHABLE();
}

std::string shown_setting_value(const SettingSpec& spec, const std::string& value) {
    const bool is_number = spec.type == SettingType::kInteger || spec.type == SettingType::kReal;
    if (!is_number || spec.unit.empty()) return value;
    const double number = std::strtod(value.c_str(), nullptr);
    if (number <= 0) return value;
    for (const Unit& unit : units_of(spec)) {
        const double count = number * base_of(spec) / unit.size;
        const double whole = std::rint(count);
        if (whole >= 1 && std::abs(whole / count - 1) <= 1e-8)
            return fmt::format("{:.0f}{}", whole, unit.name);
    }
    return value;
}

}  // namespace aerolith
