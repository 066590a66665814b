// The leader's management of commit groups: their number, their members and their shards.
#include "cluster/commands/set_group_placement.h"
#include "cluster/placement/group_plan.h"
#include "cluster/placement/move_replica.h"
#include "cluster/shards/shard_assignment.h"
#include "cluster/shards/spare_indexes.h"
#include "runtime/jobs.h"
#include "runtime/statement_cancel.h"
#include "storage/mvcc/ledger_keys.h"
#include "txn/byzantine/entry_checks.h"
#include "txn/gateway/commit_groups.h"
#include "txn/placement/committed_rules.h"
#include "txn/placement/group_health.h"
#include "txn/placement/group_placement.h"
#include "txn/placement/group_repair.h"
#include "txn/placement/write_load.h"
#include "txn/system_leader/leader_term.h"

namespace aerolith {

/// Plans the groups for the rules of `placement`, and for `policies`.
static Status replan_groups(GroupPlacement& placement, const LeaderComponents& parts,
                            std::set<ReplicaPolicy> policies = {}) {
    const PlacementMembers nodes = parts.placement_members();
    observe_groups(placement.directory, parts.rows->groups->host(), nodes.all);
    TRY(apply_committed_rules(parts.store, placement.rules));
    for (const auto& [index, rule] : placement.rules)
        if (!placement.dropped.contains(index)) policies.insert(rule.policy);
    for (const HistoryRule& history : placement.directory.histories)
        policies.insert({0, history.labels});
    placement.directory =
        plan_groups(std::move(placement.directory), std::move(policies), nodes,
                    parts.byzantine ? ReplicationMode::kByzantine : ReplicationMode::kCrash);
    return {};
}

/// Returns the entry that creates the first `count` commit groups. The first of them owns all keys, including the rows of
/// a standalone node that has founded the cluster, and hands over those of the others.
static SetGroupPlacement first_groups_entry(GroupPlacement placement, std::uint32_t count) {
    placement.directory = {count, std::vector<GroupSpec>(count)};
    std::vector<Shard>& shards = placement.shards;
    const std::vector<Shard> before = shards;
    for (Shard& shard : shards)
        if (shard.id != kSystemShard) shard.group = kFirstCommitGroup;
    // A shard without keys makes each node open a replica of the group. It stays when the group gets keys.
    const std::uint64_t last_id = std::ranges::max(shards, {}, &Shard::id).id.value;
    const std::string boundary = shards.front().end;
    for (std::uint32_t i = 1; i <= count; ++i)
        shards.insert(shards.begin() + i,
                      Shard{{last_id + i}, kSystemGroup + i, boundary, boundary});
    // All requests wait for this entry, so the limit on shards must not prevent it.
    const Result<std::vector<Shard>> spread = assign_shards(placement, {});
    return {
        placement.directory, {}, ShardMapChange::between(before, spread.ok() ? *spread : shards)};
}

Status LeaderTerm::log_first_entries(CancelToken& cancel) {
    if (!lacks_first_entries_) return {};
    TRY(changing_map_.lock(cancel));
    const std::lock_guard one_at_a_time(changing_map_, std::adopt_lock);
    TRY(check_last_change());
    if (const auto epoch = TRY(due_system_epoch(parts_.store, parts_.byzantine)))
        TRY(propose_change(checked_epoch_entry(*epoch)));
    if (uses_commit_groups() && TRY(stored_commit_groups(parts_.store)) == 0) {
        GroupPlacement placement = TRY(read_group_placement(parts_.store, parts_.map));
        TRY(propose_change(
            encode_entry(first_groups_entry(std::move(placement), parts_.commit_groups))));
    }
    lacks_first_entries_ = false;
    return {};
}

// Every change of the shard map passes through assign_shards(), so no split or merge can violate a placement.
Status LeaderTerm::change_groups(const std::function<Status(GroupPlacement&)>& change) {
    TRY(changing_map_.lock(statement_cancel_token()));
    const std::lock_guard one_at_a_time(changing_map_, std::adopt_lock);
    TRY(check_last_change());
    const GroupPlacement before = TRY(read_group_placement(parts_.store, parts_.map));
    GroupPlacement after = before;
    TRY(change(after));
    const std::vector<Shard> shards =
        after.directory.groups.empty() ? after.shards : TRY(assign_shards(after, before.directory));
    SetGroupPlacement entry;
    if (after.directory != before.directory) entry.directory = after.directory;
    entry.shards = ShardMapChange::between(before.shards, shards);
    for (const auto& [index, rule] : after.rules)
        if (const auto old = before.rules.find(index);
            old == before.rules.end() || old->second != rule)
            entry.rules.push_back({index, rule});
    for (const auto& [index, rule] : before.rules)
        if (!after.rules.contains(index)) entry.rules.push_back({index, {}});
    if (!entry.directory && entry.shards.empty() && entry.rules.empty()) return {};
    return propose_change(encode_entry(entry));
}

static Status assign_many_indexes(const PlacementChange& order, GroupPlacement& placement,
                                  const CommitGroupsHost& host) {
    for (const PlacementChange::Rule& each : order.rules) {
        if (!GroupLayout::is_data(keys_of_index(each.index).start) ||
            each.rule.policy != ReplicaPolicy())
            return FieldReader::corrupt();
        placement.rules[each.index] = each.rule;
    }
    const std::set<std::uint64_t> down = TRY(find_down_groups(host));
    placement.shards = TRY(place_shards(std::move(placement.shards), order.starts, false, down,
                                        std::bind_front(&GroupPlacement::accepts, &placement)));
    return {};
}

std::string LeaderTerm::take(RaftNode, const ChangePlacementRequest& request, CancelToken& cancel) {
    const PlacementChange& order = request.order;
    Status changed = FieldReader::corrupt();
    if (order.kind == PlacementChange::Kind::kAssign) changed = assign_indexes(order);
    if (order.kind == PlacementChange::Kind::kAssignHistory) changed = assign_history(order);
    if (order.kind == PlacementChange::Kind::kAssignMany && uses_commit_groups())
        changed = change_groups([&](GroupPlacement& placement) {
            return assign_many_indexes(order, placement, parts_.rows->groups->host());
        });
    if (order.kind == PlacementChange::Kind::kMove && uses_commit_groups())
        changed = move_group_replica(order);
    if (order.kind == PlacementChange::Kind::kRepair && uses_commit_groups())
        changed = begin_repairs(order.lost, cancel);
    if (ended_.load()) return stale();
    return changed.ok() ? done() : failure(changed.error());
}

Status LeaderTerm::assign_indexes(const PlacementChange& order) {
    const ReplicaPolicy policy{order.replicas, std::string(order.labels)};
    return change_groups([&](GroupPlacement& placement) -> Status {
        for (const PlacementChange::Span& span : order.spans) {
            if (span.start.size() != sizeof(std::uint32_t) || !GroupLayout::is_data(span.start))
                return FieldReader::corrupt();
            IndexRule rule = order.rule_of(span);
            rule.is_tentative = order.is_transactional && policy != ReplicaPolicy();
            const auto found =
                placement.rules.emplace(load_big<std::uint32_t>(span.start.data()), rule).first;
            if (!order.is_transactional) found->second = rule;
        }
        if (policy == ReplicaPolicy()) return {};
        const PlacementMembers nodes = parts_.placement_members();
        std::set<RaftNode> staying = nodes.all;
        for (const RaftNode node : nodes.leaving) staying.erase(node);
        if (parts_.byzantine &&
            !may_add_byzantine_group(placement.directory, policy, staying, nodes.labels))
            return Error(SqlState::kFeatureNotSupported,
                         "fewer than four replicas are not supported in byzantine mode")
                .hint("Use at least four replicas, and a placement with at least four nodes.");
        if (placement.directory.groups.empty()) return {};
        const std::set<RaftNode>& usable =
            placement.directory.pool(policy).empty() ? nodes.take : nodes.all;
        if (nodes_for_policy(policy, usable, nodes.labels).empty())
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "cannot place rows: no node with the labels \"{}\" is accepting rows",
                         policy.labels)
                .hint("Check the labels and states of the nodes in aerolith.nodes.");
        TRY(replan_groups(placement, parts_, {policy}));
        if (!placement.directory.pool(policy).empty()) return {};
        return Error(SqlState::kProgramLimitExceeded, "there are too many commit groups")
            .hint("Use the same replicas and placement as an existing table.");
    });
}

