#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "common/statement_meter.h"
#include "portal/client.h"
#include "runtime/scheduler.h"
#include "runtime/wait.h"
#include "session/notifications.h"
#include "session/replication_commands.h"
#include "session/tcp_settings.h"
#include "types/text/encoding.h"

namespace aerolith {

class Instance;

/// The TLS version, cipher and key size of a connection.
struct SessionEncryption {
    std::string version, cipher;
    std::int32_t bits = 0;
};

/// The connection properties and startup parameters of a client.
struct SessionOptions {
    std::string user;
    std::string database;
    std::string application_name;
    /// Settings from the startup packet (options, client_encoding, DateStyle and so on), as name and value.
    std::vector<std::pair<std::string, std::string>> settings;
    /// "[local]" or the peer's address, for pg_stat_activity.
    std::string client_address;
    int client_port = -1;  ///< -1 if the connection is not TCP
    std::string server_address;
    int server_port = -1;
    std::optional<SessionEncryption> encryption;
    /// The value of SYSTEM_USER, as "method:identity". Empty if the client was not authenticated.
    std::string system_user = {};
    bool is_other_local_process = false;  ///< see PeerAddress
};

/// The transaction status byte of ReadyForQuery.
enum class TransactionStatus : char { kIdle = 'I', kInTransaction = 'T', kFailed = 'E' };

/// One client's session: its prepared statements, portals, settings and transaction. Except for cancellation, it must
/// be used by one fiber at a time, and statements may suspend that fiber. When a call fails, the transaction has
/// already been rolled back or marked as failed, as in PostgreSQL, and the caller reports the error to the client. Must
/// be destroyed on a fiber, because open cursors are stopped then.
class Session {
  public:
    virtual ~Session() = default;

    /// Handles a Query message. Runs all statements in `sql`, in one implicit transaction unless they begin their own.
    virtual Status simple_query(std::string_view sql, Client& client) = 0;

    /// Handles Parse, the first step of the extended query protocol. In all methods of this class, an empty name means
    /// the unnamed statement or portal.
    virtual Status parse(std::string_view statement, std::string_view sql,
                         std::span<const Oid> parameter_types) = 0;
    struct ParameterValue {
        std::optional<std::string_view> bytes;  // nullopt: NULL
        ValueFormat format = ValueFormat::kText;
    };
    /// Handles Bind. `result_formats` is empty (all text), has one entry for all columns, or has one per column.
    virtual Status bind(std::string_view portal, std::string_view statement,
                        std::span<const ParameterValue> parameters,
                        std::span<const ValueFormat> result_formats) = 0;
    struct StatementDescription {
        std::vector<Oid> parameters;
        std::vector<ResultField> fields;   // empty for NoData (`returns_rows` is false)
        std::vector<ValueFormat> formats;  // only for a portal
        bool returns_rows = false;
    };
    virtual Result<StatementDescription> describe_statement(std::string_view statement) = 0;
    virtual Result<StatementDescription> describe_portal(std::string_view portal) = 0;
    /// Handles Execute. Sends up to `max_rows` rows (0 means all), and then CommandComplete or EmptyQueryResponse
    /// unless the portal is suspended. Returns true if it is suspended. `ends` means that Sync follows: a query's
    /// implicit transaction then commits here, before success is reported to the client.
    virtual Result<bool> execute(std::string_view portal, std::uint64_t max_rows, bool ends,
                                 Client& client) = 0;
    /// Returns whether expect_executions() saves any time.
    virtual bool batches_executions() { return false; }
    struct StatementText {
        std::string sql;
        std::vector<Oid> parameter_types;
        auto operator<=>(const StatementText&) const = default;
    };
    struct LaterExecution {
        std::string statement;
        const StatementText*
            text;  ///< set if a Parse that is not handled yet defines the statement
        std::vector<ParameterValue> parameters;
    };
    using LaterExecutions = std::function<std::optional<LaterExecution>()>;
    /// Announces that the next execute() of `portal` is followed by the executions that `next` returns, with nothing but
    /// Parse, Bind, Describe and Flush between them. Returns how many of them the session prepares for. Fails only
    /// if it is cancelled.
    virtual Result<std::size_t> expect_executions(std::string_view /*portal*/,
                                                  const LaterExecutions& /*next*/) {
        return std::size_t{0};
    }
    /// Handles FunctionCall: calls a function by OID, as if by SELECT, and returns its result. The implicit transaction
    /// around the call has ended when this returns.
    virtual Result<Value> call_function(Oid function, std::span<const ParameterValue> arguments,
                                        Client& client) = 0;
    virtual void close_statement(std::string_view statement) = 0;
    virtual void close_portal(std::string_view portal) = 0;
    /// Handles Sync. Commits the implicit transaction, or rolls it back if `failed`, which means that a message has
    /// failed since the last Sync. Returns the error of a failed commit.
    virtual Status sync(bool failed, Client& client) = 0;

    /// Returns the meter that accounts for the memory allocated while the session handles a message.
    virtual StatementMeter& meter() = 0;
    /// Cleans up after a call was unwound by `failure`: a failed assertion, an exception or a resource limit. Undoes
    /// the call's work as a returned error would. Returns the error to send to the client.
    virtual Error recover(Error failure) noexcept = 0;

    /// Logs and counts an error that is being sent to the client. `statement` is the SQL text of the failed message, or
    /// empty if it had none.
    virtual void report(const Error&, std::string_view /*statement*/) {}

    virtual TransactionStatus transaction_status() const = 0;
    virtual CancelToken& cancel_token() = 0;
    virtual std::int32_t process_id() const = 0;
    virtual std::int32_t cancel_key() const = 0;
    /// Returns the settings that control how values are formatted.
    virtual const FormatSettings& format() const = 0;
    /// Returns the encoding of all strings that the client sends and receives.
    virtual const Encoding& client_encoding() const = 0;
    /// Returns how long the session may stay idle in its current state, or zero for no limit. After that time the
    /// caller closes the connection with 57P05, or with 25P03 inside a transaction block.
    virtual std::chrono::milliseconds idle_timeout() const = 0;
    /// Returns the options that the caller applies to the client's socket.
    virtual TcpSettings tcp_settings() const { return {}; }
    /// Removes and returns the oldest pending LISTEN notifications. Returns none inside a transaction block.
    virtual std::vector<Notification> take_notifications() { return {}; }
    /// Sets a callback that is invoked from any thread when a notification arrives. nullptr removes it.
    // NOLINTNEXTLINE(performance-unnecessary-value-param): overrides take ownership
    virtual void set_notification_listener(std::function<void()>) {}
    /// Returns the names and values for the ParameterStatus messages at startup.
    virtual std::vector<std::pair<std::string, std::string>> reported_settings() const = 0;
    /// Returns the command handler of a replication connection. Fails with 42501 unless the role may replicate, and
    /// with 53300 above max_wal_senders.
    virtual Result<std::unique_ptr<ReplicationCommands>> open_replication(
        std::unique_ptr<CopyBoth>) {
        return not_supported("replication");
    }
};

}  // namespace aerolith
