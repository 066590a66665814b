#pragma once

#include <vector>

#include "catalog/catalog.h"

namespace aerolith {

/// A membership together with its member.
struct RoleGrant {
    Oid member = kInvalidOid;
    Membership membership;
};

/// Returns all memberships in `group`.
std::vector<RoleGrant> grants_of_role(Oid group, const Catalog& catalog);

/// Orders the memberships in one role so that each follows one that gives its grantor the ADMIN option. Removes and
/// returns those to which no such chain leads from the bootstrap superuser.
std::vector<RoleGrant> extract_abandoned(std::vector<RoleGrant>& grants);

}  // namespace aerolith
