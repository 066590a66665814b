#pragma once

#include "parser/ast/expr.h"
#include "parser/ast/object.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

/// CREATE POLICY or ALTER POLICY. ALTER POLICY leaves omitted clauses unchanged.
struct PolicyStatement : StatementOf<StatementKind::kPolicy> {
    bool is_new = true;  ///< True for CREATE, false for ALTER.
    std::string_view name;
    RelationName table;
    bool permissive = true;
    char command = '*';  ///< Encoded as in pg_policy.polcmd.
    List<RoleSpec> roles;  ///< Empty if there is no TO clause.
    const Expr* visible = nullptr;  ///< The USING expression; null if omitted.
    const Expr* writable = nullptr;  ///< The WITH CHECK expression; null if omitted.
};

}  // namespace aerolith::ast
