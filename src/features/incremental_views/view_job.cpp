#include "features/incremental_views/view_job.h"

#include "catalog/incremental_view.h"
#include "catalog/inheritance.h"
#include "ddl/access/check_access.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/inner_query.h"
#include "ddl/tables/incremental_options.h"
#include "features/support/stream_jobs.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/incremental/delta_plans.h"
#include "planner/incremental/incremental_query.h"
#include "planner/planner.h"
#include "replication/stream/change_reader.h"
#include "replication/views/source_changes.h"
#include "replication/views/spooled_cte.h"
#include "replication/views/view_groups.h"
#include "replication/views/view_header.h"
#include "replication/views/view_rows.h"
#include "session/run/statement_run.h"
#include "session/run/statement_runner.h"
#include "session/state/session_context.h"
#include "session/state/session_transaction.h"
#include "session/state/stream_access.h"

namespace aerolith {
namespace {

/// Brings the rows and the state of an incremental view to the snapshot of the session's statement.
/// REQUIRES: the transaction has locked the view, its header and `tables` before taking that snapshot.
class ViewUpdate {
  public:
    ViewUpdate(RelationPtr view, const IncrementalQuery& query, std::span<const TableUse> tables,
               SessionContext& session, StatementRunner& runner);

    /// Applies the changes that `reader` has not returned yet, and returns their number. Returns nullopt, without
    /// writing, if the view needs rebuild() instead. The view lacks all rows of the `added` sources.
    Result<std::optional<std::uint64_t>> apply_changes(ChangeReader& reader,
                                                       const std::set<Oid>& added);
    /// Replaces all rows and the state. Other transactions read the old rows until the commit.
    Status rebuild();

  private:
    using Inputs = std::map<std::uint32_t, CteSource*>;

    Status apply(std::vector<LogicalPtr> plans, const Inputs& inputs, ViewRows& rows);
    Status run(const PhysicalPlanPtr& plan, const Inputs& inputs, ChunkVisitor::Visit visit);

    const RelationPtr view_;
    const IncrementalQuery& query_;
    const std::span<const TableUse> tables_;
    SessionContext& session_;
    StatementRunner& runner_;
    const std::unique_ptr<ExecContext> context_;
};

ViewUpdate::ViewUpdate(RelationPtr view, const IncrementalQuery& query,
                       std::span<const TableUse> tables, SessionContext& session,
                       StatementRunner& runner)
    : view_(std::move(view)),
      query_(query),
      tables_(tables),
      session_(session),
      runner_(runner),
      context_(session.make_exec_context()) {}

Result<std::optional<std::uint64_t>> ViewUpdate::apply_changes(ChangeReader& reader,
                                                               const std::set<Oid>& added) {
    SourceChanges changes(query_, added, *context_);
    if (!TRY(changes.read(reader))) return std::optional<std::uint64_t>();
    std::map<Oid, std::uint64_t> sizes;
    Inputs inputs;
    std::uint64_t total = 0;
    for (auto& [table, changed] : changes.tables()) {
        total += sizes[table] = changed.rows();
        inputs[table] = &changed;
    }
    if (total == 0 && added.empty()) return std::optional(total);
    std::optional<std::vector<LogicalPtr>> plans = make_delta_plans(query_, sizes, added);
    if (!plans) return std::optional<std::uint64_t>();
    ViewRows rows(view_, *context_);
    TRY(apply(std::move(*plans), inputs, rows));
    return std::optional(total);
}

Status ViewUpdate::rebuild() {
    ViewRows rows(view_, *context_);
    TRY(rows.clear());
    std::vector<LogicalPtr> plans;
    plans.push_back(query_.input->clone());
    return apply(std::move(plans), {}, rows);
}

Status ViewUpdate::apply(std::vector<LogicalPtr> plans, const Inputs& inputs, ViewRows& rows) {
    ViewGroups groups(view_state_storage(*view_), query_, *context_);
    for (LogicalPtr& plan : plans)
        TRY(run(plan_query(std::move(plan), tables_, session_.eval()), inputs,
                [&](const Chunk& changed) { return groups.add(changed); }));
    const PhysicalPlanPtr output = plan_query(query_.output->clone(), tables_, session_.eval());
    TRY(groups.finish([&](std::set<std::string> outdated, SpooledCte& results) -> Status {
        if (results.rows() > 0)
            TRY(run(output, {{IncrementalQuery::kGroupRows, &results}},
                    [&](const Chunk& tagged) { return rows.write(tagged, outdated); }));
        for (const std::string& link : outdated) TRY(rows.erase(link));
        return {};
    }));
    return rows.finish();
}

Status ViewUpdate::run(const PhysicalPlanPtr& plan, const Inputs& inputs,
                       ChunkVisitor::Visit visit) {
    if (plan->constant_error) return plan->constant_error->clone();
    StatementRun statement(plan, runner_);
    statement.open_at(context_->snapshot).statement.ctes = inputs;
    ChunkVisitor target(std::move(visit));
    return statement.run(target);
}

/// Returns the sources that `now` has gained, or nullopt if it differs from `before` in another way.
std::optional<std::set<Oid>> added_sources(const ViewDefinition& before,
                                           const ViewDefinition& now) {
    if (before.digest != now.digest || !std::ranges::includes(now.sources, before.sources))
        return std::nullopt;
    std::set<Oid> added;
    for (const ViewDefinition::Source& source : now.sources)
        if (!before.sources.contains(source)) added.insert(source.table);
    return added;
}

/// Each round commits the view's rows together with the timestamp at which they are exact. The slot is confirmed only
/// up to a committed timestamp, so every change is applied exactly once.
class ViewMaintenance {
  public:
    ViewMaintenance(DurableJob& job, SessionContext& session, SessionTransaction& transaction,
                    StatementRunner& runner)
        : job_(job), session_(session), transaction_(transaction), runner_(runner) {}

