#include "parser/hide_secrets.h"

#include <algorithm>

#include "parser/antlr/tokenizer.h"
#include "sql_symbols.h"

namespace aerolith {
namespace {

/// Ignores case. REQUIRES: `word` consists of lower-case letters.
bool mentions_word(std::string_view text, std::string_view word) {
    const auto equal = [](char a, char b) { return (a | 0x20) == b; };
    return !std::ranges::search(text, word, equal).empty();
}

}  // namespace

bool may_contain_secrets(std::string_view text) {
    return (mentions_word(text, "subscription") && mentions_word(text, "connection")) ||
           mentions_word(text, "changefeed");
}

std::string hide_secrets(std::string_view text) {
    if (!may_contain_secrets(text)) return std::string(text);
    std::vector<SqlToken> tokens;
    antlr_glue::Tokenizer(antlr_glue::sql_lexer_tables(), tokens).run(text);
    std::string shown;
    std::size_t copied = 0;
    std::uint32_t previous = 0;
    bool follows_address = false;  // the options of a changefeed can hold credentials too
    for (const SqlToken& token : tokens) {
        const std::uint32_t before = std::exchange(previous, token.type);
        if (token.type == sql::SEMI) follows_address = false;
        if (token.type != sql::STRING && token.type != sql::BAD) continue;
        const std::string_view literal = text.substr(token.begin, token.length);
        follows_address = follows_address || before == sql::K_CONNECTION || before == sql::K_INTO;
        if (!follows_address && !mentions_word(literal, "password") &&
            literal.find("://") == literal.npos)
            continue;
        shown.append(text.substr(copied, token.begin - copied)).append("'<hidden>'");
        copied = token.end();
    }
    return shown.append(text.substr(copied));
}

}  // namespace aerolith
