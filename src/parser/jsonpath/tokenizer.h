#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/error.h"
#include "parser/antlr/token.h"

namespace aerolith::antlr_glue {
class LexerTables;
}

namespace aerolith::jsonpath {

/// Splits the text of a JSON path into tokens for the parser. The last token is always SqlToken::kEnd. A lexical error
/// ends the scan with a BAD token; unexpected() returns the error for it.
class Tokenizer {
  public:
    Tokenizer(antlr_glue::LexerTables& tables, std::vector<SqlToken>& tokens)
        : tables_(tables), tokens_(tokens) {}

    /// Tokenizes `text`, replacing the previous tokens. `text` must stay valid while the tokens are used.
    void run(std::string_view text);
    /// Returns the value of a word, string or variable token, with escape sequences decoded.
    const std::string& value(std::uint32_t token) const { return values_[token]; }
    std::string source(std::uint32_t token) const {
        return std::string(text_.substr(tokens_[token].begin, tokens_[token].length));
    }
    /// Returns the error that PostgreSQL reports when parsing stops at `token`.
    Error unexpected(std::uint32_t token);

  private:
    std::size_t one_token(std::size_t at);
    std::size_t quoted(std::uint32_t type, std::size_t begin, std::size_t at);
    std::size_t word(std::size_t at);
    std::size_t escape(std::size_t at, std::string& out);
    std::size_t unicode_escapes(std::size_t at, std::string& out);
    std::size_t comment(std::size_t at);
    void push(std::uint32_t type, std::size_t begin, std::size_t end, std::string value = {});

    antlr_glue::LexerTables& tables_;
    std::vector<SqlToken>& tokens_;
    std::string_view text_;
    std::vector<std::string> values_;
    std::optional<Error> error_;
};

/// Returns the syntax error `<what> at or near "<near>" of jsonpath input`, or `<what> at end of jsonpath input` if
/// `near` is empty.
Error path_syntax_error(std::string_view what, std::string_view near);

}  // namespace aerolith::jsonpath