    Status run() {
        while (!is_obsolete_) {
            const std::int64_t began = system_clock().monotonic_nanos();
            Status done = step();
            transaction_.rollback();
            TRY(session_.cancel_token().check());
            if (done.ok()) continue;
            if (done.error().state() == SqlState::kQueryCanceled) return done;
            TRY(recover(done.error(),
                        Millis((system_clock().monotonic_nanos() - began) / 1'000'000)));
        }
        return {};
    }

  private:
    using Millis = std::chrono::milliseconds;
    static constexpr Millis kMinInterval{50}, kIdleInterval{200}, kHeartbeat{1000},
        kMaxBackoff{30'000};

    Status step() {
        if (!slot_) TRY(open_slot());
        const std::uint64_t applied = job_.shown().record().done;
        TRY(session_.restart_transaction());
        TRY(check_job_runs(job_, session_));
        TRY(update());
        if (is_obsolete_) return {};
        if (unrecorded_) return replace_slot(*std::exchange(unrecorded_, std::nullopt));
        if (session_.transaction().has_writes()) TRY(job_.guard(session_.transaction()));
        TRY(transaction_.commit());
        needs_rebuild_ = false;
        backoff_ = kMinInterval;
        TRY(report(""));
        if (next_confirmation_.passed()) {
            TRY(slot_->confirm(end_lsn(exact_at_)));
            next_confirmation_ = Deadline::after(5 * kHeartbeat);
        }
        TRY(rest_job(job_.shown().record().done > applied ? kMinInterval : kIdleInterval,
                     session_));
        return reader_->wait(kHeartbeat);
    }

    SlotDefinition slot_definition() const {
        return job_slot(job_.stored().record.number, session_.database());
    }

    /// The next step rebuilds the view, because the new slot begins after it.
    Status replace_slot(RecordedTables sources) {
        transaction_.rollback();
        reader_.reset();
        if (slot_) TRY(std::exchange(slot_, nullptr)->drop());
        SlotDefinition slot = slot_definition();
        slot.tables = std::move(sources);
        slot_ = TRY(change_stream(session_).create_slot(slot, slot_user(session_)));
        return {};
    }

    /// Leaves slot_ empty if the view has none yet.
    Status open_slot() {
        auto found =
            change_stream(session_).acquire_slot(slot_definition().name, slot_user(session_));
        if (!found.ok() && found.error().state() == SqlState::kUndefinedObject) return {};
        slot_ = TRY(std::move(found));
        if (slot_->state().consistent != Timestamp()) return {};
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "the creation of the view's replication slot was interrupted");
    }

