#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "api/core/sql.h"
#include "common/oid.h"
#include "common/result.h"

namespace aerolith {
class CancelToken;
class Catalog;
class Session;
}  // namespace aerolith

namespace aerolith::api {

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
/// commits before its call returns.
class SqlSession {
  public:
    virtual ~SqlSession() = default;

    /// Runs one statement and streams its rows to `each_row`, if that is set. Returns the number of rows returned or
    /// modified. Fails with 22021 if the statement or a parameter is not valid UTF-8.
    virtual Result<std::uint64_t> execute(const Sql& sql, const RowHandler& each_row = {}) = 0;
    /// Runs one statement and returns all of its rows.
    Result<std::vector<TextRow>> rows(const Sql& sql);
    /// Runs one statement and returns the first column of the first row, or nullopt for NULL or no row.
    Result<std::optional<std::string>> value(const Sql& sql);
    /// Runs COPY FROM STDIN and returns the number of rows.
    virtual Result<std::uint64_t> copy_in(const Sql& sql, const ByteSource& source) = 0;
    /// Runs COPY TO STDOUT and returns the number of rows.
    virtual Result<std::uint64_t> copy_out(const Sql& sql, const ByteSink& sink) = 0;
    /// Runs `body` in a transaction block, which commits if `body` succeeds and rolls back otherwise. Does not nest.
    Status transaction(const std::function<Status()>& body,
                       AccessMode mode = AccessMode::kReadWrite);

    /// Returns a catalog that has all changes committed before the session was borrowed. Runs no statement.
    virtual const std::shared_ptr<const Catalog>& catalog() const = 0;
    virtual Oid database() const = 0;
    virtual Oid role() const = 0;
    /// Cancels the running statement and fails all later ones with 57014. Thread-safe while the session is borrowed.
    virtual void cancel() = 0;
    /// Returns the token that cancel(), pg_terminate_backend() and shutdown trigger, for waits between statements.
    virtual CancelToken& cancel_token() = 0;
    /// Returns the underlying session, for calls that this class lacks.
    virtual Session& session() = 0;
    /// Makes the pool close the session on release instead of reusing it.
    virtual void discard() = 0;
    /// Keeps reads out of the audit log until the session is released. REQUIRES: no row reaches the client.
    virtual void omit_audited_reads() = 0;
};

/// Returns a session to its pool, which closes it if it has an open transaction or any other state.
struct ReleaseSession {
    void operator()(SqlSession* session) const;
};
using SessionLease = std::unique_ptr<SqlSession, ReleaseSession>;

}  // namespace aerolith::api
