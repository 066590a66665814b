#pragma once

#include "cluster/shards/group_directory.h"
#include "txn/protocol/repair_messages.h"

namespace aerolith {

class CancelToken;
class CommitGroups;

/// Returns the states that all running groups had at one instant. Fails with 57P03 if a group does not answer, or if keys
/// move meanwhile.
Result<std::map<GroupId, GroupOwnership>> collect_ownership(CommitGroups& groups,
                                                            const GroupDirectory& directory,
                                                            CancelToken& cancel);

/// Fails with 72000 if `key` belongs to a dropped index, and its rows were in a group that is lost. No group owns such
/// a key until the index is purged, so a read would wait in vain.
Status check_not_lost(CommitGroups& groups, std::string_view key, CancelToken& cancel);

}  // namespace aerolith
