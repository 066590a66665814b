// Recovery of a replica from disk, and log truncation.
#include "cluster/replica/raft_replica.h"
#include "common/assert.h"
#include "common/bytes.h"

namespace aerolith {

/// The snapshot carries only its source node and chain head. The receiver fetches the data separately.
RaftSnapshot RaftReplica::snapshot_of(const AppliedState& applied) const {
    if (applied.configuration.empty()) return {};
    std::string source;
    append_little(source, options_.raft.self);
    source.append(bytes_of(applied.head));
    return {applied.index, applied.term, applied.configuration, applied.configuration_index,
            std::make_shared<const std::string>(std::move(source))};
}

/// In byzantine mode, other replicas accept a snapshot only at an index whose confirmation can be proven.
RaftSnapshot RaftReplica::provable_snapshot(RaftIndex first_index) const {
    AppliedState applied = machine_.applied();
    const RaftIndex provable = gate_.certificates().provable();
    if (gate_.is_byzantine_mode() && provable < applied.index && provable + 1 >= first_index &&
        provable >= applied.configuration_index && gate_.chain().at(provable)) {
        applied.index = provable;
        applied.term = gate_.chain().at(provable)->term;
        applied.head = head_of(provable);
    }
    return snapshot_of(applied);
}

Digest RaftReplica::head_of(RaftIndex index) const {
    const Digest* head = gate_.chain().head_at(index);
    return head ? *head : Digest{};
}

Result<ChainAnchor> RaftReplica::find_anchor(const RecoveredLog& log) const {
    const AppliedState& applied = machine_.applied();
    if (gate_.signs() && !applied.configuration.empty() && applied.head == Digest{})
        return Error(SqlState::kConfigFileError,
                     "cannot use signed replication: the cluster was created without signatures")
            .hint("Set \"replication unsigned\" in node.conf on every node.");
    const RaftIndex first = log.persisted.first_index;
    if (!log.anchor) {
        ChainAnchor genesis = gate_.log().genesis(first - 1);
        if (genesis.index > 0) genesis.term = applied.term;
        return genesis;
    }
    if (gate_.signs() && log.anchor->index + 1 != first)
        return error(SqlState::kDataCorrupted,
                     "the Raft log does not continue at its hash chain anchor, entry {}",
                     log.anchor->index);
    return *log.anchor;
}

Status RaftReplica::recover(RecoveredLog log) {
    DEBUG_ASSERT(!core_ && !is_stepped_);
    TRY(machine_.load());
    TRY(load_witness_record());
    RaftPersisted& persisted = log.persisted;
    const bool was_standalone = options_.founder && persisted.hard_state.term == 0 &&
                                machine_.applied().configuration.empty() &&
                                !persisted.entries.empty();
    if (was_standalone) TRY(apply_standalone_log(persisted));
    const RaftIndex applied = machine_.applied().index;
    const RaftIndex end = persisted.first_index + persisted.entries.size();
    const bool founds = machine_.applied().configuration.empty();
    // If the log disagrees with the state about the applied entry, its later entries were never committed.
    const bool differs =
        !founds && applied >= persisted.first_index && applied < end &&
        persisted.entries[applied - persisted.first_index].term != machine_.applied().term;
    ChainAnchor anchor;
    if (end <= applied || differs || was_standalone) {
        // The state covers the log. It came from another member, or from the node in single-node mode.
        persisted.first_index = applied + 1;
        persisted.entries.clear();
        anchor = founds ? gate_.log().genesis(applied) : anchor_of(machine_.applied());
        if (applied > 0) anchor.term = machine_.applied().term;
        // A group that was split off begins in the term of its first state.
        if (!founds) persisted.hard_state.term = std::max(persisted.hard_state.term, anchor.term);
        storage_.put_reset(anchor);
        storage_.put(persisted.hard_state, anchor, log.certificates);
    } else if (persisted.first_index > applied + 1) {
        return error(SqlState::kDataCorrupted, "log entry {} is missing", applied + 1)
            .detail(fmt::format("The next entry in the log is {}.", persisted.first_index));
    } else {
        anchor = TRY(find_anchor(log));
    }
    replayed_ = persisted.first_index + persisted.entries.size() - 1 - applied;
    // A term above 1 means that the node already belongs to a group, even if an interrupted snapshot installation has
    // erased its state.
    TRY(evidence_.load(store_));
    const bool alone = founds && persisted.hard_state.term <= 1;
    gate_.begin(anchor, machine_.applied().configuration, machine_.applied().configuration_index,
                persisted.entries, anchor_of(machine_.applied()));
    TRY(gate_.certificates().restore(log.certificates));
    const Digest* head = gate_.chain().head_at(applied);
    if (!founds && head && *head != machine_.applied().head)
        return error(SqlState::kDataCorrupted, "the Raft log was modified at or before entry {}",
                     applied)
            .detail(
                "The hash chain of the log does not match the one recorded in the applied state.");
    if (options_.founder && alone) TRY(found(persisted));
    began_empty_ = persisted.hard_state.term == 0 && persisted.entries.empty() &&
                   machine_.applied().index == 0;
    persisted.snapshot = provable_snapshot(persisted.first_index);
    if (anchor.index + 1 == persisted.first_index) persisted.term_before = anchor.term;
    persisted.applied = machine_.applied().index;
    hard_state_ = persisted.hard_state;
    retention_.append(persisted.first_index, persisted.entries);
    delivered_ = persisted.applied;
    recovery_.set_min_index(persisted.first_index - 1);
    applied_index_.store(persisted.applied);
    certified_index_.store(gate_.certificates().highest_certified());
    retention_.set_flushed_index(persisted.applied);
    timers_.start(runtime_.clock.monotonic_nanos(), hard_state_.term > 1);
    options_.raft.repeats_pre_vote =
        gate_.is_byzantine_mode() && guards().on(SigningGuards::kTerms);
    core_ = make_libraft_core(options_.raft, runtime_.clock, runtime_.random, options_.guards);
    take(core_->start(std::move(persisted)));
    return {};
}

/// Only this node can apply the entries of single-node mode, because some name its own table files. They
/// therefore leave the log, and nodes that join receive a snapshot.
Status RaftReplica::apply_standalone_log(const RaftPersisted& persisted) {
    RaftIndex index = persisted.first_index;
    if (index > machine_.applied().index + 1)
        return error(SqlState::kDataCorrupted, "log entry {} is missing",
                     machine_.applied().index + 1);
    for (const RaftEntry& entry : persisted.entries) {
        const LogRecord record{record_kind(entry.kind), options_.raft.group, index++, entry.term,
                               *entry.data};
        if (record.index > machine_.applied().index) TRY(machine_.apply({&record, 1}));
    }
    return store_.engine().flush();
}

/// The node wrote its log in single-node mode, so every entry is committed. The group starts at the next entry.
Status RaftReplica::found(RaftPersisted& persisted) {
    std::vector<LogRecord> records;
    RaftIndex next = machine_.applied().index + 1;
    for (RaftIndex index = next; index < persisted.first_index + persisted.entries.size();
         ++index) {
        const RaftEntry& entry = persisted.entries[index - persisted.first_index];
        const LogRecord record{record_kind(entry.kind), options_.raft.group, index, entry.term,
                               *entry.data};
        TRY(machine_.apply({&record, 1}, heads()));
        ++next;
    }
    if (machine_.applied().configuration.empty()) {
        RaftAppend append{next,
                          {{1, RaftEntryKind::kConfiguration,
                            std::make_shared<const std::string>(
                                encode_configuration({{options_.raft.self, RaftRole::kVoter}}))}}};
        const RaftEntry entry = append.entries.front();
        const LogRecord record{LogRecordKind::kConfiguration, options_.raft.group, next, 1,
                               *entry.data};
        gate_.appended(append);
        storage_.put(RaftHardState{1, 0}, gate_.log().anchor(), {});
        storage_.put(std::move(append));
        TRY(storage_.write());
        TRY(machine_.apply({&record, 1}, heads()));
        persisted.entries.push_back(entry);
        persisted.hard_state = {1, 0};
    }
    return store_.engine().flush();
}

Result<std::uint64_t> RaftReplica::droppable_index() {
    retention_.set_flushed_index(TRY(machine_.durable()).index);
    return retention_.droppable_index();
}

void RaftReplica::log_has_grown(std::uint64_t bytes) {
    if (retention_.set_shared_log_bytes(bytes)) look_again();
}

/// Truncates entries that are durable in the store and that slightly lagging followers do not need.
void RaftReplica::compact() {
    // A former member stays suspended for good. It cannot truncate, but must not pin the shared log.
    if (recovery_.target() || (is_suspended() && !is_dormant()) || is_applying_) return;
    if (retention_.enforce_limits(runtime_.clock, [this](std::size_t bytes) { discard(bytes); }))
        rewrite_retained_entries();
}

/// Retains the log for live followers, which would otherwise need a snapshot after each burst of writes. A new member
/// is a spare until it has installed its snapshot and has caught up with the entries since.
RaftIndex RaftReplica::known_to_members() const {
    RaftIndex known = UINT64_MAX;
    if (!core_->leads() || !retention_.may_wait_for_followers()) return known;
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    for (const RaftMember& member : core_->status().configuration) {
        const bool is_there =
            now - options_.last_contact(member.id) <= nanos(options_.raft.election_timeout);
        if (member.id != self() && is_there) known = std::min(known, core_->match_index(member.id));
    }
    return known;
}

void RaftReplica::discard(std::size_t kept_bytes) {
    std::lock_guard lock(applying_);  // excludes suspend()
    Result<AppliedState> durable = machine_.durable();
    if (is_suspended() || !durable.ok() || durable->index <= 1) return;
    if (durable->index > delivered_) return;  // the snapshot is ahead of the log
    // The core would never acknowledge entries that a snapshot covers if they were truncated before their write.
    if (durable->index >= storage_.first_unwritten()) return;
    if (gate_.is_byzantine_mode() &&
        durable->index > std::min(gate_.certificates().provable(), core_->status().commit))
        return;
    const RaftIndex last = std::min(durable->index, known_to_members());
    RaftIndex first = retention_.first_to_retain(kept_bytes, last);
    if (first == retention_.first_index()) return;
    // The core accepts only one snapshot per index. Leave the durable index unused while a follower lags, so that the
    // rest can be truncated when it has caught up, even if no further entry is flushed.
    if (last < durable->index && last >= durable->configuration_index) {
        durable->index = last;
        durable->term = core_->entry(last)->term;
        durable->head = head_of(last);
    }
    take(core_->snapshot_taken(snapshot_of(*durable), durable->index + 1 - first));
    first = core_->status().first_index;  // the core may retain more than requested
    if (first == retention_.first_index()) return;
    retention_.truncate_below(first);
    gate_.discard_below(first);
    // Rewrite the term and vote, because their segment may now be deleted.
    store_hard_state();
    recovery_.raise_min_index(first - 1);
}

/// Rewrites the retained entries, so that a quiet group does not pin log segments shared with busy groups.
void RaftReplica::rewrite_retained_entries() {
    RaftAppend again{core_->status().first_index, {}};
    store_hard_state();
    // After a restart or a snapshot, the earlier entries have not been released yet.
    retention_.truncate_below(again.first);
    if (retention_.empty()) return;
    again.first = retention_.first_index();
    for (RaftIndex index = again.first; index <= retention_.last_index(); ++index)
        again.entries.push_back(*core_->entry(index));
    storage_.put(std::move(again));
}

}  // namespace aerolith
