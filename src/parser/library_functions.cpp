#include "parser/library_functions.h"

#include "parser/antlr/tokenizer.h"
#include "sql_symbols.h"

namespace aerolith {

std::vector<std::vector<std::string>> find_library_functions(std::string_view script) {
    std::vector<SqlToken> tokens;
    antlr_glue::Tokenizer(antlr_glue::sql_lexer_tables(), tokens).run(script);
    const auto unquoted = [&](const SqlToken& token) {
        const std::string_view text = script.substr(token.begin, token.length);
        const bool is_quoted = text.size() >= 2 && (text[0] == '\'' || text[0] == '"');
        return is_quoted ? text.substr(1, text.size() - 2) : text;
    };
    std::vector<std::vector<std::string>> functions;
    std::vector<std::string> link;
    bool is_in_c = false;
    for (std::size_t i = 1; i < tokens.size(); ++i) {
        const std::uint32_t before = tokens[i - 1].type;
        const std::string_view text = unquoted(tokens[i]);
        is_in_c |= before == sql::K_LANGUAGE && (text == "c" || text == "C");
        if (tokens[i].type == sql::STRING &&
            (before == sql::K_AS || (before == sql::COMMA && link.size() == 1)))
            link.emplace_back(text);
        if (tokens[i].type != sql::SEMI && i + 1 < tokens.size()) continue;
        if (std::exchange(is_in_c, false) && !link.empty()) functions.push_back(link);
        link.clear();
    }
    return functions;
}

}  // namespace aerolith
