// The leader's part in the activation of commit groups; see docs/internals/group-activation.md.
#include "cluster/commands/set_group_placement.h"
#include "cluster/placement/group_plan.h"
#include "cluster/shards/shard_assignment.h"
#include "runtime/jobs.h"
#include "txn/groups/commit_groups.h"
#include "txn/groups/committed_rules.h"
#include "txn/groups/group_placement.h"
#include "txn/leader/leader_errors.h"
#include "txn/leader/leader_term.h"

namespace aerolith {

static bool policy_needs_groups(const ReplicaPolicy& policy, std::size_t nodes) {
    return !policy.labels.empty() || (policy.replicas > 0 && policy.replicas < nodes);
}

/// Returns the entry that creates `count` commit groups. The first owns all rows, and hands over those of the others.
static SetGroupPlacement activation_entry(GroupPlacement placement, std::uint32_t count) {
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
    // Commits wait for this entry, so the limit on shards must not prevent it.
    const Result<std::vector<Shard>> spread = assign_shards(placement, {});
    return {
        placement.directory, {}, ShardMapChange::between(before, spread.ok() ? *spread : shards)};
}

Status LeaderTerm::recover_activation() {
    if (parts_.requested_groups == 0 && TRY(stored_commit_groups(parts_.store)) == 0) return {};
    activation_.close();
    begin_using_groups();
    has_commit_groups_ = TRY(has_transition_ended(parts_.store, parts_.replica.visible()));
    return {};
}

void LeaderTerm::begin_using_groups() {
    if (uses_commit_groups_) return;
    table_leases_.cover_catalog(parts_.clock, parts_.skips_grace_period
                                                  ? std::chrono::milliseconds(0)
                                                  : CatalogLease::kGracePeriod);
    uses_commit_groups_ = true;
}

Status LeaderTerm::activate_commit_groups(std::string reason, CancelToken& cancel) {
    if (!parts_.may_activate_groups) return not_supported("activating commit groups on this node");
    if (activation_.is_closed()) return create_commit_groups(cancel);
    activation_.close();
    return run_as_job("group activation", std::move(reason),
                      [&](Job&) { return create_commit_groups(cancel); });
}

Status LeaderTerm::create_commit_groups(CancelToken& cancel) {
    if (has_commit_groups_) return {};
    if (!activation_.is_closed()) return FieldReader::corrupt();
    for (Event never; !activation_.is_empty();) {
        (void)wait(never, Deadline::after(std::chrono::milliseconds(1)), &cancel);
        TRY(cancel.check());
        if (ended_) return no_leader_error();
    }
    TRY(changing_map_.lock(cancel));
    const std::lock_guard one_at_a_time(changing_map_, std::adopt_lock);
    if (has_commit_groups_) return {};
    TRY(check_last_change());
    begin_using_groups();
    if (TRY(stored_commit_groups(parts_.store)) == 0) {
        GroupPlacement placement = TRY(read_group_placement(parts_.store, parts_.map));
        TRY(propose_change(encode_entry(
            activation_entry(std::move(placement), std::max(parts_.requested_groups, 1u)))));
    }
    // Every later reply makes its recipient wait for this commit, and thus for the activation.
    CommitRequest fence;
    fence.entry = WriteTransactionBuilder(std::vector<std::uint32_t>()).take();
    fence.cancel = &cancel;
    LockOwner owner(0);
    if (!commits_.commit_entry(owner, std::move(fence)).ok()) return no_leader_error();
    has_commit_groups_ = true;
    return {};
}

Status LeaderTerm::activate_for_policy(const ReplicaPolicy& policy, CancelToken& cancel) {
    if (activation_.is_closed()) return create_commit_groups(cancel);
    if (policy == ReplicaPolicy() ||
        !policy_needs_groups(policy, parts_.placement_members().all.size()))
        return {};
    return activate_commit_groups("table options", cancel);
}

Result<bool> LeaderTerm::record_default_rules(const PlacementChange& order, CancelToken& cancel) {
    if (order.replicas > 0 || !order.labels.empty()) return false;
    TRY(changing_map_.lock(cancel));
    const std::lock_guard one_at_a_time(changing_map_, std::adopt_lock);
    TRY(check_last_change());
    if (uses_commit_groups()) return false;
    SetGroupPlacement entry;
    for (const PlacementChange::Span& span : order.spans) {
        if (span.start.size() != sizeof(std::uint32_t) || !GroupLayout::is_data(span.start))
            return false;
        const auto index = load_big<std::uint32_t>(span.start.data());
        const IndexRule rule{{}, order.index, &span == &order.spans.front()};
        if (std::string old; !TRY(parts_.store.get_state(state_names::index_rule(index), old)))
            entry.rules.push_back({index, rule});
        else if (old != encode_group_fields(rule))
            return false;
    }
    if (!entry.rules.empty()) TRY(propose_change(encode_entry(entry)));
    return true;
}

Status LeaderTerm::activate_if_needed() {
    constexpr std::size_t kMinNodes = 6;  // two groups of three
    CancelToken never;
    if (activation_.is_closed()) return create_commit_groups(never);
    if (!parts_.may_activate_groups) return {};
    const PlacementMembers nodes = parts_.placement_members();
    const std::size_t count = nodes.all.size();
    // The system group's standbys vote in a new commit group, which thus needs a larger quorum.
    const auto ready = std::ranges::count_if(nodes.all, [this](RaftNode node) {
        return node == parts_.source.self() || (has_registered(node) && parts_.is_connected(node));
    });
    if (2 * ready <= std::ssize(nodes.all)) return {};
    // In byzantine mode, groups are slower and can tolerate fewer faults than the whole cluster.
    if (count >= kMinNodes && !parts_.byzantine)
        return activate_commit_groups(fmt::format("{} nodes", count), never);
    if (rules_checked_for_.exchange(count) == count) return {};
    std::unique_lock after_pending_rules(changing_map_);
    GroupPlacement placement = TRY(read_group_placement(parts_.store, parts_.map));
    after_pending_rules.unlock();
    TRY(apply_committed_rules(parts_.store, placement.rules));
    for (const auto& [index, rule] : placement.rules)
        if (!placement.dropped.contains(index) && policy_needs_groups(rule.policy, count))
            return activate_commit_groups("table options", never);
    return {};
}

std::string LeaderTerm::take(RaftNode from, const ActivateGroupsRequest& request,
                             CancelToken& cancel) {
    if (request.count > kMaxCommitGroups) return failure(FieldReader::corrupt());
    Status status = activate_commit_groups(fmt::format("--commit-groups of node {}", from), cancel);
    if (status.ok())
        status = change_groups([&](GroupPlacement& placement) {
            placement.directory.min_groups =
                std::max(placement.directory.min_groups, request.count);
            return Status();
        });
    return status.ok() ? done() : failure(status.error());
}

}  // namespace aerolith
