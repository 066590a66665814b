#pragma once

#include <string>
#include <vector>

#include "session/backend/backend.h"
#include "session/cancel_timer.h"
#include "session/session.h"

namespace aerolith {

class DelayedAnswer;

/// The Session behind the interface: what the messages of the protocol mean for a Backend, and when
/// its implicit transactions begin and end.
class SessionImpl final : public Session {
  public:
    SessionImpl(Instance& instance, SessionOptions options, Oid database, Oid role,
                FiberExecutor& executor, std::int32_t process_id);
    Backend& backend() { return backend_; }

    Status simple_query(std::string_view sql, Client& client) override;
    Status parse(std::string_view statement, std::string_view sql,
                 std::span<const Oid> parameter_types) override;
    Status bind(std::string_view portal, std::string_view statement,
                std::span<const ParameterValue> parameters,
                std::span<const ValueFormat> result_formats) override;
    Result<StatementDescription> describe_statement(std::string_view statement) override;
    Result<StatementDescription> describe_portal(std::string_view portal) override;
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
    std::vector<Notification> take_notifications() override;
    void set_notification_listener(std::function<void()> listener) override;
    std::vector<std::pair<std::string, std::string>> reported_settings() const override {
        return settings_.reported();
    }

  private:
    // session_impl.cpp
    /// Tells pg_stat_activity; statement_timeout counts while the result lives.
    CancelTimer begin_message(std::string_view state, std::string_view query);
    void show_idle();
    /// Of a Query or an Execute that has begun at this monotonic time.
    void end_request(const SessionLog::Request& request, std::int64_t begin, bool has_succeeded);
    /// Does to the transaction what an error does.
    Error fail(Error error);
    Result<std::vector<RawStatement>> parse_text(std::string_view sql);
    Status check_block_lives() const;
    /// The same, but that the statement may end the block.
    Status check_failed_block(const ast::Statement& statement) const;
    /// Behind what a statement has read and written, before anybody hears of success: whose session
    /// is to end may have read rows that were about to be replaced.
    Status check_end();
    /// Whether a statement that is all of its transaction may, after so many runs.
    bool can_run_anew(const Error& error, const DelayedAnswer& answer, int runs);

    // simple_query.cpp
    Status run_string(std::string_view sql, CancelTimer& timer, Client& client);
    /// One statement of the query string `sql`.
    struct StringPart {
        const RawStatement& raw;
        std::string_view parsed_text;  ///< `sql`, or the earlier text that a cached `raw` is from
        std::string_view sql;
        std::optional<QueryCache::Lookup> lookup;
    };
    StringPart part_of(const RawStatement& raw, std::string_view sql);
    Status run_statement(StringPart& part, Client& client);
    Status run_counted(StringPart& part, Client& client);
    Status run_last(StringPart& part, Client& client);

    // extended_query.cpp
    Result<PreparedPtr> prepare_text(std::string_view sql, std::span<const Oid> parameter_types,
                                     bool is_unnamed);
    Result<PortalPtr> make_portal(const PreparedPtr& prepared,
                                  std::span<const ParameterValue> parameters,
                                  std::span<const ValueFormat> result_formats);
    Status decode_parameters(std::span<const ParameterValue> parameters, Portal& portal);
    /// These give whether there may be more rows.
    Result<bool> run_to_end(Portal& portal, std::uint64_t max_rows, bool ends, Client& client);
    Result<bool> run_counted(Portal& portal, std::uint64_t max_rows, Client& client);
    Result<bool> run_any_portal(Portal& portal, std::uint64_t max_rows, Client& client);

    Backend backend_;
    BackendProcess& process_ = backend_.process();
    SessionSettings& settings_ = backend_.settings();
    SessionTransaction& transaction_ = backend_.transaction_state();
    Parser parser_;
    std::int32_t cancel_key_ = 0;
    std::optional<std::uint64_t> executed_in_;  // the last transaction, by count, that ran a portal
    PreparedPtr at_hand_;  // of the Bind or Execute that runs, or has just failed
};

}  // namespace aerolith
