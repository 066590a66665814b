#pragma once

#include <libpq-fe.h>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/timing.h"

namespace aerolith::testing {

/// The result of one statement, in text format.
struct Answer {
    using Row = std::vector<std::optional<std::string>>;

    bool ok() const { return sqlstate.empty(); }
    /// Returns the SQLSTATE and message, such as "23505 duplicate key value ...", or "ok".
    std::string summary() const;

    bool returns_rows = false;
    std::size_t columns = 0;
    std::string types;  ///< per column I (integers), R (other numbers) or T
    std::vector<Row> rows;
    std::string tag;
    long long affected = -1;  ///< row count of the command tag; -1 if it has none
    std::string sqlstate;     ///< of the error; "08006" when the connection was lost
    bool timed_out = false;   ///< the test stopped waiting; the error is not the server's
    std::string message, detail, hint, context;
    std::vector<std::string> notices;     ///< each with all of its fields, as psql prints it
    std::vector<std::string> copied_out;  ///< lines of COPY TO STDOUT
};

/// A client connection whose blocking calls have timeouts. Not thread-safe.
class Connection {
  public:
    /// Connects to a server. On failure, returns nullptr and stores the reason in `problem`.
    static std::unique_ptr<Connection> open(const std::string& conninfo,
                                            std::string* problem = nullptr);

    /// Runs one or more statements, and returns the first error or else the last result. `copy_data` is the
    /// input of COPY FROM STDIN. After the timeout, the statement is cancelled and reported as a lost
    /// connection.
    Answer execute(const std::string& sql, std::string_view copy_data = {},
                   std::chrono::milliseconds timeout = kHangTimeout);

    /// Sends a statement without waiting for its result. Use it with receive() for statements that may block.
    bool send(const std::string& sql);
    /// Returns the result, or nullopt if it is not complete within `patience`. The call can then be repeated.
    std::optional<Answer> receive(std::chrono::milliseconds patience = kHangTimeout,
                                  std::string_view copy_data = {});

    /// Returns the payload of the next notification, or nullopt if none arrives within `patience`.
    std::optional<std::string> notification(std::chrono::milliseconds patience = kHangTimeout);

    void cancel();
    bool alive() const;
    int major_version() const { return PQserverVersion(connection_.get()) / 10000; }
    int process_id() const { return PQbackendPID(connection_.get()); }

  private:
    struct Finish {
        void operator()(PGconn* connection) const { PQfinish(connection); }
    };
    explicit Connection(PGconn* connection) : connection_(connection) {}
    bool wait_readable(std::chrono::steady_clock::time_point deadline);
    void absorb(PGresult* result, std::string_view copy_data);

    std::unique_ptr<PGconn, Finish> connection_;
    Answer pending_;
    std::vector<std::string> notices_;  ///< received since the last send()
    bool failed_ = false;
};

}  // namespace aerolith::testing
