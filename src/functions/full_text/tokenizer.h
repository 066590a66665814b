#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace aerolith::fts {

/// The token types of PostgreSQL's default parser, with the same numbers (PostgreSQL manual, section 12.5).
enum class TokenKind : std::uint8_t {
    kNone,
    kAsciiWord,
    kWord,
    kNumWord,
    kEmail,
    kUrl,
    kHost,
    kScientific,
    kVersion,
    kNumPart,
    kPart,
    kAsciiPart,
    kBlank,
    kTag,
    kProtocol,
    kNumCompound,
    kAsciiCompound,
    kCompound,
    kUrlPath,
    kFile,
    kDecimal,
    kSigned,
    kUnsigned,
    kEntity
};

/// A row of ts_token_type().
struct TokenType {
    std::string_view alias, description;
    /// Returns the TokenKind that this entry describes. REQUIRES: this object is an element of kTokenTypes.
    TokenKind kind() const;
};
inline constexpr TokenType kTokenTypes[] = {
    {"asciiword", "Word, all ASCII"},
    {"word", "Word, all letters"},
    {"numword", "Word, letters and digits"},
    {"email", "Email address"},
    {"url", "URL"},
    {"host", "Host"},
    {"sfloat", "Scientific notation"},
    {"version", "Version number"},
    {"hword_numpart", "Hyphenated word part, letters and digits"},
    {"hword_part", "Hyphenated word part, all letters"},
    {"hword_asciipart", "Hyphenated word part, all ASCII"},
    {"blank", "Space symbols"},
    {"tag", "XML tag"},
    {"protocol", "Protocol head"},
    {"numhword", "Hyphenated word, letters and digits"},
    {"asciihword", "Hyphenated word, all ASCII"},
    {"hword", "Hyphenated word, all letters"},
    {"url_path", "URL path"},
    {"file", "File or path name"},
    {"float", "Decimal notation"},
    {"int", "Signed integer"},
    {"uint", "Unsigned integer"},
    {"entity", "XML entity"},
};
inline TokenKind TokenType::kind() const {
    return static_cast<TokenKind>(this - kTokenTypes + 1);
}
inline constexpr std::uint32_t kDefaultParser = 3722;  // OID of the default parser

struct Token {
    TokenKind kind = TokenKind::kNone;
    std::string_view text;

    /// Returns whether this is a URL or a hyphenated word, whose components follow as separate tokens.
    bool has_parts() const {
        return kind == TokenKind::kUrl ||
               (kind >= TokenKind::kNumCompound && kind <= TokenKind::kCompound);
    }
};

/// Splits `text` into tokens as PostgreSQL's default parser does. The tokens point into `text`.
/// REQUIRES: `text` is valid UTF-8.
std::vector<Token> tokenize(std::string_view text);
/// Returns whether `text` begins with a letter or a digit.
bool begins_word(std::string_view text);

}  // namespace aerolith::fts
