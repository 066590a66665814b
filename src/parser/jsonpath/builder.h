#pragma once

#include "parser/build/cursor.h"
#include "parser/jsonpath/json_path.h"
#include "parser/jsonpath/tokenizer.h"
#include "parser/stack_guard.h"

namespace aerolith::jsonpath {

/// Builds a JsonPathTree from the syntax nodes of the generated parser. Applies operator precedence (precedence
/// climbing) and rejects a predicate where a value is required, and vice versa.
class Builder {
  public:
    Builder(const std::vector<SqlToken>& tokens, const std::vector<SyntaxNode>& nodes,
            Tokenizer& tokenizer, const StackGuard& guard)
        : tokens_(tokens), nodes_(nodes), tokenizer_(tokenizer), guard_(guard) {}

    /// Builds the tree. Throws antlr_glue::ParseFailure if the path is invalid.
    JsonPathTree path();

  private:
    using Cursor = build::Cursor;
    using Kind = JsonPathKind;

    /// A subexpression and its token range [first, end).
    struct Part {
        std::uint32_t node = 0;
        bool is_condition = false;
        bool is_enclosed = false;  // true if directly enclosed in parentheses
        std::uint32_t first = 0, end = 0;
    };

    Part expression(Cursor& at);
    Part climb(Cursor& at, int level);
    Part postfix_predicate(const Part& left, Cursor& at);
    Part operand(Cursor& at);
    Part negated(Part part, std::uint32_t sign);
    Part primary(Cursor at);
    std::uint32_t accessor(Cursor at);
    std::uint32_t levels(Cursor at);
    std::uint32_t level(Cursor at);
    std::uint32_t subscripts(Cursor& at);
    std::uint32_t member(Cursor at);
    void arguments(Cursor at, JsonPathNode& method);
    std::uint32_t flags(std::uint32_t token);

    std::uint32_t value(const Part& part);
    std::uint32_t condition(const Part& part);
    std::uint32_t add(JsonPathNode node);
    std::uint32_t add(Kind kind, std::uint32_t left = 0, std::uint32_t right = 0) {
        return add({.kind = kind, .left = left, .right = right, .text = {}});
    }
    void check(std::uint32_t node, bool in_filter, bool in_subscript);
    std::string source(std::uint32_t token) const { return tokenizer_.source(token); }
    [[noreturn]] void fail(std::uint32_t token);

    const std::vector<SqlToken>& tokens_;
    const std::vector<SyntaxNode>& nodes_;
    Tokenizer& tokenizer_;
    StackGuard guard_;
    JsonPathTree tree_;
};

}  // namespace aerolith::jsonpath
