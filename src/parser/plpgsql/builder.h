#pragma once

#include <functional>
#include <initializer_list>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "parser/antlr/token.h"
#include "parser/build/cursor.h"
#include "parser/plpgsql/tree.h"
#include "parser/stack_guard.h"

namespace aerolith::plpgsql {

/// Builds the syntax tree of a PL/pgSQL function. The generated parser recognizes only how statements nest; this class
/// parses the tokens of each statement and extracts the embedded SQL as text.
class Builder {
  public:
    Builder(std::string_view text, const std::vector<SqlToken>& tokens,
            const std::vector<SyntaxNode>& nodes, const StackGuard& guard)
        : text_(text), tokens_(tokens), nodes_(nodes), guard_(guard) {}

    /// Builds the tree. Throws antlr_glue::ParseFailure on a syntax error.
    Function function();

  private:
    using Cursor = build::Cursor;

    /// The token range [at, end). Parsing consumes it by advancing `at`.
    struct Range {
        std::uint32_t at = 0, end = 0;
        bool empty() const { return at == end; }
    };

    Statement block(Cursor c);
    Body body(Cursor& c);
    Statement statement(Cursor c);
    Statement if_statement(Cursor& c);
    Statement case_statement(Cursor& c);
    Statement loop(Cursor& c, std::string label);
    Statement for_loop(Range head, Body inside);
    Statement for_each(Range head, Body inside);
    std::string label(Cursor& c);
    /// Returns the token range of the next child, which must be a rule, and advances past it.
    static Range next_range(Cursor& c) { return {c.take_token(), c.token()}; }
    void check_end_label(Cursor& c, const std::string& label);

    // statements.cpp
    Statement simple(Range range);
    Statement sql(Range range);
    Statement execute(Range range);
    Statement return_statement(Range range);
    Statement raise(Range range);
    Statement get_diagnostics(Range range);
    Statement open(Range range);
    Statement fetch(Range range, bool moves);
    Statement end_transaction(Range range, bool commits);

    // declarations.cpp
    Declaration declaration(Range range);
    void cursor_declaration(Range range, Declaration& declared);

    // ranges.cpp: helpers for tokens and token ranges
    std::uint32_t type(std::uint32_t token) const { return tokens_[token].type; }
    bool is(const Range& range, std::uint32_t wanted) const {
        return !range.empty() && type(range.at) == wanted;
    }
    /// Returns true if the next token is `word` (lower case), a keyword that has no token type of its own.
    bool is_word(const Range& range, std::string_view word) const {
        return !range.empty() && word_at(range.at) == word;
    }
    bool accept(Range& range, std::uint32_t wanted) const {
        return is(range, wanted) && ++range.at;
    }
    bool accept_word(Range& range, std::string_view word) const {
        return is_word(range, word) && ++range.at;
    }
    std::string word_at(std::uint32_t token) const;
    std::string name_at(std::uint32_t token) const;
    std::string string_at(std::uint32_t token) const;
    bool is_name(std::uint32_t token) const;
    int line_of(std::uint32_t token) const;
    Sql sql_of(Range range) const;
    /// Returns the tokens of `range` as SQL text. If `range` is empty, throws "missing expression" at token `next`.
    Sql needed_sql(Range range, std::uint32_t next) const;
    /// Returns the first token outside parentheses and brackets that has one of `types`, or `range.end` if there is
    /// none.
    std::uint32_t find(Range range, std::initializer_list<std::uint32_t> types) const;
    /// Returns the tokens before the first one outside parentheses and brackets that has one of `types`, and advances
    /// `range` past that token.
    Range take_until(Range& range, std::initializer_list<std::uint32_t> types) const;
    std::vector<Range> split(Range range) const;
    std::vector<Sql> list(Range range) const;
    Target target(Range& range) const;
    std::vector<Target> targets(Range& range) const;
    Query query(Range range) const;
    /// Reads an optional [NO] SCROLL.
    std::optional<bool> scroll(Range& range) const;
    Range inside(Range& range) const;
    [[noreturn]] void fail(std::uint32_t token) const;
    [[noreturn]] void fail(std::uint32_t token, Error error) const;
    template <class What>
    Statement made(std::uint32_t token, What what) const {
        return {line_of(token), {}, std::move(what)};
    }

    std::string_view text_;
    const std::vector<SqlToken>& tokens_;
    const std::vector<SyntaxNode>& nodes_;
    StackGuard guard_;
    mutable std::vector<std::size_t> line_starts_;  // offsets in text_, computed on first use
};

}  // namespace aerolith::plpgsql
