#include "parser/jsonpath/tokenizer.h"

#include "jsonpath_symbols.h"
#include "parser/antlr/lexer_tables.h"
#include "parser/antlr/tokenizer.h"
#include "parser/literals.h"
#include "types/text/database_encoding.h"

namespace aerolith::jsonpath {

using antlr_glue::ParseFailure;

namespace {

std::size_t count_hex(std::string_view text, std::size_t at, std::size_t most) {
    std::size_t count = 0;
    while (count < most && at + count < text.size() &&
           std::isxdigit(static_cast<unsigned char>(text[at + count])))
        ++count;
    return count;
}

std::uint32_t hex_value(std::string_view digits) {
    std::uint32_t value = 0;
    for (char c : digits)
        value = value << 4 | static_cast<std::uint32_t>(c <= '9' ? c - '0' : (c | 0x20) - 'a' + 10);
    return value;
}

bool is_word(std::uint32_t type) {
    return type == WORD || (type >= K_EXISTS && type <= K_WITH);
}

ParseFailure bad_surrogate(std::string_view detail) {
    return {Error(SqlState::kInvalidTextRepresentation, "invalid input syntax for type jsonpath")
                .detail(std::string(detail))};
}

void append_code(std::uint32_t code, std::string& out) {
    if (code == 0) {
        throw ParseFailure{
            Error(SqlState::kUntranslatableCharacter, "unsupported Unicode escape sequence")
                .detail("\\u0000 cannot be converted to text.")};
    }
    if (code > 0x10FFFF)
        throw ParseFailure{Error(SqlState::kSyntaxError, "invalid Unicode code point")};
    if (Status appended = append_escaped_character(code, out); !appended.ok())
        throw ParseFailure{appended.take_error()};
}

}  // namespace

Error path_syntax_error(std::string_view what, std::string_view near) {
    if (near.empty()) return error(SqlState::kSyntaxError, "{} at end of jsonpath input", what);
    return error(SqlState::kSyntaxError, "{} at or near \"{}\" of jsonpath input", what, near);
}

void Tokenizer::run(std::string_view text) {
    text_ = text;
    tokens_.clear();
    values_.clear();
    error_.reset();
    std::size_t at = 0;
    try {
        while (at < text.size()) at = one_token(at);
        push(SqlToken::kEnd, at, at);
    } catch (ParseFailure& failure) {
        error_ = std::move(failure.error);
        push(BAD, at, at);
        push(SqlToken::kEnd, at, at);
    }
}

void Tokenizer::push(std::uint32_t type, std::size_t begin, std::size_t end, std::string value) {
    tokens_.push_back(
        {type, static_cast<std::uint32_t>(begin), static_cast<std::uint32_t>(end - begin)});
    values_.push_back(std::move(value));
}

std::size_t Tokenizer::one_token(std::size_t at) {
    auto [type, end] = tables_.match(text_, at);
    std::string_view text = text_.substr(at, end - at);
    switch (type) {
        case SPACE:
            return end;
        case COMMENT:
            return comment(end);
        case QUOTE:
            return quoted(STRING, at, end);
        case QUOTED_VARIABLE:
            return quoted(VARIABLE, at, end);
        case BAD_NUMBER:
            throw ParseFailure{path_syntax_error("invalid numeric literal", text)};
        case NUMBER_JUNK:
            throw ParseFailure{path_syntax_error("trailing junk after numeric literal", text)};
        case VARIABLE:
            push(VARIABLE, at, end, std::string(text.substr(1)));
            return end;
        default:
            if (type == ESCAPE || is_word(static_cast<std::uint32_t>(type))) return word(at);
            push(static_cast<std::uint32_t>(type), at, end);
            return end;
    }
}

std::size_t Tokenizer::comment(std::size_t at) {
    std::size_t end = text_.find("*/", at);
    if (end == text_.npos) throw ParseFailure{path_syntax_error("unexpected end of comment", {})};
    return end + 2;
}

std::size_t Tokenizer::quoted(std::uint32_t type, std::size_t begin, std::size_t at) {
    std::string value;
    while (at < text_.size() && text_[at] != '"') {
        if (text_[at] == '\\') {
            at = escape(at, value);
        } else {
            std::size_t end = std::min(text_.find_first_of("\"\\", at), text_.size());
            value += text_.substr(at, end - at);
            at = end;
        }
    }
    if (at >= text_.size()) throw ParseFailure{path_syntax_error("unterminated quoted string", {})};
    push(type, begin, at + 1, std::move(value));
    return at + 1;
}

/// Scans a word, which is any sequence of plain characters and escape sequences.
std::size_t Tokenizer::word(std::size_t at) {
    std::string value;
    std::size_t begin = at;
    while (at < text_.size()) {
        if (text_[at] == '\\') {
            at = escape(at, value);
            continue;
        }
        // The text here may look like a number, so scan to the next special character instead of using the lexer.
        std::size_t end = std::min(text_.find_first_of("?%$.[]{}()|&!=<>@#,*:-+/\\\" \t\n\r\f", at),
                                   text_.size());
        if (end == at) break;
        value += text_.substr(at, end - at);
        at = end;
    }
    auto known = tables_.match(value, 0);
    auto type = static_cast<std::uint32_t>(known.type);
    if (known.end != value.size() || !is_word(type)) type = WORD;
    bool lower_only = type == K_TRUE || type == K_FALSE || type == K_NULL;
    if (lower_only && value != "true" && value != "false" && value != "null") type = WORD;
    push(type, begin, at, std::move(value));
    return at;
}

std::size_t Tokenizer::escape(std::size_t at, std::string& out) {
    char kind = at + 1 < text_.size() ? text_[at + 1] : '\n';
    if (kind == 'u') return unicode_escapes(at, out);
    if (kind == 'x') {
        std::size_t digits = count_hex(text_, at + 2, 2);
        std::string_view text = text_.substr(at, digits + 2);
        if (digits < 2)
            throw ParseFailure{path_syntax_error("invalid hexadecimal character sequence", text)};
        append_code(hex_value(text.substr(2)), out);
        return at + 4;
    }
    if (kind == '\n') throw ParseFailure{path_syntax_error("unexpected end after backslash", "\\")};
    out += simple_escape(kind);
    return at + 2;
}

/// Decodes a run of consecutive Unicode escapes together, because the halves of a surrogate pair must be adjacent.
std::size_t Tokenizer::unicode_escapes(std::size_t at, std::string& out) {
    constexpr std::string_view kLowAlone = "Unicode low surrogate must follow a high surrogate.";
    std::vector<std::uint32_t> codes;
    std::size_t begin = at;
    while (text_.substr(at, 2) == "\\u") {
        bool braces = text_.substr(at + 2, 1) == "{";
        std::size_t first = at + 2 + braces, digits = count_hex(text_, first, braces ? 6 : 4);
        std::size_t end = first + digits;
        bool complete = braces ? digits > 0 && text_.substr(end, 1) == "}" : digits == 4;
        if (!complete) {
            throw ParseFailure{path_syntax_error("invalid Unicode escape sequence",
                                                 text_.substr(begin, end - begin))};
        }
        codes.push_back(hex_value(text_.substr(first, digits)));
        at = end + braces;
    }
    std::uint32_t high = 0;
    for (std::uint32_t code : codes) {
        if (code >= 0xD800 && code < 0xDC00) {
            if (high)
                throw bad_surrogate("Unicode high surrogate must not follow a high surrogate.");
            high = code;
            continue;
        }
        bool low = code >= 0xDC00 && code < 0xE000;
        if (low != (high != 0)) throw bad_surrogate(kLowAlone);
        append_code(low ? 0x10000 + ((high & 0x3FF) << 10) + (code & 0x3FF) : code, out);
        high = 0;
    }
    if (high) throw bad_surrogate(kLowAlone);
    return at;
}

Error Tokenizer::unexpected(std::uint32_t index) {
    const SqlToken& token = tokens_[index];
    if (token.type == BAD && error_) return std::move(*error_);
    std::string_view near = text_.substr(token.begin, token.length);
    if (token.type == STRING || (token.type == VARIABLE && near.ends_with('"'))) near = "\"";
    if (is_word(token.type)) {
        // PostgreSQL's scanner ends a word by consuming the whitespace after it, and reports that whitespace as the
        // error context.
        std::size_t end = std::min(text_.find_first_not_of(" \t\n\r\f", token.end()), text_.size());
        near = text_.substr(token.end(), end - token.end());
    }
    return path_syntax_error("syntax error", near);
}

}  // namespace aerolith::jsonpath
