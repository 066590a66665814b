#include <cstring>

#include "functions/json/documents/filter.h"
#include "functions/json/pipelines/operators.h"
#include "functions/regex/regex.h"
#include "types/text/utf8.h"

namespace aerolith::pipelines {
namespace {

/// Like text.find(), but takes linear time for every input. REQUIRES: from <= text.size().
std::size_t find_substring(std::string_view text, std::string_view wanted, std::size_t from) {
    const void* found =
        memmem(text.data() + from, text.size() - from, wanted.data(), wanted.size());
    return found ? static_cast<std::size_t>(static_cast<const char*>(found) - text.data())
                 : text.npos;
}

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
std::string with_ascii_case(std::string text, bool is_upper) {
    for (char& c : text)
        if (is_upper ? c >= 'a' && c <= 'z' : c >= 'A' && c <= 'Z') c ^= 'a' ^ 'A';
    return text;
}

template <bool is_upper>
FieldResult change_letter_case(OperatorCall& call) {
    return call.values().string(with_ascii_case(TRY(coerced_text(call, 0)), is_upper));
}

FieldResult compare_ignoring_case(OperatorCall& call) {
    const std::string left = with_ascii_case(TRY(coerced_text(call, 0)), true);
    const int order = left.compare(with_ascii_case(TRY(coerced_text(call, 1)), true));
    return call.values().integer((order > 0) - (order < 0));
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

FieldResult index_of_substring(OperatorCall& call) {
    const DocumentField input = TRY(call.nullable(0, JsonKind::kString));
    if (!input) return null_value();
    const std::string_view text = input->text();
    const std::string_view wanted = TRY(call.required(1, JsonKind::kString)).text();
    std::int64_t bounds[] = {0, INT32_MAX};
    for (std::size_t at = 2; at < call.size(); ++at) {
        const DocumentField bound = TRY(call.value(at));
        bounds[at - 2] = TRY(call.integer(bound, 0));
    }
    if (text.empty() && wanted.empty() && bounds[0] == 0) return call.values().integer(0);
    const std::size_t found =
        find_substring(text, wanted, character_offset(text, static_cast<std::size_t>(bounds[0])));
    const auto index = static_cast<std::int64_t>(count_characters(text.substr(0, found)));
    return call.values().integer(found < text.size() && index < bounds[1] ? index : -1);
}

FieldResult split_string(OperatorCall& call) {
    const DocumentField input = TRY(call.value(0)), second = TRY(call.value(1));
    if (is_nullish(input) || is_nullish(second)) return null_value();
    const std::string_view text = TRY(call.expect(input, JsonKind::kString)).text();
    const std::string_view separator = TRY(call.expect(second, JsonKind::kString)).text();
    if (separator.empty()) return call.needs("a nonempty separator");
    Items parts;
    for (std::size_t start = 0, end = 0; end != text.npos; start = end + separator.size()) {
        end = find_substring(text, separator, start);
        parts.push_back(*TRY(call.values().string(text.substr(start, end - start))));
    }
    return call.values().array(parts);
}

template <bool replaces_all>
FieldResult replace_substrings(OperatorCall& call) {
    const DocumentField input = TRY(call.nullable(0, JsonKind::kString));
    const DocumentField wanted = TRY(call.nullable(1, JsonKind::kString));
    const DocumentField replacement = TRY(call.nullable(2, JsonKind::kString));
    if (!input || !wanted || !replacement) return null_value();
    const std::string_view text = input->text();
    std::string result;
    WorkCounter work;
    std::size_t copied = 0;
    for (std::size_t from = 0; from <= text.size(); work.add()) {
        const std::size_t found = find_substring(text, wanted->text(), from);
        if (found == text.npos) break;
        result.append(text.substr(copied, found - copied)).append(replacement->text());
        TRY(check_value_size(result.size()));
        from = copied = found + wanted->text().size();
        if (!replaces_all) break;
        // An empty string is found before each character, and at the end.
        if (from == found) from += from < text.size() ? utf8_length(text[from]) : 1;
    }
    return call.values().string(result.append(text.substr(copied)));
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
    {"$toLower", change_letter_case<false>},
    {"$toUpper", change_letter_case<true>},
    {"$strcasecmp", compare_ignoring_case, 2, 2},
    {"$strLenCP", string_length<true>},
    {"$strLenBytes", string_length<false>},
    {"$substrCP", substring_of_characters, 3, 3},
    {"$substrBytes", substring_of_bytes, 3, 3},
    {"$substr", substring_of_bytes, 3, 3},
    {"$indexOfCP", index_of_substring, 2, 4},
    {"$split", split_string, 2, 2},
    {"$replaceOne", replace_substrings<false>, 3, 0, {"input", "find", "replacement"}},
    {"$replaceAll", replace_substrings<true>, 3, 0, {"input", "find", "replacement"}},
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
