#pragma once

#include "catalog/authority.h"
#include "common/result.h"

namespace aerolith {

/// The change that one GRANT or REVOKE makes to an access control list (ACL).
struct AclChange {
    bool is_grant = true;
    bool grant_option = false;  // WITH GRANT OPTION, GRANT OPTION FOR
    bool cascade = false;
    Oid grantor = kInvalidOid;
    std::vector<Oid> grantees;  // 0: PUBLIC
    Privileges privileges = 0;
};

/// Applies `change` to `acl`. Fails with 2BP01 if it revokes a privilege that the grantee has granted to others and
/// CASCADE is not set. Grant options that a role inherits count as its own.
Status apply_change(const AclChange& change, Oid owner, const AccessChecker& authority, Acl& acl);
/// Returns the role to record as grantor when `role` grants or revokes `wanted`: `role` if it holds all wanted grant
/// options itself, else the owner if `role` has the owner's privileges, else the role among `role` and those it inherits
/// from that holds the most of them. Sets `allowed` to the privileges that this grantor can grant.
Oid best_grantor(const AccessChecker& authority, const Catalog& catalog, Oid role, const Acl& acl,
                 Oid owner, Privileges wanted, Privileges& allowed, AclKind kind);

}  // namespace aerolith
