// Serving snapshots to other nodes, and installing theirs.
#include "cluster/commands/group_commit.h"
#include "cluster/groups/replica_groups.h"
#include "cluster/snapshots/erased_indexes.h"
#include "cluster/snapshots/group_copy.h"
#include "cluster/state/state_names.h"

namespace aerolith {

void ReplicaGroups::serve_state(std::string_view request, const SnapshotExports::Respond& respond) {
    if (request.starts_with(static_cast<char>(kGroupSnapshotTag)) ||
        request.starts_with(static_cast<char>(kGroupPositionTag)))
        return serve_group(request, respond);
    exports_.serve(
        request, [this](const MinAppliedIndexes& least) { return export_state(least); }, respond);
}

void ReplicaGroups::serve_group(std::string_view request, const SnapshotExports::Respond& respond) {
    ByteReader reader(request.substr(1));
    Result<std::uint64_t> group = reader.get<std::uint64_t>();
    if (!group.ok()) return respond(group.take_error());
    const auto replica = find(*group);
    if (!replica) return respond(no_rows_of_group(*group));
    if (static_cast<std::uint8_t>(request[0]) == kGroupPositionTag)
        return respond(durable_group_position(*replica, store_));
    // Simulations retain little log, and so get snapshots of several chunks.
    const std::size_t chunk_bytes = 4 * kept_bytes_;
    exports_.serve(
        reader.rest(),
        [&](const MinAppliedIndexes& least) {
            return export_group(*replica, all(), store_, least, chunk_bytes);
        },
        [&](Result<std::string> chunk) {
            Result<GroupOwnership> keys = GroupOwnership::read(store_, *group);
            if (!keys.ok()) return respond(keys.take_error());
            const Timestamp horizon = std::max(store_.horizon(), keys->horizon);
            if (chunk.ok()) chunk->insert(0, ByteWriter().put(horizon.value).take());
            respond(std::move(chunk));
        });
}

void ReplicaGroups::start_group_copies() {
    if (!group_services_.empty()) return;
    const GroupCopyHost host{store_,
                             runtime_.clock,
                             fetch_,
                             options_.others,
                             [this] { return all(); },
                             nanos(3 * options_.replica.raft.election_timeout),
                             report_};
    const auto copies = std::make_shared<std::map<std::uint64_t, GroupCopy>>();
    const auto delay = [copies] {
        const bool are_idle =
            std::ranges::all_of(*copies, [](const auto& each) { return each.second.is_idle(); });
        return std::chrono::milliseconds(are_idle ? 200 : 20);
    };
    group_services_.push_back(runtime_.scheduler.start_service(
        {"group copies", {}, std::chrono::milliseconds(20), delay}, [this, host, copies] {
            bool has_more = false;
            for (const auto& replica : all()) {
                if (replica.get() == system_) continue;
                // A group's leader needs the system group for timestamps.
                if (system_->is_suspended() && replica->holds_lease(replica->leadership().term))
                    replica->transfer_leadership(0, [](RaftOutcome) {});
                has_more |=
                    copies->try_emplace(replica->group(), host, replica).first->second.step();
            }
            for (auto each = copies->begin(); each != copies->end();) {
                const bool is_gone =
                    each->second.is_deleted() && close(each->first, each->second).ok();
                each = is_gone ? copies->erase(each) : std::next(each);
            }
            return has_more;
        }));
    group_services_.push_back(
        runtime_.scheduler.start_service({"index sweep", {}, std::chrono::seconds(30)}, [this] {
            (void)sweep_erased_indexes(store_);  // the next round retries
            return false;
        }));
}

/// Only the system group is held, because the snapshot has no rows of other groups. The store is flushed first:
/// the receiver erases its own data, so a crash here must not lose what it had.
Result<std::unique_ptr<SnapshotExport>> ReplicaGroups::export_state(
    const MinAppliedIndexes& least) {
    TRY(check_applied(store_, least));
    TRY(store_.engine().flush());
    std::unique_lock<std::mutex> held = system_->try_hold_briefly();
    if (!held)
        return Error(SqlState::kCannotConnectNow,
                     "cannot provide a snapshot: the source node is applying a large transaction");
    if (system_->is_suspended() || TRY(is_installing_snapshot(store_)))
        return Error(SqlState::kCannotConnectNow,
                     "cannot provide a snapshot: the source node is installing one itself");
    TRY(check_applied(store_, least));
    const bool has_commit_groups = TRY(stored_commit_groups(store_)) > 0;
    auto snapshot = TRY(export_system_snapshot(store_, has_commit_groups));
    held.unlock();
    // A new node will need snapshots of the commit groups that reach their positions in this one.
    if (has_commit_groups) TRY(store_.engine().flush());
    return snapshot;
}

SnapshotInstallerHost ReplicaGroups::installer_host() {
    SnapshotInstallerHost host;
    host.suspend = [this] {
        system_->suspend();  // from here on no group is created
        if (options_.before_install) options_.before_install();
    };
    host.least = [this] { return min_state(); };
    host.sources = [this] { return sources(); };
    host.is_needed = [this] {
        std::lock_guard creating(create_mutex_);
        return without_state_ || system_->needs_state();
    };
    host.go_on = [this] { return go_on(); };
    return host;
}

/// The snapshot must reach the start of the system group's log on disk. It must also be at least as new as the old
/// state, whose commits this node may have shown to clients.
MinAppliedIndexes ReplicaGroups::min_state() {
    std::lock_guard creating(create_mutex_);
    RaftIndex least = 0;
    if (const auto log = logs_.find(kSystemGroup); log != logs_.end())
        least = log->second.persisted.first_index - 1;
    if (!without_state_) least = system_->min_state();
    const Result<RaftIndex> had = applied_before_install(store_);
    return {{kSystemGroup, std::max(least, had.ok() ? *had : 0)}};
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
        // The snapshot can include new commit groups, which must be known before its commits are visible.
        TRY(refresh_map());
        if (std::exchange(without_state_, false)) TRY(begin(*system_));
    }
    TRY(follow_stored_map());
    if (system_->is_suspended()) system_->resume();
    return {};
}

}  // namespace aerolith
