#include "cluster/live/job_client.h"

#include <fmt/format.h>

#include "harness/cluster_queries.h"

namespace aerolith::testing {

using namespace std::chrono_literals;

std::string JobClient::next_statement() {
    switch (random_() % 4) {
        case 0:
            return "BACKUP CLUSTER TO " + place() + " WITH (keep = 2)";
        case 1:
            return "CREATE INDEX CONCURRENTLY IF NOT EXISTS lengths ON list_text (length(v))";
        case 2:
            return "REINDEX INDEX CONCURRENTLY lengths";
        default:
            return fmt::format("ALTER TABLE list_text ALTER k TYPE {} USING k + 0",
                               random_() % 2 ? "int" : "bigint");
    }
}

void JobClient::run(const std::atomic<bool>& stop, std::chrono::milliseconds think_time) {
    for (; !stop; inject_delay(think_time)) {
        const auto connection =
            Connection::open(entrances_.pick(random_, 0).second + " connect_timeout=5");
        if (connection &&
            connection->execute("SET aerolith.min_online_alter_size = 0", {}, 10s).ok())
            (void)connection->execute(next_statement(), {}, 10s);
    }
}

void JobClient::check_end() {
    const auto connection = Connection::open(entrances_.pick(random_, 0).second);
    expect(connection != nullptr, "a node does not answer");
    const auto ask = [&](const std::string& sql) {
        Answer answer = connection->execute(sql);
        expect(answer.ok(), sql + ": " + answer.summary());
        return answer.rows;
    };
    const std::string lasting =
        "FROM aerolith.jobs WHERE kind IN ('BACKUP', 'index build', 'table rewrite')";
    wait_until([&] { return ask("SELECT " + lasting + " AND finished IS NULL").empty(); },
               "a job does not end");
    for (const auto& row : ask("SELECT count(*), kind, state, coalesce(error, '') " + lasting +
                               " GROUP BY 2, 3, 4 ORDER BY 2, 3"))
        fmt::print("  {:>5} x {} {} {}\n", *row[0], *row[1], *row[2], *row[3]);
    ask("VERIFY BACKUP IN " + place());
}

}  // namespace aerolith::testing
