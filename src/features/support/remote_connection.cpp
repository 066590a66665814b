#include "features/support/remote_connection.h"

#include <libpq-fe.h>
#include <poll.h>
#include <unistd.h>

#include <filesystem>
#include <thread>

#include "common/fair_share.h"
#include "common/unmetered.h"
#include "ddl/access/authorize.h"
#include "ddl/sharding/operator_statement.h"
#include "ddl/statement_context.h"
#include "extensions/support/definitions.h"
#include "features/support/newer_connection_options.h"
#include "runtime/blocking.h"
#include "runtime/wait.h"
#include "types/text/database_encoding.h"

namespace aerolith {
namespace {

constexpr int kRemotePollMilliseconds = 50;

SharedResource remote_slots;

struct ConnectionAttempt {
    ~ConnectionAttempt() { PQfinish(connection); }

    PGconn* connection = nullptr;
    std::atomic<bool> is_abandoned{false};
    Event done;
};

/// Blocks the thread briefly. Returns whether the socket is ready for `events`, or closed.
bool poll_remote(const PGconn* connection, short events) {
    pollfd socket{PQsocket(connection), events, 0};
    return socket.fd < 0 || poll(&socket, 1, kRemotePollMilliseconds) > 0;
}

/// Blocks until the attempt succeeds, fails, is cancelled or exceeds connect_timeout.
PGconn* connect_remote(const ForeignOptions& options, const std::atomic<bool>& cancelled) {
    std::vector<const char*> names, values;
    std::int64_t timeout = 0;
    for (const auto& [name, value] : options) {
        if (name == "connect_timeout") timeout = std::int64_t{1000} * std::atoi(value.c_str());
        names.push_back(name.c_str());
        values.push_back(value.c_str());
    }
    names.push_back(nullptr);
    values.push_back(nullptr);
    PGconn* connection = PQconnectStartParams(names.data(), values.data(), 0);
    PQsetNoticeProcessor(
        connection, [](void*, const char*) {}, nullptr);
    auto state = PGRES_POLLING_WRITING;
    for (std::int64_t waited = 0; state != PGRES_POLLING_OK && state != PGRES_POLLING_FAILED &&
                                  !cancelled && (timeout <= 0 || waited < timeout);) {
        if (poll_remote(connection, state == PGRES_POLLING_READING ? POLLIN : POLLOUT))
            state = PQconnectPoll(connection);
        else
            waited += kRemotePollMilliseconds;
    }
    return connection;
}

/// Reserves one of the node's connections to other servers until the last copy of the result is destroyed. Fails with
/// 53300. The limit leaves file descriptors for storage and clients, and bounds the helper threads.
Result<std::shared_ptr<void>> reserve_remote_slot() {
    const long limit = std::min(sysconf(_SC_OPEN_MAX) / 8, 1024L);
    const auto slot = std::make_shared<FairShare>(remote_slots);
    if (slot->claim(running_holder(), 1, static_cast<std::uint64_t>(limit)))
        return std::shared_ptr<void>(slot);
    return error(SqlState::kTooManyConnections,
                 "a node can have at most {} connections to other servers", limit)
        .detail("A role or resource group can use three quarters of those that others leave.");
}

/// Connects on a helper thread, which holds `slot`. The caller owns the result and must check its status. A
/// cancellation does not wait for the thread, because libpq cannot be interrupted while it resolves a name or computes
/// a password hash.
Result<pg_conn*> connect_in_background(const ForeignOptions& options, std::shared_ptr<void> slot,
                                       CancelToken& cancel) {
    // An allocation that aborted the statement would leave the attempt running.
    const Unmetered unmetered;
    const auto attempt = std::make_shared<ConnectionAttempt>();
    std::thread([attempt, options, held = std::move(slot)] {
        attempt->connection = connect_remote(options, attempt->is_abandoned);
        attempt->done.set();
    }).detach();
    const Waiting waiting(WaitEvent::kExtension);
    if (wait(attempt->done, Deadline::never(), &cancel) == WaitResult::kReady)
        return std::exchange(attempt->connection, nullptr);
    attempt->is_abandoned = true;
    return cancel.error();
}

using LibpqOptions = std::unique_ptr<PQconninfoOption[], decltype(&PQconninfoFree)>;

/// Returns a message of libpq or of the other server as valid UTF-8, without its final line break.
std::string remote_text(const char* message) {
    std::string text = message ? message : "";
    while (text.ends_with('\n')) text.pop_back();
    if (std::string decoded; decode_text(database_conversion(), text, decoded).ok()) return decoded;
    std::ranges::replace_if(
        text, [](char c) { return c & 0x80; }, '?');
    return text;
}

Error remote_error(const PGresult* result) {
    const auto field = [&](int code) { return remote_text(PQresultErrorField(result, code)); };
    const std::string code = field(PG_DIAG_SQLSTATE);
    if (code.size() != 5)
        return Error(SqlState::kConnectionFailure, remote_text(PQresultErrorMessage(result)));
    return Error(sqlstate_of_code(code).value_or(SqlState::kRaiseException),
                 field(PG_DIAG_MESSAGE_PRIMARY))
        .detail(field(PG_DIAG_MESSAGE_DETAIL))
        .hint(field(PG_DIAG_MESSAGE_HINT))
        .because(ErrorReason::kRemoteServer);
}

/// Returns the statements that select output formats with the same meaning under all local settings, if any are needed.
std::string style_corrections(const PGconn* connection) {
    const char* dates = PQparameterStatus(connection, "DateStyle");
    std::string sql = dates && !remote_text(dates).starts_with("ISO") ? "SET DateStyle = ISO;" : "";
    if (remote_text(PQparameterStatus(connection, "IntervalStyle")) == "sql_standard")
        sql += "SET IntervalStyle = postgres";
    return sql;
}

/// Like PQisBusy(). Discards notifications, which libpq would keep without limit.
bool needs_remote_input(PGconn* connection) {
    while (PGnotify* notification = PQnotifies(connection)) PQfreemem(notification);
    return PQisBusy(connection);
}

/// Applies check_host_access() if libpq would read credentials from a file that `options` name, or use a Unix socket.
Status check_connection_host_access(const ForeignOptions& options, CatalogView& session) {
    const auto value = [&](const char* name) {
        const auto found = options.find(name);
        return found == options.end() ? std::string() : found->second;
    };
    for (const char* name : {"passfile", "service", "sslcert", "sslkey"})
        if (!value(name).empty())
            TRY(check_host_access(fmt::format("use the connection option \"{}\"", name), session));
    // An empty element of the list selects the default socket.
    const std::string hosts =
        fmt::format(",{},", value(value("hostaddr").empty() ? "host" : "hostaddr"));
    if (hosts.find_first_of("/@") == hosts.npos && hosts.find(",,") == hosts.npos) return {};
    return check_host_access("connect to a Unix socket", session);
}

Error no_password() {
    return Error(SqlState::kProhibitedSqlStatementAttempted, "password is required");
}

void append_remote_rows(const PGresult* from, RemoteResult& to) {
    to.width = static_cast<std::size_t>(PQnfields(from));
    for (int row = 0; row < PQntuples(from); ++row) {
        auto& cells = to.rows.emplace_back();
        for (int column = 0; column < PQnfields(from); ++column) {
            cells.emplace_back();
            if (!PQgetisnull(from, row, column)) cells.back() = PQgetvalue(from, row, column);
        }
    }
}

}  // namespace

Status RemoteResult::take_rows(std::span<const Type> columns, EvalContext& context,
                               PendingRows& out) {
    const auto mismatch = [] {
        return Error(
            SqlState::kDatatypeMismatch,
            "remote query result rowtype does not match the specified FROM clause rowtype");
    };
    if (width != columns.size()) return mismatch();
    for (; !rows.empty() && out.size() < kVectorSize; rows.pop_front()) {
        if (rows.front().size() != columns.size()) return mismatch();
        std::vector<Value>& values = out.emplace_back();
        for (const std::optional<std::string>& cell : rows.front()) {
            std::string buffer;
            std::optional<std::string_view> text;
            if (cell) text = TRY(text_of_database_bytes(*cell, buffer));
            values.push_back(TRY(parsed_value(text, columns[values.size()], context)));
        }
    }
    return {};
}

Result<std::shared_ptr<RemoteConnection>> RemoteConnection::open(ForeignOptions options,
                                                                 bool needs_password,
                                                                 const std::string& failure,
                                                                 CatalogView& session,
                                                                 RemoteProtocol protocol) {
    if (needs_password && options["password"].empty())
        return no_password().detail(
            "Non-superusers must provide a password in the connection string or user mapping.");
    TRY(check_connection_host_access(options, session));
    for (const auto& [name, supported] : kNewerConnectionOptions) {
        const auto given = options.find(std::string(name));
        if (given != options.end() && given->second != supported &&
            std::ranges::count(connection_parameters(), name) == 0)
            return not_supported(
                fmt::format("the connection option {} = '{}'", name, given->second));
    }
    std::erase_if(options, [](const auto& option) {
        return std::ranges::count(connection_parameters(), option.first) == 0;
    });
    if (protocol == RemoteProtocol::kReplication) options["replication"] = "database";
    options["client_encoding"] = database_encoding().name;
    auto remote = std::make_shared<RemoteConnection>(session);
    PGconn*& connection = remote->connection_;
    remote->slot_ = TRY(reserve_remote_slot());
    connection = TRY(connect_in_background(options, remote->slot_, session.cancel_token()));
    if (PQstatus(connection) != CONNECTION_OK)
        return Error(SqlState::kSqlclientUnableToEstablishSqlconnection, failure)
            .detail(PQstatus(connection) == CONNECTION_BAD ? remote->last_error()
                                                           : "timeout expired");
    if (needs_password) TRY(remote->check_used_password(options));
    PQsetnonblocking(connection, 1);
    TRY(remote->restore_styles());
    return remote;
}

Status RemoteConnection::check_used_password(ForeignOptions& options) const {
    if (!options["password"].empty() && PQconnectionUsedPassword(connection_)) return {};
    return no_password()
        .detail("Non-superuser cannot connect if the server does not request a password.")
        .hint("Target server's authentication method must be changed.");
}

bool RemoteConnection::has_portable_styles() const {
    return style_corrections(connection_).empty();
}

Status RemoteConnection::restore_styles() {
    if (is_usable() && !has_portable_styles()) TRY(run(style_corrections(connection_)));
    return {};
}

RemoteConnection::~RemoteConnection() {
    PQfinish(connection_);
}

Status RemoteConnection::await_socket(short events) {
    // Reads after a timeout too, because TLS may hold decrypted bytes that poll() does not report.
    {
        const Waiting waiting(WaitEvent::kExtension);
        run_blocking(nullptr, [&](std::atomic<bool>&) { poll_remote(connection_, events); });
    }
    Status status = session_.eval().check_interrupts();
    if (status.ok()) {
        PQconsumeInput(connection_);  // the next result reports a failure
    } else {
        cancel();
        PQfinish(std::exchange(connection_, nullptr));
    }
    return status;
}

Result<bool> RemoteConnection::send(const std::string& sql, const Parameters& parameters) {
    // A cancel request that is still under way must not hit this statement.
    while (connection_ && *is_cancelling_) TRY(session_.eval().sleep(0.001));
    std::string buffer;
    const std::string text(database_bytes(sql, buffer));
    Parameters encoded = parameters;
    std::vector<const char*> values;
    for (std::optional<std::string>& value : encoded)
        values.push_back(value ? (*value = std::string(database_bytes(*value, buffer))).c_str()
                               : nullptr);
    if (!(values.empty()
              ? PQsendQuery(connection_, text.c_str())
              : PQsendQueryParams(connection_, text.c_str(), static_cast<int>(values.size()),
                                  nullptr, values.data(), nullptr, nullptr, 0)))
        return false;
    // Rows that libpq collects would not count as memory of the statement.
    PQsetSingleRowMode(connection_);
    while (PQflush(connection_) > 0) TRY(await_socket(POLLIN | POLLOUT));
    return true;
}

Result<std::optional<RemoteResult>> RemoteConnection::receive() {
    for (RemoteResult result;;) {
        while (needs_remote_input(connection_)) TRY(await_socket(POLLIN));
        const std::unique_ptr<PGresult, decltype(&PQclear)> part(PQgetResult(connection_), PQclear);
        if (!part) return std::optional<RemoteResult>();
        const ExecStatusType status = PQresultStatus(part.get());
        if (status == PGRES_COPY_IN || status == PGRES_COPY_OUT || status == PGRES_COPY_BOTH) {
            PQfinish(std::exchange(connection_, nullptr));
            return not_supported("COPY through a connection to another server");
        }
        if (status == PGRES_SINGLE_TUPLE || status == PGRES_TUPLES_OK)
            append_remote_rows(part.get(), result);
        else if (status != PGRES_COMMAND_OK && status != PGRES_EMPTY_QUERY)
            result.failure = remote_error(part.get());
        if (status == PGRES_SINGLE_TUPLE) continue;
        result.tag = remote_text(PQcmdStatus(part.get()));
        return std::optional(std::move(result));
    }
}

Result<RemoteResult> RemoteConnection::attempt(const std::string& sql,
                                               const Parameters& parameters) {
    while (TRY(receive())) continue;  // discards the unread results of send()
    RemoteResult last;
    if (!TRY(send(sql, parameters)))
        last.failure = Error(SqlState::kConnectionFailure, last_error());
    for (;;) {
        std::optional<RemoteResult> next = TRY(receive());
        if (!next) return last;
        if (!last.failure) last = std::move(*next);
    }
}

Result<RemoteResult> RemoteConnection::run(const std::string& sql, const Parameters& parameters) {
    RemoteResult result = TRY(attempt(sql, parameters));
    if (result.failure) return std::move(*result.failure);
    return result;
}

Status RemoteConnection::begin_copy(const std::string& command) {
    if (!TRY(send(command))) return Error(SqlState::kConnectionFailure, last_error());
    while (needs_remote_input(connection_)) TRY(await_input());
    const std::unique_ptr<PGresult, decltype(&PQclear)> result(PQgetResult(connection_), PQclear);
    const ExecStatusType status = PQresultStatus(result.get());
    if (status == PGRES_COPY_OUT || status == PGRES_COPY_BOTH) return {};
    return remote_error(result.get());
}

Status RemoteConnection::await_input() {
    return await_socket(POLLIN);
}

Status RemoteConnection::end_copy() {
    std::optional<RemoteResult> result = TRY(receive());
    if (!result) return Error(SqlState::kConnectionFailure, last_error());
    return result->failure ? Status(std::move(*result->failure)) : Status();
}

Result<bool> RemoteConnection::read_copy(
    const std::function<Result<bool>(std::string_view)>& each) {
    for (bool may_have_more = true;;) {
        char* data = nullptr;
        const int size = PQgetCopyData(connection_, &data, 1);
        const std::unique_ptr<char, decltype(&PQfreemem)> owned(data, PQfreemem);
        if (size == -1) return false;
        if (size == 0 && !may_have_more) return true;
        if (size < 0 || (size == 0 && !PQconsumeInput(connection_)))
            return Error(SqlState::kConnectionFailure, last_error());
        if (size > 0 && !TRY(each({data, static_cast<std::size_t>(size)}))) return true;
        may_have_more = size > 0;
    }
}

void RemoteConnection::write_copy(std::string_view data) {
    PQputCopyData(connection_, data.data(), static_cast<int>(data.size()));
    PQflush(connection_);
}

void RemoteConnection::block_for_input() {
    poll_remote(connection_, POLLIN);
}

void RemoteConnection::cancel() {
    const std::shared_ptr<PGcancel> request(PQgetCancel(connection_), PQfreeCancel);
    if (!request || *is_cancelling_) return;
    const Unmetered unmetered;  // an aborted allocation would leave the flag set
    *is_cancelling_ = true;
    // PQcancel() cannot be interrupted, and blocks for minutes if the other server is unreachable.
    std::thread([request, held = slot_, is_cancelling = is_cancelling_] {
        char ignored[256];
        PQcancel(request.get(), ignored, sizeof ignored);
        *is_cancelling = false;
    }).detach();
}

bool RemoteConnection::is_busy() {
    // Reading ahead of a result that is ready would buffer all its rows outside any statement's memory.
    return needs_remote_input(connection_) && PQconsumeInput(connection_) &&
           needs_remote_input(connection_);
}

bool RemoteConnection::is_idle() const {
    return PQtransactionStatus(connection_) == PQTRANS_IDLE;
}

bool RemoteConnection::is_usable() const {
    return is_idle() || PQtransactionStatus(connection_) == PQTRANS_INTRANS;
}

std::string RemoteConnection::last_error() const {
    return connection_ ? remote_text(PQerrorMessage(connection_)) : "no connection to the server";
}

Result<ForeignOptions> parse_connection_string(const std::string& text) {
    char* message = nullptr;
    const LibpqOptions parsed(PQconninfoParse(text.c_str(), &message), PQconninfoFree);
    const std::unique_ptr<char, decltype(&PQfreemem)> owned(message, PQfreemem);
    if (!parsed)
        return Error(SqlState::kSqlclientUnableToEstablishSqlconnection,
                     "could not establish connection")
            .detail(remote_text(message));
    ForeignOptions options;
    for (const PQconninfoOption* each = parsed.get(); each->keyword; ++each)
        if (each->val) options[each->keyword] = each->val;
    if (options.contains("replication")) return not_supported("a replication connection");
    return options;
}

const std::vector<std::string>& connection_parameters() {
    // Never destroyed, because an abandoned connection attempt can outlive main().
    static const auto* const names = [] {
        std::vector<std::string> all;
        const LibpqOptions known(PQconninfoParse("", nullptr), PQconninfoFree);
        for (const PQconninfoOption* each = known.get(); each && each->keyword; ++each)
            if (*each->dispchar != 'D') all.emplace_back(each->keyword);
        std::erase(all, "client_encoding");
        return new std::vector<std::string>(std::move(all));
    }();
    return *names;
}

Status check_connection_files(const ForeignOptions& options, StatementContext& session) {
    if (authority_of(session).acts_as(session.current_role(), kReadServerFilesRole)) return {};
    for (const auto& [name, value] : options) {
        const bool holds_credentials =
            name == "passfile" || name == "service" || name == "sslcert" || name == "sslkey";
        // Any role may verify the other server, but libpq might never finish reading a device or pipe.
        std::error_code ignored;
        const bool is_special = (name == "sslrootcert" || name == "sslcrl") &&
                                std::filesystem::is_other(value, ignored);
        if (holds_credentials || is_special)
            return error(SqlState::kInsufficientPrivilege,
                         "permission denied to set connection option \"{}\"", name)
                .detail("Only roles with privileges of pg_read_server_files may use this file.");
    }
    return {};
}

}  // namespace aerolith
