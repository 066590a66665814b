#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "common/result.h"
#include "parser/ast/expr.h"
#include "parser/ast/statement.h"

// The stored form of syntax trees: each node's kind, then its fields in a fixed order, as varints
// and length-prefixed strings. Source locations are not stored and decode as -1. Changing the
// fields or enums of these nodes changes the data format (docs/operations/upgrades.md).
namespace aerolith {

/// Serializes an expression. Fails with 54001 if the tree is too deep.
Result<std::string> encode_tree(const ast::Expr& root);
/// Serializes a statement. Fails with 54001 if the tree is too deep, and with 0A000 unless the statement is SELECT,
/// INSERT, UPDATE, DELETE, MERGE or NOTIFY.
Result<std::string> encode_tree(const ast::Statement& root);

/// Decodes the output of encode_tree(). The result owns the whole tree. Fails with XX001 if the bytes are corrupt, or
/// with 54001 if the tree is too deep.
Result<std::shared_ptr<const ast::Expr>> decode_expression(std::string_view bytes);
Result<std::shared_ptr<const ast::Statement>> decode_statement(std::string_view bytes);

}  // namespace aerolith