    /// Changes can fail where the query does not, because a delta plan joins old rows with new ones. So an error is
    /// reported only if a rebuild fails too.
    Status recover(const Error& failure, Millis worked) {
        reader_.reset();
        if (failure.state() == SqlState::kLockNotAvailable) return rest_job(kMinInterval, session_);
        slot_.reset();
        if (!is_transient_stream_error(failure) || failure.state() == SqlState::kOutOfMemory) {
            drop_job_slot(job_.stored().record.number, session_);
            if (!std::exchange(needs_rebuild_, true)) return {};
        }
        Status reported = report(failure.message());
        if (!reported.ok() && reported.error().state() == SqlState::kQueryCanceled) return reported;
        // Short rests let the job notice that DROP DATABASE has cancelled it.
        backoff_ = std::min(2 * backoff_, kMaxBackoff);
        for (Millis left = std::max(backoff_, needs_rebuild_ ? worked : Millis()); left > Millis();
             left -= kHeartbeat) {
            TRY(rest_job(std::min(left, kHeartbeat), session_));
            Status runs = session_.restart_transaction();
            if (runs.ok()) runs = check_job_runs(job_, session_);
            transaction_.rollback();
            if (!runs.ok() && runs.error().state() == SqlState::kQueryCanceled) return runs;
        }
        return {};
    }

    Status report(const std::string& message) {
        if (reported_ != message) TRY(save_stream_progress(job_, session_, message));
        reported_ = message;
        return {};
    }

    /// Does not wait, so that the job cannot deadlock with a schema change.
    Status lock(Oid relation, RelationLockMode mode) {
        if (TRY(session_.transaction().lock_relation(relation, mode, WaitPolicy::kSkipLocked)) !=
            LockOutcome::kNotAvailable)
            return {};
        return Error(SqlState::kLockNotAvailable, "a table of the incremental view is locked");
    }

    Status take_snapshot() {
        session_.frame().snapshot = TRY(session_.transaction().begin_statement());
        return session_.refresh_catalog();
    }

    Result<BoundStatement> bind_and_lock_query(const RelationDescriptor& view) {
        for (;;) {
            const CatalogPtr catalog = session_.catalog_state().current();
            BindEnvironment environment = session_.bind_environment();
            BoundStatement bound = TRY(bind_stored_statement(*view.query, environment));
            for (const TableUse& use : bound.tables)
                TRY(lock(use.table->oid, RelationLockMode::kAccessShare));
            TRY(take_snapshot());
            if (catalog == session_.catalog_state().current()) return bound;
            TRY(session_.cancel_token().check());
        }
    }

    Status update() {
        TRY(lock(job_.stored().table, RelationLockMode::kRowExclusive));
        TRY(take_snapshot());
        const RelationPtr view = session_.catalog().relation(job_.stored().table);
        is_obsolete_ =
            !view || !is_maintained_view(*view) || view->owner != job_.stored().origin.role;
        if (is_obsolete_) return {};
        const ScopedRoleSwitch owner(view->owner, session_);
        TRY(owner.use_safe_search_path());
        TRY(use_view_time_zone(*view, session_));
        Transaction& transaction = session_.transaction();
        const std::string header_key = view_header_key(*view);
        TRY(transaction.lock_row(header_key, RowLockMode::kUpdate));
        BoundStatement bound = TRY(bind_and_lock_query(*view));
        TRY(check_access(bound, session_));
        TRY(check_incremental_sources(bound, session_));
        ViewHeader header = TRY(read_view_header(*view, transaction, transaction.snapshot()));
        const Timestamp now = transaction.snapshot().timestamp;
        TRY(update_rows(view, bound, header));
        if (unrecorded_ || (!transaction.has_writes() && !next_heartbeat_.passed())) return {};
        next_heartbeat_ = Deadline::after(kHeartbeat);
        header.exact_at = exact_at_ = now;
        return transaction.put(header_key, encode_stored_fields(header), PutKind::kReplace);
    }

