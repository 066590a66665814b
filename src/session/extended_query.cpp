#include "session/cancel_timer.h"
#include "session/delayed_answer.h"
#include "session/session_impl.h"
#include "session/statements/session_statements.h"
#include "types/text/wire_text.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// The value's bytes with the texts in them as UTF-8.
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
        if (!datum.ok() && datum.error().diagnostic().message == "incorrect binary data format") {
            return error(SqlState::kInvalidBinaryRepresentation,
                         "incorrect binary data format in bind parameter {}", number);
        }
    }
    if (!datum.ok())
        return datum.take_error().context(fmt::format("unnamed portal parameter ${}", number));
    return Value::from(
        {type}, info.physical,
        info.physical == Physical::kBytes ? Datum::of<std::string_view>(bytes) : *datum);
}

/// A driver may know types that are not there.
Status check_types_exist(std::span<const Oid> types) {
    for (Oid type : types) {
        if (type != kInvalidOid && !find_type(type))
            return error(SqlState::kInternalError, "cache lookup failed for type {}", type);
    }
    return {};
}

/// What a statement that answers on its own sends for Execute: its columns have been told by
/// Describe, its values go in the portal's formats, or wait there.
class PortalClient final : public ForwardingClient {
  public:
    PortalClient(Client& client, Portal& portal) : ForwardingClient(client), portal_(portal) {}

    Status describe_rows(std::span<const ResultField>, std::span<const ValueFormat>) override {
        return {};
    }
    Status send_rows(const Chunk& rows, std::span<const ValueFormat>) override {
        return portal_.rows ? portal_.rows->add(rows) : client_.send_rows(rows, portal_.formats);
    }
    Status complete(std::string_view tag) override {
        portal_.tag = tag;
        return {};
    }

  private:
    Portal& portal_;
};

Error cannot_run(const Portal& portal) {
    return error(SqlState::kObjectNotInPrerequisiteState, "portal \"{}\" cannot be run",
                 portal.name);
}

/// "FETCH 3" as "FETCH 2"; words without a number stay.
std::string with_count(std::string_view tag, std::uint64_t rows) {
    const std::size_t space = tag.rfind(' ');
    if (space == tag.npos || !std::isdigit(static_cast<unsigned char>(tag.back())))
        return std::string(tag);
    return fmt::format("{} {}", tag.substr(0, space), rows);
}

}  // namespace

Status SessionImpl::parse(std::string_view name, std::string_view sql,
                          std::span<const Oid> parameter_types) {
    cancel_token().clear_statement();
    auto fail = [&](Error error) {
        abort_statement();
        return Status(std::move(error));
    };
    if (!name.empty() && statements_.contains(name)) {
        return fail(error(SqlState::kDuplicatePreparedStatement,
                          "prepared statement \"{}\" already exists", name));
    }
    Result<std::vector<RawStatement>> parsed = parse_text(sql);
    if (!parsed.ok()) return fail(parsed.take_error());
    if (parsed->size() > 1)
        return fail(Error(SqlState::kSyntaxError,
                          "cannot insert multiple commands into a prepared statement"));
    PreparedPtr prepared;
    if (parsed->empty()) {
        prepared = std::make_shared<Prepared>();
    } else {
        const RawStatement& raw = parsed->front();
        Status allowed = check_failed_block(*raw.statement);
        if (!allowed.ok()) return allowed;
        if (state_ != State::kFailed) {
            Status begun = ensure_transaction();
            if (begun.ok()) begun = load_catalog();
            if (!begun.ok()) return fail(begun.take_error());
        }
        Status known = check_types_exist(parameter_types);
        if (!known.ok()) return fail(known.take_error());
        Result<PreparedPtr> made =
            make_prepared(raw, sql, {parameter_types.begin(), parameter_types.end()}, true);
        if (!made.ok()) return fail(made.take_error());
        prepared = std::move(*made);
        for (std::size_t i = 0; i < prepared->parameters.size(); ++i) {
            if (prepared->parameters[i] == kInvalidOid)
                return fail(error(SqlState::kIndeterminateDatatype,
                                  "could not determine data type of parameter ${}", i + 1));
        }
    }
    prepared->name = name;
    prepared->fixed_result = true;
    prepared->prepare_time = eval_.clock_time();
    statements_.insert_or_assign(std::string(name), std::move(prepared));
    return {};
}

Status SessionImpl::decode_parameters(std::span<const ParameterValue> parameters, Portal& portal) {
    const SessionEval::Away away(eval_, *parts_.workers);
    for (std::size_t i = 0; i < parameters.size(); ++i) {
        portal.parameters.push_back(TRY(decode_parameter(
            parameters[i], portal.statement->parameters[i], i + 1, format_, client_encoding())));
    }
    return {};
}

