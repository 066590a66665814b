#pragma once

#include <algorithm>
#include <cctype>
#include <span>
#include <string_view>

#include "parser/antlr/token.h"
#include "sql_symbols.h"

// The tokens that begin SQL/PGQ's items of FROM. Their words are ordinary names everywhere else.
namespace aerolith::antlr_glue {

inline bool is_spelled(std::string_view text, const SqlToken& token, std::string_view word) {
    return std::ranges::equal(text.substr(token.begin, token.length), word, {},
                              [](unsigned char c) { return std::tolower(c); });
}

/// If the MATCH at `match` ends `GRAPH_TABLE (name MATCH`, marks the first of these tokens and returns true.
inline bool mark_graph_table(std::string_view text, std::span<SqlToken> tokens, std::size_t match) {
    if (match < 3 || tokens[match - 1].type == sql::DOT) return false;
    std::size_t name = match - 1;
    while (name >= 4 && tokens[name - 1].type == sql::DOT) name -= 2;
    if (tokens[name - 1].type != sql::LP || !is_spelled(text, tokens[name - 2], "graph_table"))
        return false;
    tokens[name - 2].type = sql::GRAPH_TABLE_LA;
    return true;
}

/// Returns false for a table `property` with the alias `graph`. `words` points to PROPERTY, and continues to the end
/// token.
inline bool begins_graph_definition(const SqlToken* words) {
    return words[1].type == sql::K_GRAPH && words[2].type == sql::LP &&
           (words[3].type == sql::RP ||
            (words[3].type != SqlToken::kEnd && words[4].type == sql::K_TABLES));
}

/// Returns the name of the SQL/PGQ clause that begins with the unexpected token at `index`, or an empty string.
inline std::string_view unsupported_graph_clause(std::string_view text,
                                                 std::span<const SqlToken> tokens,
                                                 std::size_t index) {
    bool is_inside = false;
    for (std::size_t at = index, closed = 0; at-- > 1 && !is_inside;) {
        if (tokens[at].type == sql::RP) ++closed;
        if (tokens[at].type != sql::LP) continue;
        if (closed > 0)
            --closed;
        else
            is_inside = tokens[at - 1].type == sql::GRAPH_TABLE_LA;
    }
    constexpr std::pair<std::string_view, std::string_view> kClauses[] = {
        {"cost", "COST in a graph pattern"},
        {"destination", "IS DESTINATION OF"},
        {"directed", "IS DIRECTED"},
        {"export", "EXPORT in GRAPH_TABLE"},
        {"keep", "KEEP in a graph pattern"},
        {"labeled", "IS LABELED"},
        {"one", "ONE ROW PER"},
        {"source", "IS SOURCE OF"},
        {"yield", "YIELD in a graph pattern"}};
    for (const auto& [word, clause] : kClauses)
        if (is_inside && is_spelled(text, tokens[index], word)) return clause;
    return {};
}

}  // namespace aerolith::antlr_glue
