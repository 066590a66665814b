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
    phase_ = Phase::kIdle;
    idle_since_ = host_.clock.monotonic_nanos();
    retry_at_ = idle_since_ + kRetryNanos;
    return false;
}

Result<bool> GroupCopy::advance() {
    if (must_erase_) TRY(erase());
    if (phase_ == Phase::kIdle) {
        response_.reset();
        job_.reset();
        if (TRY(change_witness_role())) return true;
        if (is_deleted_) return false;
        if (replica_->needs_state())
            TRY(begin_install());
        else
            watch_membership();
        return false;
    }
    const std::shared_ptr<Response> response = response_;
    if (!response->has_arrived) return false;
    if (phase_ == Phase::kResuming) {
        phase_ = Phase::kIdle;
        idle_since_ = host_.clock.monotonic_nanos();
        return true;
    }
    const Result<std::string>& body = *response->body;
    if (!body.ok()) return body.error().clone();
    TRY(phase_ == Phase::kInstalling ? take_chunk(*body) : take_position(*body));
    return true;
}

void GroupCopy::ask(RaftNode node, std::string request) {
    response_ = std::make_shared<Response>();
    host_.fetch(node, std::move(request), [response = response_](Result<std::string> body) {
        response->body.emplace(std::move(body));
        response->has_arrived = true;
    });
}

// Every other attempt goes to the leader, whose state is certain to reach the start of its log.
Status GroupCopy::begin_install() {
    const std::vector<RaftNode> nodes = host_.others();
    if (nodes.empty()) return {};
    source_ = replica_->status().leader;
    if (attempts_ % 2 == 1 || source_ == 0 || source_ == replica_->self())
        source_ = nodes[attempts_ / 2 % nodes.size()];
    ++attempts_;
    phase_ = Phase::kInstalling;
    chunk_ = 0;
    keys_record_ = clock_record_ = "";
    claimed_.reset();
    return request_chunk(0);
}

// An interrupted installation may have advanced the handover clock, which must not go back.
Status GroupCopy::request_chunk(std::uint64_t transfer) {
    const RaftIndex clock = TRY(GroupOwnership::read(host_.store, group_)).clock.index;
    const RaftIndex least = std::max({replica_->min_state(), replica_->applied_index(), clock});
    ask(source_, ByteWriter().put(kGroupSnapshotTag).put(group_).take() +
                     encode_snapshot_request(transfer, chunk_, {{group_, least}}));
    return {};
}

// The old rows are erased only once a source has responded.
Status GroupCopy::take_chunk(std::string_view response) {
    ByteReader reader(response);
    const Timestamp horizon{TRY(reader.get<std::uint64_t>())};
    const SnapshotChunk chunk = TRY(SnapshotChunk::decode(reader.rest()));
    if (chunk_ == 0) {
        if (chunk.entries.empty()) return no_rows_of_group(group_);
        applied_ = chunk.entries.front().value;
        if (!replica_->needs_state() ||
            !replica_->suspend_unless_past(TRY(decode_applied(applied_)).index)) {
            phase_ = Phase::kIdle;
            return {};
        }
        horizon_ = horizon;
        job_.emplace(jobs().begin("row copy", fmt::format("group {}", group_)));
        TRY(erase());
    }
    TRY(write_chunk(chunk));
    job_->advance(chunk.entries.size());
    if (chunk.is_last) return finish_install();
    ++chunk_;
    return request_chunk(chunk.transfer);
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
Status GroupCopy::finish_install() {
    host_.store.watch().note_missed(TRY(decode_applied(applied_)).commit);
    const auto batch = host_.store.engine().new_batch();
    batch->put(Family::kState, state_names::applied(group_), applied_);
    batch->erase(Family::kState, state_names::incomplete_group(group_));
    TRY(host_.store.engine().write(*batch));
    TRY(host_.store.engine().flush());
    host_.report(Severity::kLog, fmt::format("installed a snapshot of commit group {} from node {}",
                                             group_, source_));
    attempts_ = 0;
    job_->finish();
    resume();
    return {};
}

void GroupCopy::resume() {
    phase_ = Phase::kResuming;
    response_ = std::make_shared<Response>();
    replica_->resume([response = response_] { response->has_arrived = true; });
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
    phase_ = Phase::kLeaving;
    ask(successors_.back(), ByteWriter().put(kGroupPositionTag).put(group_).take());
}

// Each voter must have a durable copy that is at least as new, in which it votes and this node does not. Two nodes can
// therefore never rely on each other's copies, however outdated their view of the members is. A future witness
// keeps its vote, but confirms no copy of its own.
Status GroupCopy::take_position(std::string_view response) {
    const AppliedState theirs = TRY(decode_applied(response));
    phase_ = Phase::kIdle;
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
    const auto batch = host_.store.engine().new_batch();
    erase_row_versions(*batch, keys);
    const std::string records = state_names::group_record(group_, {});
    batch->erase_range(Family::kState, records, prefix_end(records));
    FieldWriter clock;
    clock(ownership.clock);
    batch->put(Family::kState, state_names::group_record(group_, HandoverClock::kRecord),
               clock.take());
    batch->put(Family::kState, state_names::incomplete_group(group_), {});
    TRY(host_.store.engine().write(*batch));
    host_.store.garbage().note_unflushed({});
    must_erase_ = false;
    return {};
}

}  // namespace aerolith
