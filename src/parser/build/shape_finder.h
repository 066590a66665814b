#pragma once

#include "common/arena.h"
#include "parser/antlr/token.h"
#include "parser/statement_shape.h"

namespace aerolith::build {

/// Computes the StatementShape of statements from the concrete syntax tree. Reuse an instance to avoid allocations.
class ShapeFinder {
  public:
    ShapeFinder(const std::vector<SqlToken>& tokens, const std::vector<SyntaxNode>& nodes)
        : tokens_(tokens), nodes_(nodes) {}

    /// Returns the shape of the statement at node index `statement`. `sql` is the parsed text. The list of constants is
    /// allocated in `arena`.
    StatementShape find(std::string_view sql, std::uint32_t statement, Arena& arena);

  private:
    bool is_rule(std::uint32_t node, std::size_t rule) const {
        return node < nodes_.size() && nodes_[node].is_rule && nodes_[node].symbol == rule;
    }
    std::uint32_t type_at(std::uint32_t node) const { return tokens_[nodes_[node].token].type; }
    /// Returns true if the numbers under `node` are part of the statement's structure and must not be normalized, as in
    /// ORDER BY 1 or varchar(10).
    bool keeps_numbers(std::uint32_t node) const;
    bool is_sign(std::uint32_t terminal) const;

    const std::vector<SqlToken>& tokens_;
    const std::vector<SyntaxNode>& nodes_;
    std::vector<StatementShape::Constant> constants_;
};

}  // namespace aerolith::build
