#include "cluster/shards/group_balance.h"
#include "txn/groups/commit_groups.h"
#include "txn/leader/leader_term.h"

namespace aerolith {

void LeaderTerm::balance_commit_groups() {
    const auto shards = parts_.map.shards();
    CommitGroups& groups = *parts_.rows->groups;
    // One move at a time.
    if (parts_.shard_bytes == 0 || std::ranges::none_of(*shards, &Shard::is_automatic) ||
        !groups.routes().matches(*shards))
        return;
    std::vector<std::uint64_t> bytes(shards->size());
    CancelToken never;
    for (std::size_t i = 0; i < bytes.size(); ++i) {
        const Shard& shard = (*shards)[i];
        if (shard.group == kSystemGroup || has_no_keys(shard)) continue;
        const auto size =
            groups.rows().estimate({RowReadKind::kSize, {}, {}, rows_of(shard)}, never);
        if (!size.ok()) return;
        bytes[i] = size->size;
    }
    (void)change_map([&](const std::vector<Shard>& before) {
        return before == *shards
                   ? balance_groups(parts_.commit_groups, before, bytes, 2 * parts_.shard_bytes)
                   : before;
    });
}

}  // namespace aerolith