Status LeaderTerm::assign_history(const PlacementChange& order) {
    if (order.spans.size() != 1 || !is_ledger_block_key(order.spans.front().start))
        return FieldReader::corrupt();
    const HistoryRule rule{std::string(order.spans.front().start), std::string(order.labels)};
    const ReplicaPolicy policy{0, rule.labels};
    const PlacementMembers nodes = parts_.placement_members();
    const auto no_group = [&] {
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot place ledger history: no commit group has the labels \"{}\"",
                     rule.labels);
    };
    if (nodes_for_policy(policy, nodes.take, nodes.labels).empty()) return no_group();
    return change_groups([&](GroupPlacement& placement) -> Status {
        std::vector<HistoryRule>& rules = placement.directory.histories;
        std::erase_if(rules, [&](const HistoryRule& old) { return old.prefix == rule.prefix; });
        if (rule.labels.empty()) return {};
        rules.insert(std::ranges::lower_bound(rules, rule.prefix, {}, &HistoryRule::prefix), rule);
        TRY(replan_groups(placement, parts_));
        return placement.directory.pool(policy).empty() ? Status(no_group()) : Status();
    });
}

Status LeaderTerm::move_group_replica(const PlacementChange& order) {
    if (order.spans.size() != 1) return FieldReader::corrupt();
    const KeySpan keys{std::string(order.spans[0].start), std::string(order.spans[0].end)};
    return change_groups([&](GroupPlacement& placement) -> Status {
        const CommitGroupsHost& host = parts_.rows->groups->host();
        const PlacementMembers nodes = parts_.placement_members();
        observe_groups(placement.directory, host, nodes.all);
        TRY(move_replica(placement, keys, order.node, order.to, nodes));
        if (order.to == host.system.self() || host.network.connected(order.to)) return {};
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot move these rows to node {}: it is down", order.to);
    });
}

