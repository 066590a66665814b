#include "session/backend/utility.h"

#include "common/scoped_value.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/command_tag.h"
#include "ddl/objects/resource_group.h"
#include "parser/ast/create_table.h"
#include "parser/ast/cursor.h"
#include "parser/ast/grant.h"
#include "parser/ast/prepare.h"
#include "parser/ast/unsupported.h"
#include "planner/bind/variables.h"
#include "runtime/fiber.h"
#include "runtime/pacing.h"
#include "session/backend/dependency_guard.h"
#include "session/backend/statement_list.h"
#include "session/run/full_disk.h"
#include "session/run/local_reads.h"
#include "session/statements/session_statements.h"
#include "session/statements/transaction_statements.h"

namespace aerolith {

namespace {

/// A security-restricted operation must not change what later statements of the session mean.
Status check_leaves_no_state(const ast::Statement& statement, Backend& backend) {
    using enum ast::StatementKind;
    constexpr std::pair<ast::StatementKind, std::string_view> kActions[] = {
        {kPrepare, "execute PREPARE"},   {kDeallocate, "execute DEALLOCATE"},
        {kClosePortal, "execute CLOSE"}, {kDiscard, "execute DISCARD"},
        {kListen, "execute LISTEN"},     {kUnlisten, "execute UNLISTEN"}};
    for (const auto& [kind, action] : kActions)
        if (kind == statement.kind) return check_unrestricted(action, backend);
    const auto* cursor = statement.try_as<ast::DeclareCursorStatement>();
    return cursor && cursor->hold ? check_unrestricted("create a cursor WITH HOLD", backend)
                                  : Status();
}

/// Returns true for a session statement that can run user code before any query has started.
bool can_run_user_code(ast::StatementKind kind) {
    using enum ast::StatementKind;
    return kind == kDo || kind == kCall || kind == kExecute || kind == kExplain || kind == kCopy ||
           kind == kDeclareCursor;
}

/// Returns whether the statement can change a role for all its sessions.
bool can_change_own_role(const ast::Statement& statement) {
    using enum ast::StatementKind;
    constexpr ast::StatementKind kKinds[] = {
        kAlterRole,     kAlterRoleSet,      kGrantRole,        kOwned,
        kAlterDatabase, kCreateUserMapping, kAlterUserMapping, kDropUserMapping};
    const auto* grant = statement.try_as<ast::GrantStatement>();
    return std::ranges::count(kKinds, statement.kind) > 0 ||
           (grant && grant->target == ast::GrantTarget::kDefaults);
}

/// The parameters that a client has bound, for the query of CREATE TABLE AS.
struct BoundParameters final : Variables {
    explicit BoundParameters(std::span<const Value> given) : values(given.begin(), given.end()) {}
    Result<std::optional<Variable>> find(std::span<const std::string_view>) override {
        return std::optional<Variable>();
    }
    std::vector<Oid> parameter_types() const override { return types_of(values); }

