#include "server/migrate/connection.h"

#include <poll.h>

#include <cstring>

#include "server/migrate/waiting.h"

namespace aerolith::migrate {

namespace {

using LibpqOptions = std::unique_ptr<PQconninfoOption, void (*)(PQconninfoOption*)>;
using LibpqResult = std::unique_ptr<PGresult, void (*)(PGresult*)>;
using LibpqBuffer = std::unique_ptr<char, void (*)(void*)>;

constexpr const char* kSessionSetup = R"(
    SET search_path = ''; SET standard_conforming_strings = on; SET row_security = off;
    SET TimeZone = 'UTC'; SET DateStyle = 'ISO'; SET IntervalStyle = 'postgres'; SET lc_monetary = 'C';
    SET extra_float_digits = 3; SET bytea_output = 'hex'; SET xmloption = content;
    SET default_transaction_read_only = off; SET default_transaction_isolation = 'read committed';
    SET synchronous_commit = on; SET jit = off;
    SELECT set_config(name, '0', false) FROM pg_settings
    WHERE name IN ('statement_timeout', 'lock_timeout', 'transaction_timeout', 'idle_session_timeout',
                   'idle_in_transaction_session_timeout'))";

std::vector<Connection::Row> rows_of(const PGresult* result) {
    std::vector<Connection::Row> rows;
    for (int row = 0; row < PQntuples(result); ++row) {
        rows.emplace_back();
        for (int column = 0; column < PQnfields(result); ++column)
            rows.back().emplace_back(PQgetvalue(result, row, column));
    }
    return rows;
}

}  // namespace

Result<Endpoint> parse_endpoint(const std::string& text, std::string_view option) {
    const LibpqOptions options(PQconninfoParse(text.c_str(), nullptr), PQconninfoFree);
    Endpoint endpoint;
    for (const PQconninfoOption* each = options.get(); each && each->keyword; ++each)
        if (each->val) endpoint[each->keyword] = each->val;
    // With an unescaped @ or / in the password, a part of it would appear in errors as the host, port or database.
    const std::size_t scheme = text.starts_with("postgres") ? text.find("://") : text.npos;
    const std::size_t last_at = text.rfind('@', text.find('?'));
    if (!options || (scheme != text.npos && last_at != text.npos &&
                     text.find_first_of("@/", scheme + 3) != last_at))
        return error(SqlState::kSyntaxError, "{} is not a valid connection string", option)
            .hint(
                "Use postgresql://user@host:port/database, and percent-encode special characters.");
    if (endpoint.contains("sslpassword"))
        return error(SqlState::kFeatureNotSupported, "sslpassword is not supported in {}", option)
            .hint("Put it in a connection service file.");
    return endpoint;
}

std::string connection_string(const Endpoint& endpoint) {
    std::string text;
    for (const auto& [keyword, value] : endpoint) {
        text += (text.empty() ? "" : " ") + keyword + "='";
        for (const char c : value) {
            if (c == '\'' || c == '\\') text += '\\';
            text += c;
        }
        text += '\'';
    }
    return text;
}

Endpoint with_database(Endpoint endpoint, std::string database) {
    endpoint["dbname"] = std::move(database);
    return endpoint;
}

Result<Connection> Connection::open(const Endpoint& endpoint, const char* side) {
    const std::string text = fmt::format(
        "connect_timeout=30 fallback_application_name='aerolith migrate' {} client_encoding=UTF8",
        connection_string(endpoint));
    Connection opened;
    opened.side_ = side;
    opened.connection_.reset(PQconnectdb(text.c_str()));
    if (PQstatus(opened.connection_.get()) != CONNECTION_OK) return opened.failure();
    PQsetNoticeProcessor(
        opened.connection_.get(), [](void*, const char*) {}, nullptr);
    TRY(opened.query(kSessionSetup));
    return opened;
}

