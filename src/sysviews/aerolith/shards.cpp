#include "cluster/shards/shard_map.h"

#include "executor/rows/table_format.h"
#include "session/system_view_context.h"
#include "sysviews/aerolith/shown_keys.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "txn/node/cluster_node.h"

namespace aerolith {

/// A shard's `relation` is the table, TOAST table or index that contains its start key, if any.
Status produce_shards(SystemViewContext& context, const VirtualTable::Emit& emit) {
    RowBuilder row("aerolith", "shards", emit);
    NodeStorage& storage = context.session.storage();
    const ShownKeys keys(context.session);
    std::map<std::string, Oid> toast_tables;
    for (const auto& [oid, table] : context.session.catalog().relations())
        if (table->overflow != 0) toast_tables[index_prefix(table->overflow)] = table->overflow;
    const auto shards = storage.shard_map().shards();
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
        TRY(row.set("bytes", storage.approximate_bytes(rows_of(shard))).emit());
    }
    return {};
}

}  // namespace aerolith
