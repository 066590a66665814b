#include "features/subscriptions/subscription_job.h"

#include "ddl/access/scoped_role_switch.h"
#include "ddl/organizations/node_roles.h"
#include "features/subscriptions/apply_worker.h"
#include "features/subscriptions/change_applier.h"
#include "features/subscriptions/publisher.h"
#include "features/subscriptions/worker_session.h"
#include "plpgsql/capturing_client.h"
#include "replication/stream/lsn.h"
#include "session/statements/session_statements.h"

namespace aerolith {
namespace {

/// Feeds the output of the publisher's COPY TO into a local COPY FROM.
class PublishedRowsClient final : public CapturingClient {
  public:
    explicit PublishedRowsClient(RemoteConnection& connection) : connection_(connection) {}

    Status begin_copy_in(bool, std::size_t) override { return {}; }
    Result<std::optional<std::string_view>> read_copy_data() override {
        constexpr std::size_t kChunkBytes = 256u << 10;
        for (chunk_.clear(); chunk_.empty() && is_open_;) {
            is_open_ = TRY(connection_.read_copy([&](std::string_view row) -> Result<bool> {
                return chunk_.append(row).size() < kChunkBytes;
            }));
            if (!is_open_) TRY(connection_.end_copy());
            if (is_open_ && chunk_.empty()) TRY(connection_.await_input());
        }
        return chunk_.empty() ? std::nullopt : std::optional<std::string_view>(chunk_);
    }

  private:
    RemoteConnection& connection_;
    std::string chunk_;
    bool is_open_ = true;
};

Status copy_published_rows(const RelationPtr& table, Oid role, const Publisher::Copy& copy,
                           Publisher& publisher, SessionContext& session, StatementRunner& runner) {
    const ScopedRoleSwitch applying(role, session);
    std::vector<ast::Identifier> columns;
    for (const std::string& name : copy.columns) columns.push_back({name});
    PublishedRowsClient rows(publisher.connection());
    return copy_into_replica(table, columns, session, runner, rows);
}

Status commit_sync_state(const SubscriptionRecord& subscription, const SubscribedTable& state,
                         CatalogView& session, SessionTransaction& transaction) {
    TRY(hold_subscription(subscription, session));
    TRY(SubscriptionStore(session.transaction()).put(state));
    return transaction.commit();
}

/// Copies the published rows of `table` in one transaction, which also stores the position of the copy.
/// REQUIRES: `session` is that of a SubscriptionWorker, and the subscription applies no changes meanwhile.
Status synchronize_table(const SubscriptionRecord& subscription, Oid oid, SessionContext& session,
                         SessionTransaction& transaction, StatementRunner& runner) {
    Publisher publisher = TRY(Publisher::connect(subscription, session));
    TRY(begin_worker_transaction(session, transaction));
    RelationPtr table = TRY(lock_replication_target(oid, session));
    const Publisher::TableName name{session.catalog().schema(table->schema)->name, table->name};
    TRY(commit_sync_state(subscription, {subscription.oid, oid, SubscribedTable::State::kCopying},
                          session, transaction));

    const Publisher::Copy copy = TRY(publisher.begin_copy(name));
    TRY(begin_worker_transaction(session, transaction));
    table = TRY(lock_replication_target(oid, session));
    TRY(copy_published_rows(table, applying_role(subscription, *table), copy, publisher, session,
                            runner));
    return commit_sync_state(subscription,
                             {subscription.oid, oid, SubscribedTable::State::kCopied, copy.lsn},
                             session, transaction);
}

/// Lists records from this node's copy, without contacting the leader.
template <class Record>
Result<std::vector<Record>> local_subscription_records(TransactionManager& transactions,
                                                       auto... key) {
    const std::unique_ptr<SessionSlot> slot = transactions.attach_session(0);
    const std::unique_ptr<Transaction> transaction = transactions.begin(*slot);
    return SubscriptionStore(*transaction).list<Record>(key...);
}

/// Returns true for errors that a retry can overcome, such as a lost connection, a deadlock or a slot that is in use.
bool is_transient_for_subscription(const Error& failure) {
    const std::string_view code = sqlstate_code(failure.state());
    if (code.starts_with("08")) return failure.state() != SqlState::kProtocolViolation;
    return code.starts_with("40") || code.starts_with("57") ||
           failure.state() == SqlState::kObjectInUse;
}

/// Runs a subscription in rounds. A round first copies the tables that need it, and then applies changes.
class SubscriptionSupervisor {
  public:
    SubscriptionSupervisor(DurableJob& job, SessionContext& session,
                           SessionTransaction& transaction, SessionLog& log)
        : job_(job), session_(session), transaction_(transaction), log_(log) {}

