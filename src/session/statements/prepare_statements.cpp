#include "catalog/inheritance.h"
#include "catalog/maintain_privilege.h"
#include "ddl/access/authorize.h"
#include "ddl/inner_query.h"
#include "ddl/names.h"
#include "executor/expression/evaluator.h"
#include "parser/ast/copy.h"
#include "parser/ast/cursor.h"
#include "parser/ast/maintenance.h"
#include "parser/ast/prepare.h"
#include "parser/ast/transaction.h"
#include "planner/bind/views/simple_view.h"
#include "runtime/stack_depth.h"
#include "session/monitor/measuring_client.h"
#include "session/routines/routine_calls.h"
#include "session/run/local_reads.h"
#include "session/run/prepare.h"
#include "session/run/queries.h"
#include "session/run/utility.h"
#include "session/statements/session_statements.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Wraps a statement nested in another one. It shares the outer statement's syntax tree.
RawStatement inner_statement(const ast::Statement& inner,
                             const std::shared_ptr<const ast::Statement>& owner,
                             std::string_view text) {
    RawStatement raw;
    raw.statement = std::shared_ptr<const ast::Statement>(owner, &inner);
    raw.kind = inner.kind;
    raw.length = static_cast<int>(text.size());
    return raw;
}

}  // namespace

/// Parses the query again from its own text, because its syntax tree must outlive this statement.
Result<std::string> execute_prepare(const ast::Statement& syntax, std::string_view text,
                                    Backend& session, Client&) {
    const auto& statement = syntax.as<ast::PrepareStatement>();
    TRY(session.prepared_statements().check_unused(statement.name));
    std::vector<Oid> types;
    BindEnvironment environment = session.bind_environment();
    ParameterTypes parameters;
    Binder binder(environment, parameters);
    for (const ast::TypeName* type : statement.argument_types)
        types.push_back(TRY(binder.bind_type_name(*type)).oid);
    std::vector<RawStatement> parsed = TRY(Parser().parse(statement.query_text));
    PreparedPtr prepared =
        TRY(make_prepared(parsed.front(), statement.query_text, std::move(types), true, session));
    // Like any other statement, PREPARE locks its tables against DDL until the block ends.
    if (prepared->is_query && session.transaction_state().is_in_block()) {
        TRY(session.transaction().begin_statement());
        session.transaction_state().has_queried = true;
        for (const TableUse& use : prepared->tables)
            TRY(session.transaction().lock_relation(use.table->oid, lock_mode(use.access)));
    }
    prepared->name = statement.name;
    prepared->from_sql = true;
    prepared->declaration = text;
    prepared->fixed_result = true;
    prepared->prepare_time = session.eval().clock_time();
    session.prepared_statements().add(prepared);
    return std::string("PREPARE");
}

Result<std::vector<Value>> arguments_of(const ast::ExecuteStatement& statement,
                                        const Prepared& prepared, Backend& session) {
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
                                    Backend& session, Client& client) {
    const auto& statement = syntax.as<ast::ExecuteStatement>();
    PreparedPtr prepared = TRY(session.prepared_statements().find(statement.name));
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
    if (!prepared->is_query) return run_utility(*prepared->raw, text, client, session);
    portal.statement = prepared;
    MeasuringClient answer(client);
    TRY(run_query(portal, true, answer, session));
    StatementTable::Run run = answer.run();
    run.is_nested = session.routines().is_running();
    const std::string_view declaration = prepared->declaration;
    if (declaration.ends_with(prepared->text))
        run.prefix = declaration.substr(0, declaration.size() - prepared->text.size());
    session.statistics().end_statement(*prepared->raw, prepared->text, run);
    return std::string();
}

Result<std::string> execute_deallocate(const ast::Statement& syntax, std::string_view,
                                       Backend& session, Client&) {
    const auto& statement = syntax.as<ast::DeallocateStatement>();
    if (statement.name.empty()) {
        session.prepared_statements().close_all();
        return std::string("DEALLOCATE ALL");
    }
    TRY(session.prepared_statements().find(statement.name));
    session.prepared_statements().close(statement.name);
    return std::string("DEALLOCATE");
}

std::vector<Oid> types_of(std::span<const Value> values) {
    std::vector<Oid> types;
    for (const Value& value : values) types.push_back(value.type().oid);
    return types;
}

