#pragma once

#include "cluster/digests/digest_service.h"

namespace aerolith {

class CommitGroups;

/// Waits until the commit groups of which this node is a member have applied all commits up to `at`. Fails with 57P03 if
/// one of them does not in time.
Status await_own_groups(CommitGroups& groups, Timestamp at, CancelToken& cancel);

/// Returns the access to `groups` that the DigestService needs.
DigestGroups groups_for_digests(CommitGroups& groups);

}  // namespace aerolith