    Status run() {
        TRY(job_.read_task(subscription_.oid));
        // A job is paused if it is taken over repeatedly without a checkpoint.
        TRY(job_.checkpoint(subscription_.oid));
        // The leader manages the locks and assigns commit times, so its scheduler starts a successor.
        while (!is_finished_ && session_.parts().leads()) {
            const Status outcome = run_round();
            workers_.clear();
            transaction_.rollback();
            TRY(session_.cancel_token().check());
            if (outcome.ok()) continue;
            if (outcome.error().state() == SqlState::kQueryCanceled) return outcome.error().clone();
            if (!is_transient_for_subscription(outcome.error()))
                log_.report(outcome.error().diagnostic(), {});
            TRY(back_off());
        }
        return {};
    }

    /// Shows that a paused or cancelled job has no workers. The session's own transactions would be cancelled.
    Status withdraw_workers() {
        TransactionManager& transactions = session_.storage().transactions();
        const std::unique_ptr<SessionSlot> slot = transactions.attach_session(0);
        slot->set_lock_timeout(std::chrono::seconds(1));
        const std::unique_ptr<Transaction> transaction = transactions.begin(*slot);
        TRY(transaction->begin_statement());
        const SubscriptionStore records(*transaction);
        auto status =
            TRY(records.lock<SubscriptionStatus>(RowLockMode::kUpdate, subscription_.oid));
        if (!status || status->job != number()) return {};
        status->workers.clear();
        TRY(records.put(*status));
        return transaction->commit();
    }

  private:
    using Milliseconds = std::chrono::milliseconds;
    static constexpr Milliseconds kTick{50};

    SubscriptionStore store() { return SubscriptionStore(session_.transaction()); }
    std::uint64_t number() const { return job_.stored().record.number; }
    Milliseconds retry_interval() {
        return Milliseconds(session_.parts().setting_files->integer("wal_retrieve_retry_interval"));
    }

    Status run_round() {
        std::vector<Oid> uncopied = TRY(claim());
        if (is_finished_) return {};
        has_failed_copy_ = false;
        const std::int64_t began = system_clock().monotonic_nanos();
        TRY(copy_tables(std::move(uncopied)));
        if (is_outdated()) return {};
        // A copy that keeps failing takes at most half of the time.
        const std::chrono::nanoseconds spent(system_clock().monotonic_nanos() - began);
        return apply(has_failed_copy_ ? Deadline::after(retry_interval() + spent)
                                      : Deadline::never());
    }

    /// Reads the subscription and fences off all earlier workers. Returns the tables that need to be copied.
    Result<std::vector<Oid>> claim() {
        TRY(begin_worker_transaction(session_, transaction_));
        auto found = TRY(store().lock<SubscriptionRecord>(RowLockMode::kUpdate, subscription_.oid));
        TRY(job_.guard(session_.transaction()));
        auto status =
            TRY(store().lock<SubscriptionStatus>(RowLockMode::kUpdate, subscription_.oid));
        std::vector<Oid> uncopied;
        is_finished_ =
            !found || !status || !found->enabled || (has_claimed_ && status->job != number());
        if (is_finished_) return uncopied;
        if (found->version != subscription_.version) {
            delay_ = kTick;
            state_.separate_until = 0;
        }
        subscription_ = std::move(*found);
        ++subscription_.version;
        status->job = number();
        status->workers.clear();
        if (!has_claimed_) state_.progress = status->progress;
        TRY(store().put(subscription_));
        TRY(store().put(*status));
        TRY(session_.refresh_catalog());
        for (const auto& table : TRY(store().list<SubscribedTable>(subscription_.oid)))
            if (table.needs_copy() && session_.catalog().relation(table.table))
                uncopied.push_back(table.table);
        TRY(transaction_.commit());
        has_claimed_ = true;
        return uncopied;
    }

    bool is_outdated() {
        const auto found = local_subscription_records<SubscriptionRecord>(
            session_.storage().transactions(), subscription_.oid);
        return found.ok() && (found->empty() || found->front().version > subscription_.version);
    }

