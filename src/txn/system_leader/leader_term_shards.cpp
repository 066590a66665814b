// The leader's management of shards: splitting, merging, and removing orphaned parts.
#include "cluster/commands/list.h"
#include "cluster/shards/dropped_indexes.h"
#include "cluster/shards/shard_assignment.h"
#include "cluster/shards/shard_merge.h"
#include "common/assert.h"
#include "runtime/jobs.h"
#include "runtime/statement_cancel.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/gateway/commit_groups.h"
#include "txn/placement/group_health.h"
#include "txn/protocol/leader_errors.h"
#include "txn/system_leader/leader_term.h"

namespace aerolith {

namespace {

/// Returns the ids of the dropped indexes that a snapshot may still read.
std::set<std::uint32_t> dropped_indexes(MvccStore& store) {
    std::set<std::uint32_t> dropped;
    if (const auto listed = read_dropped_indexes(store); listed.ok())
        for (const auto& [index, dropped_at] : *listed) dropped.insert(index);
    return dropped;
}

struct LiveRows {
    std::uint64_t bytes = 0;
    KeySpan largest;  // the largest span between dropped indexes
};

LiveRows live_rows(KeySpan rest, const std::set<std::uint32_t>& dropped, CommittedRows& rows) {
    LiveRows live;
    std::uint64_t most = 0;
    const auto add = [&](const KeySpan& span) {
        const std::uint64_t bytes = span.start < span.end ? rows.approximate_bytes(span) : 0;
        live.bytes += bytes;
        if (bytes > most) most = bytes, live.largest = span;
    };
    for (const std::uint32_t index : dropped) {
        std::string prefix;
        append_big(prefix, index);
        const KeySpan gone = KeySpan::of_prefix(prefix);
        add({rest.start, std::min(rest.end, gone.start)});
        rest.start = std::max(rest.start, gone.end);
    }
    add(rest);
    return live;
}

/// Moves a split point back to the start of its hash slot, so that rows with the same hash key stay in one shard, unless
/// the first half would become too small. For a table that is not hashed, the result is as good a split point as any.
std::string at_slot_start(const std::string& start, const std::string& middle,
                          CommittedRows& rows) {
    constexpr std::size_t kSlotEnd = sizeof(std::uint32_t) + sizeof(std::uint16_t);
    if (middle.size() <= kSlotEnd + 1) return middle;
    // The extra byte distinguishes the boundary from those that the option `shards` counts.
    const std::string rounded = middle.substr(0, kSlotEnd) + '\0';
    const bool is_balanced = rounded > start && 2 * rows.approximate_bytes({start, rounded}) >
                                                    rows.approximate_bytes({start, middle});
    return is_balanced ? rounded : middle;
}

/// Keeps the keys of the tables that are colocated with that of `middle`. Unrelated shards share groups too.
Status keep_same_family(std::vector<std::string>& keys, const std::string& middle,
                        MvccStore& store) {
    if (keys.empty() || keys == std::vector{middle}) return {};
    IndexRules rules = TRY(read_index_rules(store));
    std::erase_if(keys, [&](const std::string& key) {
        const IndexRule& rule = rules[load_big<std::uint32_t>(key.data())];
        if (key == middle) return false;
        const IndexRule& split = rules[load_big<std::uint32_t>(middle.data())];
        return !rule.is_table || !split.is_table || rule.family != split.family ||
               rule.policy != split.policy;
    });
    return {};
}

}  // namespace

/// A change whose wait was abandoned may still be applied, and the next change would then undo it.
Status LeaderTerm::check_last_change() const {
    DEBUG_ASSERT(changing_map_.is_locked());
    const bool is_in_doubt = ended_.load() || (last_change_ && !last_change_->is_decided());
    return is_in_doubt ? Status(no_leader_error()) : Status();
}

Status LeaderTerm::propose_change(std::string entry) {
    DEBUG_ASSERT(changing_map_.is_locked());
    return last_change_.emplace(replica_, std::move(entry))
        .await_or_fail(statement_cancel_token(), [this] { return !ended_.load(); });
}

Status LeaderTerm::change_map(const ChangeMap& change) {
    return change_groups([&](GroupPlacement& placement) -> Status {
        placement.shards = TRY(change(placement.shards));
        return {};
    });
}

/// Like place_shards(), with the groups that are down now, and the policies of `placement`.
static Status place_on_live_groups(GroupPlacement& placement, std::span<const ShardStart> starts,
                                   bool is_automatic, const LeaderComponents& parts) {
    std::set<std::uint64_t> down;
    if (const CommitGroups* groups = parts.rows ? parts.rows->groups : nullptr)
        down = TRY(find_down_groups(groups->host()));
    placement.shards = TRY(place_shards(std::move(placement.shards), starts, is_automatic, down,
                                        std::bind_front(&GroupPlacement::accepts, &placement)));
    return {};
}

std::string LeaderTerm::take(RaftNode, const PlaceShardsRequest& request, CancelToken&) {
    Status changed = change_groups([&](GroupPlacement& placement) {
        return place_on_live_groups(placement, request.starts, false, parts_);
    });
    if (ended_.load()) return stale();
    return changed.ok() ? done() : failure(changed.error());
}

Status LeaderTerm::split_shard(const Shard& shard, const std::string& middle,
                               ShardStart::Group group, std::string_view why) {
    // Do not split within a dropped index: its rows are still stored, but the shard would be merged again at once.
    if (middle.size() >= sizeof(std::uint32_t) &&
        dropped_indexes(parts_.store).contains(load_big<std::uint32_t>(middle.data())))
        return {};
    auto split = [&](GroupPlacement& placement) -> Status {
        std::vector<std::string> alike = colocated_split_keys(placement.shards, middle);
        TRY(keep_same_family(alike, middle, parts_.store));
        std::vector<ShardStart> starts{{group, middle, {}}};
        for (const std::string& key : alike)
            starts.push_back({ShardStart::Group::kLike, key, middle});
        return place_on_live_groups(placement, starts, true, parts_);
    };
    return run_as_job("shard split", fmt::format("shard {}{}", shard.id.value, why),
                      [&](Job&) { return change_groups(split); });
}

Status LeaderTerm::halve_shard(const Shard& shard, const KeySpan& within, ShardStart::Group group) {
    CommittedRows rows(parts_.store, parts_.rows);
    CancelToken never;
    const Result<std::vector<KeySpan>> halves = rows.divide(within, 2, never);
    if (!halves.ok() || halves->size() < 2) return {};
    return split_shard(shard, at_slot_start(within.start, (*halves)[1].start, rows), group, {});
}

void LeaderTerm::split_large_shards(const std::vector<Shard>& shards,
                                    const std::function<bool(std::size_t)>& may_be_large) {
    if (parts_.shard_bytes == 0 || shards.size() >= kMaxShards) return;
    CommittedRows rows(parts_.store, parts_.rows);
    for (std::size_t i = 0; i < shards.size(); ++i) {
        const Shard& shard = shards[i];
        if (shard.id == kSystemShard || !may_be_large(i)) continue;
        const KeySpan span = rows_of(shard);
        if (rows.approximate_bytes(span) < parts_.shard_bytes) continue;
        const LiveRows live = live_rows(span, dropped_indexes(parts_.store), rows);
        if (live.bytes < parts_.shard_bytes) continue;
        if (!halve_shard(shard, live.largest, ShardStart::Group::kNew).ok()) return;
    }
}

void LeaderTerm::merge_dropped_shards() {
    const std::set<std::uint32_t> dropped = dropped_indexes(parts_.store);
    if (dropped.empty()) return;
    const Result<IndexRules> rules = read_index_rules(parts_.store);
    if (!rules.ok()) return;
    std::set<std::uint32_t> live;
    for (const auto& [index, rule] : *rules)
        if (!dropped.contains(index)) live.insert(index);
    auto without = [&](std::vector<Shard> shards) {
        if (shards.back().group != kSystemGroup)
            shards = without_abandoned_shards(std::move(shards), dropped, live);
        std::set<std::uint32_t> with_shards;
        for (const Shard& shard : shards) {
            if (shard.start.size() < sizeof(std::uint32_t)) continue;
            const auto index = load_big<std::uint32_t>(shard.start.data());
            if (dropped.contains(index)) with_shards.insert(index);
        }
        for (std::uint32_t index : with_shards) shards = without_index(std::move(shards), index);
        return shards;
    };
    const auto shards = parts_.map.shards();
    if (without(*shards) == *shards) return;
    (void)run_as_job("shard merge", "dropped tables", [&](Job&) { return change_map(without); });
}

}  // namespace aerolith
