#include "cluster/live/shard_client.h"

#include <fmt/format.h>

#include "harness/cluster_queries.h"

namespace aerolith::testing {

using namespace std::chrono_literals;

void ShardClient::change_shards(Connection& connection) {
    const std::string table = random_() % 2 ? "list_text" : "list_array";
    const auto attempt = [&](const std::string& object, const std::string& action, auto argument) {
        if (connection.execute(fmt::format("ALTER {} {} {}", object, action, argument), {}, 10s)
                .ok())
            ++successes_[action];
    };
    const unsigned dice = random_() % 10;
    if (dice < 5)
        return attempt("TABLE " + table, "SPLIT AT",
                       fmt::format("VALUES ({})", lists_.pick(random_)));
    if (dice < 8) return attempt("TABLE " + table, "MERGE INTO", 1 + random_() % 3);

    const Answer replicas = connection.execute(
        "SELECT shard_id, node FROM aerolith.shards JOIN aerolith.replicas USING (consensus_group) "
        "WHERE relation = '" +
            table + "'::regclass",
        {}, 10s);
    if (replicas.rows.empty()) return;
    const Answer::Row& replica = replicas.rows[random_() % replicas.rows.size()];
    if (dice == 8) return attempt("SHARD " + *replica[0], "LEADER TO NODE", *replica[1]);
    attempt("SHARD " + *replica[0], "MOVE REPLICA",
            fmt::format("FROM NODE {} TO NODE {}", *replica[1], entrances_.pick(random_, 0).first));
}

void ShardClient::run(const std::atomic<bool>& stop) {
    for (; !stop; inject_delay(1500ms)) {
        const auto connection = Connection::open(entrances_.pick(random_, 0).second);
        if (!connection) continue;
        change_shards(*connection);
        if (!connection->alive()) continue;
        const Answer moves = connection->execute(
            "SELECT finished FROM aerolith.jobs WHERE kind = 'shard move' AND state = 'done'", {},
            10s);
        for (const auto& row : moves.rows) finished_moves_.insert(row[0].value());
    }
}

void ShardClient::check_end() const {
    for (const auto& [action, count] : successes_) fmt::print("  {:>5} x {}\n", count, action);
    fmt::print("  {:>5} x shard move done\n", finished_moves_.size());
    expect(!finished_moves_.empty(), "no keys have moved between commit groups");
}

}  // namespace aerolith::testing
