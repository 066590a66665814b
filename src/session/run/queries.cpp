#include "session/run/queries.h"

#include "common/scoped_value.h"
#include "ddl/access/check_access.h"
#include "planner/physical/explain_format.h"
#include "runtime/pacing.h"
#include "session/run/measured_plan.h"
#include "session/run/mixed_run.h"
#include "session/run/repeated_run.h"
#include "session/run/statement_run.h"
#include "session/run/statement_runner.h"
#include "session/state/portals.h"
#include "session/state/session_constraints.h"
#include "session/state/session_context.h"
#include "session/state/session_log.h"

namespace aerolith {

namespace {

/// Runs the statement and logs its plan if it is slow (PostgreSQL manual, F.4 auto_explain).
Status run_explained(StatementRun& run, ExecContext& context, const Prepared& prepared,
                     PushTarget& target, const SessionSettings& settings, SessionLog& log) {
    const std::int64_t min_millis = settings.hot().logged_plan_ms;
    const PhysicalPlanPtr plan = run.plan();
    PlanStatistics statistics;
    const ScopedValue measured(
        context.worker.statistics,
        settings.boolean("auto_explain.log_analyze") ? &statistics : nullptr);
    const std::int64_t begin = system_clock().monotonic_nanos();
    TRY(run.run(target));
    const std::int64_t nanos = system_clock().monotonic_nanos() - begin;
    if (milliseconds(nanos) >= static_cast<double>(min_millis))
        log.plan(prepared.text,
                 format_plan(measured_plan(*plan, false, context.worker.statistics), {}), nanos);
    return {};
}

/// Runs a statement that changes rows to its end, with its foreign keys and AFTER triggers, before the
/// first row is sent. The reader of a portal may stop at any row.
Status run_before_sending(StatementRun& run, PushTarget& target, SessionContext& session) {
    const std::unique_ptr<CursorRows> spool = session.new_cursor_rows();
    CallbackSink to_spool([&](const Chunk& rows) { return spool->add(rows); });
    TRY(run.run(to_spool));
    TRY(spool->finish());
    return spool->send(1, 1, spool->size(), [&](Chunk& rows) -> Status {
        TRY(target.push(rows));
        return {};
    });
}

/// Each running cursor has a stack of its own, so the depth of a stack does not bound recursion here.
Status check_cursor_count(Portals& open) {
    constexpr std::ptrdiff_t kMaxRunningCursors = 2000;
    const Portals::Map& portals = open.all();
    const auto is_running = [](const auto& entry) { return entry.second->run != nullptr; };
    if (std::ssize(portals) < kMaxRunningCursors ||
        std::ranges::count_if(portals, is_running) < kMaxRunningCursors)
        return {};
    return error(SqlState::kStatementTooComplex, "a session cannot have more than {} open cursors",
                 kMaxRunningCursors)
        .hint("Close the cursors that are no longer needed.");
}

std::unique_ptr<CursorRun> make_cursor_run(const Portal& portal,
                                           const std::shared_ptr<StatementRun>& run,
                                           const Snapshot& snapshot, SessionContext& session) {
    return std::make_unique<CursorRun>(
        session.process().executor, session.process().use, portal.name, session.frame(), snapshot,
        [run, &session, statement = portal.statement](PushTarget& target) -> Status {
            if (!changes_rows(*statement)) return run->run(target);
            // The changes are made as the role that fetches, which may not be the one that opened.
            TRY(check_privileges(statement->accesses, statement->objects, session));
            return run_before_sending(*run, target, session);
        });
}

/// Makes the cursor scrollable if it was declared so, or if its plan allows it.
void prepare_rewind(Portal& portal, const PhysicalPlanPtr& plan, const Snapshot& snapshot,
                    SessionContext& session, StatementRunner& runner) {
    portal.scrollable |= portal.is_cursor && plan->rewind != CursorRewind::kNone;
    if (!portal.scrollable) return;
    portal.rows = session.new_cursor_rows();
    if (plan->rewind != CursorRewind::kRerun || !portal.statement->routines.empty()) return;
    portal.rerun = [&portal, &session, &runner, plan, snapshot] {
        const auto run = std::make_shared<StatementRun>(plan, runner);
        run->open_at(snapshot).statement.parameters = portal.parameters;
        return make_cursor_run(portal, run, snapshot, session);
    };
}

}  // namespace

bool changes_rows(const Prepared& prepared) {
    return std::ranges::count(prepared.tables, TableAccess::kWrite, &TableUse::access) > 0;
}

Status PortalRunner::run_query(Portal& portal, bool describes, Client& client) {
    const PreparedPtr narrow =
        runner_.planner().plan_for_values(*portal.statement, portal.parameters);
    Prepared& prepared = narrow ? *narrow : *portal.statement;
    Pipeline* const pipeline = narrow ? nullptr : portal.pipeline;
    if (pipeline && pipeline->is_mixed()) TRY(MixedRun::lock_ahead(*pipeline, session_, runner_));
    StatementRun run = TRY(StatementRun::begin(prepared, runner_, StatementRun::Start::kAtOnce));
    if (describes && prepared.returns_rows) TRY(client.describe_rows(prepared.fields, {}));
    std::uint64_t sent = 0;
    CallbackSink target([&](const Chunk& chunk) {
        sent += chunk.size;
        session_.eval().return_home();
        return client.send_rows(chunk, portal.formats);
    });
    std::optional<RepeatedRun> repeated;
    std::optional<MixedRun> mixed;
    if (pipeline && pipeline->is_mixed())
        mixed.emplace(prepared, *pipeline, run, session_.transaction());
    else if (pipeline)
        repeated.emplace(prepared, portal.parameters, pipeline->runs(), run, session_, runner_);
    ExecContext* context = TRY(run.open(portal.parameters));
    if (run.plan()->constant_error) return run.plan()->constant_error->clone();
    if (repeated) repeated->attach(*context);
    if (mixed) mixed->attach(*context);
    run.allow_workers();
    {
        const SessionEval::Away away = session_.away();
        pace_new_work(session_.workers());
        TRY(session_.settings().hot().logged_plan_ms < 0
                ? run.run(target)
                : run_explained(run, *context, prepared, target, session_.settings(), log_));
    }
    repeated.reset();
    mixed.reset();
    TRY(session_.transaction().precheck_commit());
    // Outside a transaction block, run the deferred checks before success is reported to the client.
    if (!session_.in_transaction_block()) TRY(constraints_.settle_deferred(true));
    portal.done = true;
    portal.plan = run.plan();
    std::uint64_t rows =
        prepared.kind == ast::StatementKind::kSelect ? sent : context->statement.rows_affected;
    return client.complete(query_tag(prepared.kind, rows));
}

Status PortalRunner::open_cursor(Portal& portal,
                                 const std::map<std::uint32_t, CteSource*>* transition_tables) {
    TRY(check_cursor_count(portals_));
    Prepared& prepared = *portal.statement;
    if (portal.is_positioned && !std::exchange(prepared.is_for_cursor, true))
        prepared.catalog_number = prepared.catalog_version = 0;  // forces replanning
    const auto run = std::make_shared<StatementRun>(TRY(StatementRun::begin(prepared, runner_)));
    ExecContext& context = *TRY(run->open(portal.parameters));
    const Snapshot snapshot = context.snapshot;
    session_.transaction().pin(snapshot);
    portal.plan = run->plan();
    portal.run = make_cursor_run(portal, run, snapshot, session_);
    if (!portal.no_scroll) prepare_rewind(portal, run->plan(), snapshot, session_, runner_);
    if (!prepared.reads_transition_table || !transition_tables) return {};
    context.statement.ctes = *transition_tables;
    portal.rows = session_.new_cursor_rows();
    const SessionEval::Away away = session_.away();
    return portal.materialize();
}

Result<Chunk> PortalRunner::fetch_rows(Portal& portal, std::uint64_t max_rows) {
    const SessionEval::Away away = session_.away();
    pace_new_work(session_.workers());
    return portal.fetch(max_rows);
}

Result<bool> PortalRunner::run_portal(Portal& portal, std::uint64_t max_rows, Client& client) {
    Prepared& prepared = *portal.statement;
    if (!portal.run && !portal.rows) TRY(open_cursor(portal));
    std::uint64_t sent = 0;
    while (max_rows == 0 || sent < max_rows) {
        Chunk rows = TRY(fetch_rows(portal, max_rows == 0 ? kVectorSize : max_rows - sent));
        if (rows.size == 0) {
            portal.done = true;
            TRY(client.complete(query_tag(prepared.kind, sent)));
            return false;
        }
        sent += rows.size;
        TRY(client.send_rows(rows, portal.formats));
    }
    portal.rows_sent += sent;
    return true;
}

}  // namespace aerolith
