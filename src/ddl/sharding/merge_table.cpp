#include "ddl/alter_table/table_alteration.h"
#include "ddl/names.h"
#include "ddl/sharding/sharding.h"
#include "executor/rows/table_format.h"
#include "runtime/jobs.h"
#include "txn/node/cluster_node.h"
#include "txn/placement/merge_plan.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

/// Returns the width of the span in hash space, in units of 2^16 hash values.
std::uint64_t hashes_in(const KeySpan& span) {
    auto place = [](std::string_view key) {
        key.remove_prefix(std::min(key.size(), sizeof(IndexId)));
        std::string hash(key.substr(0, sizeof(std::uint64_t)));
        hash.resize(sizeof(std::uint64_t));
        return load_big<std::uint64_t>(hash.data());
    };
    constexpr std::uint64_t kUnit = 1u << 16;  // keeps sums from overflowing
    return (place(span.end) - place(span.start)) / kUnit;
}

}  // namespace

using BoundaryChanges = std::vector<std::pair<ShardStart::Group, std::string>>;

/// Removes the boundaries of the colocated indexes of `table` that correspond to those of its rows in `ended`.
static void add_colocated_merges(const RelationDescriptor& table,
                                 const std::vector<std::string>& ended,
                                 const std::vector<Shard>& shards, BoundaryChanges& changes) {
    for (const IndexDescriptor& index : table.indexes) {
        if (!table.is_colocated(index)) continue;
        // The keys that follow the index must stay in their group.
        const std::string behind = index_prefix(index.storage + 1);
        if (shards[shard_at(shards, behind)].start != behind)
            changes.emplace_back(ShardStart::Group::kSame, behind);
        for (const std::string& key : ended)
            if (key.starts_with(index_prefix(table.storage)))
                changes.emplace_back(ShardStart::Group::kNone,
                                     index_prefix(index.storage) + key.substr(sizeof(IndexId)));
    }
}

Status TableAlteration::merge_into(const ast::AlterTableCommand& command) {
    TRY(outside_block("ALTER TABLE ... MERGE INTO", context_));
    if (command.number < 1)
        return Error(SqlState::kInvalidParameterValue, "number of shards must be at least 1")
            .at(command.location);
    TRY(require_cluster());
    const std::vector<RelationPtr> tables = TRY(lock_colocated());
    const RelationDescriptor& table = *tables.front();
    NodeStorage& storage = context_.storage();
    const auto count = static_cast<std::size_t>(command.number);
    MergePlan plan = plan_merge(
        *storage.shard_map().shards(), index_prefix(table.storage), count,
        [&](const KeySpan& span) {
            return table.sharding.is_hashed() ? hashes_in(span) : storage.approximate_bytes(span);
        });
    // Unrelated tables can have the same boundaries and groups.
    std::erase_if(plan.ended, [&](const std::string& key) {
        return std::ranges::count(tables, load_big<IndexId>(key.data()),
                                  &RelationDescriptor::storage) == 0;
    });
    if (plan.ended.empty()) {
        context_.notice(Severity::kNotice, "table \"{}\" has {} shards", table.name, plan.before);
        return {};
    }
    BoundaryChanges changes;
    for (const std::string& key : plan.ended) changes.emplace_back(ShardStart::Group::kNone, key);
    for (const RelationPtr& each : tables)
        add_colocated_merges(*each, plan.ended, *storage.shard_map().shards(), changes);
    std::vector<ShardStart> starts;
    starts.reserve(changes.size());
    for (const auto& [how, key] : changes) starts.push_back({how, key, {}});
    TRY(run_as_job("shard merge", table.name, [&](Job&) {
        return storage.cluster()->transactions().place_shards(starts, context_.cancel_token());
    }));
    return store_shard_count(tables, count);
}

}  // namespace aerolith
