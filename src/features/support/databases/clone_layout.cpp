#include "features/support/databases/clone_layout.h"

#include <deque>

#include "ddl/sharding/replica_placement.h"
#include "ddl/sharding/sharding.h"
#include "ddl/statement_context.h"
#include "storage/mvcc/clone_store.h"
#include "txn/gateway/commit_groups.h"
#include "txn/node/cluster_node.h"
#include "txn/protocol/placement_change.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

/// Returns the shards that overlap the index.
std::span<const Shard> shards_of_index(const std::vector<Shard>& shards, IndexId index) {
    const KeySpan keys = whole_index(index);
    const std::size_t first = shard_at(shards, keys.start);
    std::size_t end = first + 1;
    while (end < shards.size() && shards[end].start < keys.end) ++end;
    return std::span(shards).subspan(first, end - first);
}

/// Waits for as long as the new indexes keep arriving in the groups that the shard map assigns them to.
Status await_clone_moves(const std::map<IndexId, IndexId>& sources, CommitGroups& groups,
                         CancelToken& cancel) {
    constexpr std::chrono::seconds kMaxPause{3};
    Deadline deadline = Deadline::after(kMaxPause);
    for (std::size_t fewest = SIZE_MAX; !deadline.passed();) {
        const auto shards = groups.host().map.shards();
        std::size_t moving = 0;
        for (const auto& [clone, source] : sources)
            for (const Shard& shard : shards_of_index(*shards, clone))
                moving += groups.routes().group_of(
                              std::max(shard.start, whole_index(clone).start)) != shard.group;
        if (moving == 0 || !groups.routes().reroute(deadline, cancel).ok()) break;
        if (moving < fewest) deadline = Deadline::after(kMaxPause);
        fewest = std::min(fewest, moving);
    }
    return cancel.check();
}

/// Returns the boundaries that give each new index the groups of its source. `keys` receives their keys.
std::vector<ShardStart> mirror_shards(const std::vector<Shard>& shards,
                                      const std::map<IndexId, IndexId>& sources,
                                      std::deque<std::string>& keys) {
    const auto needs_shards = [&](const auto& each) {
        const auto own = shards_of_index(shards, each.first),
                   theirs = shards_of_index(shards, each.second);
        return own.size() > 1 || theirs.size() > 1 || own[0].group != theirs[0].group;
    };
    std::vector<ShardStart> ends, starts;
    std::uint64_t last_group = 0;  // of the last of `starts`; 0 if its shard has ended
    const auto start_like = [&](std::string key, IndexId clone) {
        last_group = shards[shard_at(shards, key)].group;
        // The byte keeps the boundary from being automatic. The balancer would merge shards without rows of their own.
        const std::string& like = keys.emplace_back(key + '\0');
        set_index_id(key, clone);
        starts.push_back({ShardStart::Group::kLike, keys.emplace_back(std::move(key)), like});
    };
    for (auto each = sources.begin(); each != sources.end(); ++each) {
        if (!needs_shards(*each)) continue;
        const auto [clone, source] = *each;
        const std::string first = whole_index(source).start, after = whole_index(source + 1).start;
        const std::span<const Shard> theirs = shards_of_index(shards, source);
        // Adjacent indexes of one group share a shard, and so move in one handover.
        if (theirs[0].start == first || theirs[0].group != last_group ||
            shards_of_index(shards, clone)[0].start > starts.back().key)
            start_like(first, clone);
        for (const Shard& shard : theirs.subspan(1)) start_like(shard.start, clone);
        if (const auto next = std::next(each); next == sources.end() || !needs_shards(*next)) {
            ends.push_back(
                {ShardStart::Group::kSame, keys.emplace_back(whole_index(clone + 1).start), {}});
            last_group = 0;
        } else if (theirs.back().end == after) {
            start_like(after, clone + 1);
        }
    }
    // The keys after the indexes keep their groups only if they are cut off first.
    starts.insert(starts.begin(), ends.begin(), ends.end());
    return starts;
}

/// Adds the rules of a table with the default policy.
void add_default_rules(const RelationDescriptor& table, const Catalog& catalog,
                       PlacementChange& order) {
    const Oid family = colocation_root(table, catalog);
    for (const IndexId storage : table.storages()) {
        IndexRule rule{{}, family, storage == table.storage};
        for (const IndexDescriptor& index : table.indexes)
            if (index.storage == storage && table.is_colocated(index))
                rule.colocated_with = table.storage;
        order.rules.push_back({storage, std::move(rule)});
    }
}

}  // namespace

Status place_like_sources(std::span<const RelationDescriptor* const> tables,
                          const std::map<IndexId, IndexId>& sources, StatementContext& context) {
    PlacementChange order;
    order.kind = PlacementChange::Kind::kAssignMany;
    for (const RelationDescriptor* table : tables) {
        if (table->replicas == 0 && table->placement.empty())
            add_default_rules(*table, context.catalog(), order);
        else
            TRY(place_copied_table(*table, context));
    }
    CommitGroups& groups = *context.storage().transactions().rows().groups();
    std::deque<std::string> keys;
    order.starts = mirror_shards(*groups.host().map.shards(), sources, keys);
    TRY(context.storage().cluster()->transactions().change_placement(order,
                                                                     context.cancel_token()));
    if (!order.starts.empty()) TRY(groups.await_moves(order.starts, context.cancel_token()));
    if (!groups.routes().matches(*groups.host().map.shards()))
        (void)groups.routes().refresh(context.cancel_token());
    return await_clone_moves(sources, groups, context.cancel_token());
}

ClonePlan plan_clone(IndexId clone, IndexId source, Timestamp at, StatementContext& context) {
    MvccStore& store = context.storage().store();
    CommitGroups* groups = context.storage().transactions().rows().groups();
    // The replicas of a group can agree only on the default retention. In byzantine mode, they check each row's write.
    if (at < (groups ? store.horizon() : store.horizon_of(source)) ||
        (groups && groups->host().byzantine) ||
        !store.clones().shares().may_share(whole_index(source)))
        return {{}, {whole_index(source)}};
    if (!groups) return {{{whole_index(clone), source, at}}, {}};
    ClonePlan plan;
    for (const GroupRoutes::Piece& theirs : groups->routes().pieces(whole_index(source))) {
        for (GroupRoutes::Piece& own : groups->routes().pieces(span_in_index(theirs.span, clone))) {
            SharedSpan span{std::move(own.span), source, at};
            if (own.group == theirs.group)
                plan.shared.push_back(std::move(span));
            else
                plan.copied.push_back(span.source_keys());
        }
    }
    return plan;
}

}  // namespace aerolith
