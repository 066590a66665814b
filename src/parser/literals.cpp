#include "parser/literals.h"

#include <cstdint>
#include "common/number_spelling.h"
#include "types/text/database_encoding.h"
#include "types/text/utf8.h"

namespace aerolith {

namespace {

constexpr std::size_t kMaxIdentifierBytes = 63;

bool is_octal(char c) {
    return c >= '0' && c <= '7';
}

/// Reads `digits` hexadecimal digits at `at` into `value`. Returns false if there are not that many.
bool read_hex(std::string_view text, std::size_t at, std::size_t digits, std::uint32_t& value) {
    if (at + digits > text.size()) return false;
    value = 0;
    for (std::size_t i = at; i < at + digits; ++i) {
        int digit = hex_digit_value(text[i]);
        if (digit < 0) return false;
        value = value << 4 | static_cast<std::uint32_t>(digit);
    }
    return true;
}

/// Appends code points as UTF-8, combining UTF-16 surrogate pairs.
class UnicodeWriter {
  public:
    explicit UnicodeWriter(std::string& out) : out_(out) {}

    /// Appends one code point. `near` is the escape text to quote in an error message, or empty to quote nothing.
    Status add(std::uint32_t code, int position, std::string_view near) {
        bool low = code >= 0xDC00 && code <= 0xDFFF;
        if ((high_ != 0) != low) return failure("invalid Unicode surrogate pair", position, near);
        if (code == 0 || code > 0x10FFFF) {
            return failure("invalid Unicode escape value", position, near);
        }
        if (low) {
            TRY(append(0x10000 + ((high_ & 0x3FF) << 10) + (code & 0x3FF), position));
            high_ = 0;
        } else if (code >= 0xD800 && code <= 0xDBFF) {
            high_ = code;
        } else {
            TRY(append(code, position));
        }
        return {};
    }
    /// Called before input that is not a Unicode escape. Fails if a surrogate pair is incomplete.
    Status plain(int position, std::string_view near) const {
        return high_ == 0 ? Status() : failure("invalid Unicode surrogate pair", position, near);
    }

