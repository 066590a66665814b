#include "catalog/inheritance.h"
#include "ddl/access/authorize.h"
#include "ddl/inner_query.h"
#include "ddl/names.h"
#include "executor/expression/evaluator.h"
#include "parser/ast/copy.h"
#include "parser/ast/maintenance.h"
#include "parser/ast/prepare.h"
#include "parser/ast/transaction.h"
#include "planner/bind/views/simple_view.h"
#include "runtime/stack_depth.h"
#include "session/monitor/measuring_client.h"
#include "session/run/local_reads.h"
#include "session/run/prepare.h"
#include "session/run/queries.h"
#include "session/run/statement_runner.h"
#include "session/state/portals.h"
#include "session/state/session_statistics.h"
#include "session/state/session_transaction.h"
#include "session/statements/session_statements.h"
#include "types/type_info.h"

namespace aerolith {

/// Parses the query again from its own text, because its syntax tree must outlive this statement.
Result<std::string> execute_prepare(const ast::Statement& syntax, std::string_view text,
                                    SessionContext& session, SessionTransaction& transaction,
                                    PreparedStatements& statements, StatementRunner& runner) {
    const auto& statement = syntax.as<ast::PrepareStatement>();
    TRY(statements.check_unused(statement.name));
    std::vector<Oid> types;
    BindEnvironment environment = session.bind_environment();
    ParameterTypes parameters;
    Binder binder(environment, parameters);
    for (const ast::TypeName* type : statement.argument_types)
        types.push_back(TRY(binder.bind_type_name(*type)).oid);
    std::vector<RawStatement> parsed = TRY(Parser().parse(statement.query_text));
    parsed.front().shape.hints = session.frame().utility->shape.hints;
    PreparedPtr prepared =
        TRY(runner.planner().prepare(parsed.front(), statement.query_text, std::move(types), true));
    // Like any other statement, PREPARE locks its tables against DDL until the block ends.
    if (prepared->is_query && transaction.is_in_block()) {
        TRY(session.transaction().begin_statement());
        transaction.has_queried = true;
        for (const TableUse& use : prepared->tables)
            TRY(session.transaction().lock_relation(use.table->oid, lock_mode(use.access)));
    }
    prepared->name = statement.name;
    prepared->from_sql = true;
    prepared->declaration = text;
    prepared->query_string = session.frame().query_string;
    prepared->fixed_result = true;
    prepared->prepare_time = session.eval().clock_time();
    statements.add(prepared);
    return std::string("PREPARE");
}

Result<std::vector<Value>> arguments_of(const ast::ExecuteStatement& statement,
                                        const Prepared& prepared, StatementContext& session) {
    if (statement.arguments.size() != prepared.parameters.size()) {
        return error(SqlState::kSyntaxError,
                     "wrong number of parameters for prepared statement \"{}\"", statement.name)
            .detail(fmt::format("Expected {} parameters but got {}.", prepared.parameters.size(),
                                statement.arguments.size()));
    }
    std::vector<Value> arguments;
    BindEnvironment environment = session.bind_environment();
    std::unique_ptr<ExecContext> context = session.make_exec_context();
    for (std::size_t i = 0; i < statement.arguments.size(); ++i) {
        ParameterTypes none({}, false);
        Binder binder(environment, none);
        ExprPtr bound = TRY(binder.bind_table_expression(*statement.arguments[i], nullptr, {},
                                                         ExprPlace::kParameterValue));
        Oid wanted = prepared.parameters[i];
        if (!binder.coercer().can_coerce(bound->type.oid, wanted, CastContext::kAssignment)) {
            return error(SqlState::kDatatypeMismatch,
                         "parameter ${} of type {} cannot be coerced to the expected type {}",
                         i + 1, format_type({bound->type.oid}), format_type({wanted}))
                .hint("You will need to rewrite or cast the expression.");
        }
        bound = TRY(binder.coercer().coerce(std::move(bound), {wanted}, CastContext::kAssignment));
        arguments.push_back(TRY(evaluate_scalar(*bound, *context)));
    }
    return arguments;
}

Result<std::string> execute_execute(const ast::Statement& syntax, std::string_view text,
                                    SessionContext& session, PreparedStatements& statements,
                                    SessionStatistics& statistics, PortalRunner& queries,
                                    UtilityRunner& utilities, Client& client) {
    const auto& statement = syntax.as<ast::ExecuteStatement>();
    PreparedPtr prepared = TRY(statements.find(statement.name));
    if (!prepared->raw) {
        TRY(client.empty_query());
        return std::string();
    }
    // The protocol can prepare any statement, but these cannot run as a part of another one.
    const auto* copy = prepared->raw->statement->try_as<ast::CopyStatement>();
    if (prepared->kind == ast::StatementKind::kTransaction || (copy && copy->is_stdio))
        return not_supported("EXECUTE of a transaction command, or of COPY to or from the client");
    TRY(check_stack_depth());
    Portal portal;
    portal.parameters = TRY(arguments_of(statement, *prepared, session));
    if (!prepared->is_query) return utilities.run(*prepared->raw, text, client);
    if (StatementRecorder* recorder = session.process().recorder)
        recorder->begin_statement(prepared->text, portal.parameters);
    portal.statement = prepared;
    MeasuringClient answer(client);
    TRY(queries.run_query(portal, true, answer));
    StatementTable::Run run = answer.run(portal.plan.get());
    run.is_nested = session.call_stack().is_running();
    const std::string_view declaration = prepared->declaration;
    if (declaration.ends_with(prepared->text))
        run.prefix = declaration.substr(0, declaration.size() - prepared->text.size());
    statistics.end_statement(*prepared->raw, prepared->text, run);
    return std::string();
}

Result<std::string> execute_deallocate(const ast::Statement& syntax,
                                       PreparedStatements& statements) {
    const auto& statement = syntax.as<ast::DeallocateStatement>();
    if (statement.name.empty()) {
        statements.close_all();
        return std::string("DEALLOCATE ALL");
    }
    TRY(statements.find(statement.name));
    statements.close(statement.name);
    return std::string("DEALLOCATE");
}

namespace {

bool is_lockable(const RelationDescriptor& relation) {
    return relation.kind == RelationKind::kTable || relation.kind == RelationKind::kView;
}

/// A privilege allows the lock that its statement takes, and the weaker ones. UPDATE, DELETE and TRUNCATE allow all.
bool may_lock(Oid role, const RelationDescriptor& table, RelationLockMode mode,
              CatalogView& session) {
    Privileges any = privilege::kUpdate | privilege::kDelete | privilege::kTruncate;
    if (mode <= RelationLockMode::kRowExclusive) any |= privilege::kInsert;
    if (mode == RelationLockMode::kAccessShare) any |= privilege::kSelect;
    // An owner who has revoked its own privileges cannot lock the table.
    const Acl acl = effective_acl(table.acl, AclKind::kTable, table.owner);
    return authority_of(session).granted(role, acl, AclKind::kTable) & (any | privilege::kMaintain);
}

/// Locks a table with its descendants, or a view with the relations that it reads. `views` holds the enclosing views,
/// to avoid cycles.
Status lock_as(Oid role, const RelationPtr& relation, bool only,
               const ast::LockStatement& statement, std::vector<Oid> views,
               SessionContext& session) {
    const auto mode = static_cast<RelationLockMode>(statement.mode);
    if (!may_lock(role, *relation, mode, session)) return permission_denied(*relation);
    // As for a local SELECT, the snapshot replaces the lock.
    if (mode == RelationLockMode::kAccessShare && only_reads_locally(session)) return {};
    std::vector<RelationPtr> family{relation};
    if (!only)
        std::ranges::move(descendants_of(relation->oid, session.catalog()),
                          std::back_inserter(family));
    for (const RelationPtr& table : family) {
        LockOutcome outcome = TRY(session.transaction().lock_relation(
            table->oid, mode, statement.no_wait ? WaitPolicy::kNoWait : WaitPolicy::kBlock));
        if (outcome == LockOutcome::kNotAvailable)
            return error(SqlState::kLockNotAvailable, "could not obtain lock on relation \"{}\"",
                         table->name);
    }
    if (relation->kind != RelationKind::kView) return {};
    TRY(check_stack_depth());
    views.push_back(relation->oid);
    const Oid reader = view_access_role(*relation);
    std::set<Oid> sources;
    for (const ObjectUse& use : relation->query->uses) sources.insert(use.object);
    for (Oid oid : sources) {
        const RelationPtr source = session.catalog().relation(oid);
        if (source && is_lockable(*source) && std::ranges::count(views, oid) == 0)
            TRY(lock_as(reader != kInvalidOid ? reader : session.current_role(), source, false,
                        statement, views, session));
    }
    return {};
}

}  // namespace

Result<std::string> execute_lock(const ast::Statement& syntax, SessionContext& session) {
    const auto& statement = syntax.as<ast::LockStatement>();
    if (!session.in_transaction_block())
        return Error(SqlState::kNoActiveSqlTransaction,
                     "LOCK TABLE can only be used in transaction blocks");
    for (const ast::RelationRef* ref : statement.relations) {
        RelationPtr relation = TRY(find_relation(ref->name, session));
        if (!is_lockable(*relation))
            return error(SqlState::kWrongObjectType, "cannot lock relation \"{}\"", relation->name)
                .detail(fmt::format("This operation is not supported for {}s.",
                                    relation_kind_name(relation->kind)));
        TRY(lock_as(session.current_role(), relation, ref->only, statement, {}, session));
    }
    return std::string("LOCK TABLE");
}

}  // namespace aerolith
