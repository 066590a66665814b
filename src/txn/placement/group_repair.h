#pragma once

#include "cluster/commands/set_group_repairs.h"
#include "txn/protocol/repair_messages.h"

namespace aerolith {

// The repair of commit groups that have lost their quorum; see docs/internals/group-repair.md.

class CancelToken;
class CommitGroups;
struct GroupPlacement;

/// Returns the repairs that are unfinished, according to this node's applied state.
Result<std::map<GroupId, GroupRepair>> read_unfinished_repairs(MvccStore& store);
/// Returns whether the group's last repair is unfinished, according to this node's applied state.
Result<bool> is_being_repaired(MvccStore& store, GroupId group);

/// Returns the entry that gives up the nodes `lost` and starts the repair of their groups. It is empty if an earlier
/// repair has removed them all. Fails with 55000 if a repair is unnecessary or unsafe, with 22023 for an unknown node,
/// and with 0A000 in byzantine mode. REQUIRES: this node leads the system group.
Result<SetGroupRepairs> plan_group_repairs(CommitGroups& groups, GroupPlacement placement,
                                           const std::set<RaftNode>& lost, CancelToken& cancel);

/// Continues the unfinished repairs as far as the groups answer, and passes their progress to `log`, which must commit it.
/// REQUIRES: this node leads the system group, and no other change of the repairs runs.
Status advance_group_repairs(CommitGroups& groups,
                             const std::function<Status(const SetGroupRepairs&)>& log,
                             CancelToken& cancel);

}  // namespace aerolith
