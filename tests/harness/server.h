#pragma once

#include <sys/types.h>

#include <memory>
#include <string>
#include <vector>
#include "harness/ports.h"

namespace aerolith::testing {

/// A directory below $TMPDIR that the destructor removes recursively. If AEROLITH_KEEP is set, a failing test
/// keeps it.
class TemporaryDirectory {
  public:
    TemporaryDirectory();
    ~TemporaryDirectory();
    TemporaryDirectory(const TemporaryDirectory&) = delete;
    const std::string& path() const { return path_; }

  private:
    std::string path_;
};

/// The server under test: AerolithDB, PostgreSQL 15, or an external server that is already running.
class Server {
  public:
    virtual ~Server() = default;

    /// Returns the libpq connection string for the superuser and the database "postgres".
    virtual std::string conninfo() const = 0;
    /// Returns "aerolith" or "postgresql", the names that skipif and onlyif use.
    virtual std::string kind() const = 0;
    /// Stops the server with SIGTERM, or with SIGKILL if `kill` is set, and starts it on the same data.
    /// Returns false if the harness cannot restart this server.
    virtual bool restart(bool /*kill*/) { return false; }
    virtual bool running() { return true; }
    /// Suspends or resumes the failovers of ServerChoice::kill_leader.
    virtual void keep_leader(bool /*keep*/) {}
    /// Ends the failovers of ServerChoice::kill_leader. Throws std::runtime_error if one failed or none took place.
    virtual void finish_failovers() {}
    /// Returns the last lines of the server's log, for failure reports.
    virtual std::string log_tail() { return {}; }
};

struct ServerChoice {
    std::string server =
        "aerolith";      ///< aerolith, cluster, byzantine, postgres, or a connection string
    std::string binary;  ///< path of the AerolithDB binary
    std::vector<std::string> options;  ///< more arguments for `aerolith start`
    double kill_leader = 0;            ///< seconds between kills of a cluster's leader; 0: never
};

/// Starts the chosen server on a free port with a new data directory, and waits until it accepts connections.
/// Throws std::runtime_error if it does not start.
std::unique_ptr<Server> start_server(const ServerChoice& choice);

}  // namespace aerolith::testing
