#pragma once

#include <random>
#include <set>
#include <unordered_map>

#include "api/auth/login.h"
#include "session/random_generator.h"

namespace aerolith {
class Backend;
struct Prepared;
struct SettingSpec;
}  // namespace aerolith

namespace aerolith::api {

class SessionPool;
class TextClient;

/// Implements SqlSession with the extended query protocol of a Session. Calls, including the destructor, move the fiber
/// to the session's executor.
class PooledSession final : public SqlSession {
  public:
    PooledSession(SessionPool& pool, std::unique_ptr<Session> session, const Login& login);
    ~PooledSession() override;

    /// Installs the claims and the catalog of the next request.
    Status begin_request(const Login& login, std::shared_ptr<const Catalog> catalog);
    /// Clears the state that the request has left. Returns false if the session must be closed instead.
    bool end_request();
    /// Runs `work`, which uses session(), with memory accounting. Logs its error as that of `statement`.
    Status call(std::string_view statement, const std::function<Status()>& work);

    SessionPool& pool() const { return pool_; }
    const std::string& key() const { return key_; }
    FiberExecutor& executor() const;
    FiberExecutor& workers() const;
    bool is_terminated() const;

    Result<std::uint64_t> execute(const Sql& sql, const RowHandler& each_row) override;
    Result<std::uint64_t> copy_in(const Sql& sql, const ByteSource& source) override;
    Result<std::uint64_t> copy_out(const Sql& sql, const ByteSink& sink) override;
    const std::shared_ptr<const Catalog>& catalog() const override { return catalog_; }
    Oid database() const override;
    Oid role() const override;
    void cancel() override;
    CancelToken& cancel_token() override { return session_->cancel_token(); }
    Session& session() override { return *session_; }
    void discard() override { is_discarded_ = true; }
    void omit_audited_reads() override;

    Oid login_role() const { return login_role_; }

  private:
    struct CachedStatement {
        std::shared_ptr<Prepared> prepared;
        std::uint64_t last_use = 0;
    };

    Result<std::uint64_t> run(const Sql& sql, TextClient& client);
    Status prepare(const std::string& text);
    bool has_session_state();

    SessionPool& pool_;
    std::unique_ptr<Session> session_;
    Backend& backend_;
    const std::string key_;
    const Oid login_role_;
    std::string claims_;
    std::shared_ptr<const Catalog> catalog_;
    std::set<const SettingSpec*> changed_settings_;
    /// Kept outside the session's list, where a function could read or replace those of other requests.
    std::unordered_map<std::string, CachedStatement> statements_;
    std::uint64_t statements_generation_ = 0, uses_ = 0;
    bool is_discarded_ = false;
    std::atomic<bool> is_cancelled_{false};
    RandomGenerator seeds_{std::random_device{}()};
};

}  // namespace aerolith::api
