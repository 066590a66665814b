#pragma once

#include <string>
#include <vector>

#include "session/backend/backend.h"
#include "session/cancel_timer.h"
#include "session/session.h"

namespace aerolith {

class DelayingClient;

/// Implements Session. Translates protocol messages into calls on a Backend, and begins and ends implicit transactions.
class SessionImpl final : public Session {
  public:
    SessionImpl(Instance& instance, SessionOptions options, Oid database, Oid role,
                FiberExecutor& executor, std::int32_t process_id);
    Backend& backend() { return backend_; }

    Result<std::unique_ptr<ReplicationCommands>> open_replication(
        std::unique_ptr<CopyBoth> link) override;
    Status simple_query(std::string_view sql, Client& client) override;
    Status parse(std::string_view statement, std::string_view sql,
                 std::span<const Oid> parameter_types) override;
    Status bind(std::string_view portal, std::string_view statement,
                std::span<const ParameterValue> parameters,
                std::span<const ValueFormat> result_formats) override;
    Result<StatementDescription> describe_statement(std::string_view statement) override;
    Result<StatementDescription> describe_portal(std::string_view portal) override;
    bool batches_executions() override { return backend_.storage().cluster() != nullptr; }
    Result<std::size_t> expect_executions(std::string_view portal,
                                          const LaterExecutions& next) override;
    Result<bool> execute(std::string_view portal, std::uint64_t max_rows, bool ends,
                         Client& client) override;
    Result<Value> call_function(Oid function, std::span<const ParameterValue> arguments,
                                Client& client) override;
    void close_statement(std::string_view statement) override {
        backend_.prepared_statements().close(statement);
    }
    void close_portal(std::string_view portal) override { backend_.portals().close(portal); }
    Status sync(bool failed, Client& client) override;
    StatementMeter& meter() override { return process_.meter; }
    Error recover(Error failure) noexcept override;
    void report(const Error& error, std::string_view statement) override;
    TransactionStatus transaction_status() const override;
    CancelToken& cancel_token() override { return process_.cancel_token(); }
    std::int32_t process_id() const override { return process_.id; }
    std::int32_t cancel_key() const override { return cancel_key_; }
    const FormatSettings& format() const override { return settings_.format(); }
    const Encoding& client_encoding() const override { return *settings_.hot().client_encoding; }
    std::chrono::milliseconds idle_timeout() const override;
    TcpSettings tcp_settings() const override { return settings_.hot().tcp; }
    std::vector<Notification> take_notifications() override;
    void set_notification_listener(std::function<void()> listener) override;
    std::vector<std::pair<std::string, std::string>> reported_settings() const override {
        return settings_.reported();
    }

  private:
    // Defined in session_impl.cpp:
    /// Updates pg_stat_activity and starts statement_timeout, which runs until the result is destroyed.
    CancelTimer begin_message(std::string_view state, std::string_view query);
    void show_idle();
    /// Lets the node free the outdated definitions that the session holds while it waits for its client.
    void release_catalog();
    /// Logs and counts a Query or Execute message that started at monotonic time `begin`, in nanoseconds.
    void end_request(const SessionLog::Request& request, std::int64_t begin, bool has_succeeded);
    /// Aborts the statement, which rolls back or fails the transaction, and returns `error`.
    Error fail(Error error);
    Result<std::vector<RawStatement>> parse_text(std::string_view sql);
    /// Fails with 25P02 in an aborted block, unless the statement ends the block or rolls back to a savepoint. Fails
    /// with 53200 if the session keeps too much memory, unless the statement can release some.
    Status check_may_run(const ast::Statement& statement) const;
    /// Checks for cancellation after a statement's reads and writes, before success is reported. This matters because
    /// sessions are terminated when the node installs a Raft snapshot, and the statement may have read rows that were
    /// being replaced.
    Status check_end();
    /// Returns whether a statement that is a whole transaction may be retried after `error`: it is a serialization
    /// failure, `answer` has sent nothing to the client yet, and the `runs` attempts so far are below the limit.
    bool can_retry_statement(const Error& error, const DelayingClient& answer, int runs);

    // Defined in simple_query.cpp:
    Status run_string(std::string_view sql, CancelTimer& timer, Client& client);
    /// One statement of the query string `sql`.
    struct QueryStringStatement {
        const RawStatement& raw;
        /// The text from which `raw` was parsed: `sql`, or an earlier query string if `raw` comes from the QueryCache.
        std::string_view parsed_text;
        std::string_view sql;
        std::optional<QueryCache::Lookup> lookup;
    };
    QueryStringStatement part_of(const RawStatement& raw, std::string_view sql);
    Status run_statement(QueryStringStatement& part, Portal& portal, Client& client);
    Status run_counted(QueryStringStatement& part, Client& client);
    Status run_last(QueryStringStatement& part, Client& client);

    // Defined in extended_query.cpp:
    Result<PreparedPtr> prepare_text(std::string_view sql, std::span<const Oid> parameter_types,
                                     bool is_unnamed);
    Result<PortalPtr> make_portal(const PreparedPtr& prepared,
                                  std::span<const ParameterValue> parameters,
                                  std::span<const ValueFormat> result_formats);
    Status decode_parameters(std::span<const ParameterValue> parameters, Portal& portal);
    /// Like run_counted() and run_any_portal(), runs `portal` and returns true if it is suspended and may have more
    /// rows.
    Result<bool> run_to_end(Portal& portal, std::uint64_t max_rows, bool ends, Client& client);
    Result<bool> run_counted(Portal& portal, std::uint64_t max_rows, Client& client);
    Result<bool> run_any_portal(Portal& portal, std::uint64_t max_rows, Client& client);

    Backend backend_;
    BackendProcess& process_ = backend_.process();
    SessionSettings& settings_ = backend_.settings();
    SessionTransaction& transaction_ = backend_.transaction_state();
    Parser parser_;
    std::int32_t cancel_key_ = 0;
    // The SessionTransaction::count() of the last transaction that ran a portal.
    std::optional<std::uint64_t> executed_in_;
    // From expect_executions() until the last of them, or a Sync
    std::shared_ptr<Pipeline> pipeline_;
    PreparedPtr active_statement_;  // statement of the running or just failed Bind or Execute
};

}  // namespace aerolith
