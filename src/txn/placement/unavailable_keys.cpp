#include "txn/placement/unavailable_keys.h"

#include "cluster/snapshots/group_snapshot_source.h"
#include "txn/gateway/commit_groups.h"
#include "txn/local_rows/execute_row_read.h"
#include "txn/placement/group_health.h"

namespace aerolith {

namespace {

/// The request is an optional RowReadRequest. Without one, the answer has `applied` and `owned`.
struct ReplicaReadAnswer {
    RaftIndex applied = 0;
    SpanSet owned;
    RowReadResponse rows;
    void fields(auto& archive) { archive(applied, owned, rows); }
};

Result<ReplicaReadAnswer> read_replica(CommitGroups& groups, RaftNode node, GroupId group,
                                       const std::optional<RowReadRequest>& read,
                                       CancelToken& cancel) {
    auto replies = groups.client().call_nodes(
        {{node, encode_fields(GroupMessage::kReadReplica, group, read)}}, cancel);
    return decode_fields<ReplicaReadAnswer>(TRY(std::move(replies.front())));
}

}  // namespace

Result<std::string> serve_replica_read(const CommitGroupsHost& host, GroupId group,
                                       std::string_view body) {
    const auto read = TRY(decode_fields<std::optional<RowReadRequest>>(body));
    const std::shared_ptr<RaftReplica> replica = host.find(group);
    const std::uint64_t rewrites = host.store.rewrites();
    ReplicaReadAnswer answer;
    if (read && !reads_within(*read, TRY(GroupOwnership::read(host.store, group)).owned))
        return no_rows_of_group(group);
    if (read) answer.rows = TRY(read_group_rows(host.store, *read));
    const GroupOwnership ownership = TRY(GroupOwnership::read(host.store, group));
    if (!replica || !replica->has_rows() || host.store.rewrites() != rewrites ||
        (read && !reads_within(*read, ownership.owned)))
        return no_rows_of_group(group);
    if (read) TRY(check_group_horizon(host.store, ownership, *read));
    if (!read) answer = {replica->applied_index(), ownership.owned, {}};
    return encode_fields(answer);
}

void UnavailableKeys::find_survivor(GroupId group, const std::set<RaftNode>& voters,
                                    CancelToken& cancel) {
    Survivor best{group, 0, {}};
    RaftIndex applied = 0;
    for (const RaftNode node : voters) {
        Result<ReplicaReadAnswer> answer = read_replica(*groups_, node, group, {}, cancel);
        if (!answer.ok() || answer->applied <= applied) continue;
        applied = answer->applied;
        best = {group, node, std::move(answer->owned)};
    }
    for (const Survivor& other : survivors_) best.keys.remove(other.keys);
    if (!best.keys.empty()) survivors_.push_back(std::move(best));
}

// Keys that no running group owns can also be moving between two of them, so it takes a sign that they are elsewhere.
Result<UnavailableKeys> UnavailableKeys::find(CommitGroups* groups, CancelToken& cancel) {
    UnavailableKeys found;
    if (!groups) return found;
    found.groups_ = groups;
    const CommitGroupsHost& host = groups->host();
    GroupDirectory directory = TRY(GroupDirectory::read(host.store));
    const std::vector<RaftNode> members = host.members();
    observe_groups(directory, host, {members.begin(), members.end()});
    if (std::ranges::none_of(directory.groups,
                             [](const GroupSpec& spec) { return spec.is_down && !spec.is_vacant; }))
        return found;

    std::map<GroupId, ListOwnedKeys> requests;
    for (const GroupId group : host.layout.groups()) {
        if (!directory.is_down(group))
            requests[group] = {};
        else if (!host.byzantine)  // one member's rows could be forged
            found.find_survivor(group, directory.find(group)->voters, cancel);
    }
    const auto owned = TRY(groups->client().ask_all(std::move(requests), cancel));
    for (const auto& [group, keys] : owned) groups->routes().learn(keys, group);
    const auto shards = host.map.shards();
    for (const Shard& shard : *shards)
        if (directory.is_down(shard.group)) found.keys_.add(rows_of(shard));
    for (const GroupRoutes::Piece& piece : groups->routes().pieces(data_keys()))
        if (directory.is_down(piece.group)) found.keys_.add(piece.span);
    for (const Survivor& survivor : found.survivors_) found.keys_.add_all(survivor.keys);
    for (const auto& [group, keys] : owned) found.keys_.remove(keys);
    return found;
}

SpanSet UnavailableKeys::keys_without_survivor() const {
    SpanSet keys = keys_;
    for (const Survivor& survivor : survivors_) keys.remove(survivor.keys);
    return keys;
}

Result<bool> UnavailableKeys::scan_survivors(const KeySpan& span, Timestamp snapshot,
                                             const RowVisitor& each, CancelToken& cancel) const {
    constexpr std::uint32_t kRowsPerPage = 2048;
    for (KeySpan rest = span;;) {
        const Survivor* source = nullptr;
        RowReadRequest scan{RowReadKind::kScan, snapshot, {}, {}, false, kRowsPerPage};
        for (const Survivor& survivor : survivors_) {
            const std::optional<KeySpan> keys = survivor.keys.first_within(rest);
            if (!keys || (source && scan.span.start < keys->start)) continue;
            source = &survivor;
            scan.span = *keys;
        }
        if (!source) return true;
        TRY(cancel.check());
        const RowReadResponse page =
            TRY(read_replica(*groups_, source->node, source->group, scan, cancel)).rows;
        for (const RowReadEntry& line : page.lines)
            if (!TRY(each(line.key, line.row))) return false;
        rest.start =
            page.more && !page.lines.empty() ? page.lines.back().key + '\0' : scan.span.end;
    }
}

}  // namespace aerolith
