#include "ddl/access/membership_dump.h"

#include "catalog/predefined_roles.h"
#include "ddl/access/role_grants.h"
#include "ddl/handlers.h"
#include "functions/text/text_functions.h"
#include "parser/ast/grant.h"

namespace aerolith {

std::string membership_grants(const Catalog& catalog) {
    std::map<std::string_view, Oid> groups;
    for (const auto& [oid, member] : catalog.roles())
        for (const Membership& membership : member->member_of) {
            // A faulty node can drop a role of its organization without the memberships.
            const RoleDescriptor* group = catalog.role(membership.role);
            if (group && (membership.inherit != member->inherit || membership.no_set ||
                          membership.grantor != kBootstrapRole))
                groups[group->name] = group->oid;
        }
    const auto name = [&](Oid role) { return quoted_name(catalog.role(role)->name, true); };
    std::vector<std::string> statements;
    for (const auto& [group_name, group] : groups) {
        std::vector<RoleGrant> grants = grants_of_role(group, catalog);
        extract_abandoned(grants);
        for (const auto& [member, membership] : grants)
            statements.push_back(
                fmt::format("GRANT {} TO {} WITH ADMIN {}, INHERIT {}, SET {} GRANTED BY {}",
                            name(group), name(member), membership.admin, membership.inherit,
                            !membership.no_set, name(membership.grantor)));
    }
    return fmt::to_string(fmt::join(statements, "; "));
}

Status restore_memberships(std::string_view grants, StatementContext& context) {
    for (const RawStatement& raw : TRY(Parser().parse(grants))) {
        const auto* grant = raw.statement->try_as<ast::GrantRoleStatement>();
        if (!grant || !grant->is_grant)
            return error(SqlState::kInvalidParameterValue,
                         "parameter \"{}\" must consist of statements that grant roles",
                         kMembershipsSetting);
        TRY(execute_grant_role(*grant, context));
    }
    return {};
}

}  // namespace aerolith
