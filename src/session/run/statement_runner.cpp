#include "session/run/statement_runner.h"

#include "common/scoped_value.h"
#include "ddl/access/check_access.h"
#include "ddl/names.h"
#include "parser/ast/copy.h"
#include "parser/ast/create_table.h"
#include "plpgsql/capturing_client.h"
#include "session/run/measured_plan.h"
#include "session/run/repeated_run.h"
#include "session/run/statement_run.h"
#include "session/state/concealment.h"
#include "session/state/session_constraints.h"
#include "session/state/session_context.h"
#include "session/state/session_hooks.h"
#include "session/state/session_statistics.h"
#include "session/state/session_transaction.h"

namespace aerolith {

/// Times a statement inside a function: each run if pg_stat_statements.track is all, and otherwise a sample for the
/// history of plans.
class StatementRunner::NestedStatement {
  public:
    NestedStatement(const Prepared& statement, StatementRunner& runner)
        : statement_(statement),
          statistics_(runner.statistics_),
          counts_all_(runner.session_.settings().hot().counts_nested_statements) {
        constexpr std::uint64_t kPeriod = 17;  // a prime, because loops have periods of their own
        const std::uint64_t runs = statement.runs_since_planning;
        const bool scans = statement.plan && statement.plan->id != 0;
        if (scans) weight_ = counts_all_ || runs < kPeriod ? 1 : runs % kPeriod == 0 ? kPeriod : 0;
        // Dynamic SQL can quote a masked value.
        if ((counts_all_ || weight_ > 0) && !runner.concealment_.is_silent())
            begin_ = system_clock().monotonic_nanos();
    }

    /// Records that the statement has succeeded. The statements of a BEGIN ATOMIC body have no text.
    void record(std::uint64_t rows, const PhysicalPlan* plan = nullptr) const {
        if (!begin_ || !statement_.raw || statement_.text.empty()) return;
        const StatementTable::Run run{.nanos = system_clock().monotonic_nanos() - *begin_,
                                      .rows = static_cast<std::int64_t>(rows),
                                      .is_nested = true,
                                      .plan = plan};
        if (counts_all_)
            statistics_.end_statement(*statement_.raw, statement_.text, run);
        else if (plan)
            statistics_.count_plan(*statement_.raw, statement_.text, run,
                                   static_cast<double>(weight_));
    }

