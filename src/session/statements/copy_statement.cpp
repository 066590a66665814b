#include "parser/ast/copy.h"

#include "catalog/cold_rows.h"
#include "catalog/column_masks.h"
#include "catalog/row_security.h"
#include "copy/copy_file.h"
#include "copy/copy_parts.h"
#include "copy/copy_reader.h"
#include "copy/copy_writer.h"
#include "ddl/access/authorize.h"
#include "ddl/access/check_access.h"
#include "ddl/catalog/past_catalog.h"
#include "ddl/command_progress.h"
#include "ddl/inner_query.h"
#include "ddl/names.h"
#include "ddl/objects/built_in_objects.h"
#include "ddl/tables/time_partitioning.h"
#include "planner/bind/partition_choice.h"
#include "planner/deparse/catalog_names.h"
#include "portal/forwarding_client.h"
#include "runtime/jobs.h"
#include "session/run/local_reads.h"
#include "session/run/statement_run.h"
#include "session/run/statement_runner.h"
#include "session/state/statement_support.h"
#include "session/statements/session_statements.h"
#include "txn/node/disk_space_guard.h"
#include "types/text/database_encoding.h"

namespace aerolith {
namespace {

Result<std::vector<std::int16_t>> copy_columns(const RelationDescriptor& table,
                                               ast::List<ast::Identifier> names) {
    std::vector<std::int16_t> numbers;
    for (const ast::Identifier& name : names) {
        const ColumnDescriptor* column = table.find_column(name.name);
        if (!column)
            return error(SqlState::kUndefinedColumn,
                         "column \"{}\" of relation \"{}\" does not exist", name.name, table.name);
        if (std::ranges::find(numbers, column->number) != numbers.end()) {
            return error(SqlState::kDuplicateColumn, "column \"{}\" specified more than once",
                         name.name);
        }
        if (column->generated) {
            return error(SqlState::kInvalidColumnReference, "column \"{}\" is a generated column",
                         name.name)
                .detail("Generated columns cannot be used in COPY.");
        }
        numbers.push_back(column->number);
    }
    if (!names.empty()) return numbers;
    for (const ColumnDescriptor& column : table.columns) {
        if (!column.dropped && !column.generated) numbers.push_back(column.number);
    }
    return numbers;
}

Status check_force_columns(std::string_view option, ast::List<ast::Identifier> copied,
                           const RelationDescriptor& table,
                           const std::set<std::string, std::less<>>& names) {
    for (const std::string& name : names) {
        if (!table.find_column(name))
            return error(SqlState::kUndefinedColumn,
                         "column \"{}\" of relation \"{}\" does not exist", name, table.name);
        if (!copied.empty() &&
            std::ranges::count(copied, std::string_view(name), &ast::Identifier::name) == 0)
            return error(SqlState::kInvalidColumnReference,
                         "{} column \"{}\" not referenced by COPY", option, name);
    }
    return {};
}

/// Counts the rows that are read as the progress of a job.
class CountedRows final : public RowSource {
  public:
    CountedRows(RowSource& source, Job& job) : source_(source), job_(job) {}

    /// Also reports how many of the rows that were read the statement of `context` has inserted.
    void report_inserts(const ExecContext& context, const CopyReader& reader,
                        CommandProgress& progress, bool has_where) {
        before_next_ = [this, &context, &reader, &progress, has_where] {
            progress.set("tuples_skipped", reader.skipped_rows());
            progress.set("tuples_processed", context.statement.rows_affected);
            if (has_where)
                progress.set("tuples_excluded",
                             job_.record().done - context.statement.rows_affected);
        };
    }

    Status next(Chunk& out) override {
        if (before_next_) before_next_();
        TRY(source_.next(out));
        job_.advance(out.size);
        return {};
    }