    Status start(Oid table, SubscriptionWorker::Work work) {
        workers_.push_back(TRY(SubscriptionWorker::start(subscription_, number(), table,
                                                         session_.parts(), std::move(work))));
        return update_status();
    }

    /// Waits briefly for a worker to end.
    Status tick() {
        (void)wait(workers_.front()->ended(), Deadline::after(kTick), &session_.cancel_token());
        return session_.cancel_token().check();
    }

    /// A table whose copy fails is left for the next round, so that it does not hold up the others.
    Status copy_tables(std::vector<Oid> tables) {
        const auto limit = std::max<std::int64_t>(
            session_.parts().setting_files->integer("max_sync_workers_per_subscription"), 1);
        while ((!tables.empty() || !workers_.empty()) && !is_outdated()) {
            for (; !tables.empty() && std::ssize(workers_) < limit; tables.pop_back())
                TRY(start(tables.back(), [this, table = tables.back()](Backend& worker) {
                    return synchronize_table(subscription_, table, worker,
                                             worker.transaction_state(), worker.runner());
                }));
            TRY(tick());
            const auto ended = std::ranges::find_if(
                workers_, [](const auto& worker) { return worker->ended().is_set(); });
            if (ended == workers_.end()) continue;
            Status outcome = (*ended)->take_outcome();
            workers_.erase(ended);
            if (outcome.ok()) continue;
            has_failed_copy_ = true;
            TRY(report(outcome.take_error(), 0, &SubscriptionStatus::sync_errors));
        }
        return {};
    }

    Status apply(Deadline until) {
        state_.open_lsn = 0;
        state_.fatal_conflict.reset();
        const std::uint64_t first_lsn = state_.progress.applied_lsn;
        TRY(start(kInvalidOid, [this, until](Backend& worker) {
            return apply_subscription(subscription_, state_, until, worker);
        }));
        for (Deadline next = Deadline::after(kTick); !workers_.front()->ended().is_set();) {
            TRY(tick());
            if (is_outdated() || !session_.parts().leads()) return {};
            if (!next.passed() || progress() == stored_progress_) continue;
            TRY(update_status());
            next = Deadline::after(std::chrono::seconds(1));
        }
        Status outcome = workers_.front()->take_outcome();
        workers_.clear();
        if (state_.progress.applied_lsn > first_lsn) delay_ = kTick;
        if (outcome.ok() || is_outdated()) return {};
        const bool may_need_separation = !is_transient_for_subscription(outcome.error()) ||
                                         outcome.error().state() == SqlState::kDeadlockDetected;
        if (may_need_separation && state_.open_lsn > state_.separate_until) {
            state_.separate_until = state_.open_lsn;
            return session_.eval().sleep(0.01);  // the publisher has to release the slot
        }
        TRY(report(outcome.take_error(), may_need_separation ? state_.open_lsn : 0,
                   &SubscriptionStatus::apply_errors));
        return back_off();
    }

    Status back_off() {
        const Deadline end = Deadline::after(delay_);
        delay_ = std::min(delay_ * 2, retry_interval());
        do {
            TRY(session_.eval().sleep(std::chrono::duration<double>(kTick).count()));
        } while (!end.passed() && !is_outdated());
        return {};
    }

    ApplyProgress progress() {
        const std::lock_guard lock(state_.mutex);
        return state_.progress;
    }

    /// Stores the workers and their progress, together with the effects of `change`.
    Status update_status(const std::function<Status(SubscriptionStatus&)>& change = {}) {
        TRY(begin_worker_transaction(session_, transaction_));
        TRY(hold_subscription(subscription_, session_));
        TRY(job_.guard(session_.transaction()));
        SubscriptionStatus status =
            TRY(store().lock<SubscriptionStatus>(RowLockMode::kUpdate, subscription_.oid)).value();
        status.workers.clear();
        for (const auto& worker : workers_) status.workers.push_back(worker->identity());
        status.progress = stored_progress_ = progress();
        if (!has_failed_copy_ && status.progress.apply_time > status.error_time &&
            status.progress.applied_lsn > status.error_lsn)
            status.error.clear();
        if (change) TRY(change(status));
        TRY(store().put(status));
        return transaction_.commit();
    }

