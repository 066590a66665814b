#pragma once

#include <fmt/format.h>

#include <functional>
#include <string>
#include <vector>

#include "harness/cluster_queries.h"

namespace aerolith::testing {

// The tests. `argument`: of the command line; empty: none.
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

/// A connection whose failures are the test's.
class Client {
  public:
    explicit Client(const std::string& conninfo);

    Connection& connection() { return *connection_; }
    /// Its rows, with | between the columns and a space between them.
    std::string ask(const std::string& sql);
    void expect_rows(const std::string& sql, const std::string& rows);
    void await_rows(const std::string& sql, const std::string& rows);
    void expect_error(const std::string& sql, const std::string& sqlstate);

  private:
    std::unique_ptr<Connection> connection_;
};

/// Until the backups at the place have a moment, as the server writes it. They may have yet to begin.
void await_archived(Client& client, const std::string& place, const std::string& moment);

/// What a command of the shell prints; throws when it fails.
std::string output_of(const std::string& command);
/// --host, --port and --user of our commands.
std::string client_options(const std::string& conninfo);
/// By pg_dumpall.
std::string dump_of(const Server& server);
void expect_part(const std::string& text, const std::string& part);

}  // namespace aerolith::testing
