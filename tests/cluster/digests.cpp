// cluster_digests <binary>: see README.md.
#include <fmt/format.h>
#include <signal.h>

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "common/bytes.h"
#include "harness/cluster_queries.h"
#include "harness/process.h"
#include "storage/rocksdb/rocks_store.h"

using namespace aerolith::testing;

namespace {

constexpr int kNodes = 3;

void fill(Cluster& cluster) {
    (void)scalar(cluster, 1, "CREATE TABLE account (id int PRIMARY KEY, balance int NOT NULL)");
    (void)scalar(cluster, 1, "CREATE TABLE small (a text, b int, v text, PRIMARY KEY (b, a))");
    (void)scalar(cluster, 2, "ALTER TABLE account SPLIT AT VALUES (1000), (2000)");
    await(cluster, 2, "SELECT count(*) FROM aerolith.shards WHERE leader IS NULL", "0");
    (void)scalar(cluster, 3, "INSERT INTO account SELECT i, 0 FROM generate_series(1, 3000) i");
    (void)scalar(cluster, 1, "INSERT INTO small VALUES ('x', 1, 'one'), ('y', 2, 'two')");
}

void agree(Cluster& cluster) {
    for (int node = 1; node <= kNodes; ++node) {
        (void)scalar(cluster, node, "UPDATE account SET balance = balance + 1 WHERE id % 7 = 0");
        (void)scalar(cluster, node, "DELETE FROM account WHERE id % 50 = " + std::to_string(node));
        const std::string index = scalar(cluster, node, "SELECT aerolith.take_digests()");
        for (int other = 1; other <= kNodes; ++other)
            await(cluster, other,
                  fmt::format("SELECT (count(*), count(DISTINCT node), bool_and(agrees)) = "
                              "((SELECT 3 * count(*) FROM aerolith.shards), 3, true) "
                              "FROM aerolith.digests WHERE index = {}",
                              index),
                  "t");
    }
    for (int node = 1; node <= kNodes; ++node) {
        (void)scalar(cluster, node, "UPDATE account SET balance = 0 WHERE id % 9 = 0");
        (void)scalar(cluster, node, "SELECT aerolith.scrub()");
        expect(scalar(cluster, node, "SELECT state FROM aerolith.scrub_progress") == "done",
               "a scrub is not done");
    }
    std::printf("all nodes have the same rows\n");
}

std::string verified(Cluster& cluster, const std::string& binary, const std::string& receipt) {
    const std::string file = cluster.authority() + "/receipt.json";
    std::ofstream(file) << receipt;
    const std::string command =
        fmt::format("{} verify {} --ca {}/ca.crt 2>&1", binary, file, cluster.authority());
    std::FILE* output = popen(command.c_str(), "r");
    std::string text;
    char buffer[4096];
    while (output && std::fgets(buffer, sizeof buffer, output)) text += buffer;
    if (output) pclose(output);
    return text;
}

void prove_rows(Cluster& cluster, const std::string& binary) {
    struct Case {
        const char *change, *row;
    };
    constexpr Case kCases[] = {
        {"UPDATE small SET v = 'eins' WHERE b = 1", "'small', 1, 'x'"},
        {"UPDATE account SET balance = 77 WHERE id = 2500", "'account', 2500"},
        {"DELETE FROM account WHERE id = 1500", "'account', '1500'"},
        {"UPDATE account SET balance = balance + 1", "'account', 5::bigint"},
    };
    for (const Case& each : kCases) {
        for (int node = 1; node <= kNodes; ++node) {
            (void)scalar(cluster, 1, each.change);
            const std::string receipt =
                scalar(cluster, node, fmt::format("SELECT aerolith.row_receipt({})", each.row));
            const std::string text = verified(cluster, binary, receipt);
            expect(text.find("The receipt is valid.") == 0 &&
                       text.find("table name not verified") != text.npos,
                   fmt::format("{}: {}", each.row, text));
            std::string forged = receipt;
            const std::size_t key = forged.rfind("\"key\":\"") + 12;
            forged[key] = forged[key] == '0' ? '1' : '0';
            expect(verified(cluster, binary, forged).find("The receipt is valid.") != 0,
                   "a forged receipt holds");
            if (std::string(each.change).starts_with("DELETE")) break;
        }
    }
    std::printf("rows are proven to be in the log\n");
}

/// As a disk might that says nothing of it.
void damage(Cluster& cluster, int node, std::uint32_t table) {
    auto store = aerolith::open_rocks_store(cluster.data(node) + "/store", {});
    expect(store.ok(), "the store cannot be opened");
    std::string prefix;
    aerolith::append_big(prefix, table);
    auto rows = (*store)->iterate(aerolith::Family::kRows, prefix, aerolith::prefix_end(prefix));
    rows->seek(prefix);
    for (int i = 0; i < 100 && rows->valid(); ++i) rows->next();
    expect(rows->valid(), "the table has too few rows");
    const std::string key(rows->key());
    std::string value(rows->value());
    value.back() = static_cast<char>(value.back() ^ 1);
    auto batch = (*store)->new_batch();
    batch->put(aerolith::Family::kRows, key, value);
    expect((*store)->write(*batch).ok() && (*store)->flush().ok(), "the store cannot be written");
}

/// While others write.
void expect_mended(Cluster& cluster, int node, const std::string& why) {
    wait_until(
        [&] {
            (void)Connection::open(cluster.conninfo(1))
                ->execute("UPDATE account SET balance = balance + 1 WHERE id = 1");
            return std::filesystem::exists(cluster.data(node) + "/store.damaged");
        },
        [&] { return "the damaged node goes on:\n" + cluster.log_tail(node); });
    cluster.wait_until_it_answers(node);
    std::stringstream log;
    log << std::ifstream(cluster.data(node) + ".log").rdbuf();
    expect(log.str().find(why) != std::string::npos,
           "it does not say why:\n" + cluster.log_tail(node));
    std::filesystem::remove_all(cluster.data(node) + "/store.damaged");
    const std::string index = scalar(cluster, node, "SELECT aerolith.take_digests()");
    await(cluster, node,
          "SELECT count(DISTINCT node) = 3 AND bool_and(agrees) FROM aerolith.digests WHERE index "
          "= " +
              index,
          "t");
    (void)scalar(cluster, node, "SELECT aerolith.scrub()");
    expect(!std::filesystem::exists(cluster.data(node) + "/store.damaged"),
           "it mends itself again");
}

void expose(Cluster& cluster) {
    constexpr int kDamaged = 3;
    const std::string start =
        scalar(cluster, 1,
               "SELECT start_key::text FROM aerolith.shards WHERE relation = 'account'::regclass "
               "ORDER BY start_key LIMIT 1");
    const auto table = static_cast<std::uint32_t>(std::stoul(start.substr(2, 8), nullptr, 16));
    (void)scalar(cluster, kDamaged, "CHECKPOINT");
    cluster.signal(kDamaged, SIGTERM);
    damage(cluster, kDamaged, table);
    cluster.start(kDamaged);
    cluster.wait_until_it_answers(kDamaged);
    (void)scalar(cluster, 1, "SELECT aerolith.take_digests()");
    for (int node : {1, 2}) {
        await(cluster, node,
              "SELECT string_agg(DISTINCT node::text, ',') FROM aerolith.digests WHERE NOT agrees",
              std::to_string(kDamaged));
        await(cluster, node,
              "SELECT count(*) FROM aerolith.digest_buckets WHERE NOT agrees AND "
              "relation = 'account'::regclass",
              "1");
    }
    expect_mended(cluster, kDamaged, "the rows of this node differ");
    std::printf("a node with other rows is found and mends itself\n");
}

/// `finder`: the statement that comes upon it.
void rot(Cluster& cluster, const char* finder) {
    constexpr int kDamaged = 2;
    // With segments, which survive the restart, a scan would not read the file.
    (void)scalar(
        cluster, 1,
        "CREATE TABLE IF NOT EXISTS cold WITH (segments = off) AS SELECT g, md5(g::text) FROM "
        "generate_series(1, 30000) g");
    expect_everywhere(cluster, "SELECT count(*) FROM cold", "30000");
    (void)scalar(cluster, kDamaged, "VACUUM");
    cluster.signal(kDamaged, SIGTERM);
    namespace fs = std::filesystem;
    fs::path largest;
    for (const fs::path& path : fs::directory_iterator(cluster.data(kDamaged) + "/store"))
        if (path.extension() == ".sst" &&
            (largest.empty() || fs::file_size(path) > fs::file_size(largest)))
            largest = path;
    std::fstream(largest).seekp(static_cast<std::streamoff>(fs::file_size(largest) / 2))
        << "rotten";
    cluster.start(kDamaged);
    cluster.wait_until_it_answers(kDamaged);
    // It may have come upon it by itself, and be gone.
    if (const auto connection = Connection::open(cluster.conninfo(kDamaged)))
        (void)connection->execute(finder);
    expect_mended(cluster, kDamaged, "the store of this node is corrupt");
    expect_everywhere(cluster, "SELECT count(*) FROM cold", "30000");
    std::printf("a node with a rotten file mends itself\n");
}

}  // namespace

int main(int argc, char** argv) {
    const std::string binary = argc > 1 ? argv[1] : "build/release/aerolith";
    Cluster cluster(binary, kNodes, {kStableLeader});
    try {
        fill(cluster);
        agree(cluster);
        prove_rows(cluster, binary);
        expose(cluster);
        rot(cluster, "SELECT aerolith.scrub()");
        rot(cluster, "SELECT count(*) FROM cold");
    } catch (const std::exception& failure) {
        std::printf("FAILED: %s\n", failure.what());
        return 1;
    }
    return 0;
}
