#include "session/state/session_transaction.h"

#include "catalog/authority.h"
#include "common/assert.h"
#include "common/fast_paths.h"
#include "common/scoped_value.h"
#include "ddl/access/authorize.h"
#include "session/state/portals.h"
#include "session/state/replay_state.h"
#include "session/state/session_constraints.h"
#include "session/state/session_context.h"
#include "session/state/session_hooks.h"
#include "session/state/session_notifications.h"
#include "session/state/session_statistics.h"
#include "session/state/temporary_tables.h"
#include "txn/commit/prepared_locks.h"
#include "txn/commit/xid_registry.h"
#include "txn/gateway/commit_groups.h"
#include "txn/node/node_storage.h"
#include "txn/prepared/prepared_share.h"
#include "types/datetime/epoch.h"

namespace aerolith {
namespace {

Error cannot_prepare(std::string_view transaction) {
    return error(SqlState::kFeatureNotSupported, "cannot PREPARE a transaction that has {}",
                 transaction);
}

/// Commits on this thread. If the disk stalls, another thread takes over this thread's event loop.
Status commit_away(Transaction& transaction, const CommitOptions& options,
                   SessionContext& session) {
    const SessionEval::Away away = session.away();
    return transaction.commit(options);
}

}  // namespace

Status SessionTransaction::check_not_failed() const {
    if (state_ != TransactionState::kFailed) return {};
    return Error(SqlState::kInFailedSqlTransaction,
                 "current transaction is aborted, commands ignored until end of transaction block");
}

Status SessionTransaction::ensure() {
    if (transaction_) return {};
    BackendProcess& process = session_.process();
    SessionSettings& settings = session_.settings();
    settings.apply_reloaded_files();
    transaction_ = process.transactions().begin(*process.slot, settings.hot().default_options);
    settings.show_transaction(settings.hot().default_options, settings.hot().default_uncommitted);
    session_.catalog_state().begin_transaction(*transaction_);
    state_ = TransactionState::kImplicit;
    ++count_;
    durable_id_ = 0;
    process.meter.restart();
    process.meter.arm();
    has_queried = false;
    settings.begin_transaction();
    settings.transaction_timer.set_in_transaction(true);
    settings.format().now = transaction_->start_wall_micros() - kUnixMicrosAt2000;
    return session_.catalog_state().load();
}

Result<std::int64_t> SessionTransaction::durable_id() {
    if (durable_id_ != 0) return durable_id_;
    if (XidSource* xids = session_.storage().xids()) {
        durable_id_ =
            static_cast<std::int64_t>(TRY(xids->allocate(session_.process().slot->locks())));
    } else {
        SequenceCache cache;  // not the session's, which lastval() reads
        durable_id_ = TRY(session_.storage().sequences().nextval(
            cache, kTransactionIdSequence, kTransactionIdOptions, "transaction IDs"));
    }
    (void)transaction_->transaction_id();  // for pg_current_xact_id_if_assigned()
    return durable_id_;
}

Result<Snapshot> SessionTransaction::begin_statement(std::optional<Timestamp> newest,
                                                     bool is_nested) {
    // A function that polls for the commit of another session sees it at most this much, and a round trip, later. On a
    // slow network, the limit is that of a number of round trips.
    constexpr std::int64_t kMaxAgeNanos = 20'000'000, kRoundTrips = 16;
    if (!session_.storage().cluster()) return transaction_->begin_statement(newest);
    const std::int64_t now = system_clock().monotonic_nanos();
    if (is_nested && !newest && shared_snapshot_ && shared_snapshot_->first == count_ &&
        now < shared_snapshot_->second)
        return transaction_->begin_statement(session_.storage().transactions().visible());
    const bool is_reused = newest == transaction_->snapshot().timestamp;
    const Snapshot snapshot = TRY(transaction_->begin_statement(newest));
    if (is_reused) return snapshot;  // which is no younger than before
    const std::int64_t end = system_clock().monotonic_nanos();
    shared_snapshot_ = {
        count_, end + std::clamp(kRoundTrips * (end - now), kMaxAgeNanos, 10 * kMaxAgeNanos)};
    return snapshot;
}

Status SessionTransaction::begin_block() {
    TRY(ensure());
    state_ = TransactionState::kBlock;
    base_savepoint_ = transaction_->savepoint();
    return {};
}

Status SessionTransaction::set_options(const TransactionOptions& options,
                                       std::optional<bool> uncommitted) {
    TRY(transaction_->set_options(options));
    session_.settings().show_transaction(options, uncommitted);
    return {};
}

void SessionTransaction::release_durable_id(bool committed) {
    if (XidSource* xids = durable_id_ != 0 ? session_.storage().xids() : nullptr)
        xids->release(session_.process().slot->locks(), committed);
}

void SessionTransaction::finish(bool committed) noexcept {
    BackendProcess& process = session_.process();
    release_durable_id(committed);
    session_.settings().transaction_timer.set_in_transaction(false);
    session_.settings().end_transaction(committed);
    savepoints_.clear();
    features_.notify(&SessionHooks::end_transaction);
    history_readers_.clear();
    if (std::exchange(has_exported_, false)) {
        const std::lock_guard lock(process.activity->mutex);
        process.activity->exported_snapshots.clear();
    }
    forgotten_sequences_.clear();
    constraints_.end_transaction();
    notifications_.end_transaction(committed, session_.cancel_token());
    session_.catalog_state().end_transaction();
    transaction_.reset();
    state_ = TransactionState::kIdle;
    process.meter.restart();
    process.meter.disarm();
    statistics_.end_transaction(committed);
}

std::vector<Oid> SessionTransaction::history_readers(Timestamp snapshot) const {
    std::vector<Oid> roles;
    for (auto at = history_readers_.lower_bound({snapshot.value, kInvalidOid});
         at != history_readers_.end() && at->first == snapshot.value; ++at)
        roles.push_back(at->second);
    return roles;
}

Status SessionTransaction::check_not_in_past(std::string_view action) const {
    const AccessChecker authority(session_.catalog(), session_.database());
    for (Oid reader : history_readers(transaction_->snapshot().timestamp))
        if (!authority.is_superuser(reader))
            return error(SqlState::kInsufficientPrivilege,
                         "permission denied to {} after AS OF SYSTEM TIME", action);
    return {};
}

void SessionTransaction::note_export(std::string snapshot) {
    has_exported_ = true;
    Activity& activity = *session_.process().activity;
    const std::lock_guard lock(activity.mutex);
    activity.exported_snapshots.insert(std::move(snapshot));
}

Status SessionTransaction::ready_to_commit() {
    TRY(portals_.hold_cursors(session_));
    portals_.close_unholdable();
    TRY(constraints_.settle_deferred(true));
    TRY(end_temporary_tables(session_));
    TRY(session_.catalog_state().check_budget_at_commit());
    // With follower reads, LISTEN needs no leader, and can yield notifications from shortly before it.
    if (!session_.settings().hot().reads_from_follower)
        TRY(notifications_.before_commit(session_.cancel_token()));
    return features_.check(&SessionHooks::before_commit, false);
}

Status SessionTransaction::commit() {
    if (!transaction_) return {};
    Status ready = ready_to_commit();
    if (!ready.ok()) {
        rollback();
        return ready;
    }
    const Span span(transaction_->has_writes() ? session_.process().trace() : TraceContext(),
                    "commit");
    return commit_written();
}

Status SessionTransaction::commit_written() noexcept {
    CommitOptions options;
    options.synchronous = session_.settings().hot().synchronous_commit;
    options.notifications = notifications_.begin_commit();
    const bool has_writes = transaction_->has_writes();
    const Waiting waiting(has_writes ? WaitEvent::kCommit : WaitEvent::kNone);
    options.lends_thread = has_writes && session_.process().executor.has_one_client() &&
                           is_enabled(FastPath::kInlineCommit);
    Status committed = options.lends_thread ? commit_away(*transaction_, options, session_)
                                            : transaction_->commit(options);
    if (committed.ok() && transaction_->log_index() != 0)
        last_log_index_ = transaction_->log_index();
    std::vector<SequenceId> forgotten = forgotten_sequences_;
    finish(committed.ok());
    // The session's next reads then need no leader.
    if (committed.ok() && has_writes && session_.settings().hot().reads_from_follower)
        if (CommitGroups* groups = session_.storage().transactions().rows().groups())
            (void)groups->rows().follower_snapshot(session_.cancel_token());
    if (committed.ok()) {
        for (const SequenceId& id : forgotten) session_.storage().sequences().discard(id).ok();
    }
    return committed;
}

Status SessionTransaction::ready_to_prepare(std::string_view id) {
    constexpr std::size_t kMaxIdBytes = 200;
    TRY(constraints_.settle_deferred(true));
    for (const auto& [name, portal] : portals_.all()) {
        if (portal->holdable && !portal->held) return cannot_prepare("created a cursor WITH HOLD");
    }
    portals_.close_unholdable();
    if (TRY(uses_temporary_objects(session_)))
        return cannot_prepare("operated on temporary objects");
    if (id.size() >= kMaxIdBytes)
        return error(SqlState::kInvalidParameterValue, "transaction identifier \"{}\" is too long",
                     id);
    if (notifications_.position() > 0)
        return cannot_prepare("executed LISTEN, UNLISTEN, or NOTIFY");
    if (session_.process().slot->locks().holds_lock_at_both_levels())
        return Error(SqlState::kFeatureNotSupported,
                     "cannot PREPARE while holding both session-level and transaction-level locks "
                     "on the same object");
    if (!authority_of(session_).is_superuser(session_.current_role()))
        TRY(check_prepared_share(session_.storage().store(), session_.current_role(),
                                 PreparedLocks::kMax));
    TRY(session_.catalog_state().check_budget_at_commit());
    return features_.check(&SessionHooks::before_commit, true);
}

Status SessionTransaction::prepare(std::string_view id) {
    Status ready = ready_to_prepare(id);
    if (ready.ok()) return prepare_written(id);
    rollback();
    return ready;
}

Status SessionTransaction::prepare_written(std::string_view id) noexcept {
    PreparedTransaction prepared;
    prepared.hold.id = id;
    prepared.hold.database = session_.database();
    prepared.owner = session_.current_role();
    prepared.prepared_at = system_clock().wall_micros();
    for (const SequenceId& sequence : forgotten_sequences_)
        prepared.forgotten.push_back({sequence.oid, sequence.generation});
    PreparedCounts::Key key{prepared.prepared_at, prepared.hold.id};
    if (durable_id_ != 0)
        prepared.hold.locks.emplace_back(
            LockTag{LockClass::kObject, kXidLocks, static_cast<Xid>(durable_id_)},
            static_cast<std::uint8_t>(RelationLockMode::kAccessShare));
    Status kept = transaction_->prepare(std::move(prepared));
    if (kept.ok()) statistics_.prepare_transaction(std::move(key));
    finish(kept.ok());
    return kept;
}

void SessionTransaction::rollback() noexcept {
    if (!transaction_) {
        state_ = TransactionState::kIdle;
        return;
    }
    portals_.close_after(0);
    transaction_->rollback();
    finish(false);
}

/// An implicit transaction is rolled back. A block is undone back to its last savepoint and waits for ROLLBACK.
void SessionTransaction::abort_statement() noexcept {
    if (state_ == TransactionState::kImplicit || state_ == TransactionState::kIdle) {
        rollback();
        return;
    }
    if (state_ != TransactionState::kBlock) return;
    portals_.close_after(savepoints_.empty() ? 0 : savepoints_.back().last_portal);
    // Keep the options for AND CHAIN. PostgreSQL loses them (findings/postgresql-chain-after-error.sh).
    const TransactionOptions options = transaction_->options();
    transaction_->rollback_to(savepoints_.empty() ? base_savepoint_ : savepoints_.back().id);
    transaction_->set_options(options).value();
    SessionCatalog& catalog = session_.catalog_state();
    catalog.own_changes_undone(catalog.has_own_changes());
    state_ = TransactionState::kFailed;
    if (!savepoints_.empty()) return;
    // The block cannot be resumed, so other sessions already see it as aborted.
    transaction_->unregister_reads();
    release_durable_id(false);
}

Status SessionTransaction::next() {
    ASSERT(!session_.in_transaction_block());
    if (transaction_)
        std::ranges::copy(session_.store().changes(), std::back_inserter(committed_steps));
    TRY(commit());
    return restart();
}

Status SessionTransaction::restart() {
    ASSERT(!session_.in_transaction_block());
    rollback();
    TRY(ensure());
    TransactionOptions options = transaction_->options();
    options.isolation = IsolationLevel::kReadCommitted;
    TRY(transaction_->set_options(options));
    // The statement's original snapshot is no longer protected from garbage collection.
    session_.frame().snapshot = TRY(transaction_->begin_statement());
    has_queried = true;
    return {};
}

Status SessionTransaction::restart_in_job() {
    TRY(session_.cancel_token().check());
    TRY(restart());
    session_.eval().set_statement_time(session_.eval().clock_time());
    constraints_.deferred().modes().all = false;
    return {};
}

Status SessionTransaction::end_in_procedure(bool commits, bool chain) {
    if (session_.in_transaction_block())
        return Error(SqlState::kInvalidTransactionTermination, "invalid transaction termination");
    if (savepoint_depth() > 0)
        return error(SqlState::kInvalidTransactionTermination,
                     "cannot {} while a subtransaction is active",
                     commits ? "commit" : "roll back");
    for (const auto& [name, portal] : portals_.all()) {
        if (!portal->is_read_by_loop) continue;
        if (portal->statement->kind != ast::StatementKind::kSelect)
            return Error(SqlState::kInvalidTransactionTermination,
                         "cannot perform transaction commands inside a cursor loop that is not "
                         "read-only");
        portal->holdable = true;
    }
    TRY(portals_.hold_cursors(session_));
    const TransactionOptions options = transaction_->options();
    if (commits)
        TRY(commit());
    else
        rollback();
    TRY(ensure());
    return chain ? set_options(options) : Status();
}

Status SessionTransaction::roll_back_to(std::size_t position) {
    if (state_ == TransactionState::kFailed) state_ = TransactionState::kBlock;
    const NamedSavepoint& savepoint = savepoints_[position];
    portals_.close_after(savepoint.last_portal);
    statistics_.counts().roll_back_to(position);
    features_.notify(&SessionHooks::end_savepoint, position, false);
    transaction_->rollback_to(savepoint.id);
    SessionCatalog& catalog = session_.catalog_state();
    catalog.own_changes_undone(catalog.has_own_changes());
    session_.settings().rollback_to(savepoint.settings_depth);
    session_.settings().show_transaction(transaction_->options());
    notifications_.drop_after(savepoint.notifications);
    constraints_.deferred().roll_back_to(savepoint.deferred);
    forgotten_sequences_.resize(savepoint.forgotten_sequences);
    savepoints_.resize(position + 1);
    return catalog.has_own_changes() ? catalog.load() : Status();
}

void SessionTransaction::release(std::size_t position) {
    transaction_->release(savepoints_[position].id);
    session_.settings().show_transaction(transaction_->options());
    statistics_.counts().release(position);
    features_.notify(&SessionHooks::end_savepoint, position, true);
    savepoints_.resize(position);
}

std::size_t SessionTransaction::add_savepoint(std::string_view name) {
    savepoints_.push_back({std::string(name), transaction_->savepoint(),
                           session_.settings().savepoint_depth(), notifications_.position(),
                           forgotten_sequences_.size(), portals_.last_number(),
                           constraints_.deferred().mark()});
    statistics_.counts().add_savepoint();
    return savepoints_.size() - 1;
}

Result<std::size_t> SessionTransaction::find_savepoint(std::string_view name) const {
    for (std::size_t i = savepoints_.size(); i-- > 0;)
        if (savepoints_[i].name == name) return i;
    return error(SqlState::kInvalidSavepointSpecification, "savepoint \"{}\" does not exist", name);
}

Status SessionTransaction::dry_run(const std::function<Status()>& work) {
    const ScopedValue<Client*> nobody(session_.process().client, nullptr);
    return attempt(work, false);
}

Status SessionTransaction::attempt(const std::function<Status()>& work, bool keeps) {
    SessionCatalog& catalog = session_.catalog_state();
    const SavepointId before = transaction_->savepoint();
    const std::size_t forgotten_sequences = forgotten_sequences_.size();
    const bool had_changes = catalog.has_own_changes();
    Status done = work();
    if (done.ok() && keeps) {
        transaction_->release(before);
        return {};
    }
    transaction_->rollback_to(before);
    transaction_->release(before);
    forgotten_sequences_.resize(forgotten_sequences);
    catalog.own_changes_undone(had_changes);
    TRY(std::move(done));
    return catalog.load();
}

}  // namespace aerolith
