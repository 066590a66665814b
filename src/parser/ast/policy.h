#pragma once

#include "parser/ast/expr.h"
#include "parser/ast/object.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

/// CREATE POLICY, or ALTER POLICY, which leaves as it is what is not given.
struct PolicyStatement : StatementOf<StatementKind::kPolicy> {
    bool is_new = true;
    std::string_view name;
    RelationName table;
    bool permissive = true;
    char command = '*';              ///< Of pg_policy.polcmd.
    List<RoleSpec> roles;            ///< Empty: not given.
    const Expr* visible = nullptr;   ///< USING
    const Expr* writable = nullptr;  ///< WITH CHECK
};

}  // namespace aerolith::ast
