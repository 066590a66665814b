#pragma once

#include "common/assert.h"
#include "parser/ast/node.h"

namespace aerolith::ast {

enum class ExprKind : std::uint8_t {
    kColumnRef,
    kConstant,
    kParam,
    kTypeCast,
    kOperator,
    kBool,
    kNullTest,
    kBooleanTest,
    kCase,
    kCoalesce,
    kMinMax,
    kFunctionCall,
    kSqlValueFunction,
    kSubLink,
    kRow,
    kArray,
    kIndirection,
    kCollate,
    kGrouping,
    kSetToDefault,
    kMultiAssign,
    kCurrentOf,
    kJsonQuery,
    kJsonCall,
    kXml,
};

/// Base class of all expression nodes.
struct Expr : TaggedNode<ExprKind> {
  protected:
    explicit Expr(ExprKind k) : TaggedNode{k} {}
};

template <ExprKind K>
struct ExprOf : Expr {
    static constexpr ExprKind kKind = K;
    ExprOf() : Expr(K) {}
};

using ExprList = List<const Expr*>;

}  // namespace aerolith::ast
