#pragma once

#include "parser/ast/option.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

/// EXPLAIN. The legacy syntax EXPLAIN ANALYZE VERBOSE is translated into the options analyze and verbose, without
/// values.
struct ExplainStatement : StatementOf<StatementKind::kExplain> {
    List<Option> options;
    const Statement* statement = nullptr;
};

}  // namespace aerolith::ast
