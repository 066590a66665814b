#include "txn/system_leader/leader_term.h"

#include "cluster/commands/list.h"
#include "cluster/state/commit_checker.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/byzantine/entry_checks.h"
#include "txn/gateway/catalog_lease.h"
#include "txn/gateway/commit_groups.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith {

namespace {

/// A round of maintain_shards() takes time in proportion to the shards and indexes, and is followed by a longer pause.
constexpr std::int64_t kPauseFactor = 20, kMinPauseNanos = 1'000'000'000,
                       kMaxPauseNanos = 5'000'000'000;

}  // namespace

Result<std::shared_ptr<LeaderTerm>> LeaderTerm::begin(RaftTerm term,
                                                      const LeaderComponents& parts) {
    Timestamp recovered = parts.replica.visible();
    const CommitGroups* groups = parts.rows ? parts.rows->groups : nullptr;
    const bool ignores_mark = groups && groups->host().disabled == GroupGuard::kHighWaterMark;
    if (!ignores_mark) recovered = std::max(recovered, TRY(closed_timestamp(parts.store)));
    std::shared_ptr<LeaderTerm> begun(new LeaderTerm(term, parts, recovered));
    const bool uses_groups = begun->uses_commit_groups();
    begun->lacks_first_entries_ = TRY(due_system_epoch(parts.store, parts.byzantine)) ||
                                  (uses_groups && TRY(stored_commit_groups(parts.store)) == 0);
    if (uses_groups) {
        begun->table_leases_.cover_catalog(parts.clock, parts.skips_grace_period
                                                            ? std::chrono::milliseconds(0)
                                                            : CatalogLease::kGracePeriod);
    }
    begun->watch_group_waits();
    // The gateways stage their writes again.
    StagedWrites inherited;
    TRY(inherited.load(parts.store, kSystemGroup));
    while (!inherited.all().empty())
        begun->replica_.propose(encode_entry(inherited.erase(inherited.all().begin()->first)), {},
                                [](const Status&) {});
    TRY(begun->prepared_.recover(
        parts.store, uses_groups ? UserRowLocks::kEscalate : UserRowLocks::kKeep,
        parts.byzantine ? MalformedPrepared::kSkip : MalformedPrepared::kFail));
    if (begun->tracks_xids()) {
        // A transaction that committed this long ago can still be registered as running.
        const Timestamp complete_from = timestamp_after(recovered, -kCommitLifetime);
        begun->xids_read_through_ = timestamp_after(complete_from, -kCommitLifetime);
        TRY(begun->xids_.recover(parts.store, uses_groups ? complete_from : Timestamp()));
        begun->commits_.report_commits_to(begun->xids_);
    }
    return begun;
}

LeaderTerm::LeaderTerm(RaftTerm term, const LeaderComponents& parts, Timestamp recovered)
    : term_(term),
      parts_(parts),
      replica_(parts.replica, term, parts.byzantine != nullptr),
      locks_(parts.spill),
      table_leases_(locks_,
                    [this](RaftNode node, std::uint64_t lease) {
                        parts_.recall_leases(node, {{term_, lease}});
                    }),
      prepared_(locks_),
      sequences_(parts.store, replica_),
      commits_(replica_, parts.clock, recovered, locks_, prepared_),
      sessions_(locks_, table_leases_, commits_, xids_, replica_) {
    // Replicas could not verify the leader's decisions.
    if (!parts.byzantine) commits_.enable_ssi();
}

void LeaderTerm::end() {
    ended_.store(true);
    gate_.close();
    table_leases_.close();
    locks_.close();
}

std::string LeaderTerm::stale() {
    return encode_reply(Verdict::kStale, parts_.replica.visible());
}

std::string LeaderTerm::failure(const Error& error) {
    if (is_leadership_error(error)) return stale();
    return encode_failure(error, parts_.replica.visible());
}

