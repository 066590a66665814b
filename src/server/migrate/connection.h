#pragma once

#include <libpq-fe.h>

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/result.h"

namespace aerolith::migrate {

/// Connection parameters of libpq, by keyword.
using Endpoint = std::map<std::string, std::string>;

/// Parses a URL or a keyword/value string. The error names `option` but not `text`, which may contain a password.
Result<Endpoint> parse_endpoint(const std::string& text, std::string_view option);
/// Returns the keyword/value string, including any password.
std::string connection_string(const Endpoint& endpoint);
/// Returns `endpoint` with another database name.
Endpoint with_database(Endpoint endpoint, std::string database);

/// A connection to the source or the target. It has an empty search path, no timeouts, and fixed output formats, so
/// that equal values have the same text on both sides. Errors keep the server's SQLSTATE. After an interrupt (57014),
/// the connection is unusable.
class Connection {
  public:
    using Row = std::vector<std::string>;

    /// Connects. `side` is a string constant that prefixes error messages.
    static Result<Connection> open(const Endpoint& endpoint, const char* side);
    bool is_open() const { return connection_ != nullptr; }

    /// Runs `sql`, which can have several statements if there are no parameters. Returns the rows of the last one as
    /// text, with NULL as an empty string.
    Result<std::vector<Row>> query(const std::string& sql, const Row& parameters = {});
    /// Returns the first value of the result, or an empty string if there is no row.
    Result<std::string> value(const std::string& sql, const Row& parameters = {});
    /// Returns whether the query has any row.
    Result<bool> exists(const std::string& sql, const Row& parameters = {});

    /// Starts a query without waiting. receive() returns its rows.
    Status send(const std::string& sql, const Row& parameters = {});
    Result<std::vector<Row>> receive();

    /// Streams the rows of `select` into `table` of `target`. `table` can include a column list.
    Status copy_to(Connection& target, const std::string& select, const std::string& table);

    /// Quotes `text` as an SQL string.
    Result<std::string> literal(const std::string& text);
    /// Returns the parameters with which another process can make the same connection. They include values from the
    /// environment, the service file and the password file.
    Endpoint resolved_endpoint() const;
    int server_version() const { return PQserverVersion(connection_.get()); }

  private:
    Error failure(const PGresult* result = nullptr) const;
    Status await_input();

    std::unique_ptr<PGconn, void (*)(PGconn*)> connection_{nullptr, PQfinish};
    const char* side_ = "";
};

}  // namespace aerolith::migrate
