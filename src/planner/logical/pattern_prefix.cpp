#include "planner/logical/pattern_prefix.h"

#include <cctype>

#include "functions/regex/syntax.h"

namespace aerolith {
namespace {

std::string like_prefix(std::string_view pattern) {
    std::string prefix;
    for (std::size_t i = 0; i < pattern.size() && pattern[i] != '%' && pattern[i] != '_'; ++i) {
        // A pattern that ends in the escape character is an error, which a scan must raise.
        if (pattern[i] == '\\' && ++i == pattern.size()) return {};
        prefix += pattern[i];
    }
    return prefix;
}

/// Accepts the literal characters after a leading ^, also inside groups that are not repeated.
std::string regex_prefix(std::string_view pattern) {
    if (pattern.starts_with(kAsciiCtypeDirector)) pattern.remove_prefix(kAsciiCtypeDirector.size());
    // A branch need not be anchored, and embedded options can make letters match in either case.
    if (!pattern.starts_with('^') || pattern.find('|') != pattern.npos ||
        pattern.find("(?") != pattern.npos)
        return {};
    constexpr std::string_view kOptional = "*?{", kSpecial = "*?{+.[]()^$";
    const auto is_in = [](std::string_view set, char c) { return set.find(c) != set.npos; };
    for (std::size_t i = 1; i < pattern.size(); ++i)
        if (pattern[i - 1] == ')' && is_in(kOptional, pattern[i]))
            pattern = pattern.substr(0, pattern.find('('));
    std::string prefix;
    std::size_t last_character = 0;
    for (std::size_t i = 1; i < pattern.size(); ++i) {
        const bool is_escaped = pattern[i] == '\\';
        if (is_escaped &&
            (++i == pattern.size() || !std::ispunct(static_cast<unsigned char>(pattern[i]))))
            break;
        if (!is_escaped && pattern[i] == '(') continue;
        if (!is_escaped && is_in(kSpecial, pattern[i])) {
            if (is_in(kOptional, pattern[i])) prefix.resize(last_character);
            break;
        }
        if ((pattern[i] & 0xC0) != 0x80) last_character = prefix.size();
        prefix += pattern[i];
    }
    return prefix;
}

}  // namespace

std::string pattern_prefix(const Expr& condition) {
    constexpr Oid kTextLike = 850, kNameLike = 858, kTextRegex = 1254, kNameRegex = 79,
                  kStartsWith = 3696;
    if (condition.kind != ExprKind::kFunction || condition.children.size() != 2) return {};
    const Expr& pattern = *condition.children[1];
    if (!pattern.is_non_null_constant()) return {};
    switch (condition.call().function->spec->oid) {
        case kTextLike:
        case kNameLike:
            return like_prefix(pattern.value().as<std::string_view>());
        case kTextRegex:
        case kNameRegex:
            return regex_prefix(pattern.value().as<std::string_view>());
        case kStartsWith:
            return std::string(pattern.value().as<std::string_view>());
        default:
            return {};
    }
}

}  // namespace aerolith