    const std::vector<Value> values;
};

/// Returns the text of the running utility statement, without the other statements of its query string.
std::string_view own_utility_text(Backend& backend) {
    const RawStatement& raw = *backend.frame().utility;
    const std::string_view text = backend.frame().utility_text;
    const auto begin = static_cast<std::size_t>(raw.begin),
               length = static_cast<std::size_t>(raw.length);
    return begin + length <= text.size() ? text.substr(begin, length) : text;
}

/// Runs a DDL statement. If it conflicts with concurrent DDL, undoes and retries it, so that to the client it appears
/// to have waited.
Result<std::string> run_definition(
    const ast::Statement& statement,
    const std::function<std::remove_pointer_t<UtilityHandler>>& handler,
    std::span<const Value> parameters, Backend& backend, bool is_caught_up = false) {
    const SessionEval::Away away = backend.away();
    pace_new_work(backend.workers());
    BoundParameters bound(parameters);
    const ScopedValue embedding(backend.frame().embedding, bound.values.empty()
                                                               ? backend.frame().embedding
                                                               : Embedding{&bound, &bound.values});
    SessionTransaction& transactions = backend.transaction_state();
    const std::uint64_t first = transactions.count();
    for (;;) {
        const TablesInUse::DdlScope reshaping(backend.runner().tables_in_use());
        std::optional<Timestamp> newest;
        if (std::exchange(is_caught_up, false)) newest = backend.storage().transactions().visible();
        const ScopedValue<std::optional<Snapshot>> snapshot(
            backend.frame().snapshot, TRY(backend.transaction().begin_statement(newest)));
        const bool had_changes = backend.catalog_state().has_own_changes();
        const SavepointId before = backend.transaction().mark_statement();
        DependencyGuard guard(backend, backend.catalog_state().current(),
                              backend.store().changes().size());
        const FinishedDefinition finished{statement.kind, own_utility_text(backend),
                                          backend.store().changes().size(),
                                          backend.frame().snapshot->visible_before};
        Result<std::string> tag = std::string();
        Status ran = backend.concealment().run_utility([&]() -> Status {
            tag = TRY(handler(statement, backend));
            return {};
        });
        if (!ran.ok()) tag = ran.take_error();
        if (!transactions.is_open()) return tag;
        if (transactions.count() != first) {
            if (tag.ok())
                TRY(backend.features().check(&SessionHooks::after_definition,
                                             {finished.kind, finished.text}));
            if (tag.ok()) TRY(hold_all_dependencies(backend));
            return tag;
        }
        if (tag.ok()) {
            Status recorded = backend.features().check(&SessionHooks::after_definition, finished);
            if (!recorded.ok()) tag = recorded.take_error();
        }
        std::optional<Timestamp> conflict = backend.store().take_conflict();
        if (tag.ok() && !TRY(guard.hold())) {
            tag = dependency_conflict();
            conflict = backend.storage().transactions().visible();
        }
        if (tag.ok()) backend.transaction().keep_statement(before);
        if (tag.ok() || !conflict) return tag;
        // A retry would repeat remote statements, which the undo does not reach.
        if (backend.process().external_effects_at == backend.eval().transaction_time()) return tag;
        backend.transaction().undo_statement(before);
        backend.catalog_state().own_changes_undone(had_changes);
        while (backend.storage().transactions().visible() < *conflict) {
            if (Fiber* fiber = Fiber::current()) fiber->yield();
            TRY(backend.cancel_token().check());
        }
        TRY(backend.catalog_state().load());
    }
}

/// Runs CREATE TABLE AS EXECUTE as a CREATE TABLE AS with the prepared query and its parameters.
Result<std::string> define_from_prepared(ast::CreateTableAsStatement create, UtilityHandler handler,
                                         Backend& backend) {
    const auto& execute = create.query->as<ast::ExecuteStatement>();
    const PreparedPtr prepared = TRY(backend.prepared_statements().find(execute.name));
    if (!prepared->raw || prepared->kind != ast::StatementKind::kSelect)
        return Error(SqlState::kWrongObjectType, "prepared statement is not a SELECT");
    create.query = prepared->raw->statement.get();
    const std::vector<Value> parameters = TRY(arguments_of(execute, *prepared, backend));
    // The prepared query cannot see the variables of a calling routine.
    const ScopedValue embedding(backend.frame().embedding, Embedding{});
    return run_definition(create, handler, parameters, backend);
}

Result<std::string> dispatch_utility(const RawStatement& raw, std::string_view text, Client& client,
                                     Backend& backend) {
    const ast::Statement& statement = *raw.statement;
    const ScopedValue utility(backend.frame().utility, &raw);
    const ScopedValue utility_text(backend.frame().utility_text, text);
    if (statement.kind == ast::StatementKind::kTransaction)
        return execute_transaction(statement, backend, backend.transaction_state());
    if (statement.kind == ast::StatementKind::kUnsupported)
        return not_supported(statement.as<ast::UnsupportedStatement>().name);
    TRY(prepare_on_full_disk(statement, backend));
    const bool catches_up =
        needs_newest_catalog(statement, backend.settings()) && !only_reads_locally(backend);
    if (catches_up) TRY(backend.storage().transactions().catch_up(backend.cancel_token()));
    TRY(backend.catalog_state().load());
    if (can_change_own_role(statement))
        TRY(backend.roles().check_not_shared("change a role or its defaults"));
    if (SessionStatementHandler handler = find_session_statement(statement.kind)) {
        TRY(check_leaves_no_state(statement, backend));
        // Otherwise that code could make a read-only transaction writable.
        if (can_run_user_code(statement.kind)) backend.transaction_state().has_queried = true;
        const SessionEval::Away away = backend.away();
        if (can_run_user_code(statement.kind)) pace_new_work(backend.workers());
        return handler(backend, statement, text, client);
    }
    UtilityHandler handler = find_utility(statement.kind);
    if (!handler) return not_supported(command_words(statement.kind));
    if (backend.transaction().read_only()) {
        const auto* group = statement.try_as<ast::ResourceGroupStatement>();
        const std::string tag = group ? resource_group_tag(*group) : event_tag(statement);
        return error(SqlState::kReadOnlySqlTransaction,
                     "cannot execute {} in a read-only transaction",
                     !tag.empty() ? tag : command_words(statement.kind));
    }
    backend.transaction_state().has_queried = true;
    backend.transaction_state().committed_steps.clear();
    return backend.features().wrap(&SessionHooks::around_ddl, statement, text, [&] {
        const auto* create = statement.try_as<ast::CreateTableAsStatement>();
        if (create && !create->materialized_view && create->query->is<ast::ExecuteStatement>())
            return define_from_prepared(*create, handler, backend);
        return run_definition(statement, handler, backend.frame().parameters, backend, catches_up);
    });
}

}  // namespace

std::string command_words(ast::StatementKind kind) {
    std::string words;
    for (char c : ast::statement_kind_name(kind)) {
        if (c >= 'A' && c <= 'Z' && !words.empty()) words += ' ';
        words += static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    }
    return words;
}

Status UtilityDispatcher::define(const std::function<Status()>& work) {
    const auto handler = [&](const ast::Statement&, StatementContext&) -> Result<std::string> {
        TRY(work());
        return std::string();
    };
    backend_.transaction_state().has_queried = true;
    TRY(run_definition(*backend_.frame().utility->statement, handler, {}, backend_));
    return {};
}

Status UtilityDispatcher::record_step() {
    using enum ast::StatementKind;
    const RawStatement* raw = backend_.frame().utility;
    if (!raw || !backend_.transaction_state().is_open() ||
        (raw->kind != kCreateIndex && raw->kind != kDrop && raw->kind != kReindex &&
         raw->kind != kCluster))
        return {};
    return backend_.features().check(&SessionHooks::after_definition,
                                     {raw->kind, own_utility_text(backend_)});
}

Result<std::string> UtilityDispatcher::run(const RawStatement& raw, std::string_view text,
                                           Client& client) {
    const auto dispatch = [&] { return dispatch_utility(raw, text, client, backend_); };
    return backend_.features().wrap(&SessionHooks::around_utility, *raw.statement, text, dispatch);
}

void UtilityDispatcher::describe(const ast::Statement& statement,
                                 Session::StatementDescription& description) {
    const auto use = [&](const Prepared& prepared) {
        description.fields = prepared.fields;
        description.returns_rows = prepared.returns_rows;
    };
    const auto use_fields = [&](std::vector<ResultField> fields) {
        description.returns_rows = !fields.empty();
        description.fields = std::move(fields);
    };
    if (const auto* show = statement.try_as<ast::ShowStatement>()) {
        use_fields(show_fields(*show, backend_.settings()));
    } else if (const auto* execute = statement.try_as<ast::ExecuteStatement>()) {
        if (const auto found = backend_.prepared_statements().find(execute->name); found.ok())
            use(**found);
    } else if (const auto* fetch = statement.try_as<ast::FetchStatement>()) {
        const auto found = backend_.portals().find(fetch->cursor);
        if (found.ok() && !fetch->is_move) use(*(*found)->statement);
    } else if (const auto* added = find_feature_statement(statement.kind); added && added->fields) {
        use_fields(added->fields(statement));
    } else if (statement.kind == ast::StatementKind::kExplain) {
        use_fields({explain_field(statement)});
    }
}

}  // namespace aerolith
