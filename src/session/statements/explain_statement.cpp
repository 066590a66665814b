#include "ddl/tables/storage_clauses.h"
#include "parser/ast/explain.h"
#include "parser/ast/prepare.h"
#include "planner/physical/explain_format.h"
#include "runtime/io_counts.h"
#include "session/run/embedded_statements.h"
#include "session/run/measured_plan.h"
#include "session/run/prepare.h"
#include "session/run/statement_run.h"
#include "session/statements/session_statements.h"

namespace aerolith {
namespace {

struct ExplainRequest {
    ExplainOutput output;
    bool analyze = false, verbose = false, buffers = false, generic_plan = false;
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
        else if (option.name != "wal" && option.name != "settings" && option.name != "memory" &&
                 option.name != "serialize")
            return error(SqlState::kSyntaxError, "unrecognized EXPLAIN option \"{}\"", option.name)
                .at(option.location);
        else if (on || option.text == "text" || option.text == "binary")
            return not_supported(fmt::format("EXPLAIN with the option {}", option.name),
                                 option.location);
    }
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

/// Discards the rows of EXPLAIN ANALYZE.
class DiscardTarget final : public RowSink {
  public:
    Result<bool> push(Chunk&) override { return true; }
};

}  // namespace

Oid explained_type(const ast::Statement& statement) {
    constexpr Oid kXml = 142;
    const Result<ExplainRequest> request = read_request(statement.as<ast::ExplainStatement>());
    const ExplainFormat format = request.ok() ? request->output.format : ExplainFormat::kText;
    return format == ExplainFormat::kJson  ? type_oid::kJson
           : format == ExplainFormat::kXml ? kXml
                                           : type_oid::kText;
}

Result<std::string> execute_explain(const ast::Statement& syntax, std::string_view,
                                    Backend& session, Client& client) {
    const auto& statement = syntax.as<ast::ExplainStatement>();
    ExplainRequest request = TRY(read_request(statement));
    std::vector<Value> parameters(session.frame().parameters.begin(),
                                  session.frame().parameters.end());
    Embedding from = session.frame().embedding;
    PreparedPtr prepared;
    if (const auto* execute = statement.statement->try_as<ast::ExecuteStatement>()) {
        prepared = TRY(session.prepared_statements().find(execute->name));
        parameters = TRY(arguments_of(*execute, *prepared, session));
        from = {};  // a prepared statement cannot see a function's variables
    } else {
        RawStatement raw;
        raw.statement =
            std::shared_ptr<const ast::Statement>(std::shared_ptr<void>(), statement.statement);
        raw.kind = statement.statement->kind;
        prepared = TRY(from.names ? make_embedded(raw, "", *from.names, {}, session)
                                  : make_prepared(raw, "", types_of(parameters),
                                                  request.generic_plan, session));
    }
    if (!prepared->is_query) return not_supported("EXPLAIN of this statement");
    std::int64_t planned = system_clock().monotonic_nanos();
    StatementRun run = TRY(StatementRun::begin(*prepared, session));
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
        DiscardTarget nowhere;
        std::optional<StatementIo> io;
        if (request.buffers) io.emplace();
        TRY(run.run(nowhere));
        if (io) request.output.buffers = buffers_of(io->counts);
    } else if (!request.generic_plan) {
        run.choose_plan(from.values ? *from.values : parameters);
    }
    std::int64_t ended = system_clock().monotonic_nanos();
    if (request.summary.value_or(request.analyze)) {
        request.output.planning_time = milliseconds(started - planned);
        if (request.analyze) request.output.execution_time = milliseconds(ended - started);
    }
    const std::vector<std::string> lines =
        format_plan(measured_plan(request.generic_plan ? *prepared->plan : *run.plan(),
                                  request.verbose, request.analyze ? &statistics : nullptr),
                    request.output);
    Session::StatementDescription description;
    describe_session_statement(syntax, session, description);
    TRY(client.describe_rows(description.fields, {}));
    Chunk rows;
    rows.columns.emplace_back(Type{explained_type(syntax)}, std::max(lines.size(), std::size_t{1}));
    for (const std::string& line : lines) rows.columns[0].set_value(rows.size++, Value::text(line));
    TRY(client.send_rows(rows, {}));
    return std::string("EXPLAIN");
}

}  // namespace aerolith
