#pragma once

#include "cluster/commands/command.h"
#include "cluster/raft/raft_types.h"
#include "cluster/shards/span_set.h"

namespace aerolith {

/// The latest repair of a commit group that has lost its quorum; see docs/internals/group-repair.md.
struct GroupRepair {
    std::uint64_t group = 0;
    std::set<RaftNode> lost;  ///< the nodes that the operator has given up
    /// The node whose replica becomes the only voter. 0 if the group has no replica left, and ends.
    RaftNode survivor = 0;
    RaftTerm term = 0;  ///< in which the survivor takes over
    Timestamp
        complete_through;  ///< the survivor has all of the group's commits up to here; 0 if that is not known
    bool is_finished = false;
    SpanSet keys{};          ///< that the group has at the end of the repair
    SpanSet missing_keys{};  ///< those of `keys` whose rows no surviving replica had
    void fields(auto& archive) {
        archive(group, lost, survivor, term, complete_through, is_finished, keys, missing_keys);
    }
};

/// Returns the applied repairs, in the order of their groups.
Result<std::vector<GroupRepair>> read_group_repairs(MvccStore& store);

/// Stores repairs, and in the same step removes nodes and makes the others reject them. Body: the fields in order.
struct SetGroupRepairs {
    static constexpr CommandKind kId = CommandKind::kSetGroupRepairs;

    std::vector<GroupRepair> repairs;
    std::set<RaftNode> removed{};
    void fields(auto& archive) { archive(repairs, removed); }

    Status apply(ApplyContext& context) const;
};

}  // namespace aerolith
