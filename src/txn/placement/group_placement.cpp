#include "txn/placement/group_placement.h"

#include "cluster/placement/group_plan.h"
#include "cluster/shards/dropped_indexes.h"
#include "txn/gateway/commit_groups.h"
#include "txn/placement/committed_rules.h"
#include "txn/protocol/placement_change.h"

namespace aerolith {

// In the other order, an index that is purged between the two reads would seem to be in use.
Result<GroupPlacement> read_group_placement(MvccStore& store, const ShardMap& map) {
    GroupPlacement placement;
    const auto dropped = TRY(read_dropped_indexes(store));
    placement.rules = TRY(read_index_rules(store));
    for (const auto& [index, dropped_at] : dropped) placement.dropped.insert(index);
    placement.shards = *map.shards();
    placement.directory = TRY(GroupDirectory::read(store));
    return placement;
}

static std::set<RaftNode> nodes_receiving_log(const CommitGroupsHost& host, GroupId group) {
    std::set<RaftNode> nodes;
    if (const std::shared_ptr<RaftReplica> replica = host.find(group))
        for (const RaftMember& member : replica->status().configuration)
            if (member.role != RaftRole::kSpare) nodes.insert(member.id);
    return nodes;
}

Result<bool> has_only_allowed_members(const CommitGroupsHost& host, GroupId group) {
    const GroupDirectory directory = TRY(GroupDirectory::read(host.store));
    const GroupSpec* spec = directory.find(group);
    if (!spec || spec->policy.labels.empty()) return spec != nullptr;
    std::set<RaftNode> nodes = nodes_receiving_log(host, group);
    nodes.erase(spec->witness);
    const LabelsOfNodes labels = TRY(read_labels(host.store));
    return !nodes.empty() && nodes_for_policy(spec->policy, nodes, labels) == nodes;
}

/// Waits until groups of the policy own all of `spans`. Returns false after the deadline.
static Result<bool> await_policy(CommitGroups& groups, const std::vector<KeySpan>& spans,
                                 const ReplicaPolicy& policy, Deadline deadline,
                                 CancelToken& cancel) {
    for (;;) {
        const GroupDirectory directory = TRY(GroupDirectory::read(groups.host().store));
        bool have_arrived = true;
        for (const KeySpan& span : spans)
            for (const GroupRoutes::Piece& piece : groups.routes().pieces(span))
                have_arrived = have_arrived && directory.accepts(piece.group, policy);
        if (have_arrived) return true;
        if (deadline.passed() || groups.host().system.stopped()) return false;
        (void)pause_for(kGroupWaitSlice / 10, &cancel);
        TRY(cancel.check());
        (void)groups.routes().refresh(cancel);
    }
}

/// Returns the nodes that receive each group's log and have its rows. A silent node counts unless it is the witness.
static std::map<GroupId, std::set<RaftNode>> find_group_copies(CommitGroups& groups,
                                                               const GroupDirectory& directory) {
    std::vector<RaftNode> nodes = groups.host().members();
    std::erase_if(nodes, [&](RaftNode node) {
        return node != groups.host().system.self() && !groups.host().network.connected(node);
    });
    std::vector<PeerNetwork::Request> requests;
    for (const RaftNode node : nodes)
        requests.push_back({node, encode_fields(GroupMessage::kListCopies, kSystemGroup)});
    CancelToken never;
    const auto replies = groups.client().call_nodes(std::move(requests), never);
    std::map<RaftNode, std::set<GroupId>> reported;
    for (std::size_t i = 0; i < nodes.size(); ++i)
        if (auto ids = decode_fields<std::set<GroupId>>(replies[i].ok() ? *replies[i] : "");
            ids.ok())
            reported[nodes[i]] = std::move(*ids);
    std::map<GroupId, std::set<RaftNode>> copies;
    for (GroupId group = kFirstCommitGroup; directory.find(group); ++group) {
        const GroupSpec& spec = *directory.find(group);
        for (const RaftNode node :
             spec.is_down ? spec.voters : nodes_receiving_log(groups.host(), group))
            if (reported.contains(node) ? reported[node].contains(group) : node != spec.witness)
                copies[group].insert(node);
    }
    return copies;
}

/// Gives the witnesses of new groups time to give up their copies, so that they never store the rows of `spans`.
static Status await_witnesses(CommitGroups& groups, const std::vector<KeySpan>& spans,
                              CancelToken& cancel) {
    const GroupDirectory directory = TRY(GroupDirectory::read(groups.host().store));
    std::map<GroupId, RaftNode> witnesses;
    for (const KeySpan& span : spans)
        for (const GroupRoutes::Piece& piece : groups.routes().pieces(span))
            if (const GroupSpec* spec = directory.find(piece.group); spec && spec->witness != 0)
                witnesses[piece.group] = spec->witness;
    const Deadline deadline = Deadline::after(groups.host().system.timeouts().answer);
    while (!witnesses.empty() && !deadline.passed()) {
        auto copies = find_group_copies(groups, directory);
        std::erase_if(witnesses,
                      [&](const auto& each) { return !copies[each.first].contains(each.second); });
        if (!witnesses.empty()) (void)pause_for(kGroupWaitSlice / 5, &cancel);
        TRY(cancel.check());
    }
    return {};
}

Status assign_and_await(CommitGroups& groups, const PlacementChange& order,
                        const std::function<Status()>& send, CancelToken& cancel) {
    const CommitGroupsHost& host = groups.host();
    std::vector<KeySpan> created;
    std::vector<ShardStart> starts;
    std::set<GroupId> owners;
    for (const auto& [start, end] : order.spans) {
        const std::string name = state_names::index_rule(load_big<std::uint32_t>(start.data()));
        if (std::string rule; !TRY(host.store.get_state(name, rule)))
            created.push_back({std::string(start), std::string(end)});
        starts.push_back({ShardStart::Group::kSame, start, {}});
        owners.insert(host.map.shard_of(start).group);
    }
    TRY(send());
    const ReplicaPolicy policy{order.replicas, std::string(order.labels)};
    if (policy == ReplicaPolicy())
        return owners.size() > 1 ? groups.await_moves(starts, cancel) : Status();
    // A new group holds an election, and a reused one removes the other nodes one at a time.
    const Deadline deadline = Deadline::after(3 * host.system.timeouts().next_leader);
    if (TRY(await_policy(groups, created, policy, deadline, cancel))) {
        TRY(await_witnesses(groups, created, cancel));
        return groups.await_moves(starts, cancel);
    }
    return Error(SqlState::kCannotConnectNow,
                 "could not place the table: its commit group is not ready")
        .hint("Check the labels and states of the nodes in aerolith.nodes, and retry.");
}

Result<std::vector<SliceReplicas>> list_slice_replicas(CommitGroups& groups) {
    const CommitGroupsHost& host = groups.host();
    GroupPlacement placement = TRY(read_group_placement(host.store, host.map));
    TRY(apply_committed_rules(host.store, placement.rules));
    const GroupDirectory& directory = placement.directory;
    const ShardAssignment assignment(placement);
    auto copies = find_group_copies(groups, directory);
    std::vector<SliceReplicas> ranges;
    for (const ShardAssignment::Slice& slice : assignment.slices()) {
        const ReplicaPolicy& policy = slice.rule.policy;
        const GroupSpec* spec = directory.find(slice.group);
        if (!spec) continue;
        std::vector<GroupRoutes::Piece> pieces = groups.routes().pieces(slice.keys);
        // A node that has restarted cannot ask a group that is down for its keys.
        if (spec->is_down) pieces = {{slice.group, slice.keys}};
        const auto is_placed = [&](const GroupRoutes::Piece& piece) {
            return directory.find(piece.group) &&
                   directory.find(piece.group)->policy != ReplicaPolicy();
        };
        if (policy == ReplicaPolicy() && spec->members.empty() &&
            std::ranges::none_of(pieces, is_placed))
            continue;
        std::set<RaftNode> wanted;
        if (spec->policy == policy)
            wanted = spec->members.empty() ? copies[slice.group] : spec->members;
        std::map<RaftNode, std::size_t> pieces_of;
        for (const RaftNode node : wanted) pieces_of[node] = 0;
        for (const GroupRoutes::Piece& piece : pieces)
            for (const RaftNode node : copies[piece.group]) ++pieces_of[node];
        NodeLabels labels = TRY(parse_labels(policy.labels));
        const auto replicas =
            policy.is_reference() ? static_cast<std::uint32_t>(wanted.size()) : policy.replicas;
        ranges.push_back({slice.keys, replicas, {}, std::move(labels), slice.rule != IndexRule()});
        for (const auto& [node, count] : pieces_of) {
            const char* state = count < pieces.size() ? "backfilling" : "complete";
            ranges.back().holders.push_back({node, wanted.contains(node) ? state : "leaving"});
        }
    }
    return ranges;
}

}  // namespace aerolith
