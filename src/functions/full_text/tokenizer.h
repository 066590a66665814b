#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace aerolith::fts {

/// The kinds of PostgreSQL's default parser, with its numbers (manual, 12.5).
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

struct Token {
    TokenKind kind = TokenKind::kNone;
    std::string_view text;

    /// The tokens behind it have its text once more, in parts.
    bool has_parts() const {
        return kind == TokenKind::kUrl ||
               (kind >= TokenKind::kNumCompound && kind <= TokenKind::kCompound);
    }
};

/// REQUIRES: valid UTF-8.
std::vector<Token> tokenize(std::string_view text);
/// Whether a text begins with a letter or a digit.
bool begins_word(std::string_view text);

}  // namespace aerolith::fts
