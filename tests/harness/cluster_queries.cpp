#include "harness/cluster_queries.h"

#include <fmt/format.h>

#include <chrono>
#include <cstdio>
#include <stdexcept>

#include "harness/connection.h"

namespace aerolith::testing {

int run_test(const std::function<void()>& test) {
    try {
        test();
    } catch (const std::exception& error) {
        std::printf("%s\n0 passed, 1 failed\n", error.what());
        return 1;
    }
    std::printf("1 passed, 0 failed\n");
    return 0;
}

void expect(bool truth, const std::string& what) {
    if (!truth) throw std::runtime_error(what);
}

bool is_of_failover(const Answer& answer) {
    return answer.sqlstate.starts_with("08") || answer.sqlstate.starts_with("40") ||
           answer.sqlstate.starts_with("57P");
}

std::string scalar(Cluster& cluster, int node, const std::string& query) {
    std::string problem;
    auto connection = Connection::open(cluster.conninfo(node), &problem);
    expect(connection != nullptr, fmt::format("node {}: {}", node, problem));
    const Answer answer = connection->execute(query);
    expect(answer.ok(), fmt::format("node {}: {}: {}", node, query, answer.summary()));
    return answer.rows.empty() ? "" : answer.rows[0][0].value_or("NULL");
}

void await(Cluster& cluster, int node, const std::string& query, const std::string& wanted) {
    std::string seen;
    wait_until([&] { return (seen = scalar(cluster, node, query)) == wanted; },
               [&] { return fmt::format("node {}: {} stays {}", node, query, seen); });
}

void await_mode(Cluster& cluster, int node, const std::string& mode) {
    Answer answer;
    wait_until(
        [&] {
            cluster.expect_running(node);
            const auto connection = Connection::open(cluster.conninfo(node));
            if (!connection) return false;
            answer = connection->execute("SELECT DISTINCT replication FROM aerolith.certificates");
            return answer.ok() && answer.rows.at(0).at(0) == mode;
        },
        [&] { return fmt::format("node {} is not in mode {}: {}", node, mode, answer.summary()); });
}

void retry(Cluster& cluster, int node, const std::string& statement) {
    std::string problem;
    wait_until(
        [&] {
            const auto connection = Connection::open(cluster.conninfo(node), &problem);
            if (!connection) return false;
            const Answer answer = connection->execute(statement);
            problem = answer.summary();
            return answer.ok();
        },
        [&] { return fmt::format("node {}: {}: {}", node, statement, problem); });
}

Answer administer(Cluster& cluster, int node, const std::string& statement) {
    Answer answer;
    answer.sqlstate = "08001";
    for (int i = 0; i < cluster.size(); ++i) {
        const auto connection =
            Connection::open(cluster.conninfo((node - 1 + i) % cluster.size() + 1));
        if (!connection) continue;
        answer = connection->execute(statement);
        if (answer.summary().find("needs the approval") == std::string::npos) break;
    }
    return answer;
}

void expect_everywhere(Cluster& cluster, const std::string& query, const std::string& wanted) {
    for (int node = 1; node <= cluster.size(); ++node) {
        const std::string seen = scalar(cluster, node, query);
        expect(seen == wanted, fmt::format("node {}: {}: {}", node, query, seen));
    }
}

}  // namespace aerolith::testing
