// Serving snapshots to other nodes, and installing theirs.
#include "cluster/groups/part_transfer.h"
#include "cluster/groups/replica_groups.h"
#include "cluster/state/state_names.h"

namespace aerolith {

void ReplicaGroups::serve_state(RaftNode to, std::string_view request,
                                const SnapshotExports::Respond& respond) {
    if (!request.empty() && static_cast<std::uint8_t>(request[0]) == kPartsRequestTag)
        return serve_parts(
            store_,
            [this](std::uint64_t group, RaftIndex index, auto then) {
                find_entry(group, index, std::move(then));
            },
            request, respond);
    if (!request.empty() && static_cast<std::uint8_t>(request[0]) == kEntriesRequestTag) {
        const Result<RaftIndex> behind = ByteReader(request.substr(1)).get<RaftIndex>();
        if (!behind.ok()) return respond(behind.error().clone());
        return system_->committed_after(*behind, to, respond);
    }
    exports_.serve(
        request, [this, to](const MinAppliedIndexes& least) { return export_state(to, least); },
        respond);
}

void ReplicaGroups::find_entry(std::uint64_t group, RaftIndex index,
                               std::function<void(Result<RaftBytes>)> then) const {
    if (const auto replica = find(group)) return replica->entry(index, std::move(then));
    then(error(SqlState::kCannotConnectNow, "consensus group {} does not exist on this node",
               group));
}

/// Only the groups that apply rows are held, because the others write to one column family.
/// The store is flushed first:
/// the receiver erases its own data, so a crash here must not lose what it had. The placement is checked on this node,
/// which has applied more of the log.
Result<std::unique_ptr<SnapshotExport>> ReplicaGroups::export_state(
    RaftNode to, const MinAppliedIndexes& least) {
    TRY(check_applied(store_, least));
    TRY(store_.engine().flush());
    const std::unique_lock<std::mutex> held = system_->try_hold_briefly();
    if (!held)
        return Error(SqlState::kCannotConnectNow,
                     "cannot provide a snapshot: the source node is applying a large transaction");
    if (system_->is_suspended() || TRY(is_installing_snapshot(store_)))
        return Error(SqlState::kCannotConnectNow,
                     "cannot provide a snapshot: the source node is installing one itself");
    TRY(check_applied(store_, least));
    const auto applied = least.find(kSystemGroup);
    TRY(options_.may_lose_rows(to, applied == least.end() ? 0 : applied->second));
    std::vector<std::unique_lock<std::mutex>> held_groups;
    for (const auto& replica : all())
        if (options_.has_commit_groups && replica.get() != system_)
            held_groups.push_back(replica->hold());
    return std::make_unique<SnapshotExport>(store_);
}

SnapshotInstallerHost ReplicaGroups::installer_host() {
    SnapshotInstallerHost host;
    host.suspend = [this] {
        system_->suspend();  // from here on no group is created
        for (const auto& replica : all()) replica->suspend();
        if (options_.before_install) options_.before_install();
    };
    host.least = [this] { return min_state(); };
    host.sources = [this] { return sources(); };
    host.is_needed = [this] {
        std::lock_guard creating(create_mutex_);
        return without_state_ || system_->needs_state() ||
               (options_.has_commit_groups &&
                std::ranges::any_of(all(), &RaftReplica::needs_state));
    };
    host.ask_for_log = [this](RaftNode source) {
        parts_->ask_for_log(source, system_->applied_index());
    };
    host.go_on = [this] { return go_on(); };
    return host;
}

/// The snapshot must reach the start of the system group's log on disk. It must also be at least as new as the old
/// state, because the other groups continue from their logs and no longer have the parts that it consumed.
MinAppliedIndexes ReplicaGroups::min_state() {
    std::lock_guard creating(create_mutex_);
    RaftIndex least = 0;
    if (const auto log = logs_.find(kSystemGroup); log != logs_.end())
        least = log->second.persisted.first_index - 1;
    if (!without_state_) least = system_->min_state();
    const Result<RaftIndex> had = applied_before_install(store_);
    MinAppliedIndexes indexes;
    if (options_.has_commit_groups) {  // their logs continue from the snapshot too
        for (const auto& [group, log] : logs_) indexes[group] = log.persisted.first_index - 1;
        for (const auto& replica : all()) indexes[replica->group()] = replica->min_state();
    }
    indexes[kSystemGroup] = std::max(least, had.ok() ? *had : 0);
    return indexes;
}

/// Puts the leader first, because its state is certain to reach the start of its log.
std::vector<RaftNode> ReplicaGroups::sources() {
    std::vector<RaftNode> nodes = options_.others();
    std::erase(nodes, system_->self());
    bool knows_leader;
    {
        std::lock_guard creating(create_mutex_);
        knows_leader = !without_state_;
    }
    const RaftNode leader = knows_leader ? system_->status().leader : 0;
    if (leader == 0 || leader == system_->self()) return nodes;
    std::erase(nodes, leader);
    nodes.insert(nodes.begin(), leader);
    return nodes;
}

Status ReplicaGroups::go_on() {
    {
        std::lock_guard creating(create_mutex_);
        if (stopping_) return {};
        if (std::exchange(without_state_, false)) TRY(begin(*system_));
    }
    TRY(follow_stored_map());
    for (const auto& replica : all()) {
        if (replica->is_suspended()) replica->resume();
    }
    return {};
}

}  // namespace aerolith
