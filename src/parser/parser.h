#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "parser/ast/expr.h"
#include "parser/ast/statement.h"
#include "parser/ast/type_name.h"
#include "parser/query_pattern.h"
#include "parser/statement_shape.h"

namespace aerolith {

/// One parsed statement of a query string. `statement` owns the arena that holds the whole tree, so a copy of the
/// pointer keeps every node alive. The tree does not refer to the parsed text.
struct RawStatement {
    std::shared_ptr<const ast::Statement> statement;
    ast::StatementKind kind;
    int begin = 0;  ///< Byte offset of the statement in the parsed text.
    int length = 0;  ///< Length in bytes, excluding the semicolon and surrounding whitespace.
    StatementShape shape = {};
    /// The number and string literals of the statement. Only the first 4096 are recorded.
    std::span<const ParsedLiteral> literals = {};
};

/// Parses SQL text into syntax trees. The text must be valid UTF-8. Keep one Parser per session, because reuse is
/// cheaper than construction. Not thread-safe, but separate instances can run concurrently.
///
/// Errors match PostgreSQL's: 42601 for syntax and scanner errors, with the byte offset as position, and 54001 if
/// nesting is too deep for a fiber's stack.
class Parser {
  public:
    Parser();
    ~Parser();
    Parser(Parser&&) noexcept;
    Parser& operator=(Parser&&) noexcept;

    /// Parses all statements in `sql`, skipping empty ones. If `escapes` is true, backslashes in plain string literals
    /// start escapes, as with standard_conforming_strings = off.
    Result<std::vector<RawStatement>> parse(std::string_view sql, bool escapes = false);
    /// Returns and clears the last parse's warnings about backslash escapes in plain string literals.
    std::vector<Error> take_warnings();

    /// Tokenizes `sql` without parsing it and separates its literals from the other tokens. Returns nullopt unless it
    /// is one SELECT, INSERT, UPDATE, DELETE or MERGE whose syntax tree may be reused with other literals.
    std::optional<QueryPattern> scan(std::string_view sql);

    /// Parses a text that consists of one expression.
    Result<std::shared_ptr<const ast::Expr>> parse_expression(std::string_view sql);

    /// Parses a type name such as `numeric(10,2)[]`, as written in a regtype value or a column definition.
    Result<std::shared_ptr<const ast::TypeName>> parse_type_name(std::string_view sql);

    /// Fills the lexer and prediction tables shared by all parsers, so that the first statement is not slow.
    static void warm_up();

  private:
    class Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace aerolith
