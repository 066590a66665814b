// Implements the functions that extensions/dblink declares.
#include "ddl/access/authorize.h"
#include "ddl/objects/foreign_data.h"
#include "extensions/support/definitions.h"
#include "features/foreign_data/foreign_access.h"
#include "features/foreign_data/remote_links.h"
#include "session/routines/routine_calls.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"
#include "types/array/array.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace dblink {
namespace {

using Arguments = std::vector<Value>;

/// Connects to `target`, which is the name of a foreign server or a connection string.
Result<std::shared_ptr<RemoteConnection>> connect_to(const std::string& target,
                                                     bool is_unrestricted,
                                                     StatementContext& session) {
    const Oid role = session.current_role();
    ForeignOptions options;
    if (session.catalog().objects<ForeignServerDescriptor>().find(kInvalidOid, target)) {
        const Oid server =
            TRY(usable_foreign_object(ast::ObjectType::kForeignServer, target, session));
        options = TRY(mapped_server_options(server, role, session.catalog()));
    } else {
        options = TRY(parse_connection_string(target));
        if (!is_unrestricted) TRY(check_connection_files(options, session));
    }
    return RemoteConnection::open(options,
                                  !is_unrestricted && !authority_of(session).is_superuser(role),
                                  "could not establish connection", session);
}

/// A call with the arguments ([connection,] `count` operands [, fail_on_error]).
struct Call {
    Call(SessionContext& session, RemoteLinks& remote, std::span<const Value> arguments,
         std::size_t count)
        : session(session), links(remote.named), operands(arguments) {
        session.process().external_effects_at = session.eval().transaction_time();
        if (!operands.empty() && base_type(operands.back().type()).oid == type_oid::kBool) {
            fails_on_error = operands.back().as<bool>();
            operands = operands.first(operands.size() - 1);
        }
        if (operands.size() > count) name = text(0);
        operands = operands.last(count);
    }

    std::string text(std::size_t at) const {
        return std::string(operands[at].as<std::string_view>());
    }

    Result<RemoteLinks::Link*> link() const {
        if (const auto found = links.find(name); found != links.end()) return &found->second;
        return error(SqlState::kConnectionDoesNotExist, "connection {}not available",
                     name ? fmt::format("\"{}\" ", *name) : "");
    }

    /// Raises a remote failure, or reports it as a notice and returns the tag ERROR.
    Result<RemoteResult> checked(RemoteResult result) const {
        if (!result.failure) return result;
        if (fails_on_error) return std::move(*result.failure);
        session.notice(Severity::kNotice, result.failure->diagnostic().message);
        result.tag = "ERROR";
        return result;
    }

    /// Runs `sql`. A name that no connection has is the target of a connection for this call alone.
    Result<RemoteResult> run(const std::string& sql) const {
        std::shared_ptr<RemoteConnection> connection;
        if (!name || links.contains(name))
            connection = TRY(link())->connection;
        else
            connection = TRY(connect_to(*name, false, session));
        TRY(connection->restore_styles());
        RemoteResult result = TRY(connection->attempt(sql));
        if (!result.failure && !result.rows.empty() && !connection->has_portable_styles())
            return not_supported(
                "changing DateStyle or IntervalStyle in a dblink call that returns rows");
        return checked(std::move(result));
    }

