#include "ddl/access/membership_dump.h"

#include "ddl/handlers.h"
#include "functions/text/text_functions.h"
#include "parser/ast/grant.h"

namespace aerolith {

std::string membership_grants(const RoleDescriptor& member, const Catalog& catalog) {
    std::vector<std::string> grants;
    for (const Membership& membership : member.member_of) {
        const RoleDescriptor* group = catalog.role(membership.role);
        if (!group || (!membership.inherit && !membership.no_set)) continue;
        std::string grant =
            fmt::format("GRANT {} TO {} WITH SET {}", quoted_name(group->name, true),
                        quoted_name(member.name, true), !membership.no_set);
        if (membership.inherit) grant += fmt::format(", INHERIT {}", *membership.inherit);
        if (const RoleDescriptor* grantor = catalog.role(membership.grantor))
            grant += " GRANTED BY " + quoted_name(grantor->name, true);
        grants.push_back(std::move(grant));
    }
    std::ranges::sort(grants);
    return fmt::to_string(fmt::join(grants, "; "));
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
