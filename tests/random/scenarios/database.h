#pragma once

#include <memory>
#include <string>

#include "harness/connection.h"
#include "harness/server.h"

namespace aerolith::testing {

/// A private server with a database for scenarios and one session in that database. Not
/// thread-safe. Methods that return no Answer throw std::runtime_error if the server fails.
class ScenarioDatabase {
  public:
    /// Starts the server. The caller must call reset() before the first statement.
    explicit ScenarioDatabase(ServerChoice choice);

    /// Creates the empty database "scenario", drops the roles of the last scenario and opens a new session.
    /// Replaces a server that has crashed.
    void reset();

    /// Runs `sql` in the session, with `role` as the session user.
    Answer execute(const std::string& role, const std::string& sql);
    /// Like execute(), but in a transaction that is rolled back.
    Answer try_out(const std::string& role, const std::string& sql);
    /// Runs `sql` in a second session, as the superuser and with only pg_catalog on the path.
    Answer inspect(const std::string& sql);

    /// Loads the output of pg_dump into a second database. Returns an error with the output of
    /// pg_dump or psql if one of them fails.
    Answer dump_and_restore();
    /// Replaces the database by the one that dump_and_restore() filled, and opens a new session.
    void switch_to_restored();

    /// Returns the end of the server's log.
    std::string log_tail() { return server_->log_tail(); }

  private:
    std::string conninfo(const std::string& database) const;
    std::unique_ptr<Connection> connect(const std::string& database) const;
    void administer(const std::string& sql);
    void close_sessions();
    void open_session();
    Answer become(const std::string& role);

    ServerChoice choice_;
    TemporaryDirectory files_;
    std::unique_ptr<Server> server_;
    std::unique_ptr<Connection> admin_, session_, inspector_;
    std::string name_, spare_name_;  ///< of the current database, and of the next restored one
    std::string role_;
};

}  // namespace aerolith::testing
