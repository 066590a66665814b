#include "server/cluster/node_client.h"

#include <charconv>

#include "server/local_server.h"

namespace aerolith {

namespace {

std::string without_line_end(std::string text) {
    while (text.ends_with('\n')) text.pop_back();
    return text;
}

Error failure_of(PGconn* connection, const PGresult* result) {
    auto field = [&](int code) {
        const char* text = PQresultErrorField(result, code);
        return std::string(text ? text : "");
    };
    std::string message = field(PG_DIAG_MESSAGE_PRIMARY);
    if (message.empty()) message = without_line_end(PQerrorMessage(connection));
    Error failure(SqlState::kConnectionFailure, std::move(message));
    failure.diagnostic().custom_code = field(PG_DIAG_SQLSTATE);
    return std::move(failure)
        .detail(field(PG_DIAG_MESSAGE_DETAIL))
        .hint(field(PG_DIAG_MESSAGE_HINT));
}

Result<int> port_of_environment() {
    const std::string text = environment_value("PGPORT", std::to_string(kDefaultPort));
    int port = 0;
    const char* end = text.data() + text.size();
    if (std::from_chars(text.data(), end, port).ptr == end && port > 0) return port;
    return error(SqlState::kInvalidParameterValue, "PGPORT is not one port number: \"{}\"", text)
        .hint("Pass the port with -p.");
}

Error connect_failure(const NodeClientOptions& options, PGconn* connection) {
    const std::string message = without_line_end(PQerrorMessage(connection));
    if (PQconnectionNeedsPassword(connection))
        return Error(SqlState::kInvalidPassword, message)
            .hint(
                "Set PGPASSWORD. On the server's machine, the system user who owns the data "
                "directory needs no password if -h and -U are omitted.");
    Error failure(SqlState::kConnectionFailure, message);
    if (message.find("FATAL:") != message.npos) return failure;
    if (const Result<LocalServer> local = choose_local_server({}, options.port);
        !local.ok() && options.host == "127.0.0.1")
        return std::move(failure).hint(local.error().diagnostic().hint);
    return std::move(failure).hint(
        "The server may still be starting. Select another one with -h and -p, or with -D.");
}

}  // namespace

Result<NodeClientOptions> resolve_server(NodeClientOptions options) {
    if (options.user.empty()) options.user = environment_value("PGUSER", "postgres");
    if (options.password.empty() && environment_value("PGPASSWORD").empty())
        options.password = environment_value("AEROLITH_PASSWORD");
    if (options.host.empty() && options.data_directory.empty())
        options.host = environment_value("PGHOST");
    if (options.host.empty()) {
        Result<LocalServer> local = choose_local_server(options.data_directory, options.port);
        if (!local.ok() && !options.data_directory.empty()) return local.take_error();
        if (local.ok() && options.port == 0) options.port = local->port;
        // The default rules admit no other role through the socket.
        options.host =
            local.ok() && options.user == "postgres" ? local->socket_directory : "127.0.0.1";
    }
    if (options.port == 0) options.port = TRY(port_of_environment());
    return options;
}

Result<PgConnection> open_connection(
    const NodeClientOptions& options,
    const std::vector<std::pair<std::string, std::string>>& parameters) {
    // Later values override earlier ones, and a connection string in dbname overrides those before it.
    std::vector<std::pair<std::string, std::string>> all{
        {"host", options.host},
        {"port", std::to_string(options.port)},
        {"user", options.user},
        {"password", options.password},
        {"application_name", options.application},
        {"connect_timeout", environment_value("PGCONNECT_TIMEOUT", "15")},
        {"dbname", options.database}};
    all.insert(all.end(), parameters.begin(), parameters.end());
    std::vector<const char*> names, values;
    for (const auto& [name, value] : all) {
        names.push_back(name.c_str());
        values.push_back(value.c_str());
    }
    names.push_back(nullptr);
    PgConnection connection(
        PQconnectdbParams(names.data(), values.data(), options.expands_database), PQfinish);
    if (PQstatus(connection.get()) != CONNECTION_OK)
        return connect_failure(options, connection.get());
    if (!options.prints_notices)
        PQsetNoticeProcessor(
            connection.get(), [](void*, const char*) {}, nullptr);
    return connection;
}

Result<NodeClient> NodeClient::connect(const NodeClientOptions& options) {
    // A database's owner can set a search path with objects that would run as this user, and make any query fail.
    const std::string settings =
        std::string("-c search_path=pg_catalog,pg_temp -c role=none -c statement_timeout=0 ") +
        "-c transaction_timeout=0 -c idle_session_timeout=0 -c default_transaction_deferrable=off" +
        (options.reads_locally ? " -c read_from=local" : "");
    NodeClient client(TRY(open_connection(TRY(resolve_server(options)), {{"options", settings}})));
    TRY(
        client.query("SELECT set_config(name, boot_val, false) FROM pg_settings "
                     "WHERE source = 'database' AND context = 'user'"));
    return client;
}

Result<NodeClient::Rows> NodeClient::query(const std::string& sql,
                                           const std::vector<std::string>& parameters) {
    std::vector<const char*> values;
    values.reserve(parameters.size());
    for (const std::string& parameter : parameters) values.push_back(parameter.c_str());
    std::unique_ptr<PGresult, decltype(&PQclear)> result(
        PQexecParams(connection_.get(), sql.c_str(), static_cast<int>(values.size()), nullptr,
                     values.data(), nullptr, nullptr, 0),
        PQclear);
    const ExecStatusType status = PQresultStatus(result.get());
    if (status != PGRES_TUPLES_OK && status != PGRES_COMMAND_OK)
        return failure_of(connection_.get(), result.get());
    Rows rows;
    for (int row = 0; row < PQntuples(result.get()); ++row) {
        rows.emplace_back();
        for (int column = 0; column < PQnfields(result.get()); ++column)
            rows.back().emplace_back(PQgetvalue(result.get(), row, column));
    }
    return rows;
}

}  // namespace aerolith