Error Connection::failure(const PGresult* result) const {
    const auto field = [&](int code) {
        const char* text = PQresultErrorField(result, code);
        return std::string(text ? text : "");
    };
    std::string message = field(PG_DIAG_MESSAGE_PRIMARY);
    if (message.empty()) message = PQerrorMessage(connection_.get());
    while (message.ends_with('\n')) message.pop_back();
    const SqlState state =
        sqlstate_of_code(field(PG_DIAG_SQLSTATE)).value_or(SqlState::kConnectionFailure);
    return error(state, "{}: {}", side_, message)
        .detail(field(PG_DIAG_MESSAGE_DETAIL))
        .hint(field(PG_DIAG_MESSAGE_HINT));
}

Status Connection::await_input() {
    TRY(check_interrupt());
    pollfd socket{PQsocket(connection_.get()), POLLIN, 0};
    poll(&socket, 1, 1000);
    if (!PQconsumeInput(connection_.get())) return failure();
    return {};
}

Status Connection::send(const std::string& sql, const Row& parameters) {
    std::vector<const char*> values;
    for (const std::string& parameter : parameters) values.push_back(parameter.c_str());
    const int sent = values.empty() ? PQsendQuery(connection_.get(), sql.c_str())
                                    : PQsendQueryParams(connection_.get(), sql.c_str(),
                                                        static_cast<int>(values.size()), nullptr,
                                                        values.data(), nullptr, nullptr, 0);
    if (!sent) return failure();
    return {};
}

Result<std::vector<Connection::Row>> Connection::receive() {
    Result<std::vector<Row>> last = std::vector<Row>();
    for (;;) {
        while (PQisBusy(connection_.get())) TRY(await_input());
        const LibpqResult result(PQgetResult(connection_.get()), PQclear);
        const ExecStatusType status = PQresultStatus(result.get());
        if (!result || status == PGRES_COPY_IN || status == PGRES_COPY_OUT) return last;
        if (status == PGRES_FATAL_ERROR || status == PGRES_BAD_RESPONSE)
            last = failure(result.get());
        else
            last = rows_of(result.get());
    }
}

Result<std::vector<Connection::Row>> Connection::query(const std::string& sql,
                                                       const Row& parameters) {
    TRY(send(sql, parameters));
    return receive();
}

Result<std::string> Connection::value(const std::string& sql, const Row& parameters) {
    std::vector<Row> rows = TRY(query(sql, parameters));
    return rows.empty() ? std::string() : std::move(rows[0][0]);
}

Result<bool> Connection::exists(const std::string& sql, const Row& parameters) {
    return !TRY(query(sql, parameters)).empty();
}

Status Connection::copy_to(Connection& target, const std::string& select,
                           const std::string& table) {
    TRY(target.query(fmt::format("COPY {} FROM STDIN", table)));
    TRY(query(fmt::format("COPY ({}) TO STDOUT", select)));
    for (;;) {
        char* row = nullptr;
        const int size = PQgetCopyData(connection_.get(), &row, /*async=*/1);
        const LibpqBuffer owner(row, PQfreemem);
        if (size == -1) break;
        if (size < 0) return failure();
        if (size == 0)
            TRY(await_input());
        else if (PQputCopyData(target.connection_.get(), row, size) != 1)
            return target.failure();
    }
    TRY(receive());
    if (PQputCopyEnd(target.connection_.get(), nullptr) != 1) return target.failure();
    TRY(target.receive());
    return {};
}

Result<std::string> Connection::literal(const std::string& text) {
    const LibpqBuffer quoted(PQescapeLiteral(connection_.get(), text.data(), text.size()),
                             PQfreemem);
    if (!quoted) return failure();
    return std::string(quoted.get());
}

Endpoint Connection::resolved_endpoint() const {
    PGconn* connection = connection_.get();
    Endpoint endpoint{{"host", PQhost(connection)}, {"port", PQport(connection)}};
    const LibpqOptions options(PQconninfo(connection), PQconninfoFree);
    for (const PQconninfoOption* each = options.get(); each && each->keyword; ++each) {
        if (each->val && std::strcmp(each->val, each->compiled ? each->compiled : "") != 0)
            endpoint[each->keyword] = each->val;
    }
    for (const char* local :
         {"service", "passfile", "fallback_application_name", "client_encoding"})
        endpoint.erase(local);
    if (*PQpass(connection)) endpoint["password"] = PQpass(connection);
    return endpoint;
}

}  // namespace aerolith::migrate
