#include "api/graphql/language/strings.h"

#include <algorithm>
#include <charconv>
#include <vector>

#include "types/text/utf8.h"

namespace aerolith::api::graphql {
namespace {

constexpr std::uint32_t kInvalidCode = 0x110000;

std::uint32_t take_hex(std::string_view& rest, std::size_t digits) {
    std::uint32_t code = kInvalidCode;
    if (digits > rest.size()) return code;
    const char* end = rest.data() + digits;
    if (std::from_chars(rest.data(), end, code, 16).ptr != end) return kInvalidCode;
    rest.remove_prefix(digits);
    return code;
}

/// Consumes the text after a backslash and "u": four digits, a surrogate pair, or digits in braces.
std::uint32_t take_code_point(std::string_view& rest) {
    if (rest.starts_with('{')) {
        rest.remove_prefix(1);
        const std::uint32_t code = take_hex(rest, rest.find('}'));
        if (!rest.empty()) rest.remove_prefix(1);
        return code;
    }
    const std::uint32_t high = take_hex(rest, 4);
    if (high < 0xD800 || high > 0xDBFF || !rest.starts_with("\\u")) return high;
    rest.remove_prefix(2);
    const std::uint32_t low = take_hex(rest, 4);
    if (low < 0xDC00 || low > 0xDFFF) return kInvalidCode;
    return 0x10000 + ((high - 0xD800) << 10) + (low - 0xDC00);
}

template <class Visit>
void each_line(std::string_view text, Visit visit) {
    for (bool is_first = true;; is_first = false) {
        const std::size_t end = text.find_first_of("\r\n");
        visit(text.substr(0, end), is_first);
        if (end == text.npos) return;
        text.remove_prefix(end + (text.substr(end, 2) == "\r\n" ? 2 : 1));
    }
}

}  // namespace

Result<std::string> decode_string(std::string_view token, int position) {
    constexpr std::string_view kEscapes = "\"\\/bfnrt", kMeanings = "\"\\/\b\f\n\r\t";
    std::string_view rest = token.substr(1, token.size() - 2);
    std::string out;
    for (std::size_t at; (at = rest.find('\\')) != rest.npos;) {
        out += rest.substr(0, at);
        const char escape = rest[at + 1];
        rest.remove_prefix(at + 2);
        if (const std::size_t known = kEscapes.find(escape); known != kEscapes.npos) {
            out += kMeanings[known];
            continue;
        }
        const std::uint32_t code = escape == 'u' ? take_code_point(rest) : kInvalidCode;
        if (code >= kInvalidCode || (code >= 0xD800 && code <= 0xDFFF))
            return Error(SqlState::kSyntaxError, "Syntax Error: Invalid escape sequence.")
                .at(position);
        append_character(code, out);
    }
    out += rest;
    return out;
}

std::string decode_block_string(std::string_view token) {
    const std::string_view raw = token.substr(3, token.size() - 6);
    std::size_t indent = raw.npos, content_end = 0;
    each_line(raw, [&](std::string_view line, bool is_first) {
        if (!is_first) indent = std::min(indent, line.find_first_not_of(" \t"));
    });
    std::string out;
    each_line(raw, [&](std::string_view line, bool is_first) {
        const bool is_blank = line.find_first_not_of(" \t") == line.npos;
        if (is_blank && out.empty()) return;
        for (std::size_t i = is_first ? 0 : indent; i < line.size(); ++i)
            if (!line.substr(i).starts_with(R"(\""")")) out += line[i];
        if (!is_blank) content_end = out.size();
        out += '\n';
    });
    out.resize(content_end);
    return out;
}

}  // namespace aerolith::api::graphql
