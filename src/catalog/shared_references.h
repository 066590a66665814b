#pragma once

#include <set>

#include "catalog/catalog.h"

namespace aerolith {

/// Adds the owner, the grantees and the grantors of an object to `roles`.
void add_mentioned_roles(Oid owner, const std::optional<Acl>& acl, std::set<Oid>& roles);

/// Returns the user-defined roles and tablespaces that the descriptor of `object` refers to. The result is empty if the
/// catalog has no such descriptor.
std::set<Oid> shared_references_of(Oid object, const Catalog& catalog);

}  // namespace aerolith
