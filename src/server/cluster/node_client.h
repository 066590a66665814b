#pragma once

#include <libpq-fe.h>

#include <memory>
#include <string>
#include <vector>

#include "common/result.h"

namespace aerolith {

/// Selects a server. resolve_server() fills in the members that are empty or 0.
struct NodeClientOptions {
    /// An address, or the directory of a Unix socket.
    std::string host;
    int port = 0;
    /// The data directory of a server on this machine, in place of `host`.
    std::string data_directory;
    std::string user;
    std::string password;
    std::string database = "postgres";
    /// Lets `database` be a connection string. Never set it for a name that a server has returned.
    bool expands_database = false;
    std::string application = "aerolith cluster";
    /// Connects with read_from=local, so that queries work even when the cluster has no leader.
    bool reads_locally = false;
    /// Whether notices go to standard error. They include an error that ends an idle session.
    bool prints_notices = true;
};

/// Applies PGHOST, PGPORT, PGUSER, AEROLITH_DATA_DIR and AEROLITH_PASSWORD. Without a host, role postgres uses the Unix
/// socket of this system user's server, and anything else the loopback interface. Fails if a data directory is given
/// and no server runs in it.
Result<NodeClientOptions> resolve_server(NodeClientOptions options);

using PgConnection = std::unique_ptr<PGconn, decltype(&PQfinish)>;
/// Connects with resolved options, and with further `parameters` of libpq that override them. Fails with 28P01 if the
/// server needs a password and there is none, and otherwise with 08006.
Result<PgConnection> open_connection(
    const NodeClientOptions& options,
    const std::vector<std::pair<std::string, std::string>>& parameters);

/// A libpq connection to a running node, for command-line tools. As with psql, the password can come from PGPASSWORD or
/// ~/.pgpass.
class NodeClient {
  public:
    static Result<NodeClient> connect(const NodeClientOptions& options);

    using Rows = std::vector<std::vector<std::string>>;
    /// Runs one statement and returns its rows as text, with NULL as an empty string. Every failure has SQLSTATE 08006
    /// and keeps the server's message, detail and hint, and its SQLSTATE as `custom_code`.
    Result<Rows> query(const std::string& sql, const std::vector<std::string>& parameters = {});

  private:
    explicit NodeClient(PgConnection connection) : connection_(std::move(connection)) {}

    PgConnection connection_;
};

}  // namespace aerolith