Result<std::string> execute_declare_cursor(const ast::Statement& syntax, std::string_view text,
                                           Backend& session, Client&) {
    const auto& statement = syntax.as<ast::DeclareCursorStatement>();
    if (!statement.hold && !session.in_transaction_block()) {
        return Error(SqlState::kNoActiveSqlTransaction,
                     "DECLARE CURSOR can only be used in transaction blocks");
    }
    if (session.portals().contains(statement.name))
        return error(SqlState::kDuplicateCursor, "cursor \"{}\" already exists", statement.name);
    RawStatement raw = inner_statement(*statement.query, nullptr, "");
    auto portal = std::make_shared<Portal>();
    portal->parameters.assign(session.frame().parameters.begin(), session.frame().parameters.end());
    portal->statement = TRY(make_prepared(raw, "", types_of(portal->parameters), false, session));
    if (changes_rows(*portal->statement))
        return Error(SqlState::kFeatureNotSupported,
                     "DECLARE CURSOR must not contain data-modifying statements in WITH");
    portal->name = statement.name;
    portal->declaration = session.frame().utility->statement;
    portal->statement->declaration = text;
    portal->is_cursor = portal->is_positioned = true;
    portal->holdable = statement.hold;
    portal->scrollable = statement.scroll;
    portal->no_scroll = statement.no_scroll;
    if (statement.binary) portal->formats = {ValueFormat::kBinary};
    if (statement.scroll && !statement.query->locking.empty()) {
        return Error(SqlState::kFeatureNotSupported,
                     "DECLARE SCROLL CURSOR ... FOR UPDATE is not supported")
            .detail("Scrollable cursors must be READ ONLY.");
    }
    if (statement.hold && !statement.query->locking.empty()) {
        return Error(SqlState::kFeatureNotSupported,
                     "DECLARE CURSOR WITH HOLD ... FOR UPDATE is not supported")
            .detail("Holdable cursors must be READ ONLY.");
    }
    portal->creation_time = session.eval().clock_time();
    TRY(open_cursor(*portal, session));
    portal->statement->raw.reset();
    session.portals().add(std::move(portal));
    return std::string("DECLARE CURSOR");
}

namespace {

/// The effect of FETCH on a materialized result: the rows that it passes and the final position.
struct Movement {
    std::uint64_t first = 0, count = 0;  // rows, from 1
    int step = 1;
    std::uint64_t place = 0;
};

Movement single_row(std::int64_t target, std::uint64_t size) {
    if (target < 1) return {0, 0, 1, 0};
    auto row = static_cast<std::uint64_t>(target);
    return row > size ? Movement{0, 0, 1, size + 1} : Movement{row, 1, 1, row};
}

Movement movement_of(const ast::FetchStatement& statement, std::uint64_t size,
                     std::uint64_t place) {
    using Direction = ast::FetchDirection;
    std::int64_t count = statement.count;
    auto here = static_cast<std::int64_t>(place), rows = static_cast<std::int64_t>(size);
    switch (statement.direction) {
        case Direction::kAbsolute:
            return single_row(count >= 0 ? count : std::max<std::int64_t>(0, rows + 1 + count),
                              size);
        case Direction::kRelative:
            return single_row(here + std::min(count, rows + 1), size);
        default:
            break;
    }
    bool backward = statement.direction == Direction::kBackward;
    if (count == 0)
        return place >= 1 && place <= size ? single_row(here, size) : Movement{0, 0, 1, place};
    if (count < 0) {
        backward = !backward;
        count = -count;
    }
    bool all = count == ast::FetchStatement::kAll;
    if (backward) {
        std::int64_t passed = all ? here - 1 : std::min(count, here - 1);
        std::uint64_t end = all || count > here - 1 ? 0 : static_cast<std::uint64_t>(here - count);
        return {place - 1, static_cast<std::uint64_t>(std::max<std::int64_t>(0, passed)), -1, end};
    }
    std::int64_t left = rows - here;
    std::int64_t passed = std::max<std::int64_t>(0, all ? left : std::min(count, left));
    return {place + 1, static_cast<std::uint64_t>(passed), 1,
            all || count > left ? size + 1 : place + static_cast<std::uint64_t>(count)};
}

/// The formats of a protocol-level portal apply only to Execute, not to FETCH.
std::span<const ValueFormat> formats_of_fetch(const Portal& portal) {
    return portal.is_cursor ? std::span<const ValueFormat>(portal.formats)
                            : std::span<const ValueFormat>();
}

Result<std::string> fetch_from_rows(const ast::FetchStatement& statement, Portal& portal,
                                    Backend& session, Client& client) {
    if (!portal.rows) portal.rows = session.new_cursor_rows();
    if (portal.run) {
        TRY(portal.rows->read_all(*portal.run));
        portal.run.reset();
    }
    Movement movement = movement_of(statement, portal.rows->size(), portal.rows->position());
    if (!portal.scrollable && (movement.step < 0 || movement.place < portal.rows->position())) {
        return Error(SqlState::kObjectNotInPrerequisiteState, "cursor can only scan forward")
            .hint("Declare it with SCROLL option to enable backward scan.");
    }
    portal.rows->move_to(movement.place);
    if (!statement.is_move) {
        const auto formats = formats_of_fetch(portal);
        TRY(client.describe_rows(portal.statement->fields, formats));
        TRY(portal.rows->send(movement.first, movement.step, movement.count, [&](Chunk& rows) {
            return client.send_rows(portal.pass(rows), formats);
        }));
    }
    portal.places.reset();
    if (!portal.statement->positioned.empty() && movement.place >= 1 &&
        movement.place <= portal.rows->size())
        TRY(portal.rows->send(movement.place, 1, 1, [&](Chunk& row) {
            portal.pass(row);
            return Status();
        }));
    return fmt::format("{} {}", statement.is_move ? "MOVE" : "FETCH", movement.count);
}

/// A protocol-level portal can also be used as a cursor. The first FETCH starts it.
Status start_portal(Portal& portal, Backend& session) {
    if (portal.is_cursor || portal.run || portal.done) return {};
    if (!portal.statement->is_query || !portal.statement->returns_rows)
        return Error(SqlState::kInternalError, "unsupported portal strategy");
    return open_cursor(portal, session);
}

}  // namespace

