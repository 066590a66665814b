#pragma once

#include <atomic>
#include <map>
#include <optional>

#include "functions/set/value_rows.h"

struct pg_conn;

namespace aerolith {

class CatalogView;
class StatementContext;

/// Options by name: libpq's connection parameters, or the options of foreign objects.
using ForeignOptions = std::map<std::string, std::string, std::less<>>;

/// The result of one statement on another server.
struct RemoteResult {
    std::string tag;
    std::optional<std::size_t> width;  ///< the number of columns, if the statement returns rows
    std::deque<std::vector<std::optional<std::string>>> rows;
    std::optional<Error> failure;  ///< reported by the other server or by libpq

    /// Moves up to kVectorSize rows to `out`, converting them with the input functions of `columns`. Fails with 42804
    /// if the number of columns differs.
    Status take_rows(std::span<const Type> columns, EvalContext& context, PendingRows& out);
};

enum class RemoteProtocol : std::uint8_t { kQueries, kReplication };

/// A client connection to another PostgreSQL-compatible server. Waits park the fiber. If the session's statement is
/// cancelled during a wait, the remote statement is cancelled and the connection is closed.
class RemoteConnection {
  public:
    /// Connects, ignoring the `options` that libpq does not know. Fails with 08001 and the message `failure`. With
    /// `needs_password`, fails with 2F003 unless `options` has a password and the server requests it, so that the
    /// caller cannot borrow the identity of the server process.
    static Result<std::shared_ptr<RemoteConnection>> open(
        ForeignOptions options, bool needs_password, const std::string& failure,
        CatalogView& session, RemoteProtocol protocol = RemoteProtocol::kQueries);
    explicit RemoteConnection(CatalogView& session) : session_(session) {}
    RemoteConnection(const RemoteConnection&) = delete;
    RemoteConnection& operator=(const RemoteConnection&) = delete;
    ~RemoteConnection();

    /// The values of $1, $2, ... as text. The other server infers their types.
    using Parameters = std::vector<std::optional<std::string>>;

    /// Starts the statements in `sql`, which must be one if it has `parameters`. Returns false if the connection is busy
    /// or closed.
    Result<bool> send(const std::string& sql, const Parameters& parameters = {});
    /// Waits for the result of the next statement. Returns nullopt after the last one.
    Result<std::optional<RemoteResult>> receive();
    /// Runs `sql` and returns the result of its last statement.
    Result<RemoteResult> attempt(const std::string& sql, const Parameters& parameters = {});
    /// Like attempt(), but fails if the remote statement does.
    Result<RemoteResult> run(const std::string& sql, const Parameters& parameters = {});
    /// Requests the cancellation of the running statement, without waiting.
    void cancel();

    /// Runs a command that makes the other server send CopyData messages.
    Status begin_copy(const std::string& command);
    /// Waits briefly for input.
    Status await_input();
    /// Reads the outcome of the command. REQUIRES: read_copy() has returned false.
    Status end_copy();
    // The next three methods do not use the session, so another thread may call them.
    /// Passes the messages that have arrived to `each`, until it returns false. Returns false after the last message.
    Result<bool> read_copy(const std::function<Result<bool>(std::string_view)>& each);
    /// Sends a CopyData message without waiting. read_copy() reports a lost connection.
    void write_copy(std::string_view data);
    /// Like await_input(), but blocks the thread.
    void block_for_input();

    /// Returns whether the other server prints dates and intervals unambiguously.
    bool has_portable_styles() const;
    /// Makes it do so again after a SET, unless it is busy or in a failed transaction.
    Status restore_styles();

    /// Fails with 2F003 unless `options` has a password, and the other server has requested it.
    Status check_used_password(ForeignOptions& options) const;
    bool is_busy();
    bool is_idle() const;    ///< not in a transaction
    bool is_usable() const;  ///< connected, and not in a failed transaction
    /// Returns the last error message, or an empty string.
    std::string last_error() const;

  private:
    Status await_socket(short events);

    CatalogView& session_;
    std::shared_ptr<void> slot_;  // from reserve_remote_slot()
    pg_conn* connection_ = nullptr;
    // Shared with the thread that sends a cancel request, which can outlive the connection.
    std::shared_ptr<std::atomic<bool>> is_cancelling_ = std::make_shared<std::atomic<bool>>();
};

/// Parses a connection string or URI. Fails with 08001.
Result<ForeignOptions> parse_connection_string(const std::string& text);
/// Fails with 42501 if `options` name files of the server that the current role may not make libpq read.
Status check_connection_files(const ForeignOptions& options, StatementContext& session);
/// Returns the names of libpq's connection parameters that users may set.
const std::vector<std::string>& connection_parameters();

}  // namespace aerolith
