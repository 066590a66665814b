// The leader's handlers for snapshot, commit and sequence requests.
#include <boost/scope_exit.hpp>

#include "cluster/commands/commit_parts.h"
#include "cluster/commands/originated.h"
#include "cluster/commands/write_transaction.h"
#include "cluster/replica/raft_replica.h"
#include "cluster/state/commit_author.h"
#include "cluster/state/group_decisions.h"
#include "runtime/timeout_scale.h"
#include "storage/spill/spill_space.h"
#include "txn/byzantine/byzantine_commits.h"
#include "txn/commit/read_spans.h"
#include "txn/protocol/injected_lies.h"
#include "txn/protocol/leader_errors.h"
#include "txn/system_leader/leader_term.h"

namespace aerolith {

namespace {

/// Shorter than the gateway's timeout for a reply.
constexpr std::chrono::seconds kConfirmation{4};
constexpr std::chrono::milliseconds kLookAgain{5};

/// Returns the log entry of the commit, unless the replicas would depose the leader for its signature.
Result<std::string> entry_if_signed(const LeaderComponents& parts, const CheckedCommit& commit,
                                    CancelToken& cancel) {
    const SigningOptions& signing = parts.byzantine->signing();
    if (!commit.conditions.valid()) return FieldReader::corrupt();
    if (!signing.guards.on(SigningGuards::kAuthorAtLeader)) return commit.entry();
    Result<std::optional<CommitVerdict>> rejection =
        check_commit_author(parts.store, signing, commit, yielding_pause(&cancel));
    // The next leader may have erased the parts already.
    if (!rejection.ok() && rejection.error().state() == SqlState::kDataCorrupted)
        return locks_lost_error();
    if (!TRY(std::move(rejection))) return commit.entry();
    return error(SqlState::kInvalidAuthorizationSpecification,
                 "could not commit: the request of node {} lacks the signature of a member",
                 commit.origin.node);
}

/// Returns the registration of the commit's named locks, or nullptr if it needs none. Fails with 40001 on a conflict.
Result<std::shared_ptr<void>> admit_named_locks(const LeaderComponents& parts,
                                                ProposedLocks& proposed,
                                                const std::optional<CommitConditions>& conditions) {
    if (!conditions || conditions->held_locks.empty() || !checks_named_locks(*parts.byzantine))
        return std::shared_ptr<void>();
    const std::uint64_t replacements = parts.store.replacements();
    std::shared_ptr<void> registration = TRY(proposed.admit(parts.store, conditions->held_locks));
    // A snapshot installation may have hidden traces.
    if (!parts.byzantine->has_rows() || parts.store.replacements() != replacements)
        return no_leader_error();
    if (!registration) return locks_lost_error().detail(std::string(kLockConflictDetail));
    return registration;
}

/// Acquires the table locks of a cut for `owner`. Its transactions hold them too, unless their gateways have failed or
/// given up. Fails with 40001 if a lock is not free, because the cut would then fail the commit of the new holder.
Status lock_tables_of_cut(LockManager& locks, LockOwner& owner, const CommitConditions& conditions,
                          CancelToken& cancel) {
    for (const TableLockCondition& lock : conditions.locks) {
        if ((lock_bit(lock.mode) & kWeakModes) == 0) return FieldReader::corrupt();
        if (TRY(locks.acquire(owner, {LockClass::kRelation, 0, lock.table}, lock.mode,
                              WaitPolicy::kNoWait, cancel)) == LockOutcome::kNotAvailable)
            return locks_lost_error();
    }
    return {};
}

/// Logs the invalid entries that failpoints request. `entry` is a valid CheckedCommit.
void log_injected_lies(const RaftReplica& node, Replica& log, RaftTerm term,
                       const std::string& entry) {
    if (tells_lie(node, lies::kUnsignedCommit)) {
        CheckedCommit forged = CheckedCommit::of_entry(entry).value();
        ++forged.origin.number;
        log.propose(forged.entry(), {.term = term}, [](const Status&) {});
    }
    if (tells_lie(node, lies::kMalformedEntry))
        log.propose(entry.substr(0, sizeof(CommandKind) + 1), {.term = term}, [](const Status&) {});
}

}  // namespace

std::optional<Timestamp> LeaderTerm::latest(CancelToken& cancel) {
    const std::int64_t asked = parts_.clock.monotonic_nanos();
    const Deadline deadline = Deadline::after(kConfirmation * failure_timeout_scale);
    for (;;) {
        // Read the timestamp first, so that the leadership check proves that no later commit existed at that time.
        const Timestamp visible = parts_.replica.visible();
        if (parts_.source.holds_lease(term_) || parts_.source.is_followed_since(term_, asked))
            return visible;
        if (ended_.load() || deadline.passed() || cancel.is_cancelled()) return std::nullopt;
        (void)pause_for(kLookAgain, &cancel);
    }
}

std::string LeaderTerm::take(RaftNode from, const SnapshotRequest&, CancelToken& cancel) {
    if (uses_commit_groups() && !parts_.byzantine) {
        const Result<OracleTime> time = issue_timestamps(1, cancel);
        if (!time.ok()) return failure(time.error());
        return done(SnapshotAnswer{time->timestamp, table_leases_.lease_of(from)});
    }
    const std::optional<Timestamp> visible = latest(cancel);
    return visible ? done(SnapshotAnswer{*visible, table_leases_.lease_of(from)}) : stale();
}

std::string LeaderTerm::take(RaftNode from, const CommitMessage& request, CancelToken& cancel) {
    return for_session(
        from, request.session,
        [&](LeaderSession& session) { return commit(from, session, request, cancel); },
        [&](LeaderSession& session) -> std::optional<std::string> {
            if (session.commit_number != request.number) return {};
            return session.commit_answer ? *session.commit_answer : stale();
        });
}

std::string LeaderTerm::take(RaftNode from, const StageRequest& request, CancelToken& cancel) {
    return for_session(from, request.session, [&](LeaderSession& session) {
        session.transaction_number = request.number;
        const GlobalTransactionId id{from, request.commit};
        if (!sessions_.begin_staging(session, id)) return failure(FieldReader::corrupt());
        SpanSet keys;
        keys.add({{}, std::string(8, '\xff')});
        const auto part = StagedPart::describe({id, request.part, request.writes}, keys);
        if (!part.ok() || !*part) return failure(FieldReader::corrupt());
        session.staged.add(*part);
        const Status logged =
            replica_.propose_and_wait(encode_entry((*part)->store(request.writes)),
                                      [&] { return !ended_ && !cancel.is_cancelled(); });
        (*part)->is_logged = logged.ok();
        if (ended_) return stale();
        if (cancel.is_cancelled()) return failure(cancel.error());
        return logged.ok() ? done() : failure(logged.error());
    });
}

Result<std::string> LeaderTerm::entry_with_parts(RaftNode from, const LeaderSession& session,
                                                 const CommitMessage& request,
                                                 CancelToken& cancel) {
    if (request.staged == 0) return std::string(request.entry);
    const GlobalTransactionId id{from, request.number};
    std::vector<std::uint32_t> numbers;
    while (numbers.size() < request.staged) {
        numbers.push_back(static_cast<std::uint32_t>(numbers.size() + 1));
        const auto part = session.staged.find(id, numbers.back());
        // The locks stay: if this reply is lost, the gateway may repeat the commit under the next leader.
        if (!part || !part->is_logged) return locks_lost_error();
    }
    // In byzantine mode, the replicas check every write when they apply the commit.
    const bool may_ingest = request.is_sorted && !parts_.byzantine;
    const CommitParts command{
        session.staged.to_commit(id, numbers, may_ingest ? parts_.min_ingested_bytes : UINT64_MAX),
        request.entry};
    if (command.staged.step == LoggedParts::Step::kIngest) {
        // The replicas write the table files while other commits pass. If this fails, the commit writes them.
        const auto go_on = [&] { return !ended_ && !cancel.is_cancelled(); };
        const GroupCommit announcement{
            .staged = {LoggedParts::Step::kAnnounce, command.staged.parts}};
        const std::string first = command.staged.stored(kSystemGroup).front().name;
        const bool is_announced = replica_.propose_and_wait(encode_entry(announcement), go_on).ok();
        while (is_announced && replica_.is_preparing(first) && go_on()) (void)pause_for(kLookAgain);
    }
    if (ended_) return no_leader_error();
    TRY(cancel.check());
    return encode_entry(command);
}

std::string LeaderTerm::commit(RaftNode from, LeaderSession& session, const CommitMessage& request,
                               CancelToken& cancel) {
    bool notifies = false;
    const std::string notifications =
        unstamped_journal_key(kSystemGroup, JournalKind::kNotifications);
    const Status sound = for_each_key(
        request.entry, [&](std::string_view key) { notifies |= key == notifications; });
    if (!sound.ok() || (request.prepares && !request.prepares->valid()) ||
        request.conditions.has_value() != (parts_.byzantine != nullptr) ||
        request.conditions.has_value() != request.author.has_value())
        return failure(FieldReader::corrupt());
    if (request.serializable && session.serializable != request.snapshot)
        return failure(locks_lost_error());  // this term has not tracked conflicts with its reads
    Result<std::string> entry = entry_with_parts(from, session, request, cancel);
    const Origin origin{from, request.number};
    if (entry.ok() && request.conditions)
        entry =
            entry_if_signed(parts_, {origin, *request.conditions, *entry, *request.author}, cancel);
    if (!entry.ok()) {
        // A repeated request must not commit after this one has failed.
        if (cancel.is_cancelled()) sessions_.discard_parts(session);
        return failure(entry.error());
    }
    Result<std::shared_ptr<void>> registration =
        admit_named_locks(parts_, proposed_locks_, request.conditions);
    if (!registration.ok()) return failure(registration.error());
    // No acquisition number covers the locks of a cut, so they must not outlast this request.
    const std::size_t own_locks = session.owner.position();
    BOOST_SCOPE_EXIT_ALL(&) {
        if (session.owner.position() > own_locks) locks_.release_after(session.owner, own_locks);
    };
    if (request.conditions && inserts_cut(request.entry) &&
        parts_.byzantine->guards().on(SigningGuards::kCutTableLocks)) {
        const Status locked =
            lock_tables_of_cut(locks_, session.owner, *request.conditions, cancel);
        if (!locked.ok()) return failure(locked.error());
    }
    if (parts_.byzantine) log_injected_lies(*parts_.byzantine, parts_.replica, term_, *entry);
    session.commit_number = request.number;
    session.commit_answer.reset();
    CommitRequest commit;
    commit.kept_until_decided = std::move(*registration);
    commit.entry =
        request.conditions ? std::move(*entry) : encode_entry(OriginatedCommand{origin, *entry});
    if (!request.written.empty()) commit.written = std::make_shared<WrittenKeys>(request.written);
    commit.sync = request.sync;
    // Followers must learn of the commit at once if a session on another node waits for it, or if it carries
    // notifications. In byzantine mode every read on another node may wait for it.
    commit.quiet = from == parts_.source.self() && !request.conditions && !notifies;
    commit.snapshot = request.snapshot;
    ReadSpans spans;
    for (const ReadSpan& span : request.reads) spans.add(span.start, span.end);
    spans.settle();
    if (request.serializable) commit.read_spans = &spans;
    if (request.prepares) commit.prepares = &*request.prepares;
    commit.ends_prepared = request.ends_prepared;
    commit.cancel = &cancel;
    const std::optional<SessionXids>& xids = request.session.xids;
    const bool adopts = xids && xids->prepared != 0;
    if (adopts) xids_.adopt(session.owner, xids->prepared, xids->commits_prepared);
    Result<Timestamp> committed = commits_.commit_entry(session.owner, std::move(commit));
    if (adopts) xids_.cancel_adoption(session.owner);
    // The gateway learns the outcome from the log, if it waits that long.
    if (!committed.ok() && committed.error().state() == SqlState::kStatementCompletionUnknown)
        return stale();
    if (!committed.ok() && is_leadership_error(committed.error())) {
        // The entry was rejected during a leadership transfer that may still fail, so allow a retry.
        if (committed.error().state() == SqlState::kCannotConnectNow) session.commit_number = 0;
        return stale();
    }
    if (committed.ok()) {
        (void)session.staged.take({from, request.number});
        session.xid = 0;
        sessions_.end_transaction(session);
        session.commit_answer = done(TimestampAnswer{*committed});
    } else {
        session.commit_answer = failure(committed.error());
    }
    return *session.commit_answer;
}

std::string LeaderTerm::take(RaftNode from, const AbandonRequest& request, CancelToken& cancel) {
    if (!parts_.byzantine) return failure(FieldReader::corrupt());
    Result<std::string> entry = entry_if_signed(parts_, request.command(from), cancel);
    if (!entry.ok()) return failure(entry.error());
    const Status logged = replica_.propose_and_wait(
        std::move(*entry), [&] { return !ended_.load() && !cancel.is_cancelled(); });
    return logged.ok() ? done() : failure(logged.error());
}

std::string LeaderTerm::take(RaftNode, const CloseRequest& request, CancelToken&) {
    // A faulty node must not be able to move the time.
    Status closed = request.may_be_in_future && !parts_.byzantine
                        ? commits_.advance_past(request.timestamp)
                        : commits_.close(request.timestamp);
    if (!closed.ok()) return failure(closed.error());
    return done(TimestampAnswer{parts_.replica.visible()});
}

std::string LeaderTerm::take(RaftNode from, const BeginSerializableRequest& request,
                             CancelToken& cancel) {
    return for_session(from, request.session, [&](LeaderSession& session) {
        sessions_.end_serializable(session);
        Result<Timestamp> snapshot = commits_.begin_serializable();
        if (!snapshot.ok()) return failure(snapshot.error());
        session.serializable = *snapshot;
        session.transaction_number = request.number;
        if (!latest(cancel)) return stale();
        return done(TimestampAnswer{*snapshot});
    });
}

std::string LeaderTerm::take(RaftNode, const TakeValuesRequest& request, CancelToken&) {
    const SequenceOptions options = request.sequence.options;
    if (options.increment == 0) return failure(FieldReader::corrupt());
    Result<std::optional<SequenceValues>> values = sequences_.take(request.sequence.id, options);
    return values.ok() ? done(values->value_or(SequenceValues())) : failure(values.error());
}

std::string LeaderTerm::take(RaftNode, const SetSequenceRequest& request, CancelToken&) {
    Status set = sequences_.set(request.sequence.id, request.value, request.is_called);
    return set.ok() ? done() : failure(set.error());
}

std::string LeaderTerm::take(RaftNode, const SequenceStateRequest& request, CancelToken&) {
    Result<SequenceState> state = sequences_.state(request.sequence.id, request.sequence.options);
    return state.ok() ? done(*state) : failure(state.error());
}

std::string LeaderTerm::take(RaftNode, const DropSequenceRequest& request, CancelToken&) {
    Status forgotten = sequences_.discard(request.sequence.id);
    return forgotten.ok() ? done() : failure(forgotten.error());
}

}  // namespace aerolith
