/// Row-level security.

#include "parser/ast/alter_object.h"
#include "parser/ast/object.h"
#include "parser/ast/policy.h"
#include "parser/build/names.h"
#include "parser/build/objects.h"
#include "parser/build/operators.h"
#include "parser/build/routines.h"
#include "parser/build/statements.h"

namespace aerolith::build {

namespace {

/// TO, USING and WITH CHECK.
void policy_clauses(BuildContext& b, Cursor& c, ast::PolicyStatement& policy) {
    if (c.accept(sql::K_TO)) policy.roles = role_list(b, c.enter());
    if (c.accept(sql::K_USING)) policy.visible = enclosed_expr(b, c);
    if (!c.accept(sql::K_WITH)) return;
    c.accept(sql::K_CHECK);
    policy.writable = enclosed_expr(b, c);
}

}  // namespace

const ast::Statement* create_policy(BuildContext& b, Cursor c) {
    auto* policy = b.make<ast::PolicyStatement>(b.place(c.token()));
    c.accept(sql::K_POLICY);
    policy->name = ident(b, c);
    c.accept(sql::K_ON);
    policy->table = relation_name(b, c.enter());
    if (c.accept(sql::K_AS)) {
        const int location = b.place(c.token());
        const std::string_view kind = ident(b, c);
        if (kind != "permissive" && kind != "restrictive")
            refuse(error(SqlState::kSyntaxError, "unrecognized row security option \"{}\"", kind)
                       .hint("Only PERMISSIVE or RESTRICTIVE policies are supported currently.")
                       .at(location));
        policy->permissive = kind == "permissive";
    }
    if (c.accept(sql::K_FOR)) {
        policy->command = c.is(sql::K_SELECT)   ? 'r'
                          : c.is(sql::K_INSERT) ? 'a'
                          : c.is(sql::K_UPDATE) ? 'w'
                          : c.is(sql::K_DELETE) ? 'd'
                                                : '*';
        c.skip();
    }
    policy_clauses(b, c, *policy);
    return policy;
}

const ast::Statement* alter_policy(BuildContext& b, Cursor c) {
    const int location = b.place(c.token());
    c.accept(sql::K_POLICY);
    const bool if_exists = flag(c, sql::RuleIfExists);
    const ast::ObjectReference name = reference_on_relation(b, c);
    if (c.is(sql::K_RENAME)) {
        ast::RenameStatement* rename =
            rename_object(b, ast::ObjectType::kPolicy, name, c, location);
        rename->if_exists = if_exists;
        return rename;
    }
    if (if_exists) b.syntax_error(c.token());
    auto* policy = b.make<ast::PolicyStatement>(location);
    policy->is_new = false;
    policy->name = name.name.base();
    policy->table = name.on;
    policy_clauses(b, c, *policy);
    return policy;
}

}  // namespace aerolith::build
