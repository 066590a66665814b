#pragma once

#include "cluster/commands/checked_commit.h"
#include "cluster/signing/signing_member.h"

namespace aerolith {

/// Verifies the gateway's signature of a commit against the key that the store has for that node. Returns
/// CommitVerdict::kNotSigned or CommitVerdict::kGatewayRemoved, or `nullopt` if a member has signed the commit.
///
/// Reads the commit's transaction parts from the store, and calls `after_part` after each. Fails with XX001 if the
/// commit is malformed or a part is missing. REQUIRES: `signing.signatures` is not null.
Result<std::optional<CommitVerdict>> check_commit_author(MvccStore& store,
                                                         const SigningOptions& signing,
                                                         const CheckedCommit& commit,
                                                         const std::function<Status()>& after_part);

}  // namespace aerolith
