#pragma once

#include "features/support/remote_connection.h"

namespace aerolith {

/// The transaction that postgres_fdw has on one connection. It lasts as long as the local transaction, and has a savepoint
/// for each local savepoint that existed at one of its statements. Destroying it rolls it back.
class RemoteTransaction {
  public:
    /// The name of a remote cursor. The cursor is closed some time after the last copy is destroyed.
    using Cursor = std::shared_ptr<const std::string>;

    RemoteTransaction(std::shared_ptr<RemoteConnection> connection, bool is_serializable);

    const RemoteConnection& connection() const { return *connection_; }

    /// Runs a statement that changes data. `depth` is the number of local savepoints.
    Result<RemoteResult> write(const std::string& sql,
                               const RemoteConnection::Parameters& parameters, std::size_t depth);
    Result<Cursor> declare(const std::string& query, const RemoteConnection::Parameters& parameters,
                           std::size_t depth);
    Result<RemoteResult> fetch(const Cursor& cursor, std::size_t rows, std::size_t depth);

    /// Follows SessionHooks::end_savepoint(). The other server learns of it with the next statement.
    void end_savepoint(std::size_t position, bool keeps);
    /// Fails if the other server has not committed the writes, or if that is unknown.
    Status commit();

  private:
    struct OpenCursor {
        std::weak_ptr<const std::string> user;
        std::size_t depth;  ///< a rollback of one of so many savepoints drops the cursor
    };

    /// Runs the pending commands, and then `sql`.
    Result<RemoteResult> run(const std::string& sql, const RemoteConnection::Parameters& parameters,
                             std::size_t depth);

    const std::shared_ptr<RemoteConnection> connection_;
    std::string pending_;    // commands that precede the next statement
    std::size_t depth_ = 0;  // the number of remote savepoints after pending_
    std::map<std::string, OpenCursor> cursors_;
    std::uint64_t last_cursor_ = 0;
    bool has_written_ = false;
};

}  // namespace aerolith