Status LeaderTerm::begin_repairs(const std::set<RaftNode>& lost, CancelToken& cancel) {
    TRY(changing_map_.lock(cancel));
    const std::lock_guard one_at_a_time(changing_map_, std::adopt_lock);
    TRY(check_last_change());
    GroupPlacement placement = TRY(read_group_placement(parts_.store, parts_.map));
    const SetGroupRepairs entry =
        TRY(plan_group_repairs(*parts_.rows->groups, std::move(placement), lost, cancel));
    return entry.removed.empty() ? Status() : propose_change(encode_entry(entry));
}

Status LeaderTerm::advance_repairs() {
    const std::vector<GroupRepair> repairs = TRY(read_group_repairs(parts_.store));
    if (std::ranges::all_of(repairs, &GroupRepair::is_finished)) return {};
    TRY(change_groups([&](GroupPlacement& placement) {
        for (const GroupRepair& repair : repairs) {
            GroupSpec& spec = placement.directory.groups.at(repair.group - kFirstCommitGroup);
            // Even a survivor can lack the end of the journal.
            if (!repair.is_finished && spec.has_journal() && !spec.has_ended())
                spec.lost_at = parts_.rows->groups->host().system.visible();
            if (repair.survivor != 0) continue;
            spec.state = GroupSpec::State::kLost;
            spec.is_down = spec.is_vacant = true;
        }
        return Status();
    }));
    CancelToken never;
    const std::lock_guard one_at_a_time(changing_map_);
    TRY(check_last_change());
    return advance_group_repairs(
        *parts_.rows->groups,
        [this](const SetGroupRepairs& entry) { return propose_change(encode_entry(entry)); },
        never);
}

Status LeaderTerm::resize_commit_groups() {
    CommitGroups& groups = *parts_.rows->groups;
    CancelToken never;
    GroupPlacement seen = TRY(read_group_placement(parts_.store, parts_.map));
    const PlacementMembers nodes = parts_.placement_members();
    const GroupDirectory before = seen.directory;
    idle_groups_.mark_deleted(groups, seen.directory, never);
    const GroupDirectory surveyed = TRY(survey_groups(groups, seen, nodes.all, never));
    return change_groups([&](GroupPlacement& placement) {
        if (placement.directory == before && placement.shards == seen.shards)
            placement.directory = surveyed;
        placement.directory.min_groups =
            std::max(placement.directory.min_groups, parts_.commit_groups);
        placement.shards =
            with_spare_indexes_placed(std::move(placement.shards), placement.directory);
        return replan_groups(placement, parts_);
    });
}

Status LeaderTerm::erase_unused_rules() {
    const CommitGroupsHost& host = parts_.rows->groups->host();
    CancelToken never;
    TRY(erase_purged_rules(host, never));
    const GroupPlacement seen = TRY(read_group_placement(parts_.store, parts_.map));
    const std::set<std::uint32_t> ended = TRY(find_ended_creations(host, seen, never));
    if (ended.empty()) return {};
    return change_groups([&](GroupPlacement& placement) -> Status {
        TRY(replan_groups(placement, parts_));
        std::erase_if(placement.rules, [&](const auto& each) {
            return each.second.is_tentative && ended.contains(each.first);
        });
        return {};
    });
}

Status LeaderTerm::replace_map(const GroupPlacement& seen, const std::vector<Shard>& shards) {
    return change_groups([&](GroupPlacement& placement) {
        if (placement == seen) placement.shards = shards;
        return Status();
    });
}

