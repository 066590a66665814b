#include "ddl/tables/storage_clauses.h"
#include "parser/ast/create_table.h"
#include "parser/ast/cursor.h"
#include "parser/ast/explain.h"
#include "parser/ast/prepare.h"
#include "planner/physical/explain_format.h"
#include "runtime/io_counts.h"
#include "session/run/measured_plan.h"
#include "session/run/prepare.h"
#include "session/run/statement_run.h"
#include "session/run/statement_runner.h"
#include "session/state/portals.h"
#include "session/statements/session_statements.h"

namespace aerolith {
namespace {

struct ExplainRequest {
    ExplainOutput output;
    bool analyze = false, verbose = false, buffers = false, generic_plan = false;
    bool settings = false, memory = false;
    std::optional<bool> summary;
};

Result<ExplainFormat> read_format(const ast::Option& option) {
    constexpr std::string_view kFormats[] = {"text", "json", "yaml", "xml"};
    const auto format = std::ranges::find(kFormats, option.text);
    if (format != std::end(kFormats)) return static_cast<ExplainFormat>(format - kFormats);
    return error(SqlState::kInvalidParameterValue,
                 "unrecognized value for EXPLAIN option \"format\": \"{}\"", option.text)
        .at(option.location);
}

Result<std::optional<ExplainedSerialization>> read_serialize(const ast::Option& option) {
    if (option.text == "none" || option.text == "off")
        return std::optional<ExplainedSerialization>();
    if (option.type == ast::Option::Type::kNone || option.text == "text" || option.text == "binary")
        return std::optional(ExplainedSerialization{.is_binary = option.text == "binary"});
    return error(SqlState::kInvalidParameterValue,
                 "unrecognized value for EXPLAIN option \"serialize\": \"{}\"", option.text)
        .at(option.location);
}

Result<ExplainRequest> read_request(const ast::ExplainStatement& statement) {
    ExplainRequest request;
    for (const ast::Option& option : statement.options) {
        const bool on = option_is_on(option);
        if (option.name == "analyze")
            request.analyze = on;
        else if (option.name == "verbose")
            request.verbose = on;
        else if (option.name == "buffers")
            request.buffers = on;
        else if (option.name == "generic_plan")
            request.generic_plan = on;
        else if (option.name == "costs")
            request.output.costs = on;
        else if (option.name == "timing")
            request.output.timing = on;
        else if (option.name == "summary")
            request.summary = on;
        else if (option.name == "format")
            request.output.format = TRY(read_format(option));
        else if (option.name == "wal")
            request.output.wal = on;
        else if (option.name == "settings")
            request.settings = on;
        else if (option.name == "memory")
            request.memory = on;
        else if (option.name == "serialize")
            request.output.serialization = TRY(read_serialize(option));
        else
            return error(SqlState::kSyntaxError, "unrecognized EXPLAIN option \"{}\"", option.name)
                .at(option.location);
    }
    if (!request.analyze && (request.output.wal || request.output.serialization))
        return error(SqlState::kInvalidParameterValue, "EXPLAIN option {} requires ANALYZE",
                     request.output.wal ? "WAL" : "SERIALIZE");
    if (request.generic_plan && request.analyze)
        return Error(SqlState::kInvalidParameterValue,
                     "EXPLAIN options ANALYZE and GENERIC_PLAN cannot be used together");
    return request;
}

ExplainedBuffers buffers_of(IoCounts& counts) {
    constexpr std::uint64_t kBlock = 8192;
    const auto blocks = [&](IoSource source, IoOperation operation) {
        return (counts.of(source, operation).bytes + kBlock - 1) / kBlock;
    };
    return {blocks(IoSource::kRows, IoOperation::kRead),
            blocks(IoSource::kTemporary, IoOperation::kRead),
            blocks(IoSource::kTemporary, IoOperation::kWrite)};
}

/// Returns the settings that affect planning and differ from their defaults.
std::vector<std::pair<std::string, std::string>> planner_settings(SessionContext& session) {
    const Settings defaults;
    std::vector<std::pair<std::string, std::string>> changed;
    for (const SettingSpec& spec : all_settings()) {
        if (!is_planner_setting(spec) && spec.name != "search_path") continue;
        if (std::string value = session.settings().show(spec); value != defaults.show(spec))
            changed.emplace_back(spec.name, std::move(value));
    }
    return changed;
}

/// Returns the memory that the session's statement holds, in bytes.
std::int64_t statement_bytes(SessionContext& session) {
    session.process().meter.settle();
    return session.process().use.bytes.load();
}

/// Discards the rows of EXPLAIN ANALYZE. With SERIALIZE, first converts them as for DataRow messages.
class DiscardTarget final : public RowSink {
  public:
    DiscardTarget(std::optional<ExplainedSerialization>& cost, const FormatSettings& format)
        : cost_(cost), format_(format) {}

