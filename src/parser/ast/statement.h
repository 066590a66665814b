#pragma once

#include "parser/ast/node.h"

namespace aerolith::ast {

enum class StatementKind : std::uint8_t {
#define STATEMENT(name, header) k##name,
#include "parser/ast/statements.def"
#undef STATEMENT
};

/// Returns the name of `kind`, such as "Select" or "CreateTable", for logs and tests.
constexpr std::string_view statement_kind_name(StatementKind kind) {
    constexpr std::string_view kNames[] = {
#define STATEMENT(name, header) #name,
#include "parser/ast/statements.def"
#undef STATEMENT
    };
    return kNames[static_cast<int>(kind)];
}

/// Base class of all statement nodes.
struct Statement : TaggedNode<StatementKind> {
  protected:
    explicit Statement(StatementKind k) : TaggedNode{k} {}
};

template <StatementKind K>
struct StatementOf : Statement {
    static constexpr StatementKind kKind = K;
    StatementOf() : Statement(K) {}
};

}  // namespace aerolith::ast