  private:
    const Prepared& statement_;
    SessionStatistics& statistics_;
    const bool counts_all_;
    std::uint64_t weight_ = 0;
    std::optional<std::int64_t> begin_;
};

ExecContext StatementRunner::exec_context(const Snapshot& snapshot) {
    BackendProcess& process = session_.process();
    const HotSettings& hot = session_.settings().hot();
    ExecContext context{transaction_.current(),
                        snapshot,
                        session_.eval(),
                        session_.temp(),
                        {process.recorder ? *process.recorder : session_.row_ids()}};
    context.session.catalog = session_.catalog_state().current();
    context.session.views = &views_;
    context.settings.work_mem_bytes = session_.settings().work_mem_bytes();
    context.settings.hash_mem_bytes = session_.settings().hash_mem_bytes();
    context.settings.pending_list_bytes = hot.pending_list_bytes;
    context.session.internal = &transaction_.constraints();
    context.session.use = &process.use;
    context.settings.enforces_foreign_keys = hot.enforces_foreign_keys;
    context.node.cluster = process.node.storage->cluster();
    context.node.fragments = &process.node.fragments;
    context.node.pending_lists = process.node.folder.get();
    context.node.vectors = process.node.vectors.get();
    context.session.database = process.database;
    context.session.role = process.role;
    context.session.trace = process.trace();
    if (hot.counts_tables) {
        context.node.counts = &process.node.counts;
        context.session.changes = &statistics_.counts();
    }
    return context;
}

Result<std::uint64_t> StatementRunner::run_plan(const PhysicalPlanPtr& plan, PushTarget& target) {
    PlanStatistics statistics;
    StatementRun run(plan, *this);
    ExecContext& context = run.open_at(transaction_.current().advance_command());
    context.statement.variables = session_.frame().embedding.values;
    PlanReport* const report = session_.frame().report;
    if (report) context.worker.statistics = &statistics;
    TRY(run.run(target));
    if (report) report->plan = measured_plan(*plan, report->verbose, &statistics);
    return context.statement.rows_affected;
}

Result<std::uint64_t> StatementRunner::run_embedded(Prepared& statement,
                                                    const std::vector<Value>& variables,
                                                    bool reads_as_caller, PushTarget& target,
                                                    const std::map<std::uint32_t, CteSource*>* rows,
                                                    LaterRuns* later) {
    if (statement.kind == ast::StatementKind::kCreateTableAs)
        return Error(SqlState::kSyntaxError, "SELECT ... INTO is not allowed here");
    ASSERT(statement.is_query);
    // The variables of an enclosing utility statement are not visible to the functions that it calls.
    const ScopedValue names(session_.frame().embedding, Embedding{});
    const NestedStatement counter(statement, *this);
    const PreparedPtr narrow = planner_.plan_for_values(statement, variables);
    Prepared& prepared = narrow ? *narrow : statement;
    using enum StatementRun::Start;
    StatementRun run =
        TRY(StatementRun::begin(prepared, *this, reads_as_caller ? kLater : kInRoutine));
    if (reads_as_caller) TRY(check_allowed_in_stable_function(prepared));
    const std::optional<Snapshot>& callers = session_.frame().snapshot;
    if (reads_as_caller && callers)
        TRY(check_snapshot_access(prepared.accesses, callers->timestamp, session_));
    if (narrow) later = nullptr;
    std::optional<RepeatedRun> repeated;
    if (later && !reads_as_caller)
        repeated.emplace(prepared, variables, *later, run, session_, *this);
    ExecContext* context = reads_as_caller && callers ? &run.open_at(*callers, variables)
                                                      : TRY(run.open_with_variables(variables));
    context->statement.variables = &variables;
    if (rows) context->statement.ctes = *rows;
    std::optional<LaterRunsLoop> loop;
    if (later && reads_as_caller && callers) loop.emplace(prepared.plan, *later, *context);
    if (repeated) repeated->attach(*context);
    std::uint64_t returned = 0;
    TransformTarget counted(target, [&](Chunk& chunk) {
        returned += chunk.size;
        return target.push(chunk);
    });
    TRY(run.run(counted));
    const std::uint64_t count =
        prepared.kind == ast::StatementKind::kSelect ? returned : context->statement.rows_affected;
    counter.record(count, run.plan().get());
    return count;
}

Result<std::string> StatementRunner::run_embedded_utility(Prepared& prepared, Embedding from,
                                                          Client& client) {
    const ast::Statement& statement = *prepared.raw->statement;
    // A materialized view's query outlives the variables, so it cannot use them.
    const auto* create = statement.try_as<ast::CreateTableAsStatement>();
    const bool reads_variables = statement.kind == ast::StatementKind::kCall ||
                                 statement.kind == ast::StatementKind::kExplain ||
                                 statement.kind == ast::StatementKind::kDeclareCursor ||
                                 (create && !create->materialized_view) ||
                                 statement.kind == ast::StatementKind::kSelect;
    if (statement.kind == ast::StatementKind::kTransaction)
        return Error(SqlState::kFeatureNotSupported, "unsupported transaction command in PL/pgSQL");
    if (const auto* copy = statement.try_as<ast::CopyStatement>(); copy && copy->is_stdio)
        return Error(SqlState::kFeatureNotSupported, "cannot COPY to/from client in PL/pgSQL");
    // A procedure may end the transaction only if its caller may.
    const bool runs_on =
        statement.kind == ast::StatementKind::kCall || statement.kind == ast::StatementKind::kDo;
    const StatementFrame& outer = session_.frame();
    const ScopedValue inner(
        session_.frame(), StatementFrame{.is_multi_statement = !runs_on || outer.is_multi_statement,
                                         .is_sole_statement = runs_on && outer.is_sole_statement,
                                         .embedding = reads_variables ? from : Embedding{}});
    const NestedStatement counter(prepared, *this);
    std::string tag = TRY(utilities_.run(*prepared.raw, prepared.text, client));
    counter.record(0);
    return tag;
}

Status StatementRunner::run_script_statements(std::string_view sql) {
    // A procedure or DO block in the script must not end the transaction.
    const ScopedValue frame(session_.frame(), StatementFrame{.is_multi_statement = true});
    NoVariables none;
    for (const RawStatement& raw : TRY(Parser().parse(sql))) {
        TRY(session_.eval().check_interrupts());
        if (raw.kind == ast::StatementKind::kTransaction)
            return Error(
                SqlState::kFeatureNotSupported,
                "transaction control statements are not allowed within an extension script");
        const PreparedPtr prepared = TRY(planner_.prepare_embedded(raw, sql, none));
        CallbackTarget discard([](Chunk&) { return true; });
        CapturingClient client;
        if (prepared->is_query)
            TRY(run_embedded(*prepared, {}, false, discard, nullptr));
        else
            TRY(run_embedded_utility(*prepared, {}, client));
    }
    return {};
}

Status StatementRunner::run_script(std::string_view sql) {
    Status done = run_script_statements(sql);
    if (!done.ok()) return without_position(done.take_error());
    return {};
}

}  // namespace aerolith
