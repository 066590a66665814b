#pragma once

#include "cluster/commands/command.h"
#include "cluster/shards/group_directory.h"
#include "cluster/shards/stored_shard_map.h"

namespace aerolith {

/// Changes the commit groups, the rules of indexes and the shard map in one step. Body: the fields in order.
struct SetGroupPlacement {
    static constexpr CommandKind kId = CommandKind::kSetGroupPlacement;
    struct Rule {
        std::uint32_t index = 0;
        IndexRule rule;  ///< the default value erases the rule
        void fields(auto& archive) { archive(index, rule); }
    };
    std::optional<GroupDirectory> directory;
    std::vector<Rule> rules;
    ShardMapChange shards{};

    void fields(auto& archive) { archive(directory, rules, shards); }
    Status apply(ApplyContext& context) const;
};

/// Returns the first Raft configuration of a group that the log entry `entry` creates. `all` has every node as a voter.
Result<RaftConfiguration> first_configuration(std::string_view entry, std::uint64_t group,
                                              RaftConfiguration all);

}  // namespace aerolith
