#include "cluster/shards/shard_layout.h"
#include "server/http/routes.h"
#include "session/instance_parts.h"
#include "txn/node/cluster_node.h"
#include "txn/placement/group_placement.h"
#include "types/json/json_writer.h"

namespace aerolith {
namespace {

/// Returns "database.relation" by storage ID.
std::map<IndexId, std::string> storage_names(Instance::Parts& node) {
    std::map<IndexId, std::string> names;
    const Result<CatalogPtr> shared = node.catalog(kPostgresDatabase);
    if (!shared.ok()) return names;
    for (const auto& [database_oid, database] : (*shared)->databases()) {
        const Result<CatalogPtr> catalog = node.catalog(database_oid);
        if (!catalog.ok()) continue;
        const std::string prefix = database->name + ".";
        for (const auto& [oid, table] : (*catalog)->relations()) {
            if (!table->has_rows()) continue;
            names.emplace(table->storage, prefix + table->name);
            if (table->overflow != 0)
                names.emplace(table->overflow, prefix + table->name + " (large values)");
            for (const IndexDescriptor& index : table->indexes)
                names.emplace(index.storage, prefix + index.name);
        }
    }
    return names;
}

}  // namespace

void write_shard_map(Instance::Parts& node, JsonWriter& json) {
    constexpr std::size_t kMaxShown = 200;
    ClusterNode* cluster = node.storage->cluster();
    if (!cluster) return;
    const auto shards = node.storage->shard_map().shards();
    const Result<std::vector<SliceReplicas>> placed =
        list_slice_replicas(cluster->transactions().groups());
    if (!placed.ok()) return;
    std::set<std::string_view> starts;
    for (const Shard& shard : *shards)
        if (!has_no_keys(shard) && (is_within_index(shard) || shard.is_automatic))
            starts.insert(shard.start);
    for (const SliceReplicas& range : *placed)
        if (range.has_rule) starts.insert(range.span.start);
    if (starts.empty()) return;

    const std::map<IndexId, std::string> names = storage_names(node);
    std::size_t count = 0;
    json.open('[', "ranges");
    for (const std::string_view start : starts) {
        const auto name = names.find(index_of_key(start));
        if (name == names.end() || ++count > kMaxShown) continue;
        const Shard& shard = (*shards)[shard_at(*shards, start)];
        json.open('{').member("relation", name->second).member("shard", shard.id.value);
        json.member("group", shard.group).member("leader", cluster->leader_of(shard.group));
        const auto range = std::ranges::find_if(
            *placed, [&](const SliceReplicas& each) { return each.span.contains(start); });
        if (range != placed->end()) {
            json.open('{', "replicas");
            for (const SliceReplicas::Holder& holder : range->holders)
                json.member(std::to_string(holder.node), holder.state);
            json.close('}');
        }
        json.close('}');
    }
    json.close(']').member("range_count", count);
}

}  // namespace aerolith
