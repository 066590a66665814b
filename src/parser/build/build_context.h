#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/arena.h"
#include "common/error.h"
#include "parser/ast/expressions.h"
#include "parser/ast/statement.h"
#include "parser/build/cursor.h"
#include "parser/query_pattern.h"
#include "parser/stack_guard.h"

namespace aerolith::build {

/// Throws ParseFailure, for input that the grammar accepts but that is invalid in PostgreSQL or not supported.
[[noreturn]] void refuse(Error error);

/// Holds the tokens of one statement and the arena of its AST. Tokens are identified by their index.
///
/// The builders in this folder are free functions over this context. One that takes a `Cursor` by value receives the
/// children of its grammar rule. One that takes a `Cursor&` reads from the caller's rule, and advances the cursor.
/// All of them allocate their results in the arena, and may throw ParseFailure.
class BuildContext {
  public:
    BuildContext(std::string_view text, std::span<const SqlToken> tokens, Arena& arena,
                 StackGuard guard, bool backslash_escapes = false)
        : text_(text), tokens_(tokens), arena_(arena), guard_(guard), escapes_(backslash_escapes) {}

    Arena& arena() { return arena_; }
    std::string_view text() const { return text_; }
    const SqlToken& token(std::uint32_t index) const { return tokens_[index]; }
    /// Returns true if backslashes in plain string literals are escapes (standard_conforming_strings = off).
    bool backslash_escapes() const { return escapes_; }

    /// Allocates a value-initialized node in the arena.
    template <class T>
    T* make(int location = -1) {
        T* node = new (arena_.allocate(sizeof(T), alignof(T))) T();
        node->location = location;
        return node;
    }
    /// Copies `items` into the arena.
    template <class T>
    ast::List<T> list(const std::vector<T>& items) {
        if (items.empty()) return {};
        T* copy = static_cast<T*>(arena_.allocate(sizeof(T) * items.size(), alignof(T)));
        std::uninitialized_copy(items.begin(), items.end(), copy);
        return {copy, items.size()};
    }
    /// Returns an arena list with one item.
    template <class T>
    ast::List<T> one(T item) {
        return list(std::vector<T>{item});
    }
    /// Copies `value` into the arena.
    template <class T>
    const T* keep(const T& value) {
        return new (arena_.allocate(sizeof(T), alignof(T))) T(value);
    }
    /// Returns the byte offset of a token in the source text.
    int place(std::uint32_t token) const { return static_cast<int>(tokens_[token].begin); }
    /// Returns the type of a token, such as sql::K_SELECT.
    std::uint32_t type(std::uint32_t token) const { return tokens_[token].type; }
    /// Returns the source text of a token, which does not outlive the parser call.
    std::string_view raw(std::uint32_t token) const {
        return text_.substr(tokens_[token].begin, tokens_[token].length);
    }
    /// Returns an arena copy of the source text of tokens [begin, end), without trailing whitespace.
    std::string_view text_between(std::uint32_t begin, std::uint32_t end);
    /// Throws ParseFailure with 42601 at a token.
    [[noreturn]] void syntax_error(std::uint32_t token) const;
    /// Returns the byte offset of the CREATE, ALTER or DROP that precedes a rule whose children are still unread.
    int verb_place(const Cursor& rule) const { return place(rule.token() - 1); }
    /// Throws ParseFailure if the stack is nearly exhausted. Every recursive builder must call it.
    void check_stack() {
        if (guard_.exceeded()) guard_.fail();
    }

    /// Records that `constant` is the literal at `token`, and returns `constant`.
    const ast::Expr* note_literal(const ast::Expr* constant, std::uint32_t token);
    /// Records that `negative` replaces `constant`, if `constant` is the most recent literal.
    void note_negation(const ast::Constant* constant, const ast::Constant* negative);
    /// Returns an arena copy of the recorded literals.
    std::span<const ParsedLiteral> literals();

    /// Index of the token where the first column without a type should have had one; 0 if all columns have types. Only
    /// some forms of CREATE TABLE allow such columns.
    std::uint32_t untyped_column = 0;

  private:
    std::string_view text_;
    std::span<const SqlToken> tokens_;
    Arena& arena_;
    std::vector<ParsedLiteral> literals_;
    StackGuard guard_;
    bool escapes_;
};

/// Reads one or more comma-separated rules, and builds an item from each.
template <class T>
ast::List<T> comma_list(BuildContext& b, Cursor& c, T (*build_item)(BuildContext&, Cursor)) {
    std::vector<T> items;
    do {
        items.push_back(build_item(b, c.enter()));
    } while (c.accept(sql::COMMA));
    return b.list(items);
}

/// Reads any number of `rule`, with or without commas, and builds an item from each.
template <class T>
ast::List<T> rule_list(BuildContext& b, Cursor& c, std::uint32_t rule,
                       T (*build_item)(BuildContext&, Cursor)) {
    std::vector<T> items;
    for (; c.is_rule(rule); c.accept(sql::COMMA)) items.push_back(build_item(b, c.enter()));
    return b.list(items);
}

/// Returns the value that `table` lists for the token type `word`, or nullopt if there is none.
template <class T, std::size_t size>
std::optional<T> keyword_value(const std::pair<std::uint32_t, T> (&table)[size],
                               std::uint32_t word) {
    for (const auto& [keyword, value] : table)
        if (keyword == word) return value;
    return std::nullopt;
}

}  // namespace aerolith::build
