#pragma once

#include <libpq-fe.h>

#include <memory>
#include <string>
#include <vector>

#include "common/result.h"

namespace aerolith {

struct NodeClientOptions {
    /// An address, or the directory of a Unix socket.
    std::string host = "127.0.0.1";
    int port = 5433;
    std::string user = "postgres";
    std::string database = "postgres";
    /// Connects with read_from=local, so that queries work even when the cluster has no leader.
    bool reads_locally = false;
};

/// A libpq connection to a running node, for command-line tools. As with psql, the password comes from PGPASSWORD or
/// ~/.pgpass.
class NodeClient {
  public:
    static Result<NodeClient> connect(const NodeClientOptions& options);

    using Rows = std::vector<std::vector<std::string>>;
    /// Runs one statement and returns its rows as text, with NULL as an empty string. Every failure has SQLSTATE 08006
    /// and keeps the server's message, detail and hint.
    Result<Rows> query(const std::string& sql, const std::vector<std::string>& parameters = {});

  private:
    struct Closing {
        void operator()(PGconn* connection) const { PQfinish(connection); }
    };
    explicit NodeClient(PGconn* connection) : connection_(connection) {}

    std::unique_ptr<PGconn, Closing> connection_;
};

}  // namespace aerolith