Result<std::string> execute_fetch(const ast::Statement& syntax, std::string_view, Backend& session,
                                  Client& client) {
    const auto& statement = syntax.as<ast::FetchStatement>();
    PortalPtr portal = TRY(session.portals().find(statement.cursor));
    TRY(start_portal(*portal, session));
    if (portal->scrollable || portal->held)
        return fetch_from_rows(statement, *portal, session, client);
    bool forward = statement.direction == ast::FetchDirection::kForward ||
                   (statement.direction == ast::FetchDirection::kRelative && statement.count > 0);
    if (!forward || statement.count < 0) {
        return Error(SqlState::kObjectNotInPrerequisiteState, "cursor can only scan forward")
            .hint("Declare it with SCROLL option to enable backward scan.");
    }
    const auto formats = formats_of_fetch(*portal);
    if (!statement.is_move) TRY(client.describe_rows(portal->statement->fields, formats));
    std::uint64_t wanted = statement.count == ast::FetchStatement::kAll
                               ? UINT64_MAX
                               : static_cast<std::uint64_t>(statement.count);
    bool relative = statement.direction == ast::FetchDirection::kRelative;
    std::uint64_t moved = 0;
    while (portal->run && moved < wanted) {
        Chunk rows = TRY(portal->run->fetch(std::min<std::uint64_t>(wanted - moved, kVectorSize)));
        if (portal->pass(rows).size == 0) break;
        moved += rows.size;
        if (relative && moved < wanted) continue;
        if (relative)
            rows.select(
                std::make_shared<Selection>(Selection{static_cast<std::uint32_t>(rows.size - 1)}));
        if (!statement.is_move) TRY(client.send_rows(rows, formats));
    }
    if (relative) moved = moved == wanted ? 1 : 0;
    return fmt::format("{} {}", statement.is_move ? "MOVE" : "FETCH", moved);
}

Result<std::string> execute_close(const ast::Statement& syntax, std::string_view, Backend& session,
                                  Client&) {
    const auto& statement = syntax.as<ast::ClosePortalStatement>();
    if (statement.name.empty()) {
        session.portals().close_cursors();
        return std::string("CLOSE CURSOR ALL");
    }
    TRY(session.portals().close_cursor(statement.name));
    return std::string("CLOSE CURSOR");
}

namespace {

bool is_lockable(const RelationDescriptor& relation) {
    return relation.kind == RelationKind::kTable || relation.kind == RelationKind::kView;
}

/// SELECT privilege allows ACCESS SHARE. Stronger locks require a privilege to modify the table.
bool may_lock(Oid role, const RelationDescriptor& table, RelationLockMode mode,
              CatalogView& session) {
    Privileges any = privilege::kUpdate | privilege::kDelete | privilege::kTruncate;
    if (mode == RelationLockMode::kAccessShare) any = privilege::kSelect;
    if (mode == RelationLockMode::kRowExclusive) any |= privilege::kInsert;
    // An owner who has revoked its own privileges cannot lock the table, as in PostgreSQL 15.
    const Acl acl = effective_acl(table.acl, AclKind::kTable, table.owner);
    return authority_of(session).granted(role, acl, AclKind::kTable) & (any | privilege::kMaintain);
}

/// Locks a table with its descendants, or a view with the relations that it reads. `views` holds the enclosing views,
/// to avoid cycles.
Status lock_as(Oid role, const RelationPtr& relation, bool only,
               const ast::LockStatement& statement, std::vector<Oid> views, Backend& session) {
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

Result<std::string> execute_lock(const ast::Statement& syntax, std::string_view, Backend& session,
                                 Client&) {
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
