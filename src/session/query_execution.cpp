
#include "executor/catalog/past_catalog.h"
#include "executor/expression/evaluator.h"
#include "executor/rows/table_format.h"
#include "executor/statements/check_access.h"
#include "executor/statements/inner_query.h"
#include "parser/ast/cursor.h"
#include "parser/ast/explain.h"
#include "runtime/fiber.h"
#include "session/session_impl.h"
#include "session/statements/session_statements.h"
#include "txn/cluster_node.h"
#include "txn/recent_commits.h"
#include "types/type_info.h"

namespace aerolith {

bool is_query_kind(ast::StatementKind kind) {
    return kind == ast::StatementKind::kSelect || kind == ast::StatementKind::kInsert ||
           kind == ast::StatementKind::kUpdate || kind == ast::StatementKind::kDelete ||
           kind == ast::StatementKind::kMerge;
}

namespace {

constexpr std::int64_t kPostgresEpochOffset = 946684800LL * 1000000;

std::string_view command_name(ast::StatementKind kind) {
    switch (kind) {
        case ast::StatementKind::kInsert:
            return "INSERT";
        case ast::StatementKind::kUpdate:
            return "UPDATE";
        case ast::StatementKind::kDelete:
            return "DELETE";
        case ast::StatementKind::kMerge:
            return "MERGE";
        default:
            return "SELECT FOR UPDATE";
    }
}

/// Sends rows to the client as they come.
class ClientTarget final : public RowSink {
  public:
    ClientTarget(Client& client, std::span<const ValueFormat> formats, SessionEval& eval)
        : client_(client), formats_(formats), eval_(eval) {}
    Result<bool> push(Chunk& chunk) override {
        rows += chunk.size;
        eval_.return_home();
        TRY(client_.send_rows(chunk, formats_));
        return true;
    }
    std::uint64_t rows = 0;

