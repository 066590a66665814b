#include "functions/json/documents/filter.h"
#include "functions/regex/regex.h"

namespace aerolith {
namespace {

/// Returns the length of the bracket expression at the start of `pattern`, or of the rest if it is not closed.
std::size_t bracket_expression_length(std::string_view pattern) {
    std::size_t at = pattern.starts_with("[^") ? 2 : 1;
    bool in_class_name = false;
    for (const std::size_t first = at; at < pattern.size(); ++at) {
        if (pattern[at] == '\\')
            ++at;
        else if (pattern.substr(at, 2) == "[:")
            in_class_name = true;
        else if (pattern[at] == ']' && at > first && !std::exchange(in_class_name, false))
            return at + 1;
    }
    return pattern.size();
}

std::string translate_perl_pattern(std::string_view pattern, bool dot_matches_newline) {
    const std::pair<std::string_view, std::string_view> replacements[] = {
        {"\\b", "\\y"},
        {"\\B", "\\Y"},
        {"\\z", "\\Z"},
        {".", dot_matches_newline ? "." : "[^\\n]"}};
    std::string translated;
    while (!pattern.empty()) {
        const std::size_t length = pattern[0] == '['    ? bracket_expression_length(pattern)
                                   : pattern[0] == '\\' ? 2
                                                        : 1;
        std::string_view token = pattern.substr(0, length);
        pattern.remove_prefix(token.size());
        for (const auto& [from, to] : replacements)
            if (token == from) token = to;
        translated += token;
    }
    return translated;
}

}  // namespace

Result<std::shared_ptr<const Regex>> compile_filter_regex(std::string_view pattern,
                                                          std::string_view options) {
    if (options.find_first_not_of("imsxu") != options.npos)
        return error(SqlState::kInvalidParameterValue, "invalid $options \"{}\" in filter",
                     options);
    std::string flags(options);
    if (const std::size_t end = pattern.find_first_not_of("imsx", 2);
        pattern.starts_with("(?") && end != pattern.npos && pattern[end] == ')') {
        flags += pattern.substr(2, end - 2);
        pattern.remove_prefix(end + 1);
    }
    auto has = [&](char flag) { return flags.find(flag) != flags.npos; };
    return Regex::compile(
        translate_perl_pattern(pattern, has('s')),
        {.ignore_case = has('i'), .expanded = has('x'), .anchor_at_newline = has('m')});
}

}  // namespace aerolith
