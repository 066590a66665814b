#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/connection.h"
#include "harness/server.h"

namespace aerolith::testing {

/// The database `sql_test`, created for one .slt file. All methods throw std::runtime_error on failure.
class TestDatabase {
  public:
    /// Records the cluster-wide state, then creates the database with `schema` in it.
    TestDatabase(Server& server, std::string schema);

    /// Opens a connection with the schema as its search path and UTC as its time zone.
    std::unique_ptr<Connection> connect() const;
    /// Drops the database and removes the prepared transactions, databases, roles and stored settings created since
    /// construction. Throws if the cluster-wide state still differs from the recorded one.
    /// REQUIRES: the connections from connect() are closed.
    void drop();

  private:
    Server& server_;
    std::string schema_;
    std::vector<std::string> state_before_;
};

}  // namespace aerolith::testing