  private:
    Client& client_;
    std::span<const ValueFormat> formats_;
    SessionEval& eval_;
};

/// The query of a statement that runs one with the parameters it is given itself.
const ast::Statement* query_inside(const ast::Statement& statement) {
    const ast::Statement* inner = nullptr;
    if (const auto* declare = statement.try_as<ast::DeclareCursorStatement>())
        inner = declare->query;
    else if (const auto* explain = statement.try_as<ast::ExplainStatement>())
        inner = explain->statement;
    return inner && is_query_kind(inner->kind) ? inner : nullptr;
}

}  // namespace

std::string query_tag(ast::StatementKind kind, std::uint64_t rows) {
    switch (kind) {
        case ast::StatementKind::kInsert:
            return fmt::format("INSERT 0 {}", rows);
        case ast::StatementKind::kUpdate:
            return fmt::format("UPDATE {}", rows);
        case ast::StatementKind::kDelete:
            return fmt::format("DELETE {}", rows);
        case ast::StatementKind::kMerge:
            return fmt::format("MERGE {}", rows);
        default:
            return fmt::format("SELECT {}", rows);
    }
}

/// What is not there may have come into being at another node a moment ago.
Result<PreparedPtr> SessionImpl::make_prepared(const RawStatement& raw, std::string_view sql,
                                               std::vector<Oid> parameter_types,
                                               bool more_parameters) {
    Result<PreparedPtr> prepared = try_prepare(raw, sql, parameter_types, more_parameters);
    if (prepared.ok() || !catalog_was_behind()) return prepared;
    return try_prepare(raw, sql, std::move(parameter_types), more_parameters);
}

bool SessionImpl::catalog_was_behind() {
    if (own_catalog_changes_ || !transaction_) return false;
    return parts_.storage->transactions().catch_up(cancel_token()).ok() &&
           parts_.catalogs.generation() != catalog_generation_ && load_catalog().ok();
}

Result<PreparedPtr> SessionImpl::try_prepare(const RawStatement& raw, std::string_view sql,
                                             std::vector<Oid> parameter_types,
                                             bool more_parameters) {
    auto prepared = std::make_shared<Prepared>();
    prepared->raw = raw;
    prepared->text = sql;
    prepared->kind = raw.kind;
    prepared->is_query = is_query_kind(raw.kind);
    prepared->parameters = std::move(parameter_types);
    prepared->more_parameters = more_parameters;
    if (prepared->is_query && !(raw.kind == ast::StatementKind::kSelect &&
                                raw.statement->as<ast::SelectStatement>().into)) {
        TRY(plan_prepared(*prepared));
    } else {
        prepared->is_query = false;
        if (const ast::Statement* inner = query_inside(*raw.statement)) {
            BindEnvironment environment = bind_environment();
            BoundStatement bound =
                TRY(bind_statement(*inner, environment, prepared->parameters, more_parameters));
            prepared->parameters = bound.parameters;
        } else if (raw.kind == ast::StatementKind::kCall && more_parameters) {
            TRY(prepare_call(*prepared, *this));
        }
    }
    return prepared;
}

namespace {

/// Converts the only column, or fails as an assignment would.
Status convert_result(BoundStatement& bound, Type wanted, BindEnvironment& environment) {
    if (bound.fields.size() != 1) {
        return error(SqlState::kSyntaxError, "query returned {} column{}", bound.fields.size(),
                     bound.fields.size() == 1 ? "" : "s");
    }
    ResultField& field = bound.fields.front();
    if (field.type == wanted || wanted.oid == type_oid::kRecord) return {};
    ParameterTypes parameters({}, false);
    const Coercer coercer(environment.eval, parameters,
                          {environment.catalog, environment.search_path, keep_in(bound.routines)});
    // What SQL has no assignment for, PL/pgSQL converts through its text when it has the value.
    if (!coercer.can_coerce(field.type.oid, wanted.oid, CastContext::kAssignment)) return {};
    if (bound.plan->kind == LogicalKind::kProject) {
        ProjectItem& item = static_cast<LogicalProject&>(*bound.plan).items.front();
        item.expr = TRY(coercer.coerce(std::move(item.expr), wanted, CastContext::kAssignment));
        item.column.type = item.expr->type;
        field.type = item.expr->type;
        return {};
    }
    auto project = std::make_unique<LogicalProject>();
    ExprPtr converted =
        TRY(coercer.coerce(make_column(field.id, field.type), wanted, CastContext::kAssignment));
    const OutputColumn column{bound.next_column++, field.name, converted->type};
    project->items.push_back({column, std::move(converted)});
    project->children.push_back(std::move(bound.plan));
    bound.plan = std::move(project);
    field.id = column.id;
    field.type = column.type;
    return {};
}

bool same_types(const std::vector<ResultField>& a, const std::vector<ResultField>& b) {
    return std::ranges::equal(
        a, b, {}, [](const ResultField& field) { return field.type.oid; },
        [](const ResultField& field) { return field.type.oid; });
}

}  // namespace

/// Binds and plans for the catalog of this moment.
Status SessionImpl::plan_prepared(Prepared& prepared) {
    const SessionEval::Away away(eval_, *parts_.workers);
    BindEnvironment environment = bind_environment();
    environment.variables = prepared.variables;
    environment.ignores_policies = prepared.internal;
    environment.is_for_cursor = prepared.is_for_cursor;
    BoundStatement bound = TRY(bind_statement(*prepared.raw->statement, environment,
                                              prepared.parameters, prepared.more_parameters));
    if (prepared.wanted.oid != kInvalidOid)
        TRY(convert_result(bound, prepared.wanted, environment));
    if (prepared.fixed_result && prepared.plan && !same_types(prepared.fields, bound.fields))
        return Error(SqlState::kFeatureNotSupported, "cached plan must not change result type");
    prepared.parameters = bound.parameters;
    prepared.fields = bound.fields;
    prepared.positioned = bound.positioned;
    prepared.returns_rows = bound.returns_rows;
    prepared.tables = bound.tables;
    prepared.accesses = bound.accesses;
    prepared.routines = std::move(bound.routines);
    prepared.as_of = std::shared_ptr<const Expr>(std::move(bound.as_of));
    prepared.plan = plan_statement(bound, eval_);
    prepared.catalog_number = catalog_->number();
    prepared.catalog_version = own_catalog_changes_ ? 0 : catalog_->version();
    prepared.search_path = search_path_;
    prepared.role = role_;
    prepared.row_security = hot_.row_security;
    return {};
}

Result<std::optional<Timestamp>> SessionImpl::lock_tables(const std::vector<TableUse>& tables) {
    std::vector<Transaction::RelationToLock> relations;
    relations.reserve(tables.size());
    for (const TableUse& use : tables) relations.push_back({use.table->oid, lock_mode(use.access)});
    return transaction_->lock_relations(relations);
}

/// Locks, or a snapshot: what changes the tables later leaves what it shows as it is.
Status SessionImpl::hold_tables(const Prepared& prepared) {
    follower_snapshot_.reset();
    newest_.reset();
    if (reads_from_follower(prepared))
        follower_snapshot_ = {&prepared, TRY(statement_snapshot(prepared))};
    else
        newest_ = TRY(lock_tables(prepared.tables));
    return {};
}

bool SessionImpl::has_follower_snapshot(const Prepared& prepared) const {
    return follower_snapshot_ && follower_snapshot_->statement == &prepared &&
           follower_snapshot_->snapshot.visible_before == transaction_->command();
}

Status SessionImpl::prepare_to_run(Prepared& prepared) {
    // Its columns may have been told: the plan stays as it is.
    while (!has_follower_snapshot(prepared)) {
        TRY(load_catalog());
        const bool same_catalog = own_catalog_changes_ || prepared.catalog_version == 0
                                      ? prepared.catalog_number == catalog_->number()
                                      : prepared.catalog_version == catalog_->version();
        const bool stale = !same_catalog || prepared.search_path != search_path_ ||
                           prepared.role != role_ || prepared.row_security != hot_.row_security;
        if (Status planned = stale ? plan_prepared(prepared) : Status(); !planned.ok()) {
            if (!catalog_was_behind()) return planned;
        } else {
            TRY(hold_tables(prepared));
            if (own_catalog_changes_ || catalog_generation_ == parts_.catalogs.generation()) break;
        }
        follower_snapshot_.reset();
        // Somebody's change is being committed: let it end before looking again. Whoever commits
        // may need this very thread.
        if (Fiber* fiber = Fiber::current()) fiber->yield();
        TRY(cancel_token().check());
    }
    if (!prepared.internal) TRY(check_access(prepared.accesses, *this));
    if (prepared.plan->constant_error) return prepared.plan->constant_error->clone();
    if (changes_data_in_read_only(prepared)) {
        return error(SqlState::kReadOnlySqlTransaction,
                     "cannot execute {} in a read-only transaction", command_name(prepared.kind));
    }
    return {};
}

bool SessionImpl::changes_data_in_read_only(const Prepared& prepared) const {
    return transaction_->read_only() && !prepared.plan->read_only;
}

std::unique_ptr<ExecContext> SessionImpl::make_exec_context(const Snapshot& snapshot) {
    auto context = std::make_unique<ExecContext>(
        ExecContext{*transaction_, snapshot, eval_, *parts_.row_ids, temp_});
    context->catalog = catalog_;
    context->views = &view_context_;
    context->work_mem_bytes = hot_.work_mem_bytes;
    context->hash_mem_bytes = static_cast<std::size_t>(static_cast<double>(hot_.work_mem_bytes) *
                                                       hot_.hash_mem_multiplier);
    context->internal = this;
    context->use = &use_;
    context->keeps_foreign_keys = hot_.keeps_foreign_keys;
    context->cluster = parts_.storage->cluster();
    context->fragments = &parts_.fragments;
    return context;
}

std::unique_ptr<ExecContext> SessionImpl::make_exec_context() {
    transaction_->advance_command();
    return make_exec_context(transaction_->snapshot());
}

std::unique_ptr<ExecContext> SessionImpl::make_exec_context(const Snapshot& snapshot,
                                                            const PhysicalPlanPtr& plan) {
    std::unique_ptr<ExecContext> context = make_exec_context(snapshot);
    context->correlations.resize(plan->correlation_count);
    context->in_turn = plan->in_turn;
    tables_in_use_.add(*context, plan);
    return context;
}

std::unique_ptr<ExecContext> SessionImpl::make_exec_context(const PhysicalPlanPtr& plan) {
    transaction_->advance_command();
    return make_exec_context(transaction_->snapshot(), plan);
}

namespace {

/// '2026-01-01 12:00', '-10s', or a decimal timestamp of the store: the moment AS OF SYSTEM TIME
/// names.
Result<Timestamp> parse_system_time(std::string_view text, const FormatSettings& format) {
    bool digits = !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
    if (digits) return Timestamp{std::stoull(std::string(text))};
    std::string bytes;
    if (text.starts_with('-')) {
        Datum datum = TRY(type_info(type_oid::kInterval).parse(text, -1, format, bytes));
        Interval interval = datum.as<Interval>();
        std::int64_t micros =
            interval.microseconds +
            (static_cast<std::int64_t>(interval.days) + 30LL * interval.months) * 86400000000LL;
        if (micros > 0)
            return Error(SqlState::kInvalidParameterValue,
                         "AS OF SYSTEM TIME must not be in the future");
        return Timestamp::end_of_millisecond(system_clock().wall_micros() + micros);
    }
    Datum datum = TRY(type_info(type_oid::kTimestamptz).parse(text, -1, format, bytes));
    return Timestamp::end_of_millisecond(datum.as<std::int64_t>() + kPostgresEpochOffset);
}

}  // namespace

/// What a transaction has written, and what a serializable one reads, is the leader's matter.
bool SessionImpl::reads_from_follower(const Prepared& prepared) const {
    return hot_.reads_from_follower && parts_.storage->cluster() && prepared.plan->read_only &&
           !transaction_->has_writes() && !own_catalog_changes_ &&
           transaction_->isolation() != IsolationLevel::kSerializable;
}

Result<Timestamp> SessionImpl::system_time(const Expr& as_of) {
    const Value value = TRY(evaluate_scalar(as_of, *make_exec_context(transaction_->snapshot())));
    if (value.is_null())
        return Error(SqlState::kInvalidParameterValue, "AS OF SYSTEM TIME must not be NULL");
    std::string text;
    type_info(value.type().oid).print(value.datum(), format_, text);
    return parse_system_time(text, format_);
}

Result<Snapshot> SessionImpl::statement_snapshot(const Prepared& prepared) {
    first_statement_done_ = true;
    if (prepared.as_of && !prepared.plan->read_only)
        return Error(SqlState::kFeatureNotSupported,
                     "AS OF SYSTEM TIME can only be used in a statement that reads");
    Result<Snapshot> now = reads_from_follower(prepared) ? transaction_->begin_recent_statement()
                                                         : transaction_->begin_statement(newest_);
    newest_.reset();
    if (!now.ok() || !prepared.as_of) return now;
    const Timestamp moment = TRY(system_time(*prepared.as_of));
    return transaction_->snapshot_as_of(moment);
}

/// AS OF SYSTEM TIME, or by the snapshot of the transaction.
bool SessionImpl::reads_the_past(const Prepared& prepared) const {
    return prepared.as_of || (transaction_->fixed_snapshot() && prepared.plan->read_only);
}

Result<CatalogPtr> SessionImpl::catalog_at(Timestamp moment) {
    if (!past_catalog_ || past_catalog_->read_at() != moment.value)
        past_catalog_ = TRY(parts_.read_catalog(database_, moment));
    return past_catalog_;
}

Status SessionImpl::plan_for_past(Prepared& prepared, Timestamp moment) {
    if (moment.value >= catalog_->read_at()) return {};
    auto has_written = [&](const RelationDescriptor& table) {
        return transaction_->has_written_in(KeySpan::of_prefix(index_prefix(table.storage)));
    };
    CatalogPtr past = for_past(catalog_, *TRY(catalog_at(moment)), has_written);
    if (past == catalog_) return {};
    const std::vector<ResultField> told = prepared.fields;
    const bool fixed = std::exchange(prepared.fixed_result, false);
    const CatalogPtr newest = std::exchange(catalog_, std::move(past));
    Status planned = plan_prepared(prepared);
    catalog_ = newest;
    prepared.fixed_result = fixed;
    TRY(std::move(planned));
    if (same_types(told, prepared.fields)) return {};
    return Error(prepared.as_of ? SqlState::kFeatureNotSupported : SqlState::kSerializationFailure,
                 "a column cannot be shown as it was: its type was another one then");
}

Result<std::unique_ptr<ExecContext>> SessionImpl::open_exec_context(Prepared& prepared,
                                                                    std::vector<Value> parameters) {
    Snapshot snapshot;
    if (has_follower_snapshot(prepared)) {
        snapshot = std::exchange(follower_snapshot_, std::nullopt)->snapshot;
    } else {
        snapshot = TRY(statement_snapshot(prepared));
        // System tables show what the snapshot has waited for.
        if (!own_catalog_changes_) TRY(load_catalog());
    }
    running_snapshot_ = snapshot;
    if (reads_the_past(prepared)) TRY(plan_for_past(prepared, snapshot.timestamp));
    TRY(check_readable(prepared.tables));
    std::unique_ptr<ExecContext> context = make_exec_context(snapshot, prepared.plan);
    context->parameters = std::move(parameters);
    return context;
}

Status SessionImpl::run_plan(const PhysicalPlanPtr& plan, PushTarget& target) {
    std::unique_ptr<ExecContext> context = make_exec_context(plan);
    context->variables = embedded_.values;
    TRY(make_operator_tree(*plan->root, *context)->run(target));
    return settle_foreign_keys(*context);
}

/// Null where the session wants no parallel plans. A cursor gets none: while it waits, its
/// transaction may write.
WorkerPool* SessionImpl::parallel_workers() const {
    return hot_.parallel || parts_.storage->cluster() ? parts_.workers.get() : nullptr;
}

std::size_t SessionImpl::other_nodes() const {
    // Fragments do not take these along.
    if (!format_.array_nulls || format_.quotes_all_names) return 0;
    const ClusterNode* cluster = parts_.storage->cluster();
    return cluster ? cluster->connected_members().size() : 0;
}

/// A whole query at once, streamed to the client.
Status SessionImpl::run_query(Portal& portal, Client& client) {
    Prepared& prepared = *portal.statement;
    std::unique_ptr<ExecContext> context = TRY(open_exec_context(prepared, portal.parameters));
    PhysicalPlanPtr plan = prepared.plan;
    // A function may write while it is called, and nobody may read then but who calls it.
    context->workers = prepared.routines.empty() ? parallel_workers() : nullptr;
    OperatorPtr tree = make_operator_tree(*plan->root, *context);
    ClientTarget target(client, portal.formats, eval_);
    Status ran;
    {
        SessionEval::Away away(eval_, *parts_.workers);
        ran = tree->run(target);
    }
    if (!ran.ok()) {
        // Who has looked for a key and not found it is to try again, rather than hear that it is taken.
        const bool is_stale = ran.error().state() == SqlState::kUniqueViolation &&
                              TRY(transaction_->foresee_commit());
        return is_stale ? no_serial_order() : std::move(ran);
    }
    TRY(settle_foreign_keys(*context));
    TRY(transaction_->foresee_commit());
    // The client must not hear of success before the checks that wait for the end of a statement on
    // its own.
    if (!in_transaction_block()) TRY(settle_deferred(true));
    portal.done = true;
    std::uint64_t rows =
        prepared.kind == ast::StatementKind::kSelect ? target.rows : context->rows_affected;
    return client.complete(query_tag(prepared.kind, rows));
}

Status SessionImpl::open_cursor(Portal& portal) {
    Prepared& prepared = *portal.statement;
    if (portal.is_positioned && !std::exchange(prepared.is_for_cursor, true))
        prepared.catalog_number = prepared.catalog_version = 0;  // to be planned anew
    TRY(prepare_to_run(prepared));
    std::shared_ptr<ExecContext> context = TRY(open_exec_context(prepared, portal.parameters));
    transaction_->pin(context->snapshot);
    PhysicalPlanPtr plan = prepared.plan;
    portal.run = std::make_unique<CursorRun>(
        executor_, use_, portal.name, [plan, context](PushTarget& target) -> Status {
            TRY(make_operator_tree(*plan->root, *context)->run(target));
            return settle_foreign_keys(*context);
        });
    return {};
}

Result<Chunk> SessionImpl::fetch_rows(CursorRun& run, std::uint64_t max_rows) {
    const SessionEval::Away away(eval_, *parts_.workers);
    return run.fetch(max_rows);
}

Result<bool> SessionImpl::run_portal(Portal& portal, std::uint64_t max_rows, Client& client) {
    Prepared& prepared = *portal.statement;
    if (!portal.run) TRY(open_cursor(portal));
    std::uint64_t sent = 0;
    while (max_rows == 0 || sent < max_rows) {
        Chunk rows = TRY(fetch_rows(*portal.run, max_rows == 0 ? kVectorSize : max_rows - sent));
        portal.pass(rows);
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

void SessionImpl::add_portal(std::string name, PortalPtr portal) {
    portal->number = ++last_portal_;
    portals_.insert_or_assign(std::move(name), std::move(portal));
}

void SessionImpl::close_portals_since(const NamedSavepoint& savepoint) {
    std::erase_if(portals_, [&](const auto& entry) {
        return !entry.second->held && entry.second->number > savepoint.last_portal;
    });
}

void SessionImpl::close_all_portals(bool keep_holdable) {
    for (auto at = portals_.begin(); at != portals_.end();) {
        if (at->second->held || (keep_holdable && at->second->holdable))
            ++at;
        else
            at = portals_.erase(at);
    }
}

}  // namespace aerolith