    /// Logs and counts the error of a worker in the transaction at `lsn`, if any, and obeys disable_on_error.
    Status report(Error failure, std::uint64_t lsn, std::int64_t SubscriptionStatus::*counter) {
        if (is_outdated()) return {};
        const bool disables =
            subscription_.disable_on_error && !is_transient_for_subscription(failure);
        Diagnostic logged = failure.diagnostic();
        logged.severity = Severity::kError;
        logged.position = -1;
        logged.context +=
            fmt::format("{}processing remote data for subscription \"{}\"{}",
                        logged.context.empty() ? "" : "\n", subscription_.name,
                        lsn != 0 ? " in transaction finished at " + lsn_text(lsn) : "");
        log_.report(logged, {});
        return update_status([&](SubscriptionStatus& status) -> Status {
            ++(status.*counter);
            status.error = logged.message;
            status.error_lsn = lsn;
            status.error_time = system_clock().wall_micros();
            if (lsn != 0 && state_.fatal_conflict)
                TRY(record_conflicts(subscription_.oid, {*state_.fatal_conflict},
                                     session_.transaction()));
            return disables ? disable() : Status();
        });
    }

    Status disable() {
        SubscriptionRecord changed =
            TRY(store().lock<SubscriptionRecord>(RowLockMode::kUpdate, subscription_.oid)).value();
        changed.enabled = false;
        ++changed.version;
        session_.notice(
            Severity::kLog,
            fmt::format("subscription \"{}\" has been disabled because of an error", changed.name));
        return store().put(changed);
    }

    DurableJob& job_;
    SessionContext& session_;
    SessionTransaction& transaction_;
    SessionLog& log_;
    SubscriptionRecord subscription_;  // constant while workers run
    ApplyState state_;
    ApplyProgress stored_progress_;
    bool is_finished_ = false, has_claimed_ = false, has_failed_copy_ = false;
    Milliseconds delay_ = kTick;
    std::vector<std::unique_ptr<SubscriptionWorker>> workers_;
};

}  // namespace

Status resume_subscription(DurableJob& job, SessionContext& session,
                           SessionTransaction& transaction, SessionLog& log) {
    transaction.rollback();
    return job.run(session.cancel_token(), [&] {
        SubscriptionSupervisor supervisor(job, session, transaction, log);
        Status outcome = supervisor.run();
        if (!outcome.ok() && session.cancel_token().reason() != CancelReason::kShutdown)
            (void)supervisor.withdraw_workers();
        return outcome;
    });
}

Status add_subscription_jobs(std::span<const StoredJob> stored, Instance::Parts& node,
                             std::vector<std::unique_ptr<DurableJob>>& due) {
    const auto subscriptions =
        TRY(local_subscription_records<SubscriptionRecord>(node.storage->transactions()));
    if (subscriptions.empty()) return {};
    const CatalogPtr shared = TRY(node.catalog(kPostgresDatabase));
    if (!starts_jobs_of(kPostgresDatabase, kBootstrapRole, *shared, *node.storage)) return {};
    std::vector<JobRecord> known = jobs().list();  // includes the jobs that are not stored yet
    for (const StoredJob& job : stored) known.push_back(job.record);
    for (const SubscriptionRecord& subscription : subscriptions) {
        const std::string suffix = fmt::format(" ({})", subscription.oid);
        const auto runs_it = [&](const JobRecord& job) {
            return job.kind == kSubscriptionJob && !job.has_ended() && job.target.ends_with(suffix);
        };
        if (!subscription.enabled || std::ranges::any_of(known, runs_it)) continue;
        JobOrigin origin{subscription.database,
                         kBootstrapRole,
                         kBootstrapRole,
                         {{"default_transaction_read_only", "off"}, {"lock_timeout", "0"}},
                         "subscription " + subscription.name};
        due.push_back(std::make_unique<DurableJob>(*node.storage, std::string(kSubscriptionJob),
                                                   subscription.name + suffix, std::move(origin),
                                                   subscription.oid));
    }
    return {};
}

Result<std::map<Oid, std::int64_t>> subscription_lags(TransactionManager& transactions) {
    std::map<Oid, std::int64_t> lags;
    for (const auto& subscription :
         TRY(local_subscription_records<SubscriptionRecord>(transactions)))
        for (const auto& status :
             TRY(local_subscription_records<SubscriptionStatus>(transactions, subscription.oid)))
            if (subscription.enabled)
                lags[subscription.oid] = status.lag(system_clock().wall_micros());
    return lags;
}

}  // namespace aerolith
