#pragma once

#include <span>
#include <vector>

#include "parser/antlr/token.h"
#include "sql_symbols.h"

namespace aerolith::antlr_glue {

/// Returns true for keywords that usually continue an expression or statement, but that PostgreSQL also accepts as a
/// column label without AS.
inline bool is_ambiguous_label(std::uint32_t type) {
    switch (type) {
        case sql::K_ALL:
        case sql::K_AND:
        case sql::K_ANY:
        case sql::K_ASYMMETRIC:
        case sql::K_AT:
        case sql::K_BETWEEN:
        case sql::K_COLLATE:
        case sql::K_DOUBLE:
        case sql::K_ESCAPE:
        case sql::K_ILIKE:
        case sql::K_IN:
        case sql::K_IS:
        case sql::K_LIKE:
        case sql::K_NOT:
        case sql::K_OPERATOR:
        case sql::K_OR:
        case sql::K_ROWS:
        case sql::K_SET:
        case sql::K_SIMILAR:
        case sql::K_SOME:
        case sql::K_SYMMETRIC:
            return true;
        default:
            return false;
    }
}

/// Returns true if a token of this type ends a SELECT or RETURNING list.
inline bool ends_targets(std::uint32_t type) {
    switch (type) {
        case sql::K_EXCEPT:
        case sql::K_FETCH:
        case sql::K_FOR:
        case sql::K_FROM:
        case sql::K_GROUP:
        case sql::K_HAVING:
        case sql::K_INTERSECT:
        case sql::K_INTO:
        case sql::K_LIMIT:
        case sql::K_OFFSET:
        case sql::K_ON:
        case sql::K_ORDER:
        case sql::K_RETURNING:
        case sql::K_UNION:
        case sql::K_WHERE:
        case sql::K_WINDOW:
        case sql::K_WITH:
        case sql::RP:
        case sql::SEMI:
        case SqlToken::kEnd:
            return true;
        default:
            return false;
    }
}

/// Returns true if a token of this type must be followed by an operand.
inline bool requires_operand(std::uint32_t type) {
    switch (type) {
        case sql::K_AT:
        case sql::K_DOUBLE:
        case sql::K_ESCAPE:
        case sql::K_OPERATOR:
        case sql::K_ROWS:
        case sql::K_SET:
            return false;  // may be the name of a column
        case sql::K_SELECT:
        case sql::K_RETURNING:
        case sql::K_DISTINCT:
        case sql::K_FROM:
        case sql::K_OVER:
        case sql::K_TO:
        case sql::COMMA:
        case sql::TYPECAST:
        case sql::OP:
        case sql::PLUS:
        case sql::MINUS:
        case sql::STAR:
        case sql::SLASH:
        case sql::PERCENT:
        case sql::CARET:
        case sql::EQ:
        case sql::LT:
        case sql::GT:
        case sql::LE:
        case sql::GE:
        case sql::NE:
            return true;
        default:
            return is_ambiguous_label(type);
    }
}

/// Changes an is_ambiguous_label() keyword to IDENT where it is a column label: it follows an expression in a SELECT or
/// RETURNING list and is the last token of the item. The grammar would need two tokens of lookahead to decide this.
/// `tokens` must end with kEnd.
inline void mark_bare_labels(std::span<SqlToken> tokens) {
    std::vector<int> lists;  // bracket depth of each open target list
    int depth = 0;
    for (std::size_t i = 0; i + 1 < tokens.size(); ++i) {
        const auto before = [&](std::size_t by) {
            return i >= by ? tokens[i - by].type : SqlToken::kEnd;
        };
        const std::uint32_t type = tokens[i].type, next = tokens[i + 1].type;
        if (before(1) == sql::DOT ||
            (before(1) == sql::K_AS && type != sql::K_SELECT && type != sql::LP))
            continue;
        const bool is_in_list = !lists.empty() && lists.back() == depth;
        // These do not end the list: IS DISTINCT FROM, DISTINCT ON, WITHIN GROUP, COLLATION FOR, RETURNING WITH.
        const bool goes_on =
            (before(1) == sql::K_DISTINCT && (type == sql::K_FROM || type == sql::K_ON)) ||
            (type == sql::K_GROUP && next == sql::LP) ||
            (type == sql::K_WITH && before(1) == sql::K_RETURNING) ||
            (type == sql::K_FOR && next == sql::LP);
        if (is_in_list && ends_targets(type) && !goes_on) lists.pop_back();
        if (type == sql::LP || type == sql::LB) {
            ++depth;
        } else if (type == sql::RP || type == sql::RB) {
            --depth;
        } else if (type == sql::K_SELECT || type == sql::K_RETURNING) {
            if (lists.empty() || lists.back() != depth) lists.push_back(depth);
        } else if (is_in_list && type == sql::ROWS_LA) {
            tokens[i].type = sql::K_ROWS;
        } else if (is_in_list && is_ambiguous_label(type) &&
                   (next == sql::COMMA || ends_targets(next)) &&
                   (!requires_operand(before(1)) || before(2) == sql::DOT)) {
            tokens[i].type = sql::IDENT;
        }
    }
}

}  // namespace aerolith::antlr_glue