Status SessionImpl::bind(std::string_view portal_name, std::string_view statement_name,
                         std::span<const ParameterValue> parameters,
                         std::span<const ValueFormat> result_formats) {
    auto fail = [&](Error error) {
        abort_statement();
        return Status(std::move(error));
    };
    auto found = statements_.find(statement_name);
    if (found == statements_.end()) {
        if (statement_name.empty())
            return fail(Error(SqlState::kInvalidSqlStatementName,
                              "unnamed prepared statement does not exist"));
        return fail(error(SqlState::kInvalidSqlStatementName,
                          "prepared statement \"{}\" does not exist", statement_name));
    }
    PreparedPtr prepared = found->second;
    if (parameters.size() != prepared->parameters.size() && prepared->raw) {
        return fail(
            error(SqlState::kProtocolViolation,
                  "bind message supplies {} parameters, but prepared statement \"{}\" requires {}",
                  parameters.size(), statement_name, prepared->parameters.size()));
    }
    if (prepared->raw) {
        Status allowed = check_failed_block(*prepared->raw->statement);
        if (!allowed.ok()) return allowed;
    }
    if (!portal_name.empty() && portals_.contains(portal_name)) {
        return fail(error(SqlState::kDuplicateCursor, "cursor \"{}\" already exists", portal_name));
    }
    // What it returns is told before it runs.
    const bool may_differ = own_catalog_changes_ || !catalog_ ||
                            catalog_generation_ != parts_.catalogs.generation() ||
                            prepared->catalog_version != catalog_->version();
    if (prepared->is_query && prepared->fixed_result && may_differ) {
        Status planned = ensure_transaction();
        if (planned.ok()) planned = load_catalog();
        if (planned.ok()) planned = plan_prepared(*prepared);
        if (!planned.ok()) return fail(planned.take_error());
    }
    auto portal = std::make_shared<Portal>();
    portal->name = portal_name;
    portal->statement = prepared;
    portal->creation_time = eval_.clock_time();
    Status decoded = decode_parameters(parameters, *portal);
    if (!decoded.ok()) return fail(decoded.take_error());
    std::size_t columns = prepared->fields.size();
    if (prepared->raw && !prepared->is_query) {
        StatementDescription shape{{}, prepared->fields, {}, prepared->returns_rows};
        describe_session_statement(*prepared->raw->statement, *this, shape);
        columns = shape.fields.size();
    }
    if (result_formats.size() > 1 && result_formats.size() != columns) {
        return fail(error(SqlState::kProtocolViolation,
                          "bind message has {} result formats but query has {} columns",
                          result_formats.size(), columns));
    }
    if (result_formats.size() == 1)
        portal->formats.assign(columns, result_formats[0]);
    else
        portal->formats.assign(result_formats.begin(), result_formats.end());
    if (state_ != State::kFailed) {
        Status begun = ensure_transaction();
        if (!begun.ok()) return fail(begun.take_error());
    }
    add_portal(std::string(portal_name), std::move(portal));
    return {};
}

Result<Session::StatementDescription> SessionImpl::describe_statement(std::string_view name) {
    auto found = statements_.find(name);
    if (found == statements_.end()) {
        abort_statement();
        if (name.empty())
            return Error(SqlState::kInvalidSqlStatementName,
                         "unnamed prepared statement does not exist");
        return error(SqlState::kInvalidSqlStatementName, "prepared statement \"{}\" does not exist",
                     name);
    }
    const Prepared& prepared = *found->second;
    StatementDescription description{
        prepared.parameters, prepared.fields, {}, prepared.returns_rows};
    if (prepared.raw && !prepared.is_query)
        describe_session_statement(*prepared.raw->statement, *this, description);
    return description;
}

Result<Session::StatementDescription> SessionImpl::describe_portal(std::string_view name) {
    auto found = portals_.find(name);
    if (found == portals_.end()) {
        abort_statement();
        return error(SqlState::kInvalidCursorName, "portal \"{}\" does not exist", name);
    }
    const Prepared& prepared = *found->second->statement;
    StatementDescription description{
        {}, prepared.fields, found->second->formats, prepared.returns_rows};
    if (prepared.raw && !prepared.is_query)
        describe_session_statement(*prepared.raw->statement, *this, description);
    return description;
}

/// And nothing else is known to follow: no other portal waits.
bool SessionImpl::is_first_of_transaction(const Portal& portal) const {
    return state_ == State::kImplicit && !has_executed_ && portal.statement->is_query &&
           portals_.size() == 1 && !portal.run && !portal.done;
}

