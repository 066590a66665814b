#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace aerolith {

/// A token: its type and its byte range in the SQL text.
struct SqlToken {
    static constexpr std::uint32_t kEnd = UINT32_MAX;
    std::uint32_t type = 0;  ///< A token type from the generated sql_symbols.h, or kEnd.
    std::uint32_t begin = 0;
    std::uint32_t length = 0;
    char unicode_escape = '\\';  ///< The character given in U&'...' UESCAPE 'c'.

    std::uint32_t end() const { return begin + length; }
};

/// A node of the concrete syntax tree. The tree is one array in preorder: the descendants of a rule node follow it, up
/// to index `end`. Terminals are nodes too. This is cheaper than ANTLR's parse tree and needs no ANTLR headers.
struct SyntaxNode {
    std::uint32_t token = 0;  ///< Index of the node's first token.
    std::uint32_t end = 0;  ///< Index one past the node's last descendant.
    std::uint16_t symbol = 0;  ///< Rule number if `is_rule`, otherwise token type.
    bool is_rule = false;
};

}  // namespace aerolith
