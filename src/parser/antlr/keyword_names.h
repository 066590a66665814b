#pragma once

#include <span>

#include "parser/antlr/token.h"
#include "sql_symbols.h"

// PostgreSQL accepts some keywords of operators and special forms as names too: like(a, b), SELECT values, f(left => 1).
// The grammar would need to know the previous token to decide this.
namespace aerolith::antlr_glue {

constexpr bool is_any_of(std::uint32_t type, auto... types) {
    return ((type == types) || ...);
}

/// Returns true for the tokens at or before which is_keyword_as_name() can hold.
inline bool may_have_keyword_as_name(std::uint32_t type) {
    return is_any_of(type, sql::K_BETWEEN, sql::K_COLLATION, sql::K_CURRENT_SCHEMA, sql::K_ESCAPE,
                     sql::K_ILIKE, sql::K_LIKE, sql::K_NATIONAL, sql::K_OVERLAPS, sql::K_SIMILAR,
                     sql::K_VALUES, sql::EQ_GT, sql::COLON_EQ);
}

/// Returns true if the token at `index` cannot be an infix operator, because no operand ends before it.
inline bool starts_operand(std::span<const SqlToken> tokens, std::size_t index) {
    while (index > 0 && tokens[index - 1].type == sql::K_NOT) --index;
    if (index == 0) return false;
    const std::uint32_t before = tokens[index - 1].type;
    const std::uint32_t earlier = index > 1 ? tokens[index - 2].type : SqlToken::kEnd;
    if (earlier == sql::DOT) return false;  // `before` ends a qualified name
    if (before == sql::K_BY)
        return is_any_of(earlier, sql::K_GROUP, sql::K_ORDER, sql::K_PARTITION);
    return is_any_of(before, sql::K_SELECT, sql::K_RETURNING, sql::K_DISTINCT, sql::K_FROM,
                     sql::K_JOIN, sql::K_ON, sql::K_WHERE, sql::K_HAVING, sql::K_WHEN, sql::K_THEN,
                     sql::K_ELSE, sql::K_CASE, sql::K_BETWEEN, sql::K_SYMMETRIC, sql::K_LIKE,
                     sql::K_ILIKE, sql::K_ESCAPE, sql::K_AND, sql::K_OR, sql::COMMA, sql::LP,
                     sql::LB, sql::OP, sql::PLUS, sql::MINUS, sql::STAR, sql::SLASH, sql::PERCENT,
                     sql::CARET, sql::EQ, sql::LT, sql::GT, sql::LE, sql::GE, sql::NE, sql::EQ_GT,
                     sql::COLON_EQ);
}

/// Returns true if the keyword at `index` names a function, a column or an argument. `tokens` must end with kEnd, and
/// `index` must be before it.
inline bool is_keyword_as_name(std::span<const SqlToken> tokens, std::size_t index) {
    const std::uint32_t next = tokens[index + 1].type;
    const bool names_argument = next == sql::EQ_GT || next == sql::COLON_EQ;
    bool is_name = false;
    switch (tokens[index].type) {
        case sql::K_AUTHORIZATION:
        case sql::K_BINARY:
        case sql::K_CONCURRENTLY:
        case sql::K_CROSS:
        case sql::K_FREEZE:
        case sql::K_FULL:
        case sql::K_INNER:
        case sql::K_IS:
        case sql::K_ISNULL:
        case sql::K_JOIN:
        case sql::K_LEFT:
        case sql::K_NATURAL:
        case sql::K_NOTNULL:
        case sql::K_OUTER:
        case sql::K_RIGHT:
        case sql::K_TABLESAMPLE:
        case sql::K_VERBOSE:
            is_name = names_argument;
            break;
        case sql::K_COLLATION:
        case sql::K_ILIKE:
        case sql::K_LIKE:
        case sql::K_OVERLAPS:
        case sql::K_SIMILAR:
            is_name = names_argument || next == sql::LP;
            break;
        case sql::K_CURRENT_SCHEMA:
            is_name = names_argument || (next == sql::LP && tokens[index + 2].type != sql::RP);
            break;
        case sql::K_ESCAPE:
            is_name = next != sql::STRING;
            break;
        case sql::K_BETWEEN:
        case sql::K_VALUES:
            is_name = !names_argument && next != sql::LP;
            break;
        case sql::K_NATIONAL:
            is_name = !names_argument && !is_any_of(next, sql::LP, sql::K_CHAR, sql::K_CHARACTER);
            break;
        default:
            break;
    }
    return is_name && starts_operand(tokens, index);
}

}  // namespace aerolith::antlr_glue
