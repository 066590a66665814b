#include "session/routines/session_sql.h"

#include "catalog/tree_codec.h"
#include "executor/foreign_keys/foreign_keys.h"
#include "functions/text/text_functions.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/physical/plan.h"
#include "planner/planner.h"
#include "plpgsql/capturing_client.h"
#include "session/routines/routine_calls.h"
#include "session/run/queries.h"
#include "session/run/statement_runner.h"
#include "session/state/portals.h"
#include "session/state/session_hooks.h"
#include "session/state/session_transaction.h"

namespace aerolith {

SessionSql::SessionSql(SessionContext& session, RoutineCalls& calls,
                       SessionTransaction& transaction, SessionFeatures& features,
                       StatementRunner& runner, PortalRunner& cursors)
    : FunctionSql(session, session.catalog_state().current()),
      session_(session),
      calls_(calls),
      transaction_(transaction),
      features_(features),
      runner_(runner),
      cursors_(cursors) {}

std::optional<Snapshot> SessionSql::take_own_snapshot() {
    const std::optional<Snapshot> before = session_.frame().snapshot;
    if (const Result<Snapshot> now = transaction_.begin_statement({}, true); now.ok())
        session_.frame().snapshot = *now;
    return before;
}

void SessionSql::restore_snapshot(const std::optional<Snapshot>& before) {
    session_.frame().snapshot = before;
}

void SessionSql::note_caught(const Error& failure) {
    features_.notify(&SessionHooks::on_error, failure);
}

Result<Value> SessionSql::call(const Routine& routine, std::span<Value> arguments, Type result) {
    return calls_.call_one(routine, arguments, result);
}

plpgsql::ExtraChecks SessionSql::extra_checks() const {
    return session_.settings().hot().extra_checks;
}

bool SessionSql::batches_statements() const {
    return session_.storage().cluster() != nullptr;
}

std::uint64_t SessionSql::epoch() const {
    return transaction_.count();
}

Result<PreparedPtr> SessionSql::prepare(const std::string& text, Variables& variables,
                                        Type wanted) {
    std::vector<RawStatement> statements = TRY(Parser().parse(text));
    if (statements.size() != 1)
        return Error(SqlState::kSyntaxError,
                     statements.empty() ? "missing expression"
                                        : "cannot insert multiple commands into a statement");
    PreparedPtr prepared =
        TRY(runner_.planner().prepare_embedded(statements.front(), text, variables, wanted));
    if (prepared->kind == ast::StatementKind::kExplain ||
        prepared->kind == ast::StatementKind::kShow) {
        Session::StatementDescription description;
        runner_.utilities().describe(*statements.front().statement, description);
        prepared->returns_rows = true;
        prepared->fields = std::move(description.fields);
    }
    return prepared;
}

Result<PreparedPtr> SessionSql::prepare(const StoredTree& statement, Variables& variables) {
    const std::shared_ptr<const ast::Statement> root = TRY(decode_statement(statement->nodes));
    return runner_.planner().prepare_embedded({root, root->kind}, {}, variables, {}, statement);
}

Result<FunctionSql::Condition> SessionSql::prepare_condition(const BoundTree& tree,
                                                             const RelationDescriptor& table) {
    const SessionEval::Away away = session_.away();
    BindEnvironment environment = bind_environment();
    BoundStatement bound = TRY(bind_stored_condition(tree, table, environment));
    Prepared prepared;
    prepared.is_query = true;
    prepared.plan = plan_statement(bound, eval());
    if (prepared.plan->constant_error) return prepared.plan->constant_error->clone();
    std::shared_ptr<const Expr> condition = simple_expression(prepared);
    ASSERT(condition);
    return Condition{std::make_shared<PreparedExpression>(std::move(condition)),
                     std::move(bound.routines)};
}

std::unique_ptr<ExecContext> SessionSql::expression_context() {
    return std::make_unique<ExecContext>(runner_.exec_context(session_.transaction().snapshot()));
}

Result<std::uint64_t> SessionSql::run(Prepared& prepared, const std::vector<Value>& variables,
                                      bool reads_as_caller, PushTarget& target,
                                      const RowsByNumber* rows, LaterRuns* later) {
    TRY(check_not_speculative());
    if (!prepared.is_query && prepared.returns_rows)
        return push_utility_rows(prepared, variables, target);
    return runner_.run_embedded(prepared, variables, reads_as_caller, target, rows, later);
}

Result<std::string> SessionSql::run_utility_statement(Prepared& prepared, Variables& names,
                                                      const std::vector<Value>& variables,
                                                      Client& client) {
    TRY(check_not_speculative());
    return runner_.run_embedded_utility(prepared, {&names, &variables}, client);
}

Result<std::string> SessionSql::open(PreparedPtr prepared, std::vector<Value> variables,
                                     std::string name, std::optional<bool> scroll,
                                     bool is_positioned, const RowsByNumber& transition_tables) {
    TRY(check_not_speculative());
    if (name.empty()) name = cursors_.portals().new_name();
    if (cursors_.portals().contains(name))
        return error(SqlState::kDuplicateCursor, "cursor \"{}\" already in use", name);
    auto portal = std::make_shared<Portal>();
    portal->name = name;
    portal->statement = std::move(prepared);
    portal->parameters = std::move(variables);
    portal->is_cursor = true;
    portal->is_positioned = is_positioned;
    portal->scrollable = scroll.value_or(false);
    portal->no_scroll = scroll && !*scroll;
    portal->creation_time = session_.eval().clock_time();
    if (portal->statement->is_query)
        TRY(cursors_.open_cursor(*portal, &transition_tables));
    else
        TRY(materialize_utility_rows(*portal));
    cursors_.portals().add(std::move(portal));
    return name;
}

Status SessionSql::materialize_utility_rows(Portal& portal) {
    portal.rows = session_.new_cursor_rows();
    CollectTarget answer;
    TRY(push_utility_rows(*portal.statement, portal.parameters, answer));
    for (const Chunk& chunk : answer.chunks) TRY(portal.rows->add(chunk));
    return portal.rows->finish();
}

void SessionSql::keep_beyond_transaction(const std::string& cursor) {
    cursors_.portals().all().at(cursor)->is_read_by_loop = true;
}

Result<Chunk> SessionSql::fetch(const std::string& cursor, std::uint64_t rows) {
    TRY(check_not_speculative());
    const PortalPtr portal = TRY(cursors_.portals().find(cursor));  // it may be closed meanwhile
    return cursors_.fetch_rows(*portal, rows);
}

Status SessionSql::close(const std::string& cursor) {
    TRY(check_not_speculative());
    return cursors_.portals().close_cursor(cursor);
}

Result<FunctionSql::Fetched> SessionSql::move(const std::string& cursor, std::string_view verb,
                                              const std::string& direction) {
    TRY(check_not_speculative());
    const std::string text =
        fmt::format("{} {} FROM {}", verb, direction, quoted_name(cursor, true));
    const std::vector<RawStatement> parsed = TRY(Parser().parse(text));
    Prepared prepared;
    prepared.raw = parsed.front();
    prepared.text = text;
    CapturingClient kept;
    const std::string tag = TRY(runner_.run_embedded_utility(prepared, {}, kept));
    Fetched fetched;
    fetched.fields = std::move(kept.fields);
    fetched.count = std::stoull(tag.substr(tag.rfind(' ') + 1));
    if (!kept.rows.empty()) fetched.row = std::move(kept.rows.front());
    return fetched;
}

std::size_t SessionSql::begin_subtransaction() {
    return transaction_.add_savepoint("");
}

Status SessionSql::end_subtransaction(std::size_t subtransaction, bool undo) {
    Status undone = undo ? transaction_.roll_back_to(subtransaction) : Status();
    transaction_.release(subtransaction);
    return undone;
}

Status SessionSql::end_transaction(bool commit, bool chain) {
    TRY(check_not_speculative());
    return transaction_.end_in_procedure(commit, chain);
}

}  // namespace aerolith
