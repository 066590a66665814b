#include "features/logical_decoding/sender/command_reader.h"

#include <algorithm>
#include <cctype>
#include <charconv>

namespace aerolith {
namespace {

Error command_syntax_error() {
    return Error(SqlState::kSyntaxError, "syntax error");
}

}  // namespace

void CommandReader::skip(std::size_t bytes) {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t\n\r\f", bytes), rest_.size()));
}

std::string_view CommandReader::next_word() const {
    return {rest_.begin(), std::ranges::find_if_not(rest_, [](unsigned char c) {
                return c >= 0x80 || std::isalnum(c) || c == '_' || c == '$';
            })};
}

bool CommandReader::accept(std::string_view keyword) {
    if (next_word() != keyword) return false;
    skip(keyword.size());
    return true;
}

bool CommandReader::accept(char punctuation) {
    if (!rest_.starts_with(punctuation)) return false;
    skip(1);
    return true;
}

Status CommandReader::expect(std::string_view keyword) {
    if (!accept(keyword)) return command_syntax_error();
    return {};
}

Result<std::string> CommandReader::quoted_token() {
    const char quote = rest_[0];
    std::string text;
    for (std::size_t at = 1; at < rest_.size(); ++at) {
        if (rest_[at] == quote && !rest_.substr(++at).starts_with(quote)) {
            skip(at);
            return text;
        }
        text += rest_[at];
    }
    return Error(SqlState::kSyntaxError, "unterminated quoted string");
}

Result<std::string> CommandReader::name() {
    return identifier(std::string(next_word()));
}

Result<std::string> CommandReader::list_element() {
    return identifier(std::string(rest_.substr(0, rest_.find_first_of(", \t\n\r\f"))));
}

/// `word` is the next token unless that is quoted.
Result<std::string> CommandReader::identifier(std::string word) {
    if (rest_.starts_with('"')) return quoted_token();
    if (word.empty()) return command_syntax_error();
    skip(word.size());
    for (char& c : word)
        if (c >= 'A' && c <= 'Z') c += 'a' - 'A';
    return word;
}

Result<std::uint64_t> CommandReader::position() {
    std::uint64_t position = 0;
    for (const bool is_low : {false, true}) {
        if (is_low && !accept('/')) return command_syntax_error();
        std::uint32_t half = 0;
        const auto parsed = std::from_chars(rest_.data(), rest_.data() + rest_.size(), half, 16);
        if (parsed.ec != std::errc()) return command_syntax_error();
        skip(static_cast<std::size_t>(parsed.ptr - rest_.data()));
        position = position << 32 | half;
    }
    return position;
}

Result<OutputOptions> CommandReader::options() {
    OutputOptions all;
    if (!accept('(')) return all;
    do {
        OutputOption& option = all.emplace_back();
        option.name = TRY(name());
        if (rest_.starts_with('\''))
            option.value = TRY(quoted_token());
        else if (!next_word().empty())
            option.value = TRY(name());
    } while (accept(','));
    if (!accept(')')) return command_syntax_error();
    return all;
}

Status CommandReader::finish() {
    accept(';');
    if (!rest_.empty()) return command_syntax_error();
    return {};
}

}  // namespace aerolith
