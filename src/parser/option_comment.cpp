#include "parser/option_comment.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>

namespace aerolith {
namespace {

constexpr std::string_view kOptionCommentStart = "/*aerolith:";

/// Decodes only ASCII characters other than NUL, so that the result is valid text.
std::string decode_option_value(std::string_view text) {
    std::string value;
    for (std::size_t at = 0; at < text.size(); ++at) {
        signed char code = 0;
        const char* digits = text.data() + at + 1;
        const bool is_escape = text[at] == '%' && at + 2 < text.size() &&
                               std::from_chars(digits, digits + 2, code, 16).ptr == digits + 2 &&
                               code > 0;
        value += is_escape ? static_cast<char>(code) : text[at];
        if (is_escape) at += 2;
    }
    return value;
}

}  // namespace

std::string option_comment(std::span<const std::string> options) {
    std::string comment(kOptionCommentStart);
    for (const std::string& option : options) {
        if (&option != options.data()) comment += ',';
        for (const unsigned char c : option) {
            if (c >= 0x80 || std::isalnum(c) || c == '_' || c == '=')
                comment += static_cast<char>(c);
            else
                comment += fmt::format("%{:02X}", c);
        }
    }
    return comment + "*/";
}

std::vector<std::pair<std::string, std::string>> read_option_comment(std::string_view text) {
    std::vector<std::pair<std::string, std::string>> options;
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
    if (!text.starts_with(kOptionCommentStart)) return options;
    text.remove_prefix(kOptionCommentStart.size());
    for (text = text.substr(0, text.find("*/")); !text.empty();) {
        const std::string_view option = text.substr(0, text.find(','));
        const std::size_t equals = option.find('=');
        options.emplace_back(
            option.substr(0, equals),
            equals == option.npos ? "true" : decode_option_value(option.substr(equals + 1)));
        text.remove_prefix(std::min(option.size() + 1, text.size()));
    }
    return options;
}

}  // namespace aerolith
