#include "parser/hide_constants.h"

#include <algorithm>
#include <span>

#include "common/clip_text.h"
#include "parser/antlr/tokenizer.h"
#include "sql_symbols.h"

namespace aerolith {
namespace {

bool is_constant_token(std::uint32_t type, std::string_view text) {
    return type == sql::STRING || type == sql::INTEGER || type == sql::NUMERIC ||
           type == sql::BAD || (type != sql::IDENT && text.find('\'') != text.npos);
}

bool names_credential(std::string_view name) {
    const auto equal = [](char a, char b) { return (a | 0x20) == b; };
    for (const std::string_view word : {"pass", "secret", "token", "key", "auth", "credential"})
        if (!std::ranges::search(name, word, equal).empty()) return true;
    return false;
}

/// Returns whether the tokens end with "SET a.b =", "SET a.b TO", or an option such as "(passphrase =".
bool precedes_secret_word(std::span<const SqlToken> tokens, std::string_view text) {
    const auto take = [&](auto... types) {
        const bool matches = !tokens.empty() && ((tokens.back().type == types) || ...);
        if (matches) tokens = tokens.first(tokens.size() - 1);
        return matches;
    };
    const bool has_equals = take(sql::EQ);
    if (!has_equals && !take(sql::K_TO)) return false;
    std::string_view name;
    int parts = 0;
    for (; !tokens.empty() && (parts == 0 || take(sql::DOT)) && !tokens.empty(); ++parts) {
        if (parts == 0) name = text.substr(tokens.back().begin, tokens.back().length);
        tokens = tokens.first(tokens.size() - 1);
    }
    if (take(sql::K_SET, sql::K_LOCAL, sql::K_SESSION)) return parts > 1;
    return has_equals && take(sql::LP, sql::COMMA) && names_credential(name);
}

/// Sets `is_cut` if the result ends before `text` does.
std::string hide_prefix_constants(std::string_view text, bool may_escape, bool& is_cut) {
    constexpr std::size_t kMaxBytes = 4096;
    std::vector<SqlToken> tokens;
    antlr_glue::Tokenizer(antlr_glue::sql_lexer_tables(), tokens).run(text);
    std::string shown;
    bool follows_secret = false;
    for (std::size_t i = 0; i + 1 < tokens.size(); ++i) {
        const std::string_view word = text.substr(tokens[i].begin, tokens[i].length);
        if (i > 0 && tokens[i].begin > tokens[i - 1].end()) shown += ' ';
        const bool is_secret =
            precedes_secret_word(std::span(tokens).first(i), text) ||
            (follows_secret && tokens[i - 1].type == sql::COMMA && tokens[i + 1].type != sql::EQ);
        if (tokens[i].type != sql::COMMA) follows_secret = is_secret;
        shown += is_secret || is_constant_token(tokens[i].type, word) ? "?" : word;
        // The end of such a string depends on standard_conforming_strings.
        const bool is_ambiguous = may_escape && word.ends_with('\'') && (word[0] | 0x20) != 'e' &&
                                  word.find("\\'") != word.npos;
        is_cut = is_ambiguous || shown.size() > kMaxBytes;
        if (is_cut) return std::string(clip_text(shown, kMaxBytes)) + " ...";
    }
    return shown;
}

}  // namespace

std::string hide_constants(std::string_view text, bool may_escape) {
    // Scanning a growing prefix bounds the number of tokens, whatever the length of comments and constants.
    for (std::size_t bytes = 64u << 10;; bytes *= 2) {
        bool is_cut = false;
        std::string shown = hide_prefix_constants(clip_text(text, bytes), may_escape, is_cut);
        if (is_cut || bytes >= text.size()) return shown;
    }
}

}  // namespace aerolith
