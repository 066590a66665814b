#pragma once

#include <string>

#include "parser/ast/select.h"

// Prints syntax trees as fully parenthesized text, for comparison with expected strings in tests.
namespace aerolith::testing {

std::string dump(const ast::Expr* expr);
std::string dump(const ast::TypeName& type);
std::string dump(const ast::SelectStatement& select);

}  // namespace aerolith::testing
