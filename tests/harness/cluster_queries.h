#pragma once

#include <functional>
#include <string>

#include "harness/cluster.h"
#include "harness/connection.h"

namespace aerolith::testing {

/// Runs the one test of a program and says how it ended; the program's exit status.
int run_test(const std::function<void()>& test);
/// Throws what went wrong when it does not hold.
void expect(bool truth, const std::string& what);
/// What a client has to expect while nodes are killed, and of transactions in each other's way.
bool is_of_failover(const Answer& answer);
/// The first value that the node answers, "" when there is no row; throws its error.
std::string scalar(Cluster& cluster, int node, const std::string& query);
/// Until the node answers this; throws after kHangTimeout.
void await(Cluster& cluster, int node, const std::string& query, const std::string& wanted);
/// Until the node, which may begin anew meanwhile, is in this mode of replication; the same.
void await_mode(Cluster& cluster, int node, const std::string& mode);
/// Repeats the statement, on a new connection each time, until it succeeds.
void retry(Cluster& cluster, int node, const std::string& statement);
/// Every node answers this.
void expect_everywhere(Cluster& cluster, const std::string& query, const std::string& wanted);

}  // namespace aerolith::testing
