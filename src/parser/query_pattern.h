#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace aerolith {

namespace ast {
struct Constant;
}

/// The tokens of one query, with its literals (numbers and plain strings) extracted. Two queries with the same `key`
/// have the same syntax tree, except for the values of their literals.
struct QueryPattern {
    struct Literal {
        enum class Kind : char { kInteger = 'i', kNumeric = 'n', kString = 's' };
        Kind kind;
        /// Points into the scanned SQL text. A string literal includes its quotes.
        std::string_view token;
    };
    std::string key;
    std::vector<Literal> literals;
};

/// Links a literal token to the ast::Constant that the parser built from it.
struct ParsedLiteral {
    const ast::Constant* constant;
    std::uint32_t begin;  ///< the byte offset of the token in the parsed text
    bool is_negated;  ///< True if `constant` includes a minus sign that precedes the token.
};

}  // namespace aerolith
