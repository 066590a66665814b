#pragma once

#include <vector>

#include "catalog/authority.h"

namespace aerolith {

/// Returns whether row-level security policies apply when `role` accesses `table`.
bool has_row_security(const RelationDescriptor& table, Oid role, const AccessChecker& authority);

/// The policies of a table that apply to one role and command.
struct Policies {
    std::vector<const PolicyDescriptor*> permissive;  // a row must satisfy at least one of these
    std::vector<const PolicyDescriptor*> restrictive;  // a row must satisfy all of these
};
/// Returns the policies that apply to `role` for `command` (a pg_policy.polcmd letter). Permissive policies are in
/// descending order of name and restrictive ones in ascending order. The pointers point into `table`.
Policies policies_for(const RelationDescriptor& table, char command, Oid role,
                      const AccessChecker& authority);

}  // namespace aerolith