    /// Returns false, and sets `unrecorded_`, if the slot must be replaced. The partitions are named too, so that they are also
    /// recorded while they are detached between two steps.
    Result<bool> records_tables(const BoundStatement& bound) {
        const Catalog& catalog = session_.catalog();
        const std::set<Oid> named =
            slot_ ? *slot_->state().definition.tables.named : std::set<Oid>();
        std::set<Oid> wanted, added, dropped;
        bool suffices = slot_ != nullptr;
        for (const TableUse& use : bound.tables) {
            if (!use.table->has_rows()) continue;
            wanted.insert(use.table->oid);
            if (named.contains(use.table->oid)) continue;
            added.insert(use.table->oid);
            suffices &= std::ranges::any_of(
                all_ancestors(*use.table, catalog),
                [&](const RelationPtr& each) { return named.contains(each->oid); });
        }
        for (const Oid table : named) {
            if (wanted.contains(table)) continue;
            dropped.insert(table);
            suffices &= !catalog.relation(table);
        }
        if (!suffices) unrecorded_ = RecordedTables{std::move(wanted)};
        if (suffices && added.size() + dropped.size() > 0) TRY(slot_->name_tables(added, dropped));
        return suffices;
    }

    Status update_rows(const RelationPtr& view, BoundStatement& bound, ViewHeader& header) {
        TRY(check_readable(bound.tables));
        const IncrementalQuery query = TRY(analyze_incremental_query(bound));
        if (!TRY(records_tables(bound))) return {};
        const ViewDefinition before = std::exchange(
            header.definition, view_definition(*view, bound, query, session_.catalog()));
        const std::optional<std::set<Oid>> added = added_sources(before, header.definition);
        const std::uint64_t job = job_.stored().record.number;
        if (before != header.definition) next_heartbeat_ = Deadline::after(Millis());
        ViewUpdate rows(view, query, bound.tables, session_, runner_);
        if (std::exchange(header.job, job) == job && !needs_rebuild_ && added &&
            slot_->state().confirmed <= end_lsn(header.exact_at)) {
            if (!reader_ || exact_at_ != header.exact_at) TRY(read_from(header.exact_at));
            if (const std::optional<std::uint64_t> changes =
                    TRY(rows.apply_changes(*reader_, *added))) {
                job_.shown().advance(*changes);
                return {};
            }
        }
        TRY(read_from(session_.transaction().snapshot().timestamp));
        ++header.rebuilds;
        next_heartbeat_ = Deadline::after(Millis());
        return rows.rebuild();
    }

    Status read_from(Timestamp position) {
        reader_.reset();
        reader_ = TRY(read_changes_after(*slot_, position));
        exact_at_ = position;
        return {};
    }

    DurableJob& job_;
    SessionContext& session_;
    SessionTransaction& transaction_;
    StatementRunner& runner_;
    std::unique_ptr<AcquiredSlot> slot_;
    std::unique_ptr<ChangeReader> reader_;  // has returned no change of the view after `exact_at_`
    std::optional<RecordedTables>
        unrecorded_;  // the sources, if update() has found no slot for them
    Timestamp exact_at_;
    bool is_obsolete_ = false, needs_rebuild_ = false;
    std::optional<std::string> reported_;
    Millis backoff_ = kMinInterval;
    Deadline next_heartbeat_ = Deadline::after(Millis()), next_confirmation_ = next_heartbeat_;
};

}  // namespace

Status maintain_incremental_view(DurableJob& job, SessionContext& session,
                                 SessionTransaction& transaction, StatementRunner& runner) {
    const auto drop_slot = [&] { drop_job_slot(job.stored().record.number, session); };
    transaction.rollback();
    TRY(session.settings().set_initial("default_transaction_read_only", "off"));
    TRY(job.run(
        session.cancel_token(),
        [&] { return ViewMaintenance(job, session, transaction, runner).run(); }, drop_slot));
    drop_slot();
    return {};
}

}  // namespace aerolith
