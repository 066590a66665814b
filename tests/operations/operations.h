#pragma once

#include <fmt/format.h>

#include <functional>
#include <string>
#include <vector>

#include "harness/cluster_queries.h"

/// Begins a shell command that runs pg_dump or pg_dumpall 15, which refuse a newer server.
#define TOOLS_OF_15 "PGOPTIONS=-caerolith.announced_version=15 /usr/lib/postgresql/15/bin/"

namespace aerolith::testing {

// The tests. `argument` comes from the command line, and is empty if none was given.
void access_control(const std::string& binary, const std::string& argument);
void every_function(const std::string& binary, const std::string& argument);
void backup_files(const std::string& binary, const std::string& argument);
void backup_faults(const std::string& binary, const std::string& argument);
void archive_faults(const std::string& binary, const std::string& argument);
void archive_places(const std::string& binary, const std::string& argument);
void archive_handover(const std::string& binary, const std::string& argument);
void point_in_time(const std::string& binary, const std::string& argument);
void bad_day(const std::string& binary, const std::string& argument);
void removed_nodes(const std::string& binary, const std::string& argument);
void database_copy(const std::string& binary, const std::string& argument);
void database_restore(const std::string& binary, const std::string& argument);
void formats(const std::string& binary, const std::string& argument);
void jobs(const std::string& binary, const std::string& argument);
void retention(const std::string& binary, const std::string& argument);
void large_transactions(const std::string& binary, const std::string& argument);
void disk_space(const std::string& binary, const std::string& argument);
void fast_paths(const std::string& binary, const std::string& argument);
void row_expiry(const std::string& binary, const std::string& argument);
void monitoring(const std::string& binary, const std::string& argument);
void traces(const std::string& binary, const std::string& argument);
void stalled_commits(const std::string& binary, const std::string& argument);
void archive_gap(const std::string& binary, const std::string& argument);
void slow_scrub(const std::string& binary, const std::string& argument);
void progress(const std::string& binary, const std::string& argument);
void election_log(const std::string& binary, const std::string& argument);
void server_log(const std::string& binary, const std::string& argument);

/// A connection that fails the test on an unexpected error.
class Client {
  public:
    explicit Client(const std::string& conninfo);

    Connection& connection() { return *connection_; }
    /// Runs the query and returns its rows, with | between columns and a space between rows.
    std::string ask(const std::string& sql);
    void expect_rows(const std::string& sql, const std::string& rows);
    void await_rows(const std::string& sql, const std::string& rows);
    void expect_error(const std::string& sql, const std::string& sqlstate);

  private:
    std::unique_ptr<Connection> connection_;
};

/// Waits until the backups at `place` cover `moment`, a timestamp in the server's output format. The first
/// backup need not have started yet.
void await_archived(Client& client, const std::string& place, const std::string& moment);

/// Runs a shell command and returns its output. Throws if the command fails.
std::string output_of(const std::string& command);
/// Returns the --host, --port and --user options of `aerolith` commands for a connection string.
std::string client_options(const std::string& conninfo);
/// Returns the output of pg_dumpall.
std::string dump_of(const Server& server);
void expect_part(const std::string& text, const std::string& part);

}  // namespace aerolith::testing