  private:
    Status append(std::uint32_t code, int position) {
        Status appended = append_escaped_character(code, out_);
        if (!appended.ok()) return appended.take_error().at(position);
        return {};
    }
    static Status failure(std::string_view what, int position, std::string_view near) {
        if (near.empty()) return error(SqlState::kSyntaxError, "{}", what).at(position);
        return error(SqlState::kSyntaxError, "{} at or near \"{}\"", what, near).at(position);
    }
    std::string& out_;
    std::uint32_t high_ = 0;
};

/// Given the closing quote of one segment of a continued string, returns where the next segment's body starts.
std::size_t next_part(std::string_view quoted, std::size_t at) {
    for (++at; at < quoted.size() && quoted[at] != '\''; ++at) {
        if (quoted[at] == '-') at = quoted.find_first_of("\r\n", at);
    }
    return at + 1;
}

/// Decodes the \ooo, \xhh or single-character escape at `at` and advances `at` past it.
void byte_escape(std::string_view quoted, std::size_t& at, std::string& out) {
    char c = quoted[at];
    int value = 0;
    if (is_octal(c)) {
        std::size_t end = std::min(at + 3, quoted.size());
        while (at < end && is_octal(quoted[at])) value = value * 8 + (quoted[at++] - '0');
        out.push_back(static_cast<char>(value));
    } else if (c == 'x' && at + 1 < quoted.size() && hex_digit_value(quoted[at + 1]) >= 0) {
        std::size_t end = std::min(at + 3, quoted.size());
        for (++at; at < end && hex_digit_value(quoted[at]) >= 0; ++at)
            value = value * 16 + hex_digit_value(quoted[at]);
        out.push_back(static_cast<char>(value));
    } else {
        out.push_back(simple_escape(c));
        ++at;
    }
}

/// Decodes the consecutive byte escapes at `at`, which denote characters of the database encoding, and advances `at`.
Status append_byte_escapes(std::string_view quoted, std::size_t& at, std::string& out) {
    std::string bytes, buffer;
    while (quoted[at] == '\\' && (is_octal(quoted[at + 1]) || quoted[at + 1] == 'x'))
        byte_escape(quoted, ++at, bytes);
    if (bytes.empty()) byte_escape(quoted, ++at, out);
    out += TRY(text_of_database_bytes(bytes, buffer));
    return {};
}

}  // namespace

char simple_escape(char c) {
    constexpr std::string_view kLetters = "bfnrtv", kMeanings = "\b\f\n\r\t\v";
    const std::size_t at = kLetters.find(c);
    return at == kLetters.npos ? c : kMeanings[at];
}

std::string_view truncate_identifier(std::string_view name) {
    return clip_database_text(name, kMaxIdentifierBytes);
}

std::string unquote(std::string_view body, char quote) {
    std::string out;
    out.reserve(body.size());
    for (std::size_t i = 0; i < body.size(); ++i) {
        out.push_back(body[i]);
        if (body[i] == quote) ++i;
    }
    return out;
}

std::string joined_string(std::string_view quoted) {
    std::string out;
    for (std::size_t i = 1; i + 1 < quoted.size();) {
        if (quoted[i] != '\'') {
            out.push_back(quoted[i++]);
        } else if (quoted[i + 1] == '\'') {
            out.push_back('\'');
            i += 2;
        } else {
            i = next_part(quoted, i);
        }
    }
    return out;
}

Result<std::string> unescape(std::string_view quoted, int offset) {
    std::string out;
    UnicodeWriter unicode(out);
    bool bytes_written = false;
    for (std::size_t i = 1; i + 1 < quoted.size();) {
        char c = quoted[i];
        int position = offset + static_cast<int>(i);
        if (c == '\\' && (quoted[i + 1] | 0x20) == 'u') {
            std::size_t digits = quoted[i + 1] == 'u' ? 4 : 8;
            std::uint32_t code = 0;
            if (!read_hex(quoted, i + 2, digits, code)) {
                return error(SqlState::kInvalidEscapeSequence, "invalid Unicode escape")
                    .hint("Unicode escapes must be \\uXXXX or \\UXXXXXXXX.")
                    .at(position);
            }
            TRY(unicode.add(code, position, quoted.substr(i, 2 + digits)));
            i += 2 + digits;
            continue;
        }
        TRY(unicode.plain(position, quoted.substr(i, 1)));
        if (c == '\\' && !is_utf8_database()) {
            TRY(append_byte_escapes(quoted, i, out));
        } else if (c == '\\') {
            bytes_written = true;
            byte_escape(quoted, ++i, out);
        } else if (c != '\'') {
            out.push_back(c);
            ++i;
        } else if (quoted[i + 1] == '\'') {
            out.push_back('\'');
            i += 2;
        } else {
            i = next_part(quoted, i);
        }
    }
    TRY(unicode.plain(offset + static_cast<int>(quoted.size()) - 1, "'"));
    if (bytes_written) TRY(check_utf8(out));
    return out;
}

Result<std::string> unescape_unicode(std::string_view body, char escape, int offset) {
    std::string out;
    UnicodeWriter unicode(out);
    for (std::size_t i = 0; i < body.size();) {
        int position = offset + static_cast<int>(i);
        if (body[i] != escape) {
            TRY(unicode.plain(position, {}));
            out.push_back(body[i++]);
        } else if (i + 1 < body.size() && body[i + 1] == escape) {
            TRY(unicode.plain(position, {}));
            out.push_back(escape);
            i += 2;
        } else {
            std::uint32_t code = 0;
            bool wide = i + 1 < body.size() && body[i + 1] == '+';
            if (!read_hex(body, i + (wide ? 2 : 1), wide ? 6 : 4, code)) {
                return error(SqlState::kSyntaxError, "invalid Unicode escape")
                    .hint("Unicode escapes must be \\XXXX or \\+XXXXXX.")
                    .at(position);
            }
            TRY(unicode.add(code, position, {}));
            i += wide ? 8 : 5;
        }
    }
    TRY(unicode.plain(offset + static_cast<int>(body.size()), {}));
    return out;
}

}  // namespace aerolith