    Result<bool> push(Chunk& chunk) override {
        if (!cost_) return true;
        const std::int64_t begin = system_clock().monotonic_nanos();
        cost_->bytes +=
            chunk.size * (sizeof(std::int16_t) + chunk.columns.size() * sizeof(std::int32_t));
        for (const Vector& column : chunk.columns) TRY(serialize(column, chunk.size));
        cost_->time += milliseconds(system_clock().monotonic_nanos() - begin);
        return true;
    }

  private:
    Status serialize(const Vector& column, std::size_t rows) {
        const TypeInfo& type = type_info(column.type().oid);
        if (cost_->is_binary && !type.send)
            return error(SqlState::kUndefinedFunction,
                         "no binary output function available for type {}", type.name);
        std::string bytes;
        for (std::size_t row = 0; row < rows; ++row) {
            if (column.is_null(row)) continue;
            bytes.clear();
            if (cost_->is_binary)
                type.send(column.at(row), bytes);
            else
                type.print(column.at(row), format_, bytes);
            cost_->bytes += bytes.size();
        }
        return {};
    }

    std::optional<ExplainedSerialization>& cost_;
    const FormatSettings& format_;
};

using PlanLines = std::vector<std::string>;

RawStatement nested_statement(const ast::Statement& inner, SessionContext& session) {
    const RawStatement& outer = *session.frame().utility;
    return {
        .statement = {outer.statement, &inner},
        .kind = inner.kind,
        .shape = {.fingerprint = outer.shape.explained_fingerprint, .hints = outer.shape.hints}};
}

Result<PlanLines> explain_query(const ast::Statement& query, ExplainRequest request,
                                SessionContext& session, PreparedStatements& statements,
                                StatementRunner& runner) {
    std::vector<Value> parameters(session.frame().parameters.begin(),
                                  session.frame().parameters.end());
    Embedding from = session.frame().embedding;
    const std::int64_t bytes_before = statement_bytes(session);
    PreparedPtr prepared;
    if (const auto* execute = query.try_as<ast::ExecuteStatement>()) {
        prepared = TRY(statements.find(execute->name));
        parameters = TRY(arguments_of(*execute, *prepared, session));
        from = {};  // a prepared statement cannot see a function's variables
    } else {
        const RawStatement raw = nested_statement(query, session);
        prepared = TRY(from.names ? runner.planner().prepare_embedded(raw, "", *from.names)
                                  : runner.planner().prepare(raw, "", types_of(parameters),
                                                             request.generic_plan));
        if (!request.analyze && prepared->is_query)
            TRY(runner.planner().plan_with_assumed_indexes(*prepared));
    }
    if (!prepared->is_query) return not_supported("EXPLAIN of this statement");
    std::int64_t planned = system_clock().monotonic_nanos();
    const std::uint64_t trips_before = session_round_trips();
    using enum StatementRun::Start;
    StatementRun run = TRY(
        request.analyze ? StatementRun::begin(*prepared, runner, from.values ? kInRoutine : kAtOnce)
                        : StatementRun::begin_without_hooks(*prepared, runner));
    if (request.memory)
        request.output.planning_bytes = static_cast<std::uint64_t>(
            std::max<std::int64_t>(0, statement_bytes(session) - bytes_before));
    if (request.settings) request.output.settings = planner_settings(session);
    PlanStatistics statistics;
    std::int64_t started = system_clock().monotonic_nanos();
    if (request.analyze) {
        ExecContext* context = TRY(from.values ? run.open_with_variables(*from.values)
                                               : run.open(std::move(parameters)));
        context->worker.statistics = &statistics;
        context->statement.variables = from.values;
        // Hide the variables from the functions that the statement calls.
        const ScopedValue names(session.frame().embedding, Embedding{});
        if (!from.values || from.values->empty()) run.allow_workers();
        DiscardTarget nowhere(request.output.serialization, session.format());
        std::optional<StatementIo> io;
        if (request.buffers) io.emplace();
        TRY(run.run(nowhere));
        if (io) request.output.buffers = buffers_of(io->counts);
    } else if (!request.generic_plan) {
        TRY(run.consider_view());
        run.choose_plan(from.values ? *from.values : parameters);
    }
    std::int64_t ended = system_clock().monotonic_nanos();
    request.output.round_trips = session_round_trips() - trips_before;
    if (request.summary.value_or(request.analyze)) {
        request.output.planning_time = milliseconds(started - planned);
        if (request.analyze) request.output.execution_time = milliseconds(ended - started);
    }
    return format_plan(measured_plan(request.generic_plan ? *prepared->plan : *run.plan(),
                                     request.verbose, request.analyze ? &statistics : nullptr),
                       request.output);
}

/// Runs CREATE TABLE AS or CREATE MATERIALIZED VIEW. Returns no lines if its query did not run.
Result<PlanLines> analyze_creation(const ast::CreateTableAsStatement& create,
                                   ExplainRequest request, SessionContext& session,
                                   StatementRunner& runner, Client& client) {
    PlanReport report{request.verbose};
    StatementFrame frame = session.frame();
    frame.report = &report;
    // A materialized view's query outlives the variables, so it cannot use them.
    if (create.materialized_view) frame.embedding = {};
    const ScopedValue inner(session.frame(), frame);
    std::optional<StatementIo> io;
    if (request.buffers) io.emplace();
    const std::int64_t started = system_clock().monotonic_nanos();
    TRY(runner.utilities().run(nested_statement(create, session), frame.utility_text, client));
    if (!report.plan) return PlanLines();
    if (io) request.output.buffers = buffers_of(io->counts);
    if (request.settings) request.output.settings = planner_settings(session);
    if (request.summary.value_or(true))
        request.output.execution_time = milliseconds(system_clock().monotonic_nanos() - started);
    return format_plan(*report.plan, request.output);
}

Result<PlanLines> explain_any(const ast::Statement& statement, ExplainRequest request,
                              SessionContext& session, PreparedStatements& statements,
                              StatementRunner& runner, Client& client) {
    if (const auto* declare = statement.try_as<ast::DeclareCursorStatement>())
        return explain_query(*declare->query, request, session, statements, runner);
    const auto* create = statement.try_as<ast::CreateTableAsStatement>();
    if (!create) return explain_query(statement, request, session, statements, runner);
    if (request.analyze) {
        PlanLines lines = TRY(analyze_creation(*create, request, session, runner, client));
        if (create->into->with_data) return lines;
        request.analyze = false;
    }
    return explain_query(*create->query, request, session, statements, runner);
}

}  // namespace

ResultField explain_field(const ast::Statement& statement) {
    constexpr Oid kXml = 142;
    const Result<ExplainRequest> request = read_request(statement.as<ast::ExplainStatement>());
    const ExplainFormat format = request.ok() ? request->output.format : ExplainFormat::kText;
    const Oid type = format == ExplainFormat::kJson  ? type_oid::kJson
                     : format == ExplainFormat::kXml ? kXml
                                                     : type_oid::kText;
    return {"QUERY PLAN", {type}, 0};
}

Result<std::string> execute_explain(const ast::Statement& syntax, SessionContext& session,
                                    PreparedStatements& statements, StatementRunner& runner,
                                    Client& client) {
    const auto& statement = syntax.as<ast::ExplainStatement>();
    ExplainRequest request = TRY(read_request(statement));
    const std::vector<std::string> lines =
        TRY(explain_any(*statement.statement, request, session, statements, runner, client));
    const ResultField field = explain_field(syntax);
    TRY(client.describe_rows({&field, 1}, {}));
    Chunk rows;
    rows.columns.emplace_back(field.type, std::max(lines.size(), std::size_t{1}));
    for (const std::string& line : lines) rows.columns[0].set_value(rows.size++, Value::text(line));
    if (rows.size > 0) TRY(client.send_rows(rows, {}));
    return std::string("EXPLAIN");
}

}  // namespace aerolith
