#pragma once

#include <vector>

#include "catalog/authority.h"

namespace aerolith {

/// Whether policies decide which rows of the table a role sees and writes.
bool has_row_security(const RelationDescriptor& table, Oid role, const Authority& authority);

/// Policies of a table for a role and one of pg_policy.polcmd's letters, by name.
struct Policies {
    std::vector<const PolicyDescriptor*> permissive;   // one of them has to hold
    std::vector<const PolicyDescriptor*> restrictive;  // all of them
};
Policies policies_for(const RelationDescriptor& table, char command, Oid role,
                      const Authority& authority);

}  // namespace aerolith
