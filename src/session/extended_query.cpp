#include "catalog/system_row_types.h"
#include "common/scoped_value.h"
#include "portal/delaying_client.h"
#include "session/backend/client_statement.h"
#include "session/backend/traced_request.h"
#include "session/monitor/measuring_client.h"
#include "session/run/pipeline.h"
#include "session/session_impl.h"
#include "session/state/session_constraints.h"
#include "session/timed_request.h"
#include "types/text/wire_text.h"
#include "types/type_info.h"

namespace aerolith {

namespace {

/// Returns the parameter's bytes with all strings in them converted to UTF-8.
Result<std::string> decode_texts(const Session::ParameterValue& parameter, const TypeInfo& type,
                                 const Encoding& encoding) {
    std::string bytes;
    if (parameter.format == ValueFormat::kText)
        TRY(decode_text(encoding, *parameter.bytes, bytes));
    else
        TRY(convert_wire_value(decode_text, encoding, type, *parameter.bytes, bytes));
    return bytes;
}

Result<Value> decode_parameter(const Session::ParameterValue& given, Oid type, std::size_t number,
                               const FormatSettings& format, const Encoding& encoding) {
    if (!given.bytes) return Value::null({type});
    const TypeInfo& info = type_info(type);
    Session::ParameterValue parameter = given;
    std::string decoded;
    if (!encoding.is_utf8()) {
        decoded = TRY(decode_texts(given, info, encoding));
        parameter.bytes = decoded;
    }
    std::string bytes;
    Result<Datum> datum = Datum();
    if (parameter.format == ValueFormat::kText) {
        if (!info.parse)
            return error(SqlState::kFeatureNotSupported, "cannot accept a value of type {}",
                         info.name);
        datum = info.parse(*parameter.bytes, -1, format, bytes);
    } else {
        if (!info.receive)
            return error(SqlState::kUndefinedFunction,
                         "no binary input function available for type {}", info.name);
        datum = info.receive(*parameter.bytes, -1, bytes);
        if (!datum.ok() && datum.error().reason() == ErrorReason::kBinaryLength) {
            return error(SqlState::kInvalidBinaryRepresentation,
                         "incorrect binary data format in bind parameter {}", number);
        }
    }
    if (!datum.ok())
        return datum.take_error().context(fmt::format("unnamed portal parameter ${}", number));
    return Value::from({type}, info.physical, info.result_datum(*datum, bytes));
}

/// A driver may send OIDs of types that do not exist on this server.
Status check_types_exist(std::span<const Oid> types) {
    for (Oid type : types) {
        if (type != kInvalidOid && !find_type(type))
            return error(SqlState::kInternalError, "cache lookup failed for type {}", type);
    }
    return {};
}

/// The row types of a few catalogs have fixed OIDs in PostgreSQL, which drivers know without a lookup. Returns `types`
/// with this server's OIDs for them, or an empty list if there is nothing to replace.
std::vector<Oid> with_own_row_types(std::span<const Oid> types) {
    struct Fixed {
        Oid table, row, array = kInvalidOid;
    };
    constexpr Fixed kFixed[] = {{1247, 71, 210}, {1249, 75, 270}, {1255, 81, 272},
                                {1259, 83, 273}, {1260, 2842},    {1261, 2843},
                                {1262, 1248},    {3592, 4066},    {6100, 6101}};
    std::vector<Oid> own;
    for (std::size_t i = 0; i < types.size(); ++i) {
        if (types[i] == kInvalidOid || find_type(types[i])) continue;
        if (own.empty()) own.assign(types.begin(), types.end());
        for (const Fixed& fixed : kFixed) {
            if (types[i] == fixed.row) own[i] = system_row_type(fixed.table);
            if (types[i] == fixed.array) own[i] = type_info(system_row_type(fixed.table)).array;
        }
    }
    return own;
}

/// Adapts the responses of a utility statement to Execute. Drops RowDescription, which Describe has sent. Sends rows in
/// the portal's formats, or buffers them in the portal.
class PortalClient final : public ForwardingClient {
  public:
    PortalClient(Client& client, Portal& portal) : ForwardingClient(client), portal_(portal) {}

    Status describe_rows(std::span<const ResultField>, std::span<const ValueFormat>) override {
        return {};
    }
    Status send_rows(const Chunk& rows, std::span<const ValueFormat>) override {
        TRY(check_formats_fit(portal_, rows.columns.size()));
        return portal_.rows ? portal_.rows->add(rows) : client_.send_rows(rows, portal_.formats);
    }
    Status complete(std::string_view tag) override {
        portal_.tag = tag;
        return {};
    }
    Status flush_output() override {
        if (portal_.rows) return not_supported("a row limit for a result without an end");
        return client_.flush_output();
    }

