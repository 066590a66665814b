#include <fmt/ranges.h>

#include "catalog/descriptor_codec.h"
#include "cluster/commands/set_group_repairs.h"
#include "cluster/health/cluster_health.h"
#include "session/system_view_context.h"
#include "sysviews/aerolith/shown_keys.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "txn/gateway/commit_groups.h"
#include "txn/node/cluster_node.h"
#include "types/datetime/epoch.h"

namespace aerolith {

static std::string node_array(const std::set<RaftNode>& nodes) {
    return fmt::format("{{{}}}", fmt::join(nodes, ","));
}

static void set_group_state(RowBuilder& row, const GroupHealth& group) {
    row.set("consensus_group", group.id).set("state", group.state());
    if (!group.is_down()) row.set("fault_tolerance", group.fault_tolerance());
}

Status produce_group_health(SystemViewContext& context, RowBuilder& row) {
    ClusterNode* cluster = context.session.storage().cluster();
    if (!cluster) return {};
    const ClusterHealth health = TRY(cluster->membership().health());
    for (const GroupHealth& group : health.groups) {
        set_group_state(row, group);
        if (group.leader != 0) row.set("leader", group.leader);
        TRY(row.set("voters", node_array(group.voters))
                .set("live_voters", node_array(group.live))
                .set("planned_voters", node_array(group.planned))
                .emit());
    }
    return {};
}

/// Returns the groups that `keys` are assigned to, and those that have yet to hand some of them over.
static std::set<std::uint64_t> groups_of_keys(const KeySpan& keys, const std::vector<Shard>& shards,
                                              const ClusterHealth& health, CommitGroups& groups) {
    std::set<std::uint64_t> ids;
    for (std::size_t i = shard_at(shards, keys.start);
         i < shards.size() && shards[i].start < keys.end; ++i) {
        const Shard& shard = shards[i];
        if (has_no_keys(shard)) continue;
        ids.insert(shard.group);
        // A node that has restarted cannot ask a group that is down for its keys.
        const GroupHealth* assigned = health.find(shard.group);
        if (!assigned || assigned->is_down()) continue;
        const KeySpan common{std::max(keys.start, shard.start),
                             std::min(keys.end, rows_of(shard).end)};
        for (const GroupRoutes::Piece& piece : groups.routes().pieces(common))
            ids.insert(piece.group);
    }
    return ids;
}

Status produce_relation_groups(SystemViewContext& context, RowBuilder& row) {
    NodeStorage& storage = context.session.storage();
    ClusterNode* cluster = storage.cluster();
    if (!cluster) return {};
    const ClusterHealth health = TRY(cluster->membership().health());
    const auto shards = storage.shard_map().shards();
    std::map<Oid, std::set<std::uint64_t>> groups_of;
    for (const auto& [prefix, relation] : relations_by_prefix(context.session.catalog()))
        if (data_keys().contains(prefix))
            groups_of[relation].merge(groups_of_keys(KeySpan::of_prefix(prefix), *shards, health,
                                                     cluster->transactions().groups()));
    for (const auto& [relation, ids] : groups_of) {
        for (const std::uint64_t id : ids) {
            const GroupHealth* group = health.find(id);
            if (!group) continue;
            std::set<RaftNode> nodes = group->voters;
            for (const RaftNode witness : group->witnesses) nodes.erase(witness);
            set_group_state(row, *group);
            TRY(row.set("relation", relation).set("nodes", node_array(nodes)).emit());
        }
    }
    return {};
}

/// A rewrite stores all rows again, so old rows are lost with its commit.
static Result<bool> may_be_rewritten_after(Oid oid, Timestamp since, SystemViewContext& context) {
    const RelationPtr table = context.session.catalog().relation(oid);
    if (!table || table->storage == oid) return false;
    const std::string key = CatalogStore(context.session.transaction(), context.session.database())
                                .descriptor_key(ObjectClass::kRelation, oid);
    RowBuffer descriptor;
    MvccStore& store = context.session.storage().store();
    if (TRY(store.latest(key, descriptor)).commit <= since) return false;
    // Other changes of the descriptor, such as a rebuilt index, can be ruled out while its history is kept.
    if (!TRY(store.get(key, since, descriptor)) || store.horizon_of(key) > since) return true;
    return TRY(decode_relation(descriptor.view())).storage != table->storage;
}

Status produce_repaired_relations(SystemViewContext& context, RowBuilder& row) {
    const std::map<std::string, Oid> relations = relations_and_ledgers_by_prefix(context.session);
    for (const GroupRepair& repair : TRY(read_group_repairs(context.session.storage().store()))) {
        std::map<Oid, bool> has_lost_ranges;
        for (const auto& [prefix, relation] : relations) {
            const KeySpan keys = KeySpan::of_prefix(prefix);
            if (repair.keys.first_within(keys))
                has_lost_ranges[relation] |=
                    repair.missing_keys.first_within(keys) ||
                    TRY(may_be_rewritten_after(relation, repair.complete_through, context));
        }
        for (const auto& [relation, is_lost] : has_lost_ranges) {
            if (repair.complete_through != Timestamp())
                row.set("complete_through",
                        repair.complete_through.wall_micros() - kUnixMicrosAt2000);
            TRY(row.set("relation", relation)
                    .set("consensus_group", repair.group)
                    .set("lost_nodes", node_array(repair.lost))
                    .set("survivor", repair.survivor)
                    .set("has_lost_ranges", is_lost)
                    .emit());
        }
    }
    return {};
}

}  // namespace aerolith