template <class Request>
std::string LeaderTerm::run(RaftNode from, FieldReader& reader, CancelToken& cancel) {
    Request request;
    reader(request);
    Status read = reader.finish();
    if (!read.ok()) return failure(read.error());
    if constexpr (!std::is_same_v<Request, RegisterRequest>) {
        if (!is_registered(from, request.head.incarnation)) return stale();
        if (const Status logged = log_first_entries(cancel); !logged.ok())
            return failure(logged.error());
    }
    // Lock requests wait until registration ends. So do commits, because they release locks: a node that registers late
    // must not find a lock free that was held in the meantime.
    constexpr bool waits_for_all =
        std::is_same_v<Request, AcquireRequest> || std::is_same_v<Request, AcquireRowsRequest> ||
        std::is_same_v<Request, AcquireAllRequest> || std::is_same_v<Request, CommitMessage>;
    if (waits_for_all && !gate_.wait(cancel)) {
        Status cancelled = cancel.check();
        return cancelled.ok() ? stale() : failure(cancelled.error());
    }
    return take(from, request, cancel);
}

template <class Request, class... Others>
std::string LeaderTerm::dispatch(RaftNode from, LeaderRequest kind, FieldReader& reader,
                                 CancelToken& cancel) {
    if (kind == Request::kKind) return run<Request>(from, reader, cancel);
    if constexpr (sizeof...(Others) > 0) return dispatch<Others...>(from, kind, reader, cancel);
    return failure(FieldReader::corrupt());
}

std::string LeaderTerm::answer(RaftNode from, LeaderRequest kind, FieldReader& reader,
                               CancelToken& cancel) {
    if (ended_.load()) return stale();
    // kRelease and kRecall are one-way messages; see LeaderService::received().
    return dispatch<RegisterRequest, AcquireRequest, AcquireRowsRequest, AcquireAllRequest,
                    ReleaseAdvisoryRequest, SettleRequest, ListLocksRequest, CheckDeadlockRequest,
                    BlockersRequest, SnapshotRequest, StageRequest, CommitMessage, AbandonRequest,
                    CloseRequest, BeginSerializableRequest, BeginSsiRequest, SsiStepRequest,
                    TakeValuesRequest, SetSequenceRequest, SequenceStateRequest,
                    DropSequenceRequest, PlaceShardsRequest, ChangePlacementRequest,
                    NewestTimestampRequest, IssueTimestampsRequest, AllocateXidRequest,
                    XidSnapshotRequest, XidStateRequest>(from, kind, reader, cancel);
}

bool LeaderTerm::has_registered(RaftNode node) {
    std::lock_guard lock(mutex_);
    return registered_.contains(node);
}

bool LeaderTerm::is_registered(RaftNode node, std::uint64_t incarnation) {
    std::lock_guard lock(mutex_);
    auto found = registered_.find(node);
    return found != registered_.end() && found->second.incarnation == incarnation &&
           !being_dropped_.contains(node);
}

std::set<RaftNode> LeaderTerm::nodes_with_locks() {
    std::set<RaftNode> nodes = sessions_.nodes();
    nodes.merge(table_leases_.holders());
    return nodes;
}

bool LeaderTerm::blocks_other_nodes(RaftNode node) {
    const std::vector<LeaderSessionPtr> sessions = sessions_.of_node(node);
    std::set<const LockOwner*> owners;
    for (const LeaderSessionPtr& session : sessions) owners.insert(&session->owner);
    return table_leases_.is_awaited(node) || locks_.blocks_others(owners);
}

void LeaderTerm::drop_node(RaftNode node) {
    table_leases_.end(node);
    for (const LeaderSessionPtr& session : sessions_.of_node(node)) {
        std::lock_guard busy(session->busy);
        sessions_.drop(node, *session);
    }
}

/// A session that commits without a quorum stays busy until a quorum returns, so this must not wait for busy sessions.
bool LeaderTerm::drop_expired_sessions(RaftNode node) {
    bool all = true;
    for (const LeaderSessionPtr& session : sessions_.of_node(node)) {
        if (!session->is_expired) continue;
        std::unique_lock busy(session->busy, std::try_to_lock);
        if (busy.owns_lock())
            sessions_.drop(node, *session);
        else
            all = false;
    }
    return all;
}

void LeaderTerm::propose_drop_locks(const std::shared_ptr<LeaderTerm>& self, RaftNode node) {
    {
        std::lock_guard lock(self->mutex_);
        if (!self->being_dropped_.insert(node).second) return;
    }
    const auto index = std::make_shared<RaftIndex>();
    self->replica_.propose(
        encode_entry(DropLocks{node}), {.index = index.get()},
        [self, node, index](const Status& written) {
            if (written.ok()) {
                self->table_leases_.end(node);
                for (const LeaderSessionPtr& session : self->sessions_.of_node(node))
                    session->is_expired = true;
            }
            std::lock_guard lock(self->mutex_);
            self->being_dropped_.erase(node);
            if (!written.ok()) return;
            self->dropped_at_[node] = *index;
            self->nodes_to_drop_.push_back(node);
        });
}

