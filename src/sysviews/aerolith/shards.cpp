#include "cluster/shard_map.h"

#include "executor/rows/table_format.h"
#include "security/digest.h"
#include "session/system_view_context.h"
#include "sysviews/aerolith/relations_by_prefix.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "txn/cluster_node.h"

namespace aerolith {

std::map<std::string, Oid> relations_by_prefix(const Catalog& catalog) {
    std::map<std::string, Oid> relations;
    for (const auto& [oid, relation] : catalog.relations()) {
        for (const IndexDescriptor& index : relation->indexes)
            relations[index_prefix(index.storage)] = index.oid;
        if (relation->overflow != 0) relations[index_prefix(relation->overflow)] = oid;
        if (relation->storage != 0) relations[index_prefix(relation->storage)] = oid;
    }
    return relations;
}

/// Where a shard begins within a table or an index, that is its relation.
Status produce_shards(SystemViewContext& context, const VirtualTable::Emit& emit) {
    RowBuilder row("aerolith", "shards", emit);
    NodeStorage& storage = context.session.storage();
    const auto relations = relations_by_prefix(context.session.catalog());
    const auto shards = storage.shard_map().shards();
    for (const Shard& shard : *shards) {
        if (has_no_keys(shard)) continue;
        row.set("shard_id", shard.id.value)
            .set("consensus_group", shard.group)
            .set("start_key", "\\x" + to_hex(shard.start));
        if (!shard.end.empty()) row.set("end_key", "\\x" + to_hex(shard.end));
        const RaftNode leader = storage.cluster() ? storage.cluster()->leader_of(shard.group) : 1;
        if (leader != 0) row.set("leader", leader);
        const auto relation = relations.find(shard.start.substr(0, sizeof(IndexId)));
        if (relation != relations.end()) row.set("relation", relation->second);
        TRY(row.set("bytes", storage.approximate_bytes(rows_of(shard))).emit());
    }
    return {};
}

}  // namespace aerolith
