#include <cstring>

#include "functions/json/documents/filter.h"
#include "functions/json/pipelines/operators.h"
#include "functions/regex/regex.h"
#include "types/text/utf8.h"
#include "types/type_parts.h"

namespace aerolith::pipelines {
namespace {

/// Evaluates an operand for which null stands for an empty string, and a number for up to six digits.
Result<std::string> coerced_text(OperatorCall& call, std::size_t at) {
    const DocumentField value = TRY(call.value(at));
    if (is_nullish(value)) return std::string();
    if (value->kind() != JsonKind::kNumber)
        return std::string(TRY(call.expect(value, JsonKind::kString)).text());
    const Number number = Number::of(*value);
    return number.integer ? std::string(value->text()) : fmt::format("{:g}", number.real);
}

/// MongoDB changes the case of ASCII letters only.
template <std::string (*convert)(std::string_view)>
FieldResult change_letter_case(OperatorCall& call) {
    return call.values().string(convert(TRY(coerced_text(call, 0))));
}

FieldResult concatenate_strings(OperatorCall& call) {
    std::string text;
    for (std::size_t at = 0; at < call.size(); ++at) {
        const DocumentField part = TRY(call.nullable(at, JsonKind::kString));
        if (!part) return null_value();
        TRY(check_value_size(text.size() + part->text().size()));
        text += part->text();
    }
    return call.values().string(text);
}

template <bool in_characters>
FieldResult string_length(OperatorCall& call) {
    const std::string_view text = TRY(call.required(0, JsonKind::kString)).text();
    return call.values().integer(
        static_cast<std::int64_t>(in_characters ? count_characters(text) : text.size()));
}

FieldResult substring_of_characters(OperatorCall& call) {
    const std::string text = TRY(coerced_text(call, 0));
    const DocumentField start = TRY(call.value(1)), length = TRY(call.value(2));
    const std::int64_t first = TRY(call.integer(start, 0)) + 1;
    return call.values().string(
        characters_between(text, first, first + TRY(call.integer(length, 0))));
}

FieldResult substring_of_bytes(OperatorCall& call) {
    const std::string text = TRY(coerced_text(call, 0));
    const double start = Number::of(TRY(call.required(1, JsonKind::kNumber))).real;
    const double length = Number::of(TRY(call.required(2, JsonKind::kNumber))).real;
    if (start <= -1) return call.needs("a nonnegative start");
    const auto size = static_cast<double>(text.size());
    const auto first = static_cast<std::size_t>(std::min(start, size));
    const auto count = static_cast<std::size_t>(length <= -1 ? size : std::min(length, size));
    const std::size_t end = std::min(first + count, text.size());
    if (is_continuation(text[first]) || is_continuation(text[end]))
        return call.needs("a range that does not split a UTF-8 character");
    return call.values().string(std::string_view(text).substr(first, count));
}

/// Returns the parts of `text` around each nonempty `separator`. Unlike find(), memmem() takes linear time.
std::vector<std::string_view> parts_between(std::string_view text, std::string_view separator) {
    std::vector<std::string_view> parts;
    while (void* found = memmem(text.data(), text.size(), separator.data(), separator.size())) {
        parts.emplace_back(text.data(), static_cast<const char*>(found));
        text.remove_prefix(parts.back().size() + separator.size());
        frequent_stop_point();
    }
    parts.push_back(text);
    return parts;
}

FieldResult split_string(OperatorCall& call) {
    const DocumentField input = TRY(call.value(0)), second = TRY(call.value(1));
    if (is_nullish(input) || is_nullish(second)) return null_value();
    const std::string_view text = TRY(call.expect(input, JsonKind::kString)).text();
    const std::string_view separator = TRY(call.expect(second, JsonKind::kString)).text();
    if (separator.empty()) return call.needs("a nonempty separator");
    Items parts;
    for (const std::string_view part : parts_between(text, separator))
        parts.push_back(*TRY(call.values().string(part)));
    return call.values().array(parts);
}

FieldResult replace_substrings(OperatorCall& call) {
    const DocumentField input = TRY(call.nullable(0, JsonKind::kString));
    const DocumentField wanted = TRY(call.nullable(1, JsonKind::kString));
    const DocumentField replacement = TRY(call.nullable(2, JsonKind::kString));
    if (!input || !wanted || !replacement) return null_value();
    if (wanted->text().empty()) return not_supported("$replaceAll of an empty string");
    const std::vector<std::string_view> parts = parts_between(input->text(), wanted->text());
    TRY(check_value_size((parts.size() - 1) * replacement->text().size()));
    return call.values().string(fmt::to_string(fmt::join(parts, replacement->text())));
}

template <bool trims_start, bool trims_end>
FieldResult trim_string(OperatorCall& call) {
    std::string_view trimmed =
        " \t\n\v\f\r\u00a0\u1680\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009\u200a";
    const DocumentField input = TRY(call.nullable(0, JsonKind::kString));
    if (!input) return null_value();
    if (call.has(1)) {
        const DocumentField characters = TRY(call.nullable(1, JsonKind::kString));
        if (!characters) return null_value();
        trimmed = characters->text();
    }
    std::string_view text = input->text();
    WorkCounter work;
    const auto is_trimmed = [&](std::string_view character) {
        work.add(trimmed.size());
        return trimmed.find(character) != trimmed.npos;
    };
    while (trims_start && !text.empty() && is_trimmed(text.substr(0, utf8_length(text[0]))))
        text.remove_prefix(utf8_length(text[0]));
    while (trims_end && !text.empty()) {
        std::size_t last = text.size() - 1;
        while (is_continuation(text[last])) --last;
        if (!is_trimmed(text.substr(last))) break;
        text = text.substr(0, last);
    }
    return call.values().string(text);
}

FieldResult matches_pattern(OperatorCall& call) {
    const DocumentField pattern = TRY(call.nullable(1, JsonKind::kString));
    const DocumentField options = TRY(call.nullable(2, JsonKind::kString));
    const DocumentField input = TRY(call.nullable(0, JsonKind::kString));
    if (!pattern || !input) return boolean_value(false);
    const auto regex = TRY(compile_filter_regex(pattern->text(), options ? options->text() : ""));
    return boolean_value(TRY(regex->matches(call.context(), input->text())));
}

FieldResult convert_to_string(OperatorCall& call) {
    const DocumentField value = TRY(call.value(0));
    if (is_nullish(value)) return null_value();
    if (!value->is_scalar()) return not_supported("$toString of an array or an object");
    if (value->kind() == JsonKind::kString) return value;
    if (value->kind() != JsonKind::kNumber)
        return call.values().string(value->kind() == JsonKind::kTrue ? "true" : "false");
    const Number number = Number::of(*value);
    return call.values().string(number.integer ? std::string(value->text())
                                               : fmt::format("{}", number.real));
}

constexpr OperatorDefinition kStringOperators[] = {
    {"$concat", concatenate_strings, 0, OperatorDefinition::kMany},
    {"$toLower", change_letter_case<with_ascii_lower>},
    {"$toUpper", change_letter_case<with_ascii_upper>},
    {"$strLenCP", string_length<true>},
    {"$strLenBytes", string_length<false>},
    {"$substrCP", substring_of_characters, 3, 3},
    {"$substrBytes", substring_of_bytes, 3, 3},
    {"$substr", substring_of_bytes, 3, 3},
    {"$split", split_string, 2, 2},
    {"$replaceAll", replace_substrings, 3, 0, {"input", "find", "replacement"}},
    {"$trim", trim_string<true, true>, 1, 0, {"input", "chars"}},
    {"$ltrim", trim_string<true, false>, 1, 0, {"input", "chars"}},
    {"$rtrim", trim_string<false, true>, 1, 0, {"input", "chars"}},
    {"$regexMatch", matches_pattern, 2, 0, {"input", "regex", "options"}},
    {"$toString", convert_to_string},
};

}  // namespace

std::span<const OperatorDefinition> string_operators() {
    return kStringOperators;
}

}  // namespace aerolith::pipelines
