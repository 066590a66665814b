#include "parser/backslash_quote.h"

#include "parser/antlr/tokenizer.h"
#include "sql_symbols.h"

namespace aerolith {

Status reject_backslash_quotes(std::string_view text, bool escapes) {
    std::vector<SqlToken> tokens;
    antlr_glue::Tokenizer(antlr_glue::sql_lexer_tables(), tokens).run(text, escapes);
    for (const SqlToken& token : tokens) {
        if (token.type != sql::STRING) continue;
        const std::string_view literal = text.substr(token.begin, token.length);
        if (literal[0] != 'e' && literal[0] != 'E' && !(escapes && literal[0] == '\'')) continue;
        for (auto at = literal.find('\\'); at != literal.npos; at = literal.find('\\', at + 2))
            if (literal.substr(at + 1).starts_with('\''))
                return Error(SqlState::kNonstandardUseOfEscapeCharacter,
                             "unsafe use of \\' in a string literal")
                    .hint(
                        "Use '' to write quotes in strings. \\' is insecure in client-only "
                        "encodings.")
                    .at(static_cast<int>(token.begin));
    }
    return {};
}

}  // namespace aerolith
