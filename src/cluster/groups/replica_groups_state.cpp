// Serving snapshots to other nodes, and installing theirs.
#include "cluster/commands/group_commit.h"
#include "cluster/groups/replica_groups.h"
#include "cluster/snapshots/confirmed_stream.h"
#include "cluster/snapshots/erased_indexes.h"
#include "cluster/snapshots/group_copy.h"
#include "cluster/snapshots/system_copy.h"
#include "cluster/state/state_names.h"

namespace aerolith {

bool ReplicaGroups::confirms_snapshots() const {
    const SigningOptions& signing = options_.replica.signing;
    return signing.replication.mode == ReplicationMode::kByzantine &&
           signing.guards.on(SigningGuards::kConfirmedSnapshots);
}

std::unique_ptr<SnapshotStream> ReplicaGroups::open_stream(std::uint64_t group) {
    if (!confirms_snapshots()) return std::make_unique<TrustingStream>(group, fetch_);
    return std::make_unique<ConfirmedStream>(
        group, ConfirmedStreamHost{store_, runtime_.clock, fetch_, system_->self(),
                                   snapshot_chunk_bytes(), report_});
}

Result<std::string> ReplicaGroups::serve_state(RaftNode from, std::string_view request) {
    ByteReader reader(request);
    const auto tag = TRY(reader.get<std::uint8_t>());
    const auto group = TRY(reader.get<std::uint64_t>());
    const auto replica = find(group);
    if (!replica) return no_rows_of_group(group);
    if (tag == kGroupPositionTag) return durable_group_position(*replica, store_);
    if (confirms_snapshots() && tag == TakeCheckpoint::kTag)
        return encode_fields(TRY(
            checkpoints_.serve(from, *replica, TRY(decode_fields<TakeCheckpoint>(reader.rest())))));
    if (confirms_snapshots() && tag == ReadCheckpoint::kTag)
        return checkpoints_.serve(from, *replica,
                                  TRY(decode_fields<ReadCheckpoint>(reader.rest())));
    if (confirms_snapshots() || tag != kGroupSnapshotTag) return FieldReader::corrupt();
    const std::string chunk =
        TRY(exports_.serve(reader.rest(), [&](const MinAppliedIndexes& least) {
            return group == kSystemGroup
                       ? export_state(least)
                       : export_group(*replica, all(), store_, least, snapshot_chunk_bytes());
        }));
    const Timestamp adopted = TRY(GroupOwnership::read(store_, group)).horizon;
    return ByteWriter().put(std::max(store_.horizon(), adopted).value).take() + chunk;
}

void ReplicaGroups::start_group_copies() {
    if (!group_services_.empty()) return;
    const GroupCopyHost host{store_,
                             runtime_.clock,
                             fetch_,
                             std::bind_front(&ReplicaGroups::open_stream, this),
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

void ReplicaGroups::start_system_copy() {
    constexpr std::chrono::milliseconds kRetry{100};
    const auto is_suspended = std::make_shared<bool>();
    const auto suspend = [this, is_suspended] {
        if (std::exchange(*is_suspended, true)) return;
        system_->suspend();  // from here on no group is created
        if (options_.before_install) options_.before_install();
    };
    // A replica for which the snapshot is too old requests another one.
    const auto resume = [this, is_suspended] {
        wants_system_snapshot_ = *is_suspended = false;
        if (const Status resumed = go_on(); !resumed.ok())
            options_.replica.on_fatal(resumed.error());
    };
    const auto copy = std::make_shared<SystemCopy>(
        store_, SystemCopyHost{suspend, [this] { return system_log_start(); }, resume});
    const auto installer =
        std::make_shared<SnapshotInstaller>(kSystemGroup, *copy, open_stream(kSystemGroup));
    const auto delay = [installer, kRetry] {
        return installer->is_running() ? kRetry / 20 : kRetry;
    };
    system_copy_ = runtime_.scheduler.start_service(
        {"system copy", {}, kRetry, delay}, [this, copy, installer, resume] {
            checkpoints_.expire();
            if (installer->is_running()) {
                const Result<bool> advanced = installer->step();
                return advanced.ok() && *advanced;
            }
            if (!wants_system_snapshot_) return false;
            std::unique_lock creating(create_mutex_);
            const bool is_needed = without_state_ || system_->needs_state();
            const RaftNode leader = without_state_ ? 0 : system_->status().leader;
            creating.unlock();
            std::vector<RaftNode> others = options_.others();
            std::erase(others, system_->self());
            if (is_needed)
                (void)installer->start(others, leader == system_->self() ? 0 : leader);
            else
                resume();  // the node has caught up from the log
            return false;
        });
}

RaftIndex ReplicaGroups::system_log_start() {
    std::lock_guard creating(create_mutex_);
    if (!without_state_) return system_->min_state();
    const auto log = logs_.find(kSystemGroup);
    return log == logs_.end() ? 0 : log->second.persisted.first_index - 1;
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
