#include "cluster/shards/shard_map.h"

#include "executor/rows/table_format.h"
#include "runtime/statement_cancel.h"
#include "session/system_view_context.h"
#include "sysviews/aerolith/shown_keys.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "txn/gateway/commit_groups.h"
#include "txn/node/cluster_node.h"
#include "txn/placement/slice_loads.h"

namespace aerolith {

/// Returns the sizes of the shards that other nodes store, as far as their leaders answer, without a call for each.
static std::map<ShardId, std::uint64_t> measure_remote_shards(const std::vector<Shard>& shards,
                                                              CommitGroups& groups) {
    std::map<std::uint64_t, bool> is_remote{{kSystemGroup, false}};
    std::vector<ShardId> ids;
    std::vector<AssignedKeys> ranges;
    for (const Shard& shard : shards) {
        if (!is_remote.contains(shard.group))
            is_remote[shard.group] = !groups.rows().is_member(shard.group);
        if (!is_remote[shard.group] || has_no_keys(shard)) continue;
        ids.push_back(shard.id);
        ranges.push_back({shard.group, rows_of(shard)});
    }
    const MeasuredKeys measured = measure_keys(groups, ranges, false, statement_cancel_token());
    std::map<ShardId, std::uint64_t> sizes;
    for (std::size_t i = 0; i < ids.size(); ++i)
        if (measured.loads[i]) sizes[ids[i]] = measured.loads[i]->bytes;
    return sizes;
}

/// A shard's `relation` is the table, TOAST table or index that contains its start key, if any.
Status produce_shards(SystemViewContext& context, RowBuilder& row) {
    NodeStorage& storage = context.session.storage();
    const ShownKeys keys(context.session);
    std::map<std::string, Oid> toast_tables;
    for (const auto& [oid, table] : context.session.catalog().relations())
        if (table->overflow != 0) toast_tables[index_prefix(table->overflow)] = table->overflow;
    const auto shards = storage.shard_map().shards();
    std::map<ShardId, std::uint64_t> sizes;
    if (ClusterNode* cluster = storage.cluster())
        sizes = measure_remote_shards(*shards, cluster->transactions().groups());
    for (const Shard& shard : *shards) {
        if (has_no_keys(shard)) continue;
        row.set("shard_id", shard.id.value).set("consensus_group", shard.group);
        keys.set_key(row, "start_key", shard.start);
        if (!shard.end.empty()) keys.set_key(row, "end_key", shard.end);
        const RaftNode leader = storage.cluster() ? storage.cluster()->leader_of(shard.group) : 1;
        if (leader != 0) row.set("leader", leader);
        const auto toast = toast_tables.find(shard.start.substr(0, sizeof(IndexId)));
        if (toast != toast_tables.end())
            row.set("relation", toast->second);
        else
            keys.set_relation(row, shard.start);
        const auto size = sizes.find(shard.id);
        // The view must answer while a group has no leader, so it does not wait for a replica.
        CommittedRows& rows = storage.transactions().rows();
        row.set("bytes",
                size != sizes.end() ? size->second : rows.approximate_bytes(rows_of(shard)));
        TRY(row.emit());
    }
    return {};
}

/// Only the leaders of commit groups sample their load. A shard whose leader does not answer is omitted.
Status produce_shard_load(SystemViewContext& context, RowBuilder& row) {
    ClusterNode* cluster = context.session.storage().cluster();
    if (!cluster) return {};
    const auto shards = context.session.storage().shard_map().shards();
    std::vector<ShardId> ids;
    std::vector<AssignedKeys> ranges;
    for (const Shard& shard : *shards) {
        if (shard.group == kSystemGroup || has_no_keys(shard)) continue;
        ids.push_back(shard.id);
        ranges.push_back({shard.group, rows_of(shard)});
    }
    const MeasuredKeys measured =
        measure_keys(cluster->transactions().groups(), ranges, false, statement_cancel_token());
    for (std::size_t i = 0; i < ids.size(); ++i)
        if (const std::optional<RangeLoad>& load = measured.loads[i])
            TRY(row.set("shard_id", ids[i].value).set("writes_per_second", load->writes).emit());
    return {};
}

}  // namespace aerolith