Result<bool> SessionImpl::run_utility_portal(Portal& portal, std::uint64_t max_rows,
                                             Client& client) {
    const Prepared& prepared = *portal.statement;
    const bool is_first = !std::exchange(portal.done, true);
    if (is_first) {
        StatementDescription shape{{}, prepared.fields, {}, prepared.returns_rows};
        describe_session_statement(*prepared.raw->statement, *this, shape);
        if (shape.returns_rows && max_rows > 0) portal.rows = new_cursor_rows();
        portal.answers_rows = shape.returns_rows;
        PortalClient shaped(client, portal);
        utility_parameters_ = portal.parameters;
        Result<std::string> tag = run_utility(*prepared.raw->statement, prepared.text, shaped);
        utility_parameters_.clear();
        if (std::string word = TRY(std::move(tag)); !word.empty()) portal.tag = std::move(word);
        if (portal.rows) TRY(portal.rows->finish());
    } else if (!portal.answers_rows) {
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

Result<bool> SessionImpl::execute(std::string_view name, std::uint64_t max_rows, bool ends,
                                  Client& client) {
    auto found = portals_.find(name);
    if (found == portals_.end()) {
        abort_statement();
        return error(SqlState::kInvalidCursorName, "portal \"{}\" does not exist", name);
    }
    PortalPtr portal = found->second;
    DelayedAnswer answer(client);
    client_ = &answer;
    cancel_token().clear_statement();
    set_activity("active", portal->statement->text);
    const CancelTimer timer(executor_, cancel_token(), statement_timeout());
    is_whole_transaction_ = ends && !has_executed_ && state_ != State::kBlock;
    const bool runs_whole = max_rows == 0 || !portal->statement->returns_rows;
    auto run = [&]() -> Result<bool> {
        Prepared& prepared = *portal->statement;
        if (!prepared.raw) {
            TRY(answer.empty_query());
            return false;
        }
        TRY(check_failed_block(*prepared.raw->statement));
        if (state_ != State::kFailed) TRY(ensure_transaction());
        has_executed_ = true;
        eval_.set_statement_time(eval_.clock_time());
        if (!prepared.is_query) return run_utility_portal(*portal, max_rows, answer);
        if (portal->done && !prepared.returns_rows) return cannot_run(*portal);
        if (portal->done) {
            TRY(answer.complete(query_tag(prepared.kind, 0)));
            return false;
        }
        // Changes run to their end whatever the limit: their rows are paged out of what they
        // returned.
        if (runs_whole && !portal->run) {
            TRY(prepare_to_run(prepared));
            TRY(run_query(*portal, answer));
            return false;
        }
        return run_portal(*portal, max_rows, answer);
    };
    // COPY takes a Sync that comes before its data for none.
    const bool commits = ends && portal->statement->is_query;
    auto run_to_end = [&]() -> Result<bool> {
        const bool is_suspended = TRY(run());
        TRY(check_end());
        if (commits && !is_suspended && state_ == State::kImplicit) TRY(commit_transaction());
        return is_suspended;
    };
    const bool is_alone = is_first_of_transaction(*portal) && runs_whole;
    Result<bool> suspended = run_to_end();
    for (int runs = 1; !suspended.ok() && is_alone && can_run_anew(suspended.error(), answer, runs);
         ++runs) {
        abort_statement();
        answer.forget();
        portal->done = false;
        portals_.insert_or_assign(portal->name, portal);
        suspended = run_to_end();
    }
    // Of a statement that did what it was to do, too, when only its transaction fails.
    Status told = answer.release();
    if (suspended.ok() && !told.ok()) suspended = told.take_error();
    client_ = nullptr;
    is_whole_transaction_ = false;
    if (!suspended.ok()) abort_statement();
    set_activity(state_ == State::kBlock ? "idle in transaction" : "idle", "");
    return suspended;
}

void SessionImpl::close_statement(std::string_view name) {
    auto found = statements_.find(name);
    if (found != statements_.end()) statements_.erase(found);
}

void SessionImpl::close_portal(std::string_view name) {
    auto found = portals_.find(name);
    if (found != portals_.end()) portals_.erase(found);
}

Status SessionImpl::sync(bool failed, Client& client) {
    if (state_ != State::kImplicit) return {};
    client_ = &client;  // settings go back to what they were
    Status committed = failed ? Status() : commit_transaction();
    if (failed || !committed.ok()) rollback_transaction();
    client_ = nullptr;
    return committed;
}

}  // namespace aerolith
