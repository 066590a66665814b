#include "parser/antlr/pattern_scan.h"

#include <span>

#include "parser/antlr/hint_comment.h"
#include "sql_symbols.h"

namespace aerolith::antlr_glue {
namespace {

bool starts_query(std::uint32_t type) {
    constexpr std::uint32_t kFirst[] = {sql::K_SELECT, sql::K_INSERT, sql::K_UPDATE, sql::K_DELETE,
                                        sql::K_MERGE,  sql::K_WITH,   sql::K_VALUES, sql::LP};
    return std::ranges::count(kFirst, type) > 0;
}

/// An AS OF SYSTEM TIME query is bound again during execution. With grouping sets, the value of an expression depends
/// on whether its literals equal those of a grouping key.
bool prevents_reuse(const SqlToken& token, std::string_view word) {
    return token.type == sql::BAD || token.type == sql::AS_OF || token.type == sql::K_ROLLUP ||
           token.type == sql::K_CUBE || token.type == sql::K_SETS || word == ";" ||
           token.unicode_escape != '\\';
}

}  // namespace

std::optional<QueryPattern> pattern_of(std::string_view text, const std::vector<SqlToken>& tokens) {
    using Kind = QueryPattern::Literal::Kind;
    if (!starts_query(tokens.front().type)) return std::nullopt;
    std::span<const SqlToken> words = std::span(tokens).first(tokens.size() - 1);
    if (text.substr(words.back().begin, words.back().length) == ";")
        words = words.first(words.size() - 1);
    QueryPattern pattern;
    pattern.key.reserve(text.size() + words.size());
    for (const SqlToken& token : words) {
        const std::string_view word = text.substr(token.begin, token.length);
        if (prevents_reuse(token, word)) return std::nullopt;
        const bool is_string = token.type == sql::STRING && word.front() == '\'';
        if (is_string || token.type == sql::INTEGER || token.type == sql::NUMERIC) {
            const Kind kind = is_string                    ? Kind::kString
                              : token.type == sql::INTEGER ? Kind::kInteger
                                                           : Kind::kNumeric;
            pattern.literals.push_back({kind, word});
            (pattern.key += '\0') += static_cast<char>(kind);
        } else {
            pattern.key += word;
        }
        pattern.key += '\0';
    }
    pattern.key += hint_comment(text, tokens, 0, words.size());
    return pattern;
}

}  // namespace aerolith::antlr_glue