    SessionContext& session;
    decltype(RemoteLinks::named)& links;
    std::span<const Value> operands;
    std::optional<std::string> name;
    bool fails_on_error = true;
};

template <bool is_unrestricted>
Result<Value> add_link(SessionContext& session, RemoteLinks& remote, const Arguments& arguments) {
    // All sessions share the limit of reserve_remote_slot().
    constexpr std::size_t kMaxLinks = 64;
    const Call call(session, remote, arguments, 1);
    if (call.name && call.links.contains(call.name))
        return Error(SqlState::kDuplicateObject, "duplicate connection name");
    if (call.name && call.links.size() >= kMaxLinks)
        return error(SqlState::kTooManyConnections,
                     "a session can have at most {} dblink connections", kMaxLinks);
    const auto connection = TRY(connect_to(call.text(0), is_unrestricted, session));
    call.links[call.name] = {connection};
    return Value::text("OK");
}

Result<Value> remove_link(SessionContext& session, RemoteLinks& remote,
                          const Arguments& arguments) {
    const Call call(session, remote, arguments, 0);
    TRY(call.link());
    call.links.erase(call.name);
    return Value::text("OK");
}

Result<Value> execute(SessionContext& session, RemoteLinks& remote, const Arguments& arguments) {
    const Call call(session, remote, arguments, 1);
    const RemoteResult result = TRY(call.run(call.text(0)));
    if (result.width && !result.failure)
        return Error(SqlState::kProhibitedSqlStatementAttempted,
                     "statement returning results not allowed");
    return Value::text(result.tag);
}

Result<Value> open_cursor(SessionContext& session, RemoteLinks& remote,
                          const Arguments& arguments) {
    const Call call(session, remote, arguments, 2);
    RemoteLinks::Link& link = *TRY(call.link());
    if (link.connection->is_idle()) {
        TRY(link.connection->run("BEGIN"));
        link.cursors = 1;
    } else if (link.cursors > 0) {
        ++link.cursors;
    }
    const RemoteResult result =
        TRY(call.run(fmt::format("DECLARE {} CURSOR FOR {}", call.text(0), call.text(1))));
    return Value::text(result.failure ? "ERROR" : "OK");
}

Result<Value> close_cursor(SessionContext& session, RemoteLinks& remote,
                           const Arguments& arguments) {
    const Call call(session, remote, arguments, 1);
    RemoteLinks::Link& link = *TRY(call.link());
    if (TRY(call.run("CLOSE " + call.text(0))).failure) return Value::text("ERROR");
    if (link.cursors > 0 && --link.cursors == 0) TRY(link.connection->run("COMMIT"));
    return Value::text("OK");
}

Result<Value> send_query(SessionContext& session, RemoteLinks& remote, const Arguments& arguments) {
    const Call call(session, remote, arguments, 1);
    RemoteConnection& connection = *TRY(call.link())->connection;
    TRY(connection.restore_styles());
    const bool is_sent = TRY(connection.send(call.text(0)));
    if (!is_sent)
        session.notice(Severity::kNotice, "could not send query: " + connection.last_error());
    return Value::int4(is_sent);
}

Result<Value> is_busy(SessionContext& session, RemoteLinks& remote, const Arguments& arguments) {
    return Value::int4(TRY(Call(session, remote, arguments, 0).link())->connection->is_busy());
}

Result<Value> cancel_query(SessionContext& session, RemoteLinks& remote,
                           const Arguments& arguments) {
    TRY(Call(session, remote, arguments, 0).link())->connection->cancel();
    return Value::text("OK");
}

Result<Value> error_message(SessionContext& session, RemoteLinks& remote,
                            const Arguments& arguments) {
    const std::string message =
        TRY(Call(session, remote, arguments, 0).link())->connection->last_error();
    return Value::text(message.empty() ? "OK" : message);
}

Result<Value> link_names(RemoteLinks& remote) {
    const auto& links = remote.named;
    if (links.size() == links.count(std::nullopt)) return Value::null({type_oid::kTextArray});
    std::vector<std::string> names;
    for (const auto& [name, link] : links)
        if (name) names.push_back(*name);
    return text_array(names);
}

/// Returns the rows of a result. Those of a command are its tag.
std::unique_ptr<SetSource> rows_of(RemoteResult result) {
    if (result.failure) return listed_rows({});
    if (!result.width) {
        result.width = 1;
        result.rows.push_back({result.tag});
    }
    return produced_rows([kept = std::make_shared<RemoteResult>(std::move(result))](
                             EvalContext& context, std::span<const Type> columns,
                             PendingRows& rows) -> Result<bool> {
        TRY(kept->take_rows(columns, context, rows));
        return !kept->rows.empty();
    });
}

Result<std::unique_ptr<SetSource>> query(SessionContext& session, RemoteLinks& remote,
                                         std::span<const Value> arguments) {
    const Call call(session, remote, arguments, 1);
    return rows_of(TRY(call.run(call.text(0))));
}

Result<std::unique_ptr<SetSource>> fetch(SessionContext& session, RemoteLinks& remote,
                                         std::span<const Value> arguments) {
    const Call call(session, remote, arguments, 2);
    TRY(call.link());
    return rows_of(TRY(call.run(
        fmt::format("FETCH {} FROM {}", call.operands[1].as<std::int32_t>(), call.text(0)))));
}

Result<std::unique_ptr<SetSource>> get_result(SessionContext& session, RemoteLinks& remote,
                                              std::span<const Value> arguments) {
    const Call call(session, remote, arguments, 0);
    std::optional<RemoteResult> result = TRY(TRY(call.link())->connection->receive());
    if (!result) return listed_rows({});
    return rows_of(TRY(call.checked(std::move(*result))));
}

}  // namespace
}  // namespace dblink

