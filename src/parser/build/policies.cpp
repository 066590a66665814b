#include "parser/build/tree_builder.h"

/// Row-level security.
namespace aerolith::build {

/// TO, USING and WITH CHECK.
void TreeBuilder::policy_clauses(Cursor& c, ast::PolicyStatement& policy) {
    if (c.accept(sql::K_TO)) policy.roles = role_list(c.enter());
    auto condition = [&] {
        c.accept(sql::LP);
        const ast::Expr* bound = expr_next(c);
        c.accept(sql::RP);
        return bound;
    };
    if (c.accept(sql::K_USING)) policy.visible = condition();
    if (!c.accept(sql::K_WITH)) return;
    c.accept(sql::K_CHECK);
    policy.writable = condition();
}

const ast::Statement* TreeBuilder::create_policy(Cursor c) {
    auto* policy = make<ast::PolicyStatement>(place(c.token()));
    c.accept(sql::K_POLICY);
    policy->name = ident(c);
    c.accept(sql::K_ON);
    policy->table = relation_name(c.enter());
    if (c.accept(sql::K_AS)) {
        const int location = place(c.token());
        const std::string_view kind = ident(c);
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
    policy_clauses(c, *policy);
    return policy;
}

const ast::Statement* TreeBuilder::alter_policy(Cursor c) {
    const int location = place(c.token());
    c.accept(sql::K_POLICY);
    const bool if_exists = flag(c, sql::RuleIfExists);
    ast::ObjectReference name;
    name.location = place(c.token());
    name.name = plain_name(ident(c), name.location);
    c.accept(sql::K_ON);
    name.on = relation_name(c.enter());
    if (c.accept(sql::K_RENAME)) {
        auto* rename = make<ast::RenameStatement>(location);
        rename->object_type = ast::ObjectType::kPolicy;
        rename->object = name;
        rename->if_exists = if_exists;
        c.accept(sql::K_TO);
        rename->new_name = ident(c);
        return rename;
    }
    if (if_exists) syntax_error(c.token());
    auto* policy = make<ast::PolicyStatement>(location);
    policy->is_new = false;
    policy->name = name.name.base();
    policy->table = name.on;
    policy_clauses(c, *policy);
    return policy;
}

}  // namespace aerolith::build
