#include "ddl/access/role_grants.h"

#include <algorithm>
#include <set>

#include "catalog/predefined_roles.h"

namespace aerolith {

std::vector<RoleGrant> grants_of_role(Oid group, const Catalog& catalog) {
    std::vector<RoleGrant> grants;
    for (const auto& [oid, role] : catalog.roles())
        for (const Membership& membership : role->member_of)
            if (membership.role == group) grants.push_back({oid, membership});
    return grants;
}

std::vector<RoleGrant> extract_abandoned(std::vector<RoleGrant>& grants) {
    std::set<Oid> admins{kBootstrapRole};
    for (auto rest = grants.begin();;) {
        const auto end = std::stable_partition(rest, grants.end(), [&](const RoleGrant& grant) {
            return admins.contains(grant.membership.grantor);
        });
        if (end == rest) {
            std::vector<RoleGrant> abandoned(rest, grants.end());
            grants.erase(rest, grants.end());
            return abandoned;
        }
        for (; rest != end; ++rest)
            if (rest->membership.admin) admins.insert(rest->member);
    }
}

}  // namespace aerolith