// The dblink extension (PostgreSQL manual, F.12).
BuiltInExtension dblink_extension() {
    BuiltInExtension extension{"dblink", "1.2", "run statements in other databases"};
    extension.trusted = false;
    const auto add = [&](std::string declaration, ScalarKernel kernel,
                         decltype(NativeFunction::open) open = nullptr) {
        extension.functions.push_back(
            {std::move(declaration), kernel, {}, NativeFunction::kVolatile, open});
    };
    for (const char* name : {"", "text, "}) {
        add(fmt::format("dblink_connect({}text) -> text", name),
            strict_session_kernel<dblink::add_link<false>>);
        add(fmt::format("dblink_connect_u({}text) -> text", name),
            strict_session_kernel<dblink::add_link<true>>);
        for (const char* fails : {"", ", bool"}) {
            add(fmt::format("dblink({}text{}) -> setof record", name, fails), nullptr,
                open_in_session<dblink::query>);
            add(fmt::format("dblink_fetch({}text, int4{}) -> setof record", name, fails), nullptr,
                open_in_session<dblink::fetch>);
            add(fmt::format("dblink_exec({}text{}) -> text", name, fails),
                strict_session_kernel<dblink::execute>);
            add(fmt::format("dblink_open({}text, text{}) -> text", name, fails),
                strict_session_kernel<dblink::open_cursor>);
            add(fmt::format("dblink_close({}text{}) -> text", name, fails),
                strict_session_kernel<dblink::close_cursor>);
        }
    }
    add("dblink_disconnect() -> text", strict_session_kernel<dblink::remove_link>);
    add("dblink_disconnect(text) -> text", strict_session_kernel<dblink::remove_link>);
    add("dblink_send_query(text, text) -> int4", strict_session_kernel<dblink::send_query>);
    add("dblink_is_busy(text) -> int4", strict_session_kernel<dblink::is_busy>);
    add("dblink_get_result(text) -> setof record", nullptr, open_in_session<dblink::get_result>);
    add("dblink_get_result(text, bool) -> setof record", nullptr,
        open_in_session<dblink::get_result>);
    add("dblink_cancel_query(text) -> text", strict_session_kernel<dblink::cancel_query>);
    add("dblink_error_message(text) -> text", strict_session_kernel<dblink::error_message>);
    add("dblink_get_connections() -> text[]", strict_session_kernel<dblink::link_names>);
    add("dblink_fdw_validator(options text[], catalog oid) -> void", dblink_validator());
    extension.script = R"(
        CREATE FUNCTION dblink_current_query() RETURNS text RETURN pg_catalog.current_query();
        CREATE FOREIGN DATA WRAPPER dblink_fdw VALIDATOR dblink_fdw_validator;
        REVOKE ALL ON FUNCTION dblink_connect_u(text), dblink_connect_u(text, text) FROM PUBLIC;)";
    return extension;
}

}  // namespace aerolith
