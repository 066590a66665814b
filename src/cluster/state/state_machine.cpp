#include "cluster/state/state_machine.h"

#include <thread>

#include "cluster/commands/list.h"
#include "cluster/commands/set_group_placement.h"
#include "cluster/placement/system_voters.h"
#include "cluster/shards/shard_map.h"
#include "cluster/state/checked_epoch.h"
#include "cluster/state/commit_checker.h"
#include "cluster/state/governed_state.h"
#include "cluster/state/origin_registry.h"
#include "cluster/state/state_names.h"
#include "cluster/state/system_entry_checker.h"
#include "common/assert.h"

namespace aerolith {

namespace {

/// Later entries depend on the placement of commit groups, on read_newest_purge(), and on whether the log is checked.
bool is_read_by_later_entries(std::string_view entry) {
    return is_entry_of(CommandKind::kSetGroupPlacement, entry) ||
           is_entry_of(CommandKind::kDropIndex, entry) || epoch_of_entry(entry);
}

/// These entries must end their batch, because the store is inspected as of exactly their index.
bool ends_batch(const LogRecord& entry) {
    return entry.kind == LogRecordKind::kEntry &&
           (is_entry_of(CommandKind::kTakeDigests, entry.data) ||
            is_entry_of(CommandKind::kChangeOwnership, entry.data) ||
            is_read_by_later_entries(entry.data));
}

/// A large transaction has a batch of its own, and is applied one part at a time, so that it need not fit in memory.
bool is_large(const LogRecord& entry) {
    return entry.kind == LogRecordKind::kEntry &&
           (is_entry_of(CommitStaged::kId, entry.data) ||
            LoggedParts::step_of(entry.data) != LoggedParts::Step::kNone);
}

bool is_checked(const LogRecord& entry) {
    return entry.kind == LogRecordKind::kEntry &&
           is_entry_of(CommandKind::kCheckedCommit, entry.data);
}

/// A verdict must not depend on how a replica cuts its batches. CommitChecker sees the store and the
/// simple checked commits of its batch, and nothing else that the batch has written.
bool may_share_batch(const LogRecord& entry, const LogRecord& next) {
    if (!is_checked(entry)) return !is_checked(next) && !ends_batch(entry);
    return is_checked(next) && !CommitChecker::needs_own_batch(entry.data) &&
           !CommitChecker::needs_own_batch(next.data);
}

/// ApplyContext::read_state() does not see the writes of its own batch.
bool reads_own_batch(const LogRecord& first, const LogRecord& entry) {
    if (entry.kind != LogRecordKind::kEntry) return false;
    return is_entry_of(CommandKind::kChangeOwnership, entry.data) ||
           required_applied_index(entry.data) >= first.index;
}

/// check_system_entry() does not see them either.
bool needs_no_check(const LogRecord& entry) {
    return is_checked(entry) && is_accepted_in_any_state(entry.data);
}

void record_dropped_locks(RaftNode node, RaftIndex index, ApplyBatch& batch) {
    batch.put_state(with_big_endian(state_names::kLocksDroppedPrefix, node), encode_fields(index));
}

/// REQUIRES: the entry is the first of its batch.
Status update_approvals(MvccStore& store, std::string_view entry, ApplyBatch& batch) {
    if (!GovernedState::covers(entry)) return {};
    GovernedState state = TRY(GovernedState::read(store));
    const std::string before = state.encode_approvals();
    state.apply(entry);
    if (const std::string after = state.encode_approvals(); after != before)
        batch.put_state(state_names::kApprovals, after);
    return {};
}

/// Tells `origins` what may have happened in the entries that a snapshot has replaced.
Status report_skipped_entries(const AppliedState& before, const AppliedState& after,
                              MvccStore& store, OriginRegistry& origins) {
    constexpr std::string_view kPrefix = state_names::kLocksDroppedPrefix;
    origins.missed();
    if (after.index <= before.index) return {};
    if (after.term > before.term) origins.committed_in(after.term - 1);
    origins.committed_in(after.term);
    const auto drops = store.iterate_state(kPrefix);
    for (drops->seek(kPrefix); drops->valid(); drops->next()) {
        if (TRY(ByteReader(drops->value()).get<RaftIndex>()) > before.index)
            origins.dropped_locks(load_big<RaftNode>(drops->key().data() + kPrefix.size()));
    }
    return drops->status();
}

}  // namespace

Result<AppliedState> StateMachine::read(bool durable) const {
    std::string value;
    const std::string name = state_names::applied(group_);
    const bool found =
        TRY(durable ? store_.get_durable_state(name, value) : store_.get_state(name, value));
    return found ? decode_applied(value) : AppliedState{};
}

Result<AppliedState> StateMachine::durable() const {
    return read(true);
}

Status StateMachine::load() {
    const AppliedState before = applied_;
    applied_ = TRY(read(false));
    epoch_ = TRY(read_checked_epoch(store_, group_));
    ingester_.discard_all();
    if (origins_) TRY(report_skipped_entries(before, applied_, store_, *origins_));
    show(applied_.commit, nullptr);
    return {};
}

Status StateMachine::adopt(AppliedState state) {
    auto batch = store_.engine().new_batch();
    batch->put(Family::kState, state_names::applied(group_), encode_applied(state));
    TRY(store_.engine().write(*batch));
    TRY(store_.engine().flush());
    applied_ = std::move(state);
    return {};
}

/// The hooks bracket the change of visibility, so that catalog reads in between are not cached.
void StateMachine::show(Timestamp timestamp, const std::vector<std::string>* catalog_keys) {
    if (authority_) authority_->invalidate(catalog_keys);
    const bool catalog = (!catalog_keys || !catalog_keys->empty()) && catalog_hooks_.begin;
    if (catalog) catalog_hooks_.begin(catalog_keys);
    visible_.store(timestamp.value);
    if (catalog) catalog_hooks_.end();
    if (waiting_.load() > 0) call_waiters();
}

bool StateMachine::prepare_files(std::string_view entry) {
    if (LoggedParts::step_of(entry) != LoggedParts::Step::kIngest || group_ == kSystemGroup)
        return true;
    ByteReader reader(entry.substr(sizeof(CommandKind)));
    const Result<GroupCommit> command = decode_body<GroupCommit>(reader);
    if (!command.ok() || command->staged.parts.empty()) return true;
    std::vector<StoredPart> parts = command->staged.stored(group_);
    awaited_files_ = parts.front().name;
    ingester_.prepare(std::move(parts), command->commit);
    return !awaits_files();
}

bool StateMachine::awaits_files() {
    if (!awaited_files_.empty() && !ingester_.is_busy(awaited_files_)) awaited_files_.clear();
    return !awaited_files_.empty();
}

Status StateMachine::apply(std::span<const LogRecord> entries, const HeadOf& head_of) {
    while (!entries.empty()) {
        const bool checks =
            epoch_ && group_ == kSystemGroup && signing_.guards.on(SigningGuards::kValidEntries);
        if (checks && TRY(skip_if_invalid(entries[0], head_of))) {
            entries = entries.subspan(1);
            continue;
        }
        std::size_t count = 1;
        while (!is_large(entries[0]) && count < entries.size() && !is_large(entries[count]) &&
               may_share_batch(entries[count - 1], entries[count]) &&
               !reads_own_batch(entries[0], entries[count]) &&
               (!checks || needs_no_check(entries[count])))
            ++count;
        entries = entries.subspan(TRY(apply_batch(entries.first(count), head_of)));
    }
    return {};
}

Result<bool> StateMachine::skip_if_invalid(const LogRecord& entry, const HeadOf& head_of) {
    const SystemEntryVerdict verdict =
        TRY(check_system_entry(store_, entry, signing_, on_progress_));
    if (verdict == SystemEntryVerdict::kAccepted) return false;
    const LogRecord empty{entry.kind, entry.group, entry.index, entry.term, {}};
    TRY(apply_batch({&empty, 1}, head_of));
    rejections_.push_back({{},
                           {},
                           entry.index,
                           entry.term,
                           verdict == SystemEntryVerdict::kIgnored
                               ? CommitVerdict::kIgnoredEntry
                               : CommitVerdict::kRejectedEntry});
    return true;
}

Result<std::size_t> StateMachine::apply_batch(std::span<const LogRecord> entries,
                                              const HeadOf& head_of) {
    // A salvaged group may have no applied state yet, and then starts anywhere in its log.
    DEBUG_ASSERT(applied_.index == 0 || entries.front().index == applied_.index + 1);
    DEBUG_ASSERT(entries.back().index == entries.front().index + entries.size() - 1);
    has_applied_ = true;
    std::unique_lock exclusive(store_.apply_mutex());
    ApplyBatch batch(store_, entries.size() > 1);
    if (epoch_) batch.allow_any_keys();
    ApplyContext context(group_, batch);
    context.set_commit_before(applied_.commit);
    context.set_ingester(ingester_);
    DEBUG_ASSERT(entries.size() == 1 || !is_large(entries[0]));
    if (is_large(entries[0])) context.set_large(on_progress_);
    AppliedState next = applied_;
    std::size_t originated = 0, dropped = 0;
    bool map_changed = false;
    std::optional<CommitChecker> checker;
    std::vector<CommitDecision> decisions;
    if (is_checked(entries[0])) checker.emplace(store_, context, signing_, authority_.get());
    std::size_t count = 0;
    while (count < entries.size() && !batch.has_shares()) {
        const LogRecord& entry = entries[count++];
        context.set_index(entry.index);
        // A new leader stages everything again.
        if (std::exchange(next.term, entry.term) != entry.term) ingester_.discard_all();
        if (checker) {
            decisions.push_back(TRY(checker->apply(entry.data, entry.term)));
            if (origins_ && decisions.back().verdict == CommitVerdict::kCommitted)
                origins_->committed_in(entry.term);
        } else if (entry.kind == LogRecordKind::kConfiguration) {
            next.configuration = TRY(decode_configuration(entry.data));
            next.configuration_index = entry.index;
        } else if (entry.kind == LogRecordKind::kEntry && !entry.data.empty()) {
            if (epoch_ && group_ == kSystemGroup) TRY(update_approvals(store_, entry.data, batch));
            TRY(apply_entry(entry.data, context));
        }
        if (const std::set<std::uint64_t> groups = context.take_shard_groups(); !groups.empty()) {
            TRY(begin_groups(groups, entry, with_standbys_as_voters(next.configuration), batch));
            map_changed = true;
        }
        for (; dropped < context.dropped_locks().size(); ++dropped) {
            record_dropped_locks(context.dropped_locks()[dropped], entry.index, batch);
            if (origins_) origins_->dropped_locks(context.dropped_locks()[dropped]);
        }
        if (!origins_) continue;
        if (context.origins().size() > originated) origins_->committed_in(entry.term);
        originated = context.origins().size();
    }
    next.index = entries[count - 1].index;
    next.head = head_of ? head_of(next.index) : Digest{};
    next.commit = std::max(applied_.commit, context.last_commit());
    batch.put_state(state_names::applied(group_), encode_applied(next));
    TRY(batch.commit());
    exclusive.unlock();
    applied_ = std::move(next);
    if (const LogRecord& last = entries[count - 1]; last.kind == LogRecordKind::kEntry) {
        if (const std::optional<CheckedEpoch> epoch = epoch_of_entry(last.data))
            epoch_ = epoch->is_checked ? std::optional(epoch->changes) : std::nullopt;
    }
    const bool somebody_waits = origins_ && !context.origins().empty();
    if (somebody_waits) origins_->placed(context.origins());
    show(applied_.commit, &context.catalog_keys());
    if (context.has_notifications() && notified_) notified_();
    if (somebody_waits) origins_->applied(context.origins());
    if (checker) report_decisions(decisions);
    if (map_changed && on_shard_map_) on_shard_map_();
    report_digests(context);
    return count;
}

void StateMachine::report_decisions(const std::vector<CommitDecision>& decisions) {
    if (origins_) origins_->decided(decisions);
    for (const CommitDecision& decision : decisions) {
        if (decision.verdict != CommitVerdict::kCommitted &&
            decision.verdict != CommitVerdict::kAbandoned)
            rejections_.push_back(decision);
    }
}

void StateMachine::report_digests(const ApplyContext& context) {
    if (context.takes_digests() && digest_hooks_.taken)
        digest_hooks_.taken(applied_.index, applied_.commit);
    if (context.digests_changed() && digest_hooks_.changed) digest_hooks_.changed();
}

/// Initializes each group that appears in the shard map for the first time. It starts with the current members of the
/// system group, and with the same initial state on all of them. In a checked log, its first leader is checked too.
Status StateMachine::begin_groups(const std::set<std::uint64_t>& groups, const LogRecord& entry,
                                  const RaftConfiguration& members, ApplyBatch& batch) {
    for (const std::uint64_t group : groups) {
        std::string known;
        const std::string name = state_names::applied(group);
        const std::string first_name = with_big_endian(state_names::kFirstStatePrefix, group);
        if (group == group_ || TRY(store_.get_state(first_name, known))) continue;
        const RaftConfiguration roles = TRY(first_configuration(entry.data, group, members));
        const std::string first = encode_applied(first_state(group, roles, entry.index));
        batch.put_state(first_name, first);
        // An interrupted installation of a later snapshot may have started the replica.
        if (TRY(store_.get_state(name, known))) continue;
        batch.put_state(name, first);
        if (epoch_)
            batch.put_state(state_names::group_record(group, CheckedEpoch::kRecord),
                            encode_fields(CheckedEpoch{*epoch_}));
    }
    return {};
}

void StateMachine::apply_or_stop(std::span<const LogRecord> entries, const HeadOf& head_of) {
    for (;;) {
        Status applied = apply(entries, head_of);
        if (applied.ok()) return;
        while (!entries.empty() && entries[0].index <= applied_.index) entries = entries.subspan(1);
        if (applied.error().state() != SqlState::kDiskFull) stop_node(applied.error());
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
}

// A waiter increments waiting_ before it reads visible_, and show() writes visible_ before it reads waiting_, so no wakeup is
// lost.
void StateMachine::when_visible(Timestamp timestamp, std::function<void()> then) {
    {
        std::lock_guard lock(waiters_mutex_);
        waiting_.fetch_add(1);
        if (visible_.load() < timestamp.value) {
            waiters_.emplace(timestamp, std::move(then));
            return;
        }
        waiting_.fetch_sub(1);
    }
    then();
}

void StateMachine::call_waiters() {
    std::vector<std::function<void()>> due;
    {
        std::lock_guard lock(waiters_mutex_);
        const auto end = waiters_.upper_bound(Timestamp{visible_.load()});
        for (auto waiter = waiters_.begin(); waiter != end; ++waiter)
            due.push_back(std::move(waiter->second));
        waiters_.erase(waiters_.begin(), end);
        waiting_.fetch_sub(due.size());
    }
    for (const std::function<void()>& then : due) then();
}

}  // namespace aerolith
