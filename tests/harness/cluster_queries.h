#pragma once

#include <functional>
#include <string>

#include "harness/cluster.h"
#include "harness/connection.h"

namespace aerolith::testing {

/// Runs a program's only test and prints the result. Returns the exit status: 1 if the test threw, otherwise
/// 0.
int run_test(const std::function<void()>& test);
/// Throws an exception with the message `what` if `truth` is false.
void expect(bool truth, const std::string& what);
/// Returns true for errors that failovers and transaction conflicts can cause: SQLSTATE 08xxx, 40xxx and
/// 57Pxx.
bool is_of_failover(const Answer& answer);
/// Returns the first value of the query's result, or "" if there is no row. Throws if the query fails.
std::string scalar(Cluster& cluster, int node, const std::string& query);
/// Repeats the query until it returns `wanted`. Throws after kHangTimeout.
void await(Cluster& cluster, int node, const std::string& query, const std::string& wanted);
/// Waits until the node, which may restart meanwhile, is in this replication mode. Throws after kHangTimeout.
void await_mode(Cluster& cluster, int node, const std::string& mode);
/// Repeats the statement, on a new connection each time, until it succeeds.
void retry(Cluster& cluster, int node, const std::string& statement);
/// Runs an ALTER NODE or ALTER CLUSTER on `node`, and then on the other running nodes while it lacks approvals. Returns the
/// last answer.
Answer administer(Cluster& cluster, int node, const std::string& statement);
/// Throws unless the query returns `wanted` on every node.
void expect_everywhere(Cluster& cluster, const std::string& query, const std::string& wanted);

}  // namespace aerolith::testing