  private:
    RowSource& source_;
    Job& job_;
    std::function<void()> before_next_;
};

/// Counts the bytes of a COPY for pg_stat_progress_copy.
class ProgressOfCopy final : public ForwardingClient {
  public:
    /// `file` is null for STDIN and STDOUT. `table` is invalid for a query.
    ProgressOfCopy(const ast::CopyStatement& statement, Oid table, Client& client, CopyFile* file,
                   SessionContext& session)
        : ForwardingClient(file ? *file : client),
          progress_(ProgressView::kCopy, statement.is_from ? "COPY FROM" : "COPY TO", table,
                    file ? "FILE" : "PIPE", session) {
        if (!file || !statement.is_from) return;
        if (const Result<std::uint64_t> size = file->size(); size.ok())
            progress_.set("bytes_total", *size);
    }

    CommandProgress& progress() { return progress_; }

    Result<std::optional<std::string_view>> read_copy_data() override {
        const std::optional<std::string_view> data = TRY(to().read_copy_data());
        if (data) progress_.add("bytes_processed", data->size());
        return data;
    }
    Status send_copy_data(std::string_view data) override {
        progress_.add("bytes_processed", data.size());
        return to().send_copy_data(data);
    }

  private:
    CommandProgress progress_;
};

Result<RelationPtr> find_copy_target(const ast::CopyStatement& statement,
                                     StatementContext& session) {
    RelationPtr table = TRY(find_relation(statement.relation, session));
    if (table->kind == RelationKind::kView && !(table->instead_of() & TriggerDescriptor::kInsert))
        return error(SqlState::kWrongObjectType, "cannot copy to view \"{}\"", table->name)
            .hint("To enable copying to a view, provide an INSTEAD OF INSERT trigger.");
    if (table->kind != RelationKind::kTable && table->kind != RelationKind::kView && !table->server)
        return error(SqlState::kWrongObjectType, "cannot copy to {} \"{}\"",
                     relation_kind_name(table->kind), table->name);
    return table;
}

/// For `replica`, see copy_into_replica().
Result<std::string> copy_from(const ast::CopyStatement& statement, const CopyOptions& options,
                              SessionContext& session, StatementRunner& runner, Client& peer,
                              CopyFile* file, Job& job, const RelationPtr& replica = nullptr) {
    RelationPtr table = replica ? replica : TRY(find_copy_target(statement, session));
    if (!table->temporary) TRY(require_writable("COPY FROM", session));
    if (options.freeze && table->partition_key)
        return Error(SqlState::kFeatureNotSupported,
                     "cannot perform COPY FREEZE on a partitioned table");
    TRY(session.storage().disk_space().check_room(0));
    std::vector<std::int16_t> numbers;
    PartitionChoice partitions{.is_first_pass = false};
    const auto bind = [&]() -> Result<BoundStatement> {
        if (!replica && partitions.arrivals.empty())
            table = TRY(find_copy_target(statement, session));
        TRY(check_force_columns("FORCE_NULL", statement.columns, *table, options.force_null));
        TRY(check_force_columns("FORCE_NOT_NULL", statement.columns, *table,
                                options.force_not_null));
        numbers = TRY(copy_columns(*table, statement.columns));
        BindEnvironment environment = session.bind_environment();
        environment.partitions = &partitions;
        if (replica) environment.constrained_tables = {replica->oid};
        ParameterTypes parameters({}, false);
        Binder binder(environment, parameters);
        std::vector<OutputColumn> inputs;
        std::vector<std::int16_t> fields = numbers;
        if (options.default_text)
            for (std::int16_t number : numbers)
                fields.push_back(static_cast<std::int16_t>(-number));
        BoundStatement bound;
        bound.plan =
            TRY(binder.bind_copy_insert(table, fields, inputs, bound.tables, statement.where));
        bound.accesses = binder.accesses();
        if (replica)
            std::erase_if(bound.accesses, [&](const RelationAccess& each) {
                return each.relation == replica->oid;
            });
        return bound;
    };
    // Lock first, so that the column names are resolved against the locked definition.
    TRY(session.transaction().lock_relation(table->oid, RelationLockMode::kRowExclusive));
    TRY(session.refresh_catalog());
    BoundStatement bound = TRY(bind_and_lock(bind, session));
    TRY(check_access(bound, session));
    if (is_cold(*table)) {
        TRY(thaw_partition(table->oid, session));
        table = session.catalog().relation(table->oid);
        bound = TRY(bind_and_lock(bind, session));
    }
    if (replica) {
        const RelationAccess unchecked{.relation = replica->oid, .needed = privilege::kInsert};
        TRY(session.report_access({&unchecked, 1}, {}));
    }
    TRY(check_readable(bound.tables));
    PhysicalPlanPtr plan = plan_query(std::move(bound.plan), bound.tables, session.eval());
    std::vector<CopyColumn> columns;
    columns.reserve(numbers.size());
    for (std::int16_t number : numbers) {
        const ColumnDescriptor& column = table->column(number);
        const TypePtr domain = session.catalog().types().find(column.type.oid);
        columns.push_back(
            {column.name, column.type, column.default_value || (domain && domain->default_value)});
    }
    ProgressOfCopy client(statement, table->oid, peer, file, session);
    CompressedCopy compressed(client, options.stream_compression());
    Client& stream = compressed.or_plain();
    TRY(stream.begin_copy_in(options.format->is_binary, columns.size()));
    const auto read = [&]() -> Result<std::optional<std::string_view>> {
        const std::optional<std::string_view> data = TRY(stream.read_copy_data());
        if (data && session.process().recorder)
            TRY(session.process().recorder->add_copy_data(*data));
        return data;
    };
    auto reader = options.format->make_reader(read, options, table->name, std::move(columns),
                                              session.format());
    reader->set_temp_space(session.temp());
    TRY(session.transaction().begin_statement());
    if (options.ignores_errors) reader->skip_invalid_rows(session.eval());
    CountedRows counted(*reader, job);
    StatementRun run(plan, runner);
    ExecContext& context = run.open_at(session.transaction().advance_command());
    context.statement.copy_source = &counted;
    TRY(declare_partition_access(bound.tables, false, context.snapshot, session));
    run.route_late([&](Oid, std::set<Oid> arrivals) -> Result<PhysicalPlanPtr> {
        partitions.arrivals = std::move(arrivals);
        BoundStatement late = TRY(bind());
        return plan_query(std::move(late.plan), late.tables, session.eval());
    });
    counted.report_inserts(context, *reader, client.progress(), statement.where != nullptr);
    reader->set_worker_group(WorkerGroup::for_maintenance(session.workers(), context));
    CollectTarget none;
    TRY(run.run(none));
    reader->report_skipped_rows();
    return fmt::format("COPY {}", context.statement.rows_affected);
}

Result<BoundStatement> bind_copied_query(const ast::Statement& query, CatalogView& session) {
    if (!is_query_kind(query.kind)) return not_supported("COPY of this statement");
    if (const auto* select = query.try_as<ast::SelectStatement>(); select && select->into)
        return Error(SqlState::kFeatureNotSupported, "COPY (SELECT INTO) is not supported");
    BindEnvironment environment = session.bind_environment();
    environment.as_of_mode = AsOfMode::kQueries;
    BoundStatement bound = TRY(bind_statement(query, environment, {}));
    if (bound.rewritten_by == "DO INSTEAD NOTIFY")
        return Error(SqlState::kFeatureNotSupported, "COPY query must not be a utility command");
    if (!bound.rewritten_by.empty())
        return error(SqlState::kFeatureNotSupported, "{} rules are not supported for COPY",
                     bound.rewritten_by);
    if (!bound.returns_rows)
        return Error(SqlState::kFeatureNotSupported, "COPY query must have a RETURNING clause");
    return bound;
}

/// Copies a table that a plain scan cannot read: a system table, or one with row-level security.
Result<BoundStatement> bind_visible_rows(std::string_view qualified_name,
                                         const RelationDescriptor& table,
                                         const std::vector<std::int16_t>& columns,
                                         CatalogView& session) {
    std::string names;
    for (std::int16_t number : columns)
        names += (names.empty() ? "" : ", ") + quoted_name(table.column(number).name);
    const std::string sql = fmt::format("SELECT {} FROM ONLY {}", names, qualified_name);
    Parser parser;
    return bind_copied_query(*TRY(parser.parse(sql)).front().statement, session);
}

Result<BoundStatement> bind_copied_table(const ast::CopyStatement& statement,
                                         const CopyOptions& options, StatementContext& session) {
    const VirtualTable* system = TRY(find_system_table(statement.relation, session));
    const RelationPtr table = system ? std::make_shared<const RelationDescriptor>(
                                           system_relation(*system, session.catalog()))
                                     : TRY(find_relation(statement.relation, session));
    if (!table->populated)
        return error(SqlState::kFeatureNotSupported,
                     "cannot copy from unpopulated materialized view \"{}\"", table->name)
            .hint("Use the REFRESH MATERIALIZED VIEW command.");
    if (table->kind == RelationKind::kView || table->partition_key) {
        return error(SqlState::kWrongObjectType, "cannot copy from {} \"{}\"",
                     table->partition_key ? "partitioned table" : relation_kind_name(table->kind),
                     table->name)
            .hint("Try the COPY (SELECT ...) TO variant.");
    }
    if (!table->has_rows())
        return error(SqlState::kWrongObjectType, "cannot copy from {} \"{}\"",
                     relation_kind_name(table->kind), table->name);
    TRY(check_force_columns("FORCE_QUOTE", statement.columns, *table, options.force_quote));
    const std::vector<std::int16_t> numbers = TRY(copy_columns(*table, statement.columns));
    if (system)
        return bind_visible_rows(fmt::format("{}.{}", system->schema, system->name), *table,
                                 numbers, session);
    if (has_row_security(*table, session.current_role(), authority_of(session)) ||
        has_masks(*table, session.current_role(), authority_of(session)))
        return bind_visible_rows(CatalogNames{session.catalog(), {}}.relation(table->oid), *table,
                                 numbers, session);
    BoundStatement bound;
    auto scan = std::make_unique<LogicalScan>();
    scan->table = table;
    scan->alias = table->name;
    ColumnId next = 1;
    for (std::int16_t number : numbers) {
        const ColumnDescriptor& column = table->column(number);
        bound.fields.push_back({column.name, column.type, next});
        scan->columns.push_back({number, next++, column.name, column.type});
    }
    bound.tables.push_back({table, TableAccess::kRead});
    RelationAccess& access = bound.accesses.emplace_back();
    access.relation = table->oid;
    access.needed = privilege::kSelect;
    for (const ScanColumn& column : scan->columns) access.selected.insert(column.number);
    bound.plan = std::move(scan);
    return bound;
}

/// Like prepare_query(), but takes no locks and reads the state that this node has applied.
Result<BoundStatement> prepare_locally(const std::function<Result<BoundStatement>()>& bind,
                                       SessionContext& session) {
    const Timestamp snapshot = TRY(begin_local_statement(session)).timestamp;
    SessionCatalog& catalog = session.catalog_state();
    CatalogPtr readable = catalog.current();
    if (snapshot.value < readable->read_at() && !catalog.has_own_changes())
        readable = catalog_as_of(readable, *TRY(catalog.at(snapshot)),
                                 [](const RelationDescriptor& table) { return table.temporary; });
    const ScopedValue<CatalogPtr> newest = catalog.replaced_by(std::move(readable));
    BoundStatement bound = TRY(bind());
    TRY(check_access(bound, session));
    TRY(check_readable(bound.tables));
    return bound;
}

Result<std::string> copy_to(const ast::CopyStatement& statement, const CopyOptions& options,
                            SessionContext& session, StatementRunner& runner, Client& peer,
                            CopyFile* file, Job& job) {
    const auto bind = [&] {
        return statement.query ? bind_copied_query(*statement.query, session)
                               : bind_copied_table(statement, options, session);
    };
    BoundStatement bound = TRY(only_reads_locally(session) ? prepare_locally(bind, session)
                                                           : prepare_query(bind, session));
    const bool names_table = !statement.query && !bound.tables.empty();
    ProgressOfCopy client(statement, names_table ? bound.tables.front().table->oid : kInvalidOid,
                          peer, file, session);
    client.progress().follow(job);
    std::vector<CopyColumn> columns;
    columns.reserve(bound.fields.size());
    for (const ResultField& field : bound.fields) columns.push_back({field.name, field.type});
    PhysicalPlanPtr plan = plan_statement(bound, session.eval());
    CompressedCopy compressed(client, options.stream_compression());
    CopyWriter writer(compressed.or_plain(), options, std::move(columns), session.format());
    TRY(writer.begin());
    TransformTarget counted(writer, [&](Chunk& chunk) {
        const std::size_t rows = chunk.size;
        Result<bool> goes_on = writer.push(chunk);
        if (goes_on.ok()) job.advance(rows);
        return goes_on;
    });
    StatementRun run(plan, runner);
    ExecContext& context = run.open_at(session.transaction().advance_command());
    context.statement.variables = session.frame().embedding.values;
    context.statement.reads_once = !statement.query;
    writer.set_worker_group(WorkerGroup::for_maintenance(session.workers(), context));
    if (statement.query || !TRY(copy_to_in_parallel(*plan->root, session, context, writer, job)))
        TRY(run.run(counted));
    TRY(writer.end());
    return fmt::format("COPY {}", writer.rows());
}

}  // namespace

Status copy_into_replica(const RelationPtr& table, ast::List<ast::Identifier> columns,
                         SessionContext& session, StatementRunner& runner, Client& source) {
    ast::CopyStatement statement;
    statement.is_from = statement.is_stdio = true;
    statement.columns = columns;
    const CopyOptions options = TRY(read_copy_options(statement, database_conversion()));
    TRY(run_as_job("COPY FROM", table->name, session.cancel_token(), [&](Job& job) {
        return copy_from(statement, options, session, runner, source, nullptr, job, table);
    }));
    return {};
}

Result<std::string> execute_copy(const ast::Statement& syntax, SessionContext& session,
                                 StatementRunner& runner, Client& client) {
    const auto& statement = syntax.as<ast::CopyStatement>();
    if (statement.is_program) {
        if (!authority_of(session).acts_as(session.current_role(), kExecuteServerProgramRole))
            return Error(SqlState::kInsufficientPrivilege,
                         "permission denied to COPY to or from an external program")
                .detail(only_for_role("pg_execute_server_program",
                                      "COPY to or from an external program"))
                .hint(
                    "Anyone can COPY to stdout or from stdin. psql's \\copy command also works for "
                    "anyone.");
        return not_supported("COPY to or from a program");
    }
    CopyOptions options =
        TRY(read_copy_options(statement, *session.settings().hot().client_encoding));
    std::unique_ptr<CopyFile> file;
    if (!statement.is_stdio) file = TRY(CopyFile::open(statement.file, statement.is_from, session));
    const std::string target(statement.query ? "a query" : statement.relation.name);
    return run_as_job(
        statement.is_from ? "COPY FROM" : "COPY TO", target, session.cancel_token(), [&](Job& job) {
            return statement.is_from
                       ? copy_from(statement, options, session, runner, client, file.get(), job)
                       : copy_to(statement, options, session, runner, client, file.get(), job);
        });
}

}  // namespace aerolith
