#pragma once

#include <latch>
#include <map>

#include "runtime/wait.h"
#include "security/scram.h"
#include "wire/backend.h"

namespace aerolith {

/// A session with canned responses, for testing the wire layer in isolation. "rows n" returns n rows (number,
/// text), "wait" blocks until it is cancelled, "copy" reads a stream and reports its size, and "error" fails
/// at byte 6. "begin" and "commit" change the transaction status. Any other statement completes with the tag
/// DONE.
class FakeSession final : public Session {
  public:
    explicit FakeSession(std::int32_t process_id) : process_id_(process_id) {}
    ~FakeSession() override;

    Status simple_query(std::string_view sql, Client& client) override;
    Status parse(std::string_view statement, std::string_view sql,
                 std::span<const Oid> types) override;
    Status bind(std::string_view portal, std::string_view statement,
                std::span<const ParameterValue> parameters,
                std::span<const ValueFormat> result_formats) override;
    Result<StatementDescription> describe_statement(std::string_view statement) override;
    Result<StatementDescription> describe_portal(std::string_view portal) override;
    Result<bool> execute(std::string_view portal, std::uint64_t max_rows, bool ends,
                         Client& client) override;
    /// "function n"
    Result<Value> call_function(Oid function, std::span<const ParameterValue>, Client&) override {
        return Value::text("function " + std::to_string(function));
    }
    void close_statement(std::string_view statement) override {
        statements_.erase(std::string(statement));
    }
    void close_portal(std::string_view) override {}
    Status sync(bool, Client&) override { return {}; }
    StatementMeter& meter() override { return meter_; }
    Error recover(Error failure) noexcept override { return failure; }

    TransactionStatus transaction_status() const override { return status_; }
    CancelToken& cancel_token() override { return token_; }
    std::int32_t process_id() const override { return process_id_; }
    std::int32_t cancel_key() const override { return 42; }
    const FormatSettings& format() const override { return settings_; }
    const Encoding& client_encoding() const override { return *find_encoding("UTF8"); }
    std::chrono::milliseconds idle_timeout() const override { return std::chrono::milliseconds(0); }
    std::vector<std::pair<std::string, std::string>> reported_settings() const override {
        return {{"server_version", "15.0"}, {"client_encoding", "UTF8"}};
    }

    std::function<void()> on_destroy;
    /// If false, "wait" returns immediately.
    bool may_wait = true;
    /// Whether a "wait" has started.
    std::atomic<bool> has_waited{false};

  private:
    Status run(std::string_view sql, Client& client, bool describe);

    std::int32_t process_id_;
    CancelToken token_;
    StatementUse use_{token_};
    StatementMeter meter_{use_};
    FormatSettings settings_;
    TransactionStatus status_ = TransactionStatus::kIdle;
    std::map<std::string, std::string> statements_;
    std::string bound_;
};

/// Roles: ann with the password "secret", postgres without any.
class FakeBackend final : public WireBackend {
  public:
    Result<std::optional<std::string>> password_verifier(const SessionOptions& asked) override;
    Result<MembershipTest> memberships(const SessionOptions& asked) override {
        return MembershipTest(
            [user = asked.user](std::string_view group) { return group == user; });
    }
    OAuthValidator oauth_validator() override {
        return [state = validator](const OAuthOptions&, std::string_view token) {
            state->is_called = true;
            state->may_return.wait();
            return OAuthIdentity{std::string(token)};
        };
    }
    std::string kerberos_key_file() override { return {}; }
    Result<std::unique_ptr<Session>> start_session(SessionOptions options,
                                                   FiberExecutor& executor) override;
    void cancel(std::int32_t process_id, std::string_view cancel_key) override;

    void terminate_all();
    int live_sessions();
    /// Returns whether a live session has started a "wait".
    bool has_waiting_session();
    SessionOptions last_options();

    /// The OAuth validator blocks until the test lets it return.
    struct ValidatorState {
        std::atomic<bool> is_called{false};
        std::latch may_return{1};
    };
    const std::shared_ptr<ValidatorState> validator = std::make_shared<ValidatorState>();

  private:
    std::mutex mutex_;
    std::map<std::int32_t, FakeSession*> sessions_;
    SessionOptions last_options_;
    std::int32_t next_process_ = 1;
};

}  // namespace aerolith
