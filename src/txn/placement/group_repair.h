#pragma once

#include "cluster/commands/set_group_repairs.h"
#include "cluster/shards/group_ownership.h"
#include "txn/protocol/group_messages.h"

namespace aerolith {

// The repair of commit groups that have lost their quorum; see docs/internals/group-repair.md.

class CancelToken;
class CommitGroups;
struct GroupPlacement;

/// Requests the state of a node's replica of each commit group.
struct ListReplicas {
    static constexpr GroupMessage kKind = GroupMessage::kListReplicas;

    struct Line {
        GroupId group = 0;
        RaftNode node = 0;
        RaftTerm term = 0, last_term = 0;
        RaftIndex last_index = 0;
        bool has_rows = false;
        bool can_elect = false;  ///< the node is a voter, and connected to a majority of the voters
        Timestamp resolved;      ///< see GroupRows::applied_through()
        bool leads = false;
        void fields(auto& archive) {
            archive(group, node, term, last_term, last_index, has_rows, can_elect, resolved, leads);
        }
    };
    using Answer = std::vector<Line>;
};

/// Requests the keys of a group from its leader, even during the group's repair.
struct ReadOwnership {
    static constexpr GroupMessage kKind = GroupMessage::kReadOwnership;
    void fields(auto&) {}

    struct Answer {
        GroupOwnership state;
        void fields(auto& archive) { archive(state, state.clock.counts); }
    };
};

/// Applies an OwnershipCorrection to a group that is being repaired, if its state is still `expected`.
struct CorrectOwnership {
    static constexpr GroupMessage kKind = GroupMessage::kCorrectOwnership;
    using Answer = bool;  ///< whether the change is logged

    ReadOwnership::Answer expected, next;
    SpanField adopted, erased;
    void fields(auto& archive) { archive(expected, next, adopted, erased); }
};

/// Returns the states that all running groups had at one instant. Fails with 57P03 if a group does not answer, or if keys
/// move meanwhile.
Result<std::map<GroupId, GroupOwnership>> collect_ownership(CommitGroups& groups,
                                                            const GroupDirectory& directory,
                                                            CancelToken& cancel);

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
