#include "types/full_text/lexeme_text.h"

#include <charconv>

#include "types/text/utf8.h"

namespace aerolith::fts {

bool TextReader::skip_spaces() {
    while (!rest.empty() && is_space(rest[0])) rest.remove_prefix(1);
    return !rest.empty();
}

std::optional<int> TextReader::number() {
    if (rest.empty() || rest[0] < '0' || rest[0] > '9') return std::nullopt;
    int value = INT32_MAX;
    rest = {std::from_chars(rest.begin(), rest.end(), value).ptr, rest.end()};
    return value;
}

std::optional<int> TextReader::weight() {
    for (int weight = 0; weight < 4; ++weight)
        if (take("DCBA"[weight]) || take("dcba"[weight])) return weight;
    return std::nullopt;
}

Result<std::string> TextReader::lexeme(std::string_view ends) {
    std::string text;
    for (const bool is_quoted = take('\'');; rest.remove_prefix(1)) {
        if (is_quoted) {
            if (rest.empty()) return failure();
            if (take('\'') && !rest.starts_with('\'')) break;
        } else if (rest.empty() || is_space(rest[0]) || ends.find(rest[0]) != ends.npos ||
                   (rest[0] == ':' && !text.empty())) {
            break;
        }
        if (take('\\') && rest.empty())
            return error(SqlState::kSyntaxError, "there is no escaped character: \"{}\"", whole);
        text += rest[0];
    }
    if (text.empty()) return failure();
    return text;
}

Error TextReader::failure(std::string_view what) const {
    return error(SqlState::kSyntaxError, "{} in {}: \"{}\"", what, type, whole);
}

void print_lexeme(std::string_view lexeme, std::string& out) {
    out += '\'';
    for (char c : lexeme) out.append(c == '\'' || c == '\\' ? 2 : 1, c);
    out += '\'';
}

Result<std::string_view> WireReader::lexeme() {
    const std::size_t end = rest.find('\0');
    if (end == rest.npos) return truncated_binary();
    if (end == 0) return invalid_binary();
    TRY(check_utf8(rest.substr(0, end)));
    return std::exchange(rest, rest.substr(end + 1)).substr(0, end);
}

}  // namespace aerolith::fts
