#pragma once

#include <memory>

#include "txn/byzantine/node_organizations.h"

namespace aerolith {

/// Returns the check with which a replica limits each gateway to the authority of its roles, and keeps the history of
/// ledgers; see docs/internals/byzantine-authority.md. `store` must outlive it. Implements CatalogHooks::make_authority.
std::unique_ptr<CommitAuthority> make_commit_authority(MvccStore& store);

}  // namespace aerolith
