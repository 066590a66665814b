#pragma once

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "common/error.h"
#include "parser/antlr/token.h"

namespace aerolith::antlr_glue {

class LexerTables;

/// Returns the process-wide tables of the SQL lexer.
LexerTables& sql_lexer_tables();

/// Carries a scanner or parser error. Thrown only inside src/parser, and caught by Parser.
struct ParseFailure {
    Error error;
};

/// Returns the error `syntax error at or near "<token>"` (or `at end of input`), positioned at `token`.
Error syntax_error_at(std::string_view text, const SqlToken& token);

/// Splits SQL text into tokens. Handles the cases that the generated lexer cannot: continued strings, dollar quoting,
/// nested comments, PostgreSQL's operator rules, and keywords whose meaning depends on the next token.
class Tokenizer {
  public:
    Tokenizer(LexerTables& tables, std::vector<SqlToken>& tokens)
        : tables_(tables), tokens_(tokens) {}

    /// Replaces the contents of the token vector with the tokens of `text`, followed by kEnd. Invalid input becomes a
    /// BAD token, so that an earlier syntax error is reported first, as in PostgreSQL. If `escapes` is true,
    /// backslashes in plain strings start escapes (standard_conforming_strings = off).
    void run(std::string_view text, bool escapes = false);
    /// Returns and clears the warnings of run(): one for the first backslash escape in each plain string literal.
    std::vector<Error> take_warnings() { return std::exchange(warnings_, {}); }
    /// Returns the error for a token that the grammar does not accept. For a BAD token, this is the lexical error.
    Error unexpected(std::uint32_t index);

  private:
    std::size_t one_token(std::size_t at);
    std::size_t string_token(std::uint32_t type, std::size_t at, std::size_t end);
    std::size_t escaped_string(std::size_t at);
    void warn_of_escape(std::size_t string, char escaped);
    std::size_t dollar_quote(std::size_t at, std::size_t tag_end);
    std::size_t block_comment(std::size_t at);
    std::size_t operator_token(std::size_t at, std::size_t end);
    std::size_t continuation(std::size_t end) const;
    void push(std::uint32_t type, std::size_t begin, std::size_t end);
    void look_ahead();
    void join_uescape(std::size_t index);
    bool names_table(std::size_t index) const;
    bool follows_is(std::size_t index) const;
    void mark_json_test(std::size_t index);
    [[noreturn]] void fail(std::string_view what, std::size_t begin, std::size_t end) const;

    LexerTables& tables_;
    std::vector<SqlToken>& tokens_;
    std::string_view text_;
    bool needs_look_ahead_ = false;
    bool escapes_ = false;
    std::vector<Error> warnings_;
    std::optional<Error> error_;
};

}  // namespace aerolith::antlr_glue