Result<bool> LeaderTerm::balance_by_size(const GroupPlacement& seen,
                                         const ShardAssignment& assignment) {
    CommitGroups& groups = *parts_.rows->groups;
    CancelToken never;
    slice_loads_.update(groups, assignment, true, never);
    const std::vector<RangeLoad> loads = TRY(slice_loads_.all());
    const GroupBalance balance(seen.shards, assignment, loads,
                               {parts_.shard_bytes, groups.host().shard_writes});
    if (const bool needed = balance.needs_group_per_node(parts_.placement_members().all.size());
        needed != seen.directory.has_group_per_node) {
        TRY(change_groups([&](GroupPlacement& placement) {
            placement.directory.has_group_per_node = needed;
            return replan_groups(placement, parts_);
        }));
        return true;
    }
    if (const auto shards = balance.balanced_by_size()) {
        TRY(replace_map(seen, *shards));
    } else if (const auto position = balance.slice_to_split();
               position && seen.shards.size() < kMaxShards) {
        const ShardAssignment::Slice& slice = assignment.slices()[*position];
        TRY(halve_shard(seen.shards[slice.shard], slice.keys, ShardStart::Group::kSame));
    }
    return *parts_.map.shards() != seen.shards;
}

/// Returns the positions of the shards that have `bytes`, and of some that are moving and so were not measured.
static std::set<std::size_t> find_large_shards(std::uint64_t bytes,
                                               const ShardAssignment& assignment,
                                               const SliceLoads& loads) {
    constexpr std::size_t kMaxMoving = 256;
    std::set<std::size_t> large;
    std::uint64_t size = 0;
    const auto& slices = assignment.slices();
    for (std::size_t i = 0, moving = 0; i < slices.size(); ++i) {
        if (i > 0 && slices[i - 1].shard != slices[i].shard) size = 0;
        if (loads.at(i) ? (size += loads.at(i)->bytes) >= bytes : ++moving <= kMaxMoving)
            large.insert(slices[i].shard);
    }
    return large;
}

Status LeaderTerm::balance_commit_groups(std::int64_t now) {
    const std::uint64_t shard_writes = parts_.rows->groups->host().shard_writes;
    if (parts_.shard_bytes == 0 && shard_writes == 0) return {};
    const GroupPlacement seen = TRY(read_group_placement(parts_.store, parts_.map));
    const ShardAssignment assignment(seen);
    // After a move, the write rates are wrong until the new owner has sampled a whole window.
    const std::int64_t settles_at =
        std::exchange(rates_settle_at_, now + 2 * WriteLoad::kWindowNanos);
    CancelToken never;
    slice_loads_.update(*parts_.rows->groups, assignment, false, never);
    // A long move must not hold this up.
    const std::set<std::size_t> large =
        find_large_shards(parts_.shard_bytes, assignment, slice_loads_);
    split_large_shards(seen.shards, [&](std::size_t shard) { return large.contains(shard); });
    const std::vector<RangeLoad> loads = TRY(slice_loads_.all());
    if (*parts_.map.shards() != seen.shards) return {};
    const GroupBalance balance(seen.shards, assignment, loads, {parts_.shard_bytes, shard_writes});
    if (shard_writes == 0 || now >= settles_at) {
        if (const auto shards = balance.balanced_by_writes()) return replace_map(seen, *shards);
        // The exact measurement costs a flush, so it needs a reason, and is not repeated soon if it finds nothing.
        if (now >= measure_sizes_at_ &&
            (balance.needs_group_per_node(parts_.placement_members().all.size()) !=
                 seen.directory.has_group_per_node ||
             balance.balanced_by_size() || balance.slice_to_split())) {
            const Result<bool> changed = balance_by_size(seen, assignment);
            if (changed.ok() && *changed) return {};
            measure_sizes_at_ = now + (changed.ok() ? 6 : 1) * WriteLoad::kWindowNanos;
        }
    }
    rates_settle_at_ = settles_at;

    for (std::size_t i = 0; i < loads.size() && seen.shards.size() < kMaxShards; ++i)
        if (loads[i].middle)
            return split_shard(seen.shards[assignment.slices()[i].shard], *loads[i].middle,
                               ShardStart::Group::kSame, " for its writes");

    const auto is_small = [&](const std::string& key) {
        return !balance.mergeable_boundaries(key).empty();
    };
    const std::optional<std::string> joint = small_.find(seen.shards, is_small, now);
    if (!joint) return {};
    std::vector<Shard> merged = seen.shards;
    for (const std::string& key : balance.mergeable_boundaries(*joint))
        merged = merged_in_groups(std::move(merged), key);
    const ShardId shard = seen.shards[shard_at(seen.shards, *joint)].id;
    return run_as_job("shard merge", fmt::format("shard {}", shard.value),
                      [&](Job&) { return replace_map(seen, merged); });
}

// The next round retries after a failure.
void LeaderTerm::maintain_commit_groups(std::int64_t now) {
    (void)advance_repairs();
    (void)resize_commit_groups();
    if (is_open()) (void)erase_unused_rules();  // it takes locks
    (void)balance_commit_groups(now);
}

}  // namespace aerolith
