#include "api/graphql/language/parser.h"

#include <algorithm>

#include "api/graphql/language/builder.h"
#include "api/graphql/language/work_budget.h"
#include "common/clip_text.h"
#include "types/text/utf8.h"

// ANTLR undefines EOF, which headers later in a unity batch need.
#pragma push_macro("EOF")
#include "GraphQlLexer.h"
#include "GraphQlParser.h"
#include "parser/antlr/lexer_tables.h"
#pragma pop_macro("EOF")

namespace aerolith::api::graphql {
namespace {

using graphql_syntax::GraphQlLexer;

antlr_glue::LexerTables& lexer_tables() {
    static antlr_glue::LexerTables tables([](antlr4::CharStream* input) {
        return std::unique_ptr<antlr4::Lexer>(new GraphQlLexer(input));
    });
    // ANTLR computes the start state during the first match, and throws if that match fails.
    [[maybe_unused]] static const auto first = tables.match("{", 0);
    return tables;
}

Error unexpected_text(std::string_view text, std::size_t begin, std::size_t length) {
    const std::string found =
        length == 0 ? "end of the document"
                    : fmt::format("\"{}\"", clip_text(text.substr(begin, length), 40));
    return error(SqlState::kSyntaxError, "Syntax Error: Unexpected {}.", found)
        .at(static_cast<int>(begin));
}

/// Returns the token at `begin`, including the parts that the generated lexer cannot recognize.
Result<SqlToken> next_token(std::string_view text, std::size_t begin) {
    auto match = lexer_tables().match(text, begin);
    if (match.type == GraphQlLexer::BLOCK_STRING) {
        std::size_t close = text.find(R"(""")", match.end);
        while (close != text.npos && text[close - 1] == '\\')
            close = text.find(R"(""")", close + 3);
        match = {close == text.npos ? 0 : match.type, close + 3};
    }
    if (text.substr(begin).starts_with("\xEF\xBB\xBF")) match = {GraphQlLexer::IGNORED, begin + 3};
    if (match.type == 0 && text[begin] == '"')
        return Error(SqlState::kSyntaxError, "Syntax Error: Unterminated string.")
            .at(static_cast<int>(begin));
    if (match.type == 0) return unexpected_text(text, begin, utf8_length(text[begin]));
    const std::string_view spelling = text.substr(begin, match.end - begin);
    if (match.type < GraphQlLexer::NAME &&
        std::ranges::any_of(spelling, [](char c) { return c < 'a'; }))
        match.type = GraphQlLexer::NAME;
    return SqlToken{static_cast<std::uint32_t>(match.type), static_cast<std::uint32_t>(begin),
                    static_cast<std::uint32_t>(spelling.size())};
}

Result<std::vector<SqlToken>> tokenize(std::string_view text) {
    std::vector<SqlToken> tokens;
    int depth = 0;
    for (std::size_t at = 0; at < text.size();) {
        const SqlToken token = TRY(next_token(text, at));
        at = token.end();
        if (token.type == GraphQlLexer::IGNORED) continue;
        depth += token.type == GraphQlLexer::LB || token.type == GraphQlLexer::LC;
        depth -= token.type == GraphQlLexer::RB || token.type == GraphQlLexer::RC;
        TRY(check_nesting(depth, static_cast<int>(token.begin)));
        if (tokens.size() == kMaxTokens)
            return error(SqlState::kStatementTooComplex, "The document has more than {} tokens.",
                         kMaxTokens);
        tokens.push_back(token);
    }
    tokens.push_back({SqlToken::kEnd, static_cast<std::uint32_t>(text.size()), 0});
    return tokens;
}

}  // namespace

Result<Document> parse_document(std::string_view text) {
    TRY(check_utf8(text));
    antlr_glue::SqlTokenStream stream;
    stream.tokens = TRY(tokenize(text));
    graphql_syntax::GraphQlParser parser(&stream);
    try {
        parser.begin(StackGuard());  // tokenize() has limited the depth
        parser.document();
    } catch (const antlr_glue::UnexpectedToken& unexpected) {
        const SqlToken& token = stream.tokens[unexpected.index];
        return unexpected_text(text, token.begin, token.length);
    }
    return build_document(text, stream.tokens, parser.nodes());
}

}  // namespace aerolith::api::graphql