void LeaderTerm::maintain() {
    std::vector<RaftNode> nodes;
    {
        std::lock_guard lock(mutex_);
        nodes.swap(nodes_to_drop_);
    }
    for (RaftNode node : nodes) {
        if (drop_expired_sessions(node)) continue;
        std::lock_guard lock(mutex_);
        nodes_to_drop_.push_back(node);
    }
    table_leases_.recall_expired();
}

void LeaderTerm::maintain_shards() {
    const std::int64_t now = parts_.clock.monotonic_nanos();
    if (now < maintain_shards_at_) return;
    // The records must be read before they are collected.
    if (CancelToken never; xids_.is_used())
        (void)read_committed_xids(xids_.newest_snapshot(), Deadline{0}, never);
    if (CancelToken never; log_first_entries(never).ok()) {
        merge_dropped_shards();
        if (uses_commit_groups()) maintain_commit_groups(now);
    }
    const std::int64_t took = parts_.clock.monotonic_nanos() - now;
    maintain_shards_at_ = now + std::clamp(kPauseFactor * took, kMinPauseNanos, kMaxPauseNanos);
}

std::string LeaderTerm::take(RaftNode from, const RegisterRequest& request, CancelToken&) {
    std::lock_guard one_at_a_time(registering_);
    {
        std::lock_guard lock(mutex_);
        auto found = registered_.find(from);
        if (found != registered_.end() && found->second.incarnation == request.head.incarnation)
            return found->second.answer;  // a retry: the first reply was lost
        registered_.erase(from);          // ends the LockEpoch before the locks are released
    }
    drop_node(from);
    const bool late = gate_.is_open();
    RegisterAnswer answer;
    for (const RegisteredSession& session : request.sessions) {
        if (late || !install(from, session)) answer.refused.push_back(session.head.id);
    }
    std::string bytes = done(answer);
    std::lock_guard lock(mutex_);
    registered_[from] = {request.head.incarnation, bytes};
    return bytes;
}

bool LeaderTerm::install(RaftNode from, const RegisteredSession& registered) {
    LeaderSessionPtr session = sessions_.find_or_create(from, registered.head);
    std::lock_guard busy(session->busy);
    if (const auto& xids = registered.head.xids; xids && xids->own != 0 && tracks_xids()) {
        session->xid = xids->own;
        xids_.resume(session->owner, xids->own);
    }
    bool installed = install_locks(*session, registered);
    if (!installed) sessions_.drop(from, *session);
    return installed && sessions_.bring_up_to_date(from, *session, registered.head);
}

bool LeaderTerm::install_locks(LeaderSession& session, const RegisteredSession& registered) {
    for (const RegisteredSession::Acquisition& acquisition : registered.held) {
        if ((!session.acquired.empty() && acquisition.number <= session.acquired.back()) ||
            !locks_.bound_memory(session.owner, nullptr).ok())
            return false;
        for (const LockName& lock : acquisition.locks)
            if (!install_lock(session, lock, LockDuration::kTransaction)) return false;
        session.record_acquisition(acquisition.number);
    }
    for (const LockName& lock : registered.session_held) {
        if (!install_lock(session, lock, LockDuration::kSession)) return false;
        ++session.session_held;
    }
    return true;
}

bool LeaderTerm::install_lock(LeaderSession& session, const LockName& lock, LockDuration duration) {
    if (!lock.valid()) return false;
    CancelToken never;
    Result<LockOutcome> outcome =
        lock.lock_class == LockClass::kAdvisory
            ? locks_.acquire_advisory(session.owner, lock.tag(), lock.mode, duration,
                                      WaitPolicy::kNoWait, never)
            : locks_.acquire(session.owner, lock.tag(), lock.mode, WaitPolicy::kNoWait, never);
    return outcome.ok() && *outcome != LockOutcome::kNotAvailable;
}

}  // namespace aerolith
