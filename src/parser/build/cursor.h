#pragma once

#include <span>
#include <utility>

#include "parser/antlr/token.h"
#include "sql_symbols.h"

namespace aerolith::build {

/// Iterates over the children of one syntax node. Code that uses a Cursor mirrors the grammar rule: it tests for
/// optional elements, and may assume that required ones are present because the parser accepted the input.
class Cursor {
  public:
    Cursor(const SyntaxNode* nodes, std::uint32_t node)
        : nodes_(nodes), at_(node + 1), end_(nodes[node].end) {}

    bool done() const { return at_ == end_; }
    bool is(std::uint32_t token) const {
        return !done() && !nodes_[at_].is_rule && nodes_[at_].symbol == token;
    }
    bool is_rule(std::uint32_t rule) const {
        return !done() && nodes_[at_].is_rule && nodes_[at_].symbol == rule;
    }
    bool is_rule() const { return !done() && nodes_[at_].is_rule; }
    /// Returns the rule number of the next child if is_rule(), and otherwise its token type.
    std::uint32_t symbol() const { return nodes_[at_].symbol; }
    /// Returns the index of the next child's first token or, if done(), of the token after the rule.
    std::uint32_t token() const { return nodes_[at_].token; }

    /// Skips the next child if it is a token of this type. Returns true if it was skipped.
    bool accept(std::uint32_t type) {
        if (!is(type)) return false;
        ++at_;
        return true;
    }
    /// Returns the index of the token that follows the next child.
    std::uint32_t end_token() const { return nodes_[nodes_[at_].end].token; }
    void skip() { at_ = nodes_[at_].end; }

    /// Skips the next child and returns the index of its first token.
    std::uint32_t take_token() { return nodes_[std::exchange(at_, nodes_[at_].end)].token; }

    /// Skips the next child and returns its symbol().
    std::uint32_t take_symbol() { return nodes_[std::exchange(at_, nodes_[at_].end)].symbol; }
    /// Skips the next child, which must be a rule, and returns a cursor over that child's children.
    Cursor enter() {
        Cursor child(nodes_, at_);
        skip();
        return child;
    }
    /// Returns a copy of this cursor, advanced past the next child if that is a token of this type.
    Cursor skipped(std::uint32_t type) const {
        Cursor after = *this;
        after.accept(type);
        return after;
    }
    /// Returns a cursor over the next child's children without advancing this cursor.
    Cursor peek() const { return Cursor(nodes_, at_); }

  private:
    const SyntaxNode* nodes_;
    std::uint32_t at_;
    std::uint32_t end_;
};

}  // namespace aerolith::build
