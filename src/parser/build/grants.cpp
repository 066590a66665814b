#include "parser/ast/grant.h"
#include "parser/ast/object.h"
#include "parser/ast/role.h"
#include "parser/build/names.h"
#include "parser/build/objects.h"
#include "parser/build/statements.h"

namespace aerolith::build {

namespace {

using ast::ObjectType;

ast::Privilege one_privilege(BuildContext& b, Cursor c) {
    ast::Privilege privilege;
    privilege.location = b.place(c.token());
    if (c.accept(sql::K_ALTER)) {
        privilege.name = "alter system";
        c.skip();
    } else {
        privilege.name = ident(b, c);
    }
    if (c.is_rule(sql::RuleColumnList)) privilege.columns = identifiers(b, c.enter());
    return privilege;
}

ast::List<ast::Privilege> privileges(BuildContext& b, Cursor c) {
    if (!c.accept(sql::K_ALL)) return comma_list(b, c, one_privilege);
    c.accept(sql::K_PRIVILEGES);
    if (c.done()) return {};
    return b.one(ast::Privilege{"all", identifiers(b, c.enter()), -1});
}

ast::List<ast::RoleSpec> grantees(BuildContext& b, Cursor c) {
    std::vector<ast::RoleSpec> roles;
    do {
        Cursor grantee = c.enter();
        grantee.accept(sql::K_GROUP);
        roles.push_back(role_spec(b, grantee.enter()));
    } while (c.accept(sql::COMMA));
    return b.list(roles);
}

// Applies the option whose name is at `token`. The next token is its value, or OPTION.
void apply_grant_option(BuildContext& b, std::uint32_t token, ast::GrantStatement& statement) {
    if (b.type(token) != sql::K_GRANT) b.syntax_error(token);
    statement.grant_option = true;
}

void apply_grant_option(BuildContext& b, std::uint32_t token, ast::GrantRoleStatement& statement) {
    const std::string_view name = identifier(b, token);
    if (name != "admin" && name != "inherit" && name != "set")
        refuse(error(SqlState::kSyntaxError, "unrecognized role option \"{}\"", name)
                   .at(b.place(token)));
    std::optional<bool>& option = name == "admin" ? statement.admin
                                  : name == "set" ? statement.set
                                                  : statement.inherit;
    option = statement.is_grant && b.type(token + 1) != sql::K_FALSE;
}

void grant_target(BuildContext& b, Cursor c, ast::GrantStatement& grant) {
    if (c.accept(sql::K_ALL)) {
        grant.target = ast::GrantTarget::kAllInSchema;
        grant.object_type = c.is(sql::K_TABLES)       ? ObjectType::kTable
                            : c.is(sql::K_SEQUENCES)  ? ObjectType::kSequence
                            : c.is(sql::K_FUNCTIONS)  ? ObjectType::kFunction
                            : c.is(sql::K_PROCEDURES) ? ObjectType::kProcedure
                                                      : ObjectType::kRoutine;
        while (!c.is_rule()) c.skip();
        grant.objects = references(b, c.enter());
        return;
    }
    if (!c.is_rule()) grant.object_type = object_type(c);
    if (c.is_rule(sql::RuleNameList)) {
        grant.objects = references(b, c.enter());
        return;
    }
    std::vector<ast::ObjectReference> objects;
    do {
        objects.push_back(c.is_rule(sql::RuleFunctionReference) ? function_reference(b, c.enter())
                                                                : number_reference(b, c));
    } while (c.accept(sql::COMMA));
    grant.objects = b.list(objects);
}

}  // namespace

const ast::Statement* grant(BuildContext& b, Cursor c) {
    const bool is_grant = c.is(sql::K_GRANT);
    int location = b.place(c.take_token());
    std::vector<std::uint32_t> options;
    if (!c.is_rule()) {
        options.push_back(c.token());
        while (!c.accept(sql::K_FOR)) c.skip();
    }
    ast::List<ast::Privilege> what = privileges(b, c.enter());
    auto rest = [&](auto* statement) {
        c.skip();  // TO, FROM
        statement->is_grant = is_grant;
        statement->grantees = grantees(b, c.enter());
        while (c.accept(sql::K_WITH) || c.accept(sql::COMMA)) options.push_back(c.enter().token());
        for (const std::uint32_t token : options) apply_grant_option(b, token, *statement);
        if (c.is_rule(sql::RuleGrantedBy)) {
            Cursor by = c.enter();
            by.skip();
            by.skip();
            statement->granted_by = b.keep(role_spec(b, by.enter()));
        }
        statement->behavior = drop_behavior(c);
        return statement;
    };
    if (!c.accept(sql::K_ON)) {
        auto* roles = b.make<ast::GrantRoleStatement>(location);
        roles->granted_roles = what;
        return rest(roles);
    }
    auto* grant = b.make<ast::GrantStatement>(location);
    grant->privileges = what;
    grant_target(b, c.enter(), *grant);
    return rest(grant);
}

const ast::Statement* owned(BuildContext& b, Cursor c) {
    auto* owned = b.make<ast::OwnedStatement>(b.place(c.token()));
    while (!c.accept(sql::K_BY)) c.skip();
    owned->roles = role_list(b, c.enter());
    owned->reassigns = c.accept(sql::K_TO);
    if (owned->reassigns) owned->new_owner = role_spec(b, c.enter());
    owned->behavior = drop_behavior(c);
    return owned;
}

const ast::Statement* default_privileges(BuildContext& b, Cursor c) {
    auto* grant = b.make<ast::GrantStatement>(b.place(c.token()));
    grant->target = ast::GrantTarget::kDefaults;
    c.accept(sql::K_DEFAULT);
    c.accept(sql::K_PRIVILEGES);
    while (c.is(sql::K_IN) || c.is(sql::K_FOR)) {
        bool schemas = c.is(sql::K_IN);
        c.skip();
        c.skip();
        if (!schemas) {
            grant->for_roles = role_list(b, c.enter());
            continue;
        }
        std::vector<ast::Identifier> names;
        for (const ast::RelationName& name : relation_names(b, c.enter()))
            names.push_back({name.name, name.location});
        grant->in_schemas = b.list(names);
    }
    grant->is_grant = c.is(sql::K_GRANT);
    c.skip();
    if (c.is(sql::K_GRANT)) {
        grant->grant_option = true;
        while (!c.accept(sql::K_FOR)) c.skip();
    }
    grant->privileges = privileges(b, c.enter());
    c.accept(sql::K_ON);
    constexpr std::pair<std::uint32_t, ObjectType> kTypes[] = {
        {sql::K_TABLES, ObjectType::kTable},
        {sql::K_SEQUENCES, ObjectType::kSequence},
        {sql::K_TYPES, ObjectType::kType},
        {sql::K_LARGE, ObjectType::kLargeObject},
        {sql::K_SCHEMAS, ObjectType::kSchema}};
    grant->object_type = keyword_value(kTypes, b.type(c.token())).value_or(ObjectType::kFunction);
    if (grant->object_type == ObjectType::kLargeObject && identifier(b, c.token() + 1) != "objects")
        b.syntax_error(c.token() + 1);
    c.skip();
    c.skip();
    grant->grantees = grantees(b, c.enter());
    grant->grant_option = grant->grant_option || c.is(sql::K_WITH);
    while (!c.done() && !c.is_rule()) c.skip();
    grant->behavior = drop_behavior(c);
    return grant;
}

}  // namespace aerolith::build
