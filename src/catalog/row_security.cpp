#include "catalog/row_security.h"

#include <algorithm>

namespace aerolith {

bool has_row_security(const RelationDescriptor& table, Oid role, const AccessChecker& authority) {
    if (!table.row_security || authority.bypasses_row_security(role)) return false;
    return table.forces_row_security || !authority.acts_as(role, table.owner);
}

Policies policies_for(const RelationDescriptor& table, char command, Oid role,
                      const AccessChecker& authority) {
    Policies found;
    for (const PolicyDescriptor& policy : table.policies) {
        if (policy.command != '*' && policy.command != command) continue;
        const bool is_for_role =
            policy.roles.empty() || std::ranges::any_of(policy.roles, [&](Oid group) {
                return authority.acts_as(role, group);
            });
        if (is_for_role)
            (policy.permissive ? found.permissive : found.restrictive).push_back(&policy);
    }
    // Use PostgreSQL's order, which determines the error raised when several policies would fail.
    std::ranges::sort(found.permissive, std::greater(), &PolicyDescriptor::name);
    return found;
}

}  // namespace aerolith
