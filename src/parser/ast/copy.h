#pragma once

#include "parser/ast/option.h"
#include "parser/ast/select.h"

namespace aerolith::ast {

/// COPY FROM and COPY TO. The parser translates the legacy option syntax into the modern options: format, delimiter,
/// null, header, quote, escape, force_quote, force_not_null, force_null, encoding and freeze.
struct CopyStatement : StatementOf<StatementKind::kCopy> {
    RelationName relation;
    List<Identifier> columns;
    const Statement* query = nullptr;  ///< The query of COPY (query) TO; otherwise null.
    bool is_from = false;
    bool is_program = false;
    bool is_stdio = false;  ///< True for STDIN or STDOUT; otherwise `file` is set.
    std::string_view file;
    List<Option> options;
    const Expr* where = nullptr;
};

}  // namespace aerolith::ast