  private:
    Portal& portal_;
};

Error cannot_run(const Portal& portal) {
    return error(SqlState::kObjectNotInPrerequisiteState, "portal \"{}\" cannot be run",
                 portal.name);
}

/// Replaces the row count in a tag such as "FETCH 3". Returns a tag without a count unchanged.
std::string with_count(std::string_view tag, std::uint64_t rows) {
    const std::size_t space = tag.rfind(' ');
    if (space == tag.npos || !std::isdigit(static_cast<unsigned char>(tag.back())))
        return std::string(tag);
    return fmt::format("{} {}", tag.substr(0, space), rows);
}

Session::StatementDescription shape_of(const Prepared& prepared, UtilityRunner& utilities) {
    Session::StatementDescription shape{{}, prepared.fields, {}, prepared.returns_rows};
    if (prepared.raw && !prepared.is_query) utilities.describe(*prepared.raw->statement, shape);
    return shape;
}

/// Runs a utility statement or continues sending its rows. Returns true if the portal is suspended.
Result<bool> run_utility_portal(Portal& portal, std::uint64_t max_rows, Client& client,
                                SessionContext& session, UtilityRunner& utilities) {
    const Prepared& prepared = *portal.statement;
    const bool is_first = !std::exchange(portal.done, true);
    if (is_first) {
        const Session::StatementDescription shape = shape_of(prepared, utilities);
        if (shape.returns_rows && max_rows > 0) portal.rows = session.new_cursor_rows();
        portal.utility_returns_rows = shape.returns_rows;
        PortalClient shaped(client, portal);
        const ScopedValue<std::span<const Value>> given(session.frame().parameters,
                                                        portal.parameters);
        Result<std::string> tag = utilities.run(*prepared.raw, prepared.text, shaped);
        if (std::string word = TRY(std::move(tag)); !word.empty()) portal.tag = std::move(word);
        if (portal.rows) TRY(portal.rows->finish());
    } else if (!portal.utility_returns_rows) {
        return cannot_run(portal);
    }
    if (!portal.rows) {
        TRY(client.complete(is_first ? portal.tag : with_count(portal.tag, 0)));
        return false;
    }
    CursorRows& rows = *portal.rows;
    const std::uint64_t left = rows.size() - rows.position();
    const std::uint64_t count = max_rows == 0 ? left : std::min(left, max_rows);
    TRY(rows.send(rows.position() + 1, 1, count,
                  [&](Chunk& part) { return client.send_rows(part, portal.formats); }));
    rows.move_to(rows.position() + count);
    if (max_rows > 0 && count == max_rows) return true;
    TRY(client.complete(with_count(portal.tag, count)));
    return false;
}

}  // namespace

Result<PreparedPtr> SessionImpl::prepare_text(std::string_view sql,
                                              std::span<const Oid> parameter_types,
                                              bool is_unnamed) {
    QueryCache& cache = backend_.query_cache();
    if (is_unnamed && transaction_.state() != TransactionState::kFailed) {
        TRY(transaction_.ensure());
        TRY(backend_.refresh_catalog());
        if (PreparedPtr known = cache.find_unnamed(sql, parameter_types)) return known;
    }
    const std::vector<RawStatement> parsed = TRY(parse_text(sql));
    if (parsed.size() > 1)
        return Error(SqlState::kSyntaxError,
                     "cannot insert multiple commands into a prepared statement");
    if (parsed.empty()) {
        TRY(check_types_exist(parameter_types));
        auto empty = std::make_shared<Prepared>();
        for (Oid type : parameter_types)
            empty->parameters.push_back(type == kInvalidOid ? type_oid::kText : type);
        return empty;
    }
    TRY(check_may_run(*parsed.front().statement));
    if (transaction_.state() != TransactionState::kFailed) {
        TRY(transaction_.ensure());
        TRY(backend_.refresh_catalog());
    }
    TRY(check_types_exist(parameter_types));
    PreparedPtr prepared =
        TRY(is_unnamed
                ? cache.prepare_unnamed(parsed.front(), sql, parameter_types)
                : backend_.planner().prepare(
                      parsed.front(), sql, {parameter_types.begin(), parameter_types.end()}, true));
    for (std::size_t i = 0; i < prepared->parameters.size(); ++i) {
        if (prepared->parameters[i] == kInvalidOid)
            return error(SqlState::kIndeterminateDatatype,
                         "could not determine data type of parameter ${}", i + 1);
    }
    return prepared;
}

Status SessionImpl::parse(std::string_view name, std::string_view sql,
                          std::span<const Oid> parameter_types) {
    cancel_token().clear_statement();
    const TimedRequest timed(*process_.activity);
    backend_.features().notify(&SessionHooks::begin_statement, sql);
    auto add = [&]() -> Status {
        TRY(backend_.prepared_statements().check_unused(name));
        const std::vector<Oid> replaced = with_own_row_types(parameter_types);
        if (!replaced.empty()) parameter_types = replaced;
        PreparedPtr prepared = TRY(prepare_text(sql, parameter_types, name.empty()));
        prepared->name = name;
        prepared->fixed_result = true;
        prepared->prepare_time = backend_.eval().clock_time();
        backend_.prepared_statements().add(prepared);
        return {};
    };
    Status added = add();
    return added.ok() ? Status() : fail(added.take_error());
}

Status SessionImpl::decode_parameters(std::span<const ParameterValue> parameters, Portal& portal) {
    const SessionEval::Away away = backend_.away();
    portal.parameters.reserve(parameters.size());
    for (std::size_t i = 0; i < parameters.size(); ++i) {
        portal.parameters.push_back(TRY(decode_parameter(
            parameters[i], portal.statement->parameters[i], i + 1, format(), client_encoding())));
    }
    return {};
}

Result<PortalPtr> SessionImpl::make_portal(const PreparedPtr& prepared,
                                           std::span<const ParameterValue> parameters,
                                           std::span<const ValueFormat> result_formats) {
    backend_.features().notify(&SessionHooks::begin_statement, prepared->text);
    // The result columns are described before execution, so replan now if the catalog may have changed.
    SessionCatalog& catalog = backend_.catalog_state();
    const bool may_differ = catalog.has_own_changes() || !catalog.current() ||
                            !catalog.is_newest() ||
                            prepared->catalog_version != catalog.current()->version();
    if (prepared->is_query && prepared->fixed_result && may_differ) {
        TRY(transaction_.ensure());
        TRY(catalog.load());
        Status planned = backend_.planner().plan(*prepared);
        // Another node may just have created a missing object.
        if (!planned.ok() && catalog.was_behind()) planned = backend_.planner().plan(*prepared);
        TRY(std::move(planned));
    }
    auto portal = std::make_shared<Portal>();
    portal->statement = prepared;
    portal->creation_time = backend_.eval().clock_time();
    TRY(decode_parameters(parameters, *portal));
    const std::size_t columns = prepared->is_query
                                    ? prepared->fields.size()
                                    : shape_of(*prepared, backend_.utilities()).fields.size();
    if (result_formats.size() > 1 && result_formats.size() != columns) {
        return error(SqlState::kProtocolViolation,
                     "bind message has {} result formats but query has {} columns",
                     result_formats.size(), columns);
    }
    if (result_formats.size() == 1)
        portal->formats.assign(columns, result_formats[0]);
    else
        portal->formats.assign(result_formats.begin(), result_formats.end());
    return portal;
}

Status SessionImpl::bind(std::string_view portal_name, std::string_view statement_name,
                         std::span<const ParameterValue> parameters,
                         std::span<const ValueFormat> result_formats) {
    const TimedRequest timed(*process_.activity);
    auto add = [&]() -> Status {
        const PreparedPtr prepared = TRY(backend_.prepared_statements().find(statement_name));
        active_statement_ = prepared;
        if (parameters.size() != prepared->parameters.size()) {
            return error(
                SqlState::kProtocolViolation,
                "bind message supplies {} parameters, but prepared statement \"{}\" requires {}",
                parameters.size(), statement_name, prepared->parameters.size());
        }
        if (prepared->raw) TRY(check_may_run(*prepared->raw->statement));
        if (!portal_name.empty() && backend_.portals().contains(portal_name))
            return error(SqlState::kDuplicateCursor, "cursor \"{}\" already exists", portal_name);
        PortalPtr portal = TRY(make_portal(prepared, parameters, result_formats));
        portal->name = portal_name;
        TRY(transaction_.ensure());
        backend_.portals().add(std::move(portal));
        active_statement_.reset();
        return {};
    };
    Status added = add();
    return added.ok() ? Status() : fail(added.take_error());
}

Result<Session::StatementDescription> SessionImpl::describe_statement(std::string_view name) {
    Result<PreparedPtr> prepared = backend_.prepared_statements().find(name);
    if (!prepared.ok()) return fail(prepared.take_error());
    StatementDescription description = shape_of(**prepared, backend_.utilities());
    description.parameters = (*prepared)->parameters;
    return description;
}

Result<Session::StatementDescription> SessionImpl::describe_portal(std::string_view name) {
    Result<PortalPtr> portal = backend_.portals().find(name, "portal");
    if (!portal.ok()) return fail(portal.take_error());
    StatementDescription description = shape_of(*(*portal)->statement, backend_.utilities());
    if (Status fits = check_formats_fit(**portal, description.fields.size()); !fits.ok())
        return fail(fits.take_error());
    description.formats = (*portal)->formats;
    return description;
}

Result<bool> SessionImpl::run_any_portal(Portal& portal, std::uint64_t max_rows, Client& client) {
    Prepared& prepared = *portal.statement;
    if (!prepared.raw) {
        TRY(client.empty_query());
        return false;
    }
    TRY(check_may_run(*prepared.raw->statement));
    ClientStatement admission(backend_, prepared.raw->statement.get());
    TRY(admission.admit());
    TRY(transaction_.ensure());
    executed_in_ = transaction_.count();
    backend_.eval().set_statement_time(backend_.eval().clock_time());
    if (const bool resumes = portal.done || portal.run; process_.recorder)
        process_.recorder->begin_statement(resumes ? "" : prepared.text, portal.parameters);
    if (!prepared.is_query)
        return run_utility_portal(portal, max_rows, client, backend_, backend_.utilities());
    if (portal.done && !prepared.returns_rows) return cannot_run(portal);
    if (portal.done) {
        TRY(client.complete(query_tag(prepared.kind, 0)));
        return false;
    }
    if (portal.run || portal.rows || (max_rows > 0 && prepared.returns_rows))
        return backend_.portal_runner().run_portal(portal, max_rows, client);
    TRY(backend_.portal_runner().run_query(portal, false, client));
    return false;
}

/// A statement whose rows are fetched in several batches is counted once, after its last row.
Result<bool> SessionImpl::run_counted(Portal& portal, std::uint64_t max_rows, Client& client) {
    const Prepared& prepared = *portal.statement;
    if (!prepared.raw || portal.done) return run_any_portal(portal, max_rows, client);
    backend_.statistics().begin_statement(prepared.raw->shape);
    MeasuringClient answer(client);
    const bool is_suspended = TRY(run_any_portal(portal, max_rows, answer));
    StatementTable::Run run = answer.run(portal.plan.get());
    run.nanos = portal.nanos += run.nanos;
    run.rows += static_cast<std::int64_t>(portal.rows_sent);
    if (portal.done) backend_.statistics().end_statement(*prepared.raw, prepared.text, run);
    return is_suspended;
}

Result<bool> SessionImpl::run_to_end(Portal& portal, std::uint64_t max_rows, bool ends,
                                     Client& client) {
    const bool is_suspended = TRY(run_counted(portal, max_rows, client));
    TRY(check_end());
    // Only queries commit early: COPY ignores a Sync that arrives before its data.
    if (ends && portal.statement->is_query && !is_suspended &&
        transaction_.state() == TransactionState::kImplicit)
        TRY(ClientStatement::commit_implicit(backend_));
    return is_suspended;
}

Result<std::size_t> SessionImpl::expect_executions(std::string_view name,
                                                   const LaterExecutions& next) {
    constexpr std::size_t kMaxExecutions = 1000;
    const TimedRequest timed(*process_.activity);
    pipeline_.reset();
    const Result<PortalPtr> first = backend_.portals().find(name, "portal");
    if (!first.ok() || !(*first)->statement->is_query || (*first)->run || (*first)->done)
        return std::size_t{0};
    const auto pipeline =
        std::make_shared<Pipeline>(Pipeline::Execution{(*first)->statement, (*first)->parameters});
    std::map<StatementText, PreparedPtr> parsed;
    const auto add = [&](const LaterExecution& later) -> Result<bool> {
        Portal portal;
        if (!later.text)
            portal.statement = TRY(backend_.prepared_statements().find(later.statement));
        if (!pipeline->may_add(later.text ? later.text->sql : portal.statement->text)) return false;
        if (later.text) {
            PreparedPtr& known = parsed[*later.text];
            const auto& [sql, types] = *later.text;
            if (!known) known = backend_.query_cache().find_unnamed(sql, types);
            if (!known) known = TRY(prepare_text(sql, types, false));
            portal.statement = known;
        }
        // The input function of a user-defined type can have effects.
        const std::vector<Oid>& types = portal.statement->parameters;
        if (later.parameters.size() != types.size() ||
            std::ranges::any_of(types, [](Oid type) { return type >= kFirstUserOid; }))
            return false;
        TRY(decode_parameters(later.parameters, portal));
        return pipeline->add({portal.statement, std::move(portal.parameters)});
    };
    // Each message reports its errors and notices when it is handled. Until then, planning must call no routine.
    const ScopedValue muted(transaction_.constraints().notices_muted(), true);
    const ScopedValue quiet(backend_.routines().sql().is_quiet, true);
    while (pipeline->executions().size() < kMaxExecutions) {
        const std::optional<LaterExecution> later = next();
        if (!later) break;
        Result<bool> added = add(*later);
        if (!added.ok() && added.error().state() == SqlState::kQueryCanceled)
            return fail(added.take_error());
        if (!added.ok() || !*added) break;
    }
    if (pipeline->executions().size() > 1) pipeline_ = pipeline;
    return pipeline->executions().size() - 1;
}

Result<bool> SessionImpl::execute(std::string_view name, std::uint64_t max_rows, bool ends,
                                  Client& client) {
    Result<PortalPtr> found = backend_.portals().find(name, "portal");
    if (!found.ok()) {
        // The error that aborted a block also closed its portals. PostgreSQL keeps them until ROLLBACK.
        TRY(transaction_.check_not_failed());
        return fail(found.take_error());
    }
    const PortalPtr portal = std::move(*found);
    const TimedRequest timed(*process_.activity);
    const CancelTimer timer = begin_message("active", portal->statement->text);
    const std::int64_t begin = system_clock().monotonic_nanos();
    active_statement_ = portal->statement;
    const SessionLog::Request request{.portal = portal.get()};
    TracedRequest traced(active_statement_->text, backend_.process(), backend_.settings());
    if (active_statement_->raw) {
        backend_.log().begins(request, {&*active_statement_->raw, 1});
        TracedRequest::describe(*active_statement_->raw, active_statement_->text,
                                backend_.process());
    }
    const bool is_first = executed_in_ != transaction_.count();
    // The statement can be retried only if it is alone in its transaction and no other portal is open.
    const bool is_alone = is_first && transaction_.state() == TransactionState::kImplicit &&
                          portal->statement->is_query && backend_.portals().all().size() == 1 &&
                          !portal->run && !portal->done &&
                          (max_rows == 0 || !portal->statement->returns_rows);
    const ScopedValue frame(
        backend_.frame(),
        StatementFrame{.is_sole_statement =
                           ends && is_first && transaction_.state() != TransactionState::kBlock});
    DelayingClient answer(client);
    const ScopedValue<Client*> hears(process_.client, &answer);
    if (pipeline_ && !pipeline_->expects(*portal)) pipeline_.reset();
    const std::shared_ptr<Pipeline> pipeline = std::exchange(pipeline_, nullptr);
    Result<bool> suspended = [&] {
        const ScopedValue in_pipeline(portal->pipeline, pipeline.get());
        return run_to_end(*portal, max_rows, ends, answer);
    }();
    if (pipeline && suspended.ok() && pipeline->advance()) pipeline_ = pipeline;
    for (int runs = 1;
         !suspended.ok() && is_alone && can_retry_statement(suspended.error(), answer, runs);
         ++runs) {
        transaction_.abort_statement();
        answer.discard();
        portal->done = false;
        backend_.portals().add(portal);
        suspended = run_to_end(*portal, max_rows, ends, answer);
    }
    // Send the command tag even if the statement succeeded and only the commit failed.
    Status told = answer.release();
    if (suspended.ok() && !told.ok()) suspended = told.take_error();
    if (suspended.ok())
        active_statement_.reset();
    else
        suspended = fail(suspended.take_error());
    traced.note_outcome(suspended);
    end_request(request, begin, suspended.ok());
    return suspended;
}

Status SessionImpl::sync(bool failed, Client& client) {
    pipeline_.reset();
    if (transaction_.state() == TransactionState::kImplicit) {
        const TimedRequest timed(*process_.activity);
        const ScopedValue hears(process_.client, &client);  // to report reverted settings
        if (failed)
            transaction_.rollback();
        else if (Status committed = ClientStatement::commit_implicit(backend_); !committed.ok())
            return fail(committed.take_error());
    }
    release_catalog();
    return {};
}

}  // namespace aerolith
