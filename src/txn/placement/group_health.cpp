#include "txn/placement/group_health.h"

#include "cluster/commands/set_group_repairs.h"
#include "cluster/raft/raft_configuration.h"
#include "cluster/shards/dropped_indexes.h"
#include "cluster/shards/ownership_repair.h"
#include "cluster/state/handover_proof.h"
#include "txn/gateway/commit_groups.h"
#include "txn/gateway/key_owners.h"

namespace aerolith {

static bool has_majority_among(const std::set<RaftNode>& voters, const std::set<RaftNode>& nodes) {
    return 2 * std::ranges::count_if(voters, [&](RaftNode node) { return nodes.contains(node); }) >
           std::ssize(voters);
}

std::set<GroupId> groups_with_local_rows(const CommitGroupsHost& host) {
    std::set<GroupId> groups;
    for (const GroupId group : host.layout.groups())
        if (const auto replica = host.find(group); replica && replica->has_rows())
            groups.insert(group);
    return groups;
}

Result<std::vector<KeySpan>> spans_with_changes(MvccStore& store, const KeySpan& keys,
                                                Timestamp since) {
    const GroupDirectory directory = TRY(GroupDirectory::read(store));
    if (std::ranges::none_of(directory.groups, &GroupSpec::is_down)) return std::vector{keys};
    std::vector<KeySpan> spans;
    SpanSet live;
    live.add(keys);
    const auto dropped = TRY(read_dropped_indexes(store));
    for (const auto& [index, dropped_at] : dropped) {
        if (dropped_at > since && live.covers(keys_of_index(index)))
            spans.push_back(keys_of_index(index));
        live.remove(keys_of_index(index));
    }
    live.remove(TRY(read_purged_keys(store)));
    spans.insert(spans.end(), live.begin(), live.end());
    std::ranges::sort(spans, {}, &KeySpan::start);
    return spans;
}

void observe_groups(GroupDirectory& directory, const CommitGroupsHost& host,
                    const std::set<RaftNode>& nodes) {
    std::set<RaftNode> reachable{host.system.self()};
    for (const RaftNode node : host.members())
        if (host.network.connected(node)) reachable.insert(node);
    for (GroupId group = kFirstCommitGroup; directory.find(group); ++group) {
        GroupSpec& spec = directory.groups[group - kFirstCommitGroup];
        const auto replica = host.find(group);
        // In a small cluster, a group on all nodes is available whenever the system group is.
        const bool is_like_system =
            spec.members.empty() && spec.voters.empty() && !spec.policy.is_reference();
        if (!replica || spec.has_ended() || is_like_system) continue;
        const RaftStatus status = replica->status();
        const std::set<RaftNode> seen = voters_of(status.configuration);
        // Without a leader, a former member knows only the configuration at which it left.
        const bool is_recent = status.leader != 0 || seen.contains(host.system.self());
        // A group can change its voters and lose their majority between two observations.
        const bool has_failed_since = is_recent && has_majority_among(spec.voters, reachable) &&
                                      !has_majority_among(seen, reachable);
        if (spec.voters.empty() || reachable.contains(status.leader) || has_failed_since)
            spec.voters = seen;
        if (spec.voters.empty()) continue;
        const bool was_removed = spec.voters.size() == 1 && !nodes.contains(*spec.voters.begin());
        if (was_removed && group != kFirstCommitGroup) spec.state = GroupSpec::State::kDraining;
        const bool is_down = was_removed || !has_majority_among(spec.voters, reachable);
        if (std::exchange(spec.is_down, is_down) != is_down) spec.is_vacant = false;
    }
}

Result<std::set<GroupId>> find_down_groups(const CommitGroupsHost& host) {
    GroupDirectory directory = TRY(GroupDirectory::read(host.store));
    const std::vector<RaftNode> members = host.members();
    observe_groups(directory, host, {members.begin(), members.end()});
    std::set<GroupId> down;
    for (GroupId group = kFirstCommitGroup; directory.find(group); ++group)
        if (directory.is_down(group) || directory.has_ended(group)) down.insert(group);
    return down;
}

// Tables from before `cluster init` have no rules, and those that are being created no catalog rows.
Result<SpanSet> read_unused_keys(const CommitGroupsHost& host, const GroupPlacement& placement) {
    SpanSet unused = TRY(read_purged_keys(host.store));
    if (host.byzantine || !host.catalog.used_indexes) return unused;
    std::set<std::uint32_t> used = TRY(host.catalog.used_indexes(host.store));
    used.insert(placement.dropped.begin(), placement.dropped.end());
    for (const auto& [index, rule] : placement.rules) used.insert(index);
    SpanSet gaps;
    gaps.add(data_keys());
    for (const std::uint32_t index : used) gaps.remove(keys_of_index(index));
    unused.add_all(gaps);
    return unused;
}

bool has_keys_in_use(const GroupPlacement& placement, GroupId group, const SpanSet& unused) {
    const ShardAssignment assignment(placement);
    return std::ranges::any_of(assignment.slices(), [&](const ShardAssignment::Slice& slice) {
        return slice.group == group && !unused.covers(slice.keys);
    });
}

// The timestamp exceeds the number of every earlier handover of the lost group.
static void adopt_purged_keys(CommitGroups& groups, GroupId lost, const KeySpan& keys,
                              CancelToken& cancel) {
    std::map<GroupId, AdoptKeys> requests;
    AdoptKeys& request = requests[kFirstCommitGroup];
    request.from = lost;
    request.clock.raise(lost, groups.host().system.visible().value);
    request.rows.keys.add(keys);
    request.digest = digest_of_versions({});
    (void)groups.client().call_all(requests, cancel);  // the next survey retries
}

/// Gives the first commit group the keys of lost groups. They can get rows later, and so must never have two
/// owners. Dropped indexes wait for their purge, or UNDROP would find them empty.
static Status adopt_orphaned_keys(CommitGroups& groups, const GroupPlacement& placement,
                                  CancelToken& cancel) {
    for (;;) {
        const std::uint64_t handovers = groups.host().system.visible().value;
        const auto states = TRY(collect_ownership(groups, placement.directory, cancel));
        SpanSet orphaned = unowned_keys(states);
        for (const std::uint32_t index : placement.dropped) orphaned.remove(keys_of_index(index));
        if (orphaned.empty()) return {};
        const GroupOwnership& first = states.at(kFirstCommitGroup);
        CorrectOwnership request{{first}, {first}, *orphaned.begin(), {}};
        request.next.state.owned.add(request.adopted);
        for (GroupId group = kFirstCommitGroup; placement.directory.find(group); ++group)
            if (placement.directory.is_lost(group))
                request.next.state.clock.raise(group, handovers);
        auto answers =
            groups.client().call_all<CorrectOwnership>({{kFirstCommitGroup, request}}, cancel);
        if (!TRY(std::move(answers.at(kFirstCommitGroup)))) return {};
    }
}

Result<GroupDirectory> survey_groups(CommitGroups& groups, const GroupPlacement& placement,
                                     const std::set<RaftNode>& nodes, CancelToken& cancel) {
    using State = GroupSpec::State;
    GroupDirectory directory = placement.directory;
    const bool any_is_down = std::ranges::any_of(directory.groups, &GroupSpec::is_down);
    std::map<GroupId, ListOwnedKeys> requests;
    for (GroupId group = kFirstCommitGroup; directory.find(group); ++group)
        if (!directory.is_down(group) && !directory.has_ended(group) &&
            (any_is_down || directory.find(group)->state == State::kDraining))
            requests[group] = {};
    if (requests.empty()) return directory;

    const SpanSet purged = TRY(read_purged_keys(groups.host().store));
    SpanSet dropped = purged, unclaimed;
    for (const std::uint32_t index : placement.dropped) dropped.add(keys_of_index(index));
    const auto are_dropped = [&](const SpanSet& keys) {
        return std::ranges::all_of(keys, [&](const KeySpan& span) { return dropped.covers(span); });
    };
    unclaimed.add(data_keys());
    std::size_t settled = 0;  // groups that have answered or have ended
    for (const auto& [group, owned] : groups.client().call_all(requests, cancel)) {
        if (!owned.ok()) continue;
        ++settled;
        unclaimed.remove(*owned);
        GroupSpec& spec = directory.groups[group - kFirstCommitGroup];
        if (spec.state != State::kDraining) continue;
        spec.is_vacant = are_dropped(*owned);
        if (owned->empty()) spec.state = State::kIdle;
    }
    if (!any_is_down) return directory;

    // The directory shows the old voters of these groups until their survivors are seen to lead.
    std::set<GroupId> reviving;
    for (const GroupRepair& repair : TRY(read_group_repairs(groups.host().store)))
        if (nodes.contains(repair.survivor) &&
            std::ranges::any_of(directory.find(repair.group)->voters,
                                [&](RaftNode node) { return repair.lost.contains(node); }))
            reviving.insert(repair.group);
    GroupId lost = 0;
    SpanSet unused = purged;
    if (!unclaimed.empty()) unused = TRY(read_unused_keys(groups.host(), placement));
    dropped.add_all(unused);
    for (GroupId group = kFirstCommitGroup + 1; directory.find(group); ++group) {
        GroupSpec& spec = directory.groups[group - kFirstCommitGroup];
        if (spec.has_ended()) {
            if (spec.state == State::kLost) lost = group;
            ++settled;
        } else if (spec.is_down) {
            spec.is_vacant = are_dropped(unclaimed) && !has_keys_in_use(placement, group, unused);
            if (spec.is_vacant && !has_majority_among(spec.voters, nodes) &&
                !reviving.contains(group)) {
                spec.state = State::kLost;
                spec.lost_at = groups.host().system.visible();
            }
        }
    }
    if (lost == 0 || settled < directory.groups.size() || unclaimed.empty()) return directory;
    if (!groups.host().byzantine) {
        (void)adopt_orphaned_keys(groups, placement, cancel);  // the next survey retries
        return directory;
    }
    for (const KeySpan& span : unclaimed)
        if (const auto keys = purged.first_within(span))
            adopt_purged_keys(groups, lost, *keys, cancel);
    return directory;
}

}  // namespace aerolith
