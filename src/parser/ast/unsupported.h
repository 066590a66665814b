#pragma once

#include "parser/ast/statement.h"

namespace aerolith::ast {

/// A PostgreSQL statement that is not implemented and is recognized only by its leading keywords, which `name` holds.
/// It fails with feature_not_supported (0A000) instead of a syntax error.
struct UnsupportedStatement : StatementOf<StatementKind::kUnsupported> {
    std::string_view name;
};

}  // namespace aerolith::ast
