#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "api/auth/login.h"
#include "api/core/sql.h"
#include "common/oid.h"
#include "common/result.h"
#include "session/random_generator.h"

namespace aerolith {
class Backend;
class Catalog;
struct Prepared;
struct SettingSpec;
}  // namespace aerolith

namespace aerolith::api {

class SessionPool;

/// A result row in text format, where nullopt is NULL. The views are valid only during the call that receives them.
using RowView = std::span<const std::optional<std::string_view>>;
/// Receives each row of a result, and may park the fiber. An error aborts the statement.
using RowHandler = std::function<Status(RowView)>;
using TextRow = std::vector<std::optional<std::string>>;
/// Returns the next chunk of a byte stream, or nullopt at its end. A chunk is valid until the next call.
using ByteSource = std::function<Result<std::optional<std::string_view>>()>;
/// Receives the next chunk of a byte stream.
using ByteSink = std::function<Status(std::string_view)>;

enum class AccessMode : std::uint8_t { kReadWrite, kReadOnly };

/// An ordinary database session of the authenticated role, borrowed from a pool for one request. It must be used and
/// released on one fiber. Statements are prepared once and cached by their text. Outside transaction(), each statement
/// commits before its call returns. Calls, including the destructor, move the fiber to the session's executor.
class SqlSession {
  public:
    SqlSession(SessionPool& pool, std::unique_ptr<Session> session, const Login& login);
    ~SqlSession();

    /// Runs one statement and streams its rows to `each_row`, if that is set. Returns the number of rows returned or
    /// modified. Fails with 22021 if the statement or a parameter is not valid UTF-8.
    Result<std::uint64_t> execute(const Sql& sql, const RowHandler& each_row = {});
    /// Runs one statement and returns all of its rows.
    Result<std::vector<TextRow>> rows(const Sql& sql);
    /// Runs one statement and returns the first column of the first row, or nullopt for NULL or no row.
    Result<std::optional<std::string>> value(const Sql& sql);
    /// Runs `body` in a transaction block, which commits if `body` succeeds and rolls back otherwise. Does not nest.
    Status transaction(const std::function<Status()>& body,
                       AccessMode mode = AccessMode::kReadWrite);

    /// Returns a catalog that has all changes committed before the session was borrowed. Runs no statement.
    const std::shared_ptr<const Catalog>& catalog() const { return catalog_; }
    Oid database() const;
    Oid role() const;
    /// Cancels the running statement and fails all later ones with 57014. Thread-safe while the session is borrowed.
    void cancel();
    /// Returns the token that cancel(), pg_terminate_backend() and shutdown trigger, for waits between statements.
    CancelToken& cancel_token() { return session_->cancel_token(); }
    /// Returns the underlying session, for calls that this class lacks.
    Session& session() { return *session_; }
    /// Runs `work`, which uses session(), with memory accounting. Logs its error as that of `statement`.
    Status call(std::string_view statement, const std::function<Status()>& work);
    /// Makes the pool close the session on release instead of reusing it.
    void discard() { is_discarded_ = true; }
    /// Keeps reads out of the audit log until the session is released. REQUIRES: no row reaches the client.
    void omit_audited_reads();

    FiberExecutor& executor() const;
    FiberExecutor& workers() const;

    // The remaining methods are for the pool.

    /// Installs the claims and the catalog of the next request.
    Status begin_request(const Login& login, std::shared_ptr<const Catalog> catalog);
    /// Clears the state that the request has left. Returns false if the session must be closed instead.
    bool end_request();
    SessionPool& pool() const { return pool_; }
    const std::string& key() const { return key_; }
    Oid login_role() const { return login_role_; }
    bool is_terminated() const;

  private:
    struct CachedStatement {
        std::shared_ptr<Prepared> prepared;
        std::uint64_t last_use = 0;
    };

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

/// Returns a session to its pool, which closes it if it has an open transaction or any other state.
struct ReleaseSession {
    void operator()(SqlSession* session) const;
};
using SessionLease = std::unique_ptr<SqlSession, ReleaseSession>;

}  // namespace aerolith::api
