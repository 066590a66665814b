#include "session/run/embedded_statements.h"

#include "common/scoped_value.h"
#include "ddl/access/check_access.h"
#include "executor/operators/later_runs.h"
#include "parser/ast/copy.h"
#include "parser/ast/create_table.h"
#include "session/backend/backend.h"
#include "session/routines/routine_calls.h"
#include "session/run/prepare.h"
#include "session/run/queries.h"
#include "session/run/statement_run.h"
#include "session/run/utility.h"

namespace aerolith {

namespace {

class CountingTarget final : public PushTarget {
  public:
    explicit CountingTarget(PushTarget& target) : target_(target) {}
    Result<bool> push(Chunk& chunk) override {
        rows += chunk.size;
        return target_.push(chunk);
    }
    std::uint64_t wanted() const override { return target_.wanted(); }
    std::uint64_t rows = 0;

  private:
    PushTarget& target_;
};

/// Times a statement inside a function, if pg_stat_statements.track is all.
class NestedStatement {
  public:
    NestedStatement(const Prepared& statement, Backend& backend)
        : statement_(statement), backend_(backend) {
        // Dynamic SQL can quote a masked value.
        if (backend.settings().hot().counts_nested_statements &&
            !backend.routines().concealment().is_silent())
            begin_ = system_clock().monotonic_nanos();
    }

    /// Records that the statement has succeeded. The statements of a BEGIN ATOMIC body have no text.
    void record(std::uint64_t rows) const {
        if (!begin_ || !statement_.raw || statement_.text.empty()) return;
        backend_.statistics().end_statement(
            *statement_.raw, statement_.text,
            {system_clock().monotonic_nanos() - *begin_, static_cast<std::int64_t>(rows), true});
    }

  private:
    const Prepared& statement_;
    Backend& backend_;
    std::optional<std::int64_t> begin_;
};

}  // namespace

Result<PreparedPtr> make_embedded(const RawStatement& raw, std::string_view sql,
                                  Variables& variables, Type wanted, Backend& backend,
                                  StoredTree stored) {
    auto prepared = std::make_shared<Prepared>();
    prepared->raw = raw;
    prepared->stored = std::move(stored);
    prepared->text = sql;
    prepared->kind = raw.kind;
    prepared->is_query = is_query_kind(raw.kind);
    prepared->parameters = variables.parameter_types();
    prepared->variables = &variables;
    prepared->wanted = wanted;
    prepared->as_of_mode = AsOfMode::kQueries;
    TRY(backend.catalog_state().load());
    if (prepared->is_query) TRY(plan_prepared(*prepared, backend));
    return prepared;
}

Result<std::uint64_t> run_embedded(Prepared& statement, const std::vector<Value>& variables,
                                   bool reads_as_caller, PushTarget& target,
                                   const std::map<std::uint32_t, CteSource*>* rows,
                                   Backend& backend) {
    if (statement.kind == ast::StatementKind::kCreateTableAs)
        return Error(SqlState::kSyntaxError, "SELECT ... INTO is not allowed here");
    ASSERT(statement.is_query);
    // The variables of an enclosing utility statement are not visible to the functions that it calls.
    const ScopedValue names(backend.frame().embedding, Embedding{});
    const NestedStatement counter(statement, backend);
    const PreparedPtr narrow = plan_for_values(statement, variables, backend);
    Prepared& prepared = narrow ? *narrow : statement;
    using enum StatementRun::Start;
    StatementRun run =
        TRY(StatementRun::begin(prepared, backend, reads_as_caller ? kLater : kInRoutine));
    if (reads_as_caller) TRY(check_allowed_in_stable_function(prepared));
    const std::optional<Snapshot>& callers = backend.frame().snapshot;
    if (reads_as_caller && callers)
        TRY(check_snapshot_access(prepared.accesses, callers->timestamp, backend));
    ExecContext* context = reads_as_caller && callers ? &run.open_at(*callers, variables)
                                                      : TRY(run.open_with_variables(variables));
    context->statement.variables = &variables;
    if (rows) context->statement.ctes = *rows;
    std::optional<LaterRunsLoop> loop;
    if (LaterRuns* later = backend.routines().later_calls();
        later && reads_as_caller && callers && !narrow)
        loop.emplace(prepared.plan, *later, *context);
    CountingTarget counted(target);
    TRY(run.run(counted));
    const std::uint64_t count = prepared.kind == ast::StatementKind::kSelect
                                    ? counted.rows
                                    : context->statement.rows_affected;
    counter.record(count);
    return count;
}

Result<std::string> run_embedded_utility(Prepared& prepared, Embedding from, Client& client,
                                         Backend& backend) {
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
    const StatementFrame& outer = backend.frame();
    const ScopedValue inner(
        backend.frame(), StatementFrame{.is_multi_statement = !runs_on || outer.is_multi_statement,
                                        .is_sole_statement = runs_on && outer.is_sole_statement,
                                        .embedding = reads_variables ? from : Embedding{}});
    const NestedStatement counter(prepared, backend);
    std::string tag = TRY(run_utility(*prepared.raw, prepared.text, client, backend));
    counter.record(0);
    return tag;
}

Status end_transaction_of_procedure(bool commit, bool chain, Backend& backend) {
    if (backend.in_transaction_block())
        return Error(SqlState::kInvalidTransactionTermination, "invalid transaction termination");
    if (backend.transaction_state().savepoint_depth() > 0)
        return error(SqlState::kInvalidTransactionTermination,
                     "cannot {} while a subtransaction is active", commit ? "commit" : "roll back");
    for (const auto& [name, portal] : backend.portals().all()) {
        if (!portal->is_read_by_loop) continue;
        if (portal->statement->kind != ast::StatementKind::kSelect)
            return Error(SqlState::kInvalidTransactionTermination,
                         "cannot perform transaction commands inside a cursor loop that is not "
                         "read-only");
        portal->holdable = true;
    }
    TRY(hold_cursors(backend));
    const TransactionOptions options = backend.transaction().options();
    if (commit)
        TRY(backend.transaction_state().commit());
    else
        backend.transaction_state().rollback();
    TRY(backend.transaction_state().ensure());
    return chain ? backend.transaction_state().set_options(options) : Status();
}

}  // namespace aerolith
