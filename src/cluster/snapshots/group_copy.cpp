#include "cluster/snapshots/group_copy.h"

#include "cluster/shards/group_directory.h"
#include "cluster/shards/shard_map.h"
#include "cluster/state/state_names.h"
#include "storage/encoding/fields.h"
#include "storage/mvcc/change_tracker.h"
#include "storage/mvcc/garbage_collector.h"

namespace aerolith {

static void erase_row_versions(StoreBatch& batch, const SpanSet& keys) {
    for (const KeySpan& span : keys)
        for (const Family family : {Family::kRows, Family::kHistory})
            batch.erase_range(family, span.start, span.end);
}

// A suspended replica may have the rows of an interrupted installation.
GroupCopy::GroupCopy(GroupCopyHost host, std::shared_ptr<RaftReplica> replica)
    : host_(std::move(host)),
      replica_(std::move(replica)),
      group_(replica_->group()),
      must_erase_(replica_->is_suspended()),
      idle_index_(replica_->applied_index()) {}

bool GroupCopy::step() {
    constexpr std::int64_t kRetryNanos = 100'000'000;
    if (host_.clock.monotonic_nanos() < retry_at_) return false;
    const Result<bool> more = advance();
    if (more.ok()) return *more;
    const SqlState state = more.error().state();
    if (state != SqlState::kCannotConnectNow && std::exchange(reported_, state) != state)
        host_.report(Severity::kWarning,
                     fmt::format("could not update the local copy of commit group {}: {}", group_,
                                 more.error().message()));
    idle_since_ = host_.clock.monotonic_nanos();
    retry_at_ = idle_since_ + kRetryNanos;
    return false;
}

Result<bool> GroupCopy::advance() {
    if (must_erase_) TRY(erase());
    if (installer_.is_running() || *is_resuming_) {
        idle_since_ = host_.clock.monotonic_nanos();
        return *is_resuming_ ? false : installer_.step();
    }
    if (position_) {
        if (!position_->get()) return false;
        const StateResponse position = *std::exchange(position_, std::nullopt);
        if (!position.get()->ok()) return position.get()->error().clone();
        TRY(take_position(**position.get()));
        return true;
    }
    if (TRY(change_witness_role())) return true;
    if (is_deleted_) return false;
    if (const RaftNode leader = replica_->status().leader; replica_->needs_state())
        TRY(installer_.start(host_.others(), leader == replica_->self() ? 0 : leader));
    else if (replica_->has_rows() && TRY(lacks_cloned_rows(host_.store, group_)))
        find_complete_copy();
    else
        watch_membership();
    return false;
}

// An interrupted installation may have advanced the handover clock, which must not go back.
Result<RaftIndex> GroupCopy::min_index() {
    const RaftIndex clock = TRY(GroupOwnership::read(host_.store, group_)).clock.index;
    return std::max({replica_->min_state(), replica_->applied_index(), clock});
}

Result<bool> GroupCopy::begin_install(const SnapshotChunk& first, Timestamp horizon) {
    if (first.entries.empty()) return no_rows_of_group(group_);
    applied_ = first.entries.front().value;
    if (!replica_->needs_state() ||
        !replica_->suspend_unless_past(TRY(decode_applied(applied_)).index))
        return false;
    horizon_ = horizon;
    keys_record_ = clock_record_ = "";
    claimed_.reset();
    TRY(erase());
    return true;
}

// The other groups run between chunks, and can adopt keys of the snapshot.
Status GroupCopy::write_chunk(const SnapshotChunk& chunk) {
    const auto batch = host_.store.engine().new_batch();
    auto entry = chunk.entries.begin();
    for (; entry != chunk.entries.end() && entry->family == Family::kState; ++entry) {
        if (entry->key == state_names::group_record(group_, GroupOwnership::kRecord))
            keys_record_ = entry->value;
        else if (entry->key == state_names::group_record(group_, HandoverClock::kRecord))
            clock_record_ = entry->value;
        else if (entry->key != state_names::applied(group_))
            batch->put(Family::kState, entry->key, entry->value);
    }
    const auto held = hold_commit_groups(host_.replicas());
    if (entry != chunk.entries.end() || chunk.is_last) {
        if (!claimed_) TRY(claim_keys(*batch));
        const SpanSet moved = TRY(keys_of_later_owners(host_.store, group_, *claimed_));
        for (; entry != chunk.entries.end(); ++entry)
            if (!moved.contains(entry->key)) batch->put(entry->family, entry->key, entry->value);
    }
    return host_.store.engine().write(*batch);
}

Status GroupCopy::claim_keys(StoreBatch& batch) {
    claimed_ = TRY(GroupOwnership::decode(group_, keys_record_, clock_record_));
    SpanSet keys = claimed_->held();
    keys.remove(TRY(keys_of_later_owners(host_.store, group_, *claimed_)));
    erase_row_versions(batch, keys);
    const auto replace = [&](std::string_view record, std::string_view value) {
        const std::string name = state_names::group_record(group_, record);
        if (value.empty()) return batch.erase(Family::kState, name);
        batch.put(Family::kState, name, value);
    };
    replace(GroupOwnership::kRecord, keys_record_);
    replace(HandoverClock::kRecord, clock_record_);
    batch.put(Family::kState, state_names::group_snapshot_horizon(group_),
              ByteWriter().put(horizon_.value).take());
    return {};
}

// The flush must precede resume(), which can truncate the log up to the snapshot.
Status GroupCopy::finish_install(RaftNode source) {
    host_.store.watch().note_missed(TRY(decode_applied(applied_)).commit);
    const auto batch = host_.store.engine().new_batch();
    batch->put(Family::kState, state_names::applied(group_), applied_);
    batch->erase(Family::kState, state_names::incomplete_group(group_));
    TRY(host_.store.engine().write(*batch));
    TRY(host_.store.engine().flush());
    host_.report(Severity::kLog, fmt::format("installed a snapshot of commit group {} from node {}",
                                             group_, source));
    resume();
    return {};
}

void GroupCopy::resume() {
    *is_resuming_ = true;
    replica_->resume([is_resuming = is_resuming_] { *is_resuming = false; });
}

Result<bool> GroupCopy::change_witness_role() {
    constexpr std::int64_t kIntervalNanos = 200'000'000;
    const std::int64_t now = host_.clock.monotonic_nanos();
    if (now < check_role_at_ && !replica_->needs_state()) return false;
    // Most groups of a large cluster are of no concern to this node until their leaders contact it.
    const bool is_outside = replica_->is_dormant() && replica_->is_suspended();
    check_role_at_ = now + (is_outside ? 10 : 1) * kIntervalNanos;
    const GroupDirectory directory = TRY(GroupDirectory::read(host_.store));
    const GroupSpec* spec = directory.find(group_);
    is_deleted_ = spec && spec->state == GroupSpec::State::kDeleted;
    if (!spec || is_deleted_) return false;
    witness_ = spec->witness;
    const RaftNode self = replica_->self();
    is_planned_ = spec->members.empty() || spec->members.contains(self);
    if (replica_->is_suspended()) {
        if (witness_ != self || std::exchange(has_tried_witness_, true)) return false;
        TRY(erase());
        const auto batch = host_.store.engine().new_batch();
        batch->put(Family::kState, state_names::group_record(group_, RaftReplica::kWitnessRecord),
                   {});
        batch->erase(Family::kState, state_names::incomplete_group(group_));
        TRY(host_.store.engine().write(*batch));
        resume();
        return true;
    }
    has_tried_witness_ = false;
    // A suspended replica does not campaign, so the witness waits for a leader. A former witness stays until it is needed.
    if (!replica_->is_witness() || replica_->leadership().leader == 0 || !is_planned_) return false;
    (void)replica_->suspend_unless_past(UINT64_MAX);
    TRY(erase());
    return true;
}

void GroupCopy::find_complete_copy() {
    std::vector<RaftNode> others;
    for (const RaftMember& member : replica_->status().configuration)
        if (member.role == RaftRole::kVoter && member.id != replica_->self())
            others.push_back(member.id);
    if (others.empty()) return;
    idle_index_ = replica_->applied_index();
    successors_ = {others[complete_copy_attempts_++ % others.size()]};
    ask_next_successor();
}

// A dormant replica that applies entries is being promoted. So is a planned member, which can wait for its first entry
// for longer than it took to copy the rows.
void GroupCopy::watch_membership() {
    const std::int64_t now = host_.clock.monotonic_nanos();
    const RaftIndex applied = replica_->applied_index();
    const bool has_left = !is_planned_ && idle_index_ == applied && replica_->is_dormant();
    if (!replica_->has_rows() || (!has_left && witness_ != replica_->self())) {
        idle_since_ = now;
        idle_index_ = applied;
    }
    // The witness of a new group should be one before the first rows arrive.
    if (now - idle_since_ < host_.idle_nanos / (witness_ == replica_->self() ? 6 : 1)) return;
    idle_since_ = now;
    successors_.clear();
    for (const RaftMember& member : replica_->status().configuration)
        if (member.role == RaftRole::kVoter && member.id != witness_)
            successors_.push_back(member.id);
    if (successors_.size() >= (witness_ == 0 ? 1u : 2u)) ask_next_successor();
}

void GroupCopy::ask_next_successor() {
    position_.emplace(host_.fetch, successors_.back(),
                      ByteWriter().put(kGroupPositionTag).put(group_).take());
}

// Each voter must have a durable copy that is at least as new, in which it votes and this node does not. Two nodes can
// therefore never rely on each other's copies, however outdated their view of the members is. A future witness
// keeps its vote, but confirms no copy of its own.
Status GroupCopy::take_position(std::string_view response) {
    const AppliedState theirs = TRY(decode_applied(response));
    if (TRY(lacks_cloned_rows(host_.store, group_))) {
        if (theirs.index < idle_index_) return {};
        if (replica_->status().leader == replica_->self()) {
            replica_->transfer_leadership(successors_.back(), [](RaftOutcome) {});
        } else if (replica_->suspend_unless_past(UINT64_MAX)) {
            host_.report(
                Severity::kLog,
                fmt::format(
                    "replacing the local copy of commit group {}, which lacks rows of a clone",
                    group_));
            TRY(erase());
        }
        return {};
    }
    const bool becomes_witness = replica_->planned_witness() == replica_->self();
    if (theirs.index < idle_index_ || !is_voter(theirs.configuration, successors_.back()) ||
        (is_voter(theirs.configuration, replica_->self()) && !becomes_witness))
        return {};
    successors_.pop_back();
    if (!successors_.empty()) {
        ask_next_successor();
    } else if (replica_->status().leader == replica_->self()) {
        replica_->transfer_leadership(0, [](RaftOutcome) {});
    } else if (becomes_witness
                   ? replica_->suspend_unless_past(UINT64_MAX)
                   : replica_->is_dormant() && replica_->suspend_unless_past(idle_index_)) {
        TRY(erase());
        host_.report(
            Severity::kLog,
            fmt::format("deleted the rows of commit group {}, which other nodes store", group_));
    }
    return {};
}

Status GroupCopy::erase_for_good() {
    TRY(erase());
    const auto batch = host_.store.engine().new_batch();
    batch->put(Family::kState, state_names::group_record(group_, kDeletedRecord), {});
    TRY(host_.store.engine().write(*batch));
    return host_.store.engine().flush();
}

// The rows disappear in the same batch in which the marker appears, so this needs no flush.
Status GroupCopy::erase() {
    must_erase_ = true;
    const auto held = hold_commit_groups(host_.replicas());
    const GroupOwnership ownership = TRY(GroupOwnership::read(host_.store, group_));
    SpanSet keys = ownership.held();
    keys.remove(TRY(keys_held_by_others(host_.store, group_)));
    keys.add(journal_keys(group_));
    const auto batch = host_.store.engine().new_batch();
    erase_row_versions(*batch, keys);
    const std::string records = state_names::group_record(group_, {});
    batch->erase_range(Family::kState, records, prefix_end(records));
    batch->put(Family::kState, state_names::group_record(group_, HandoverClock::kRecord),
               encode_fields(ownership.clock));
    batch->put(Family::kState, state_names::incomplete_group(group_), {});
    TRY(host_.store.engine().write(*batch));
    host_.store.garbage().note_unflushed({});
    must_erase_ = false;
    return {};
}

}  // namespace aerolith
