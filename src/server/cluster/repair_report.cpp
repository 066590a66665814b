#include "server/cluster/repair_report.h"

#include <fmt/ranges.h>

namespace aerolith {
namespace {

/// Defines `affected`, the tables with rows or index entries in a group that was repaired after the loss of the nodes $1.
constexpr const char* kAffectedTables = R"(
    WITH affected AS (
        SELECT coalesce(indrelid, relation::oid) AS id, bool_or(has_lost_ranges AND indrelid IS NULL) AS has_lost_ranges,
               bool_or(indrelid IS NULL) AS has_rows,
               min(coalesce(complete_through, '-infinity')) FILTER (WHERE indrelid IS NULL) AS complete_through
        FROM aerolith.repaired_relations LEFT JOIN pg_index ON indexrelid = relation
        WHERE lost_nodes && $1::bigint[] GROUP BY 1) )";
constexpr const char* kTablesQuery =
    "SELECT id::regclass, has_lost_ranges, nullif(complete_through, '-infinity') FROM affected "
    "WHERE has_rows ORDER BY 1";
constexpr const char* kIndexesQuery = R"(
    SELECT indexrelid::regclass, amname = 'btree' FROM affected JOIN pg_index ON indrelid = id
        JOIN pg_class ON pg_class.oid = indexrelid JOIN pg_am ON pg_am.oid = relam WHERE indisvalid ORDER BY 1)";
constexpr const char* kForeignKeysQuery = R"(
    SELECT conrelid::regclass, conname FROM pg_constraint JOIN pg_class ON pg_class.oid = conrelid
    WHERE contype = 'f' AND convalidated AND relkind = 'r' AND EXISTS (
        SELECT FROM affected WHERE id IN (conrelid, confrelid) OR confrelid IN (SELECT pg_partition_ancestors(id)))
    ORDER BY 1, 2)";
constexpr const char* kViewsQuery =
    "SELECT view FROM aerolith.incremental_views WHERE EXISTS (SELECT FROM affected) ORDER BY 1";

/// Reports the effects of a repair on one database.
class DatabaseCheck {
  public:
    DatabaseCheck(std::string name, NodeClient client, std::string lost)
        : name_(std::move(name)), client_(std::move(client)), lost_(std::move(lost)) {}

    /// Returns the number of problems that the operator has to solve.
    Result<std::size_t> run() {
        // A prepared transaction keeps its locks until the operator ends it.
        TRY(client_.query("SET lock_timeout = '10s'"));
        for (const auto& row : TRY(list(kTablesQuery))) report_table(row[0], row[1] == "t", row[2]);
        for (const auto& row : TRY(list(kIndexesQuery))) check_index(row[0], row[1] == "t");
        for (const auto& row : TRY(list(kForeignKeysQuery)))
            passes("SELECT aerolith.check_foreign_key($1, $2)", row,
                   fmt::format("foreign key {} of {}", row[1], row[0]));
        for (const auto& row : TRY(list(kViewsQuery)))
            if (passes("REFRESH MATERIALIZED VIEW " + row[0], {}, "view " + row[0]))
                print(fmt::format("incremental view {} is being recomputed", row[0]));
        return problems_;
    }

  private:
    Result<NodeClient::Rows> list(const char* query) {
        return client_.query(std::string(kAffectedTables) + query, {lost_});
    }

    void print(const std::string& line) {
        if (!std::exchange(has_printed_, true)) fmt::print("\nDatabase {}\n", name_);
        fmt::print("  {}\n", line);
        std::fflush(stdout);
    }

    bool passes(const std::string& sql, const std::vector<std::string>& parameters,
                const std::string& object) {
        const Result<NodeClient::Rows> checked = client_.query(sql, parameters);
        if (checked.ok()) return true;
        ++problems_;
        print(fmt::format("PROBLEM with {}: {}", object, checked.error().message()));
        const Diagnostic& diagnostic = checked.error().diagnostic();
        for (const std::string& line : {diagnostic.detail, diagnostic.hint})
            if (!line.empty()) print("  " + line);
        return false;
    }

    void report_table(const std::string& table, bool has_lost_ranges,
                      const std::string& complete_through) {
        if (has_lost_ranges)
            print(fmt::format(
                "table {} may lack rows of any age, which had just been moved or rewritten",
                table));
        else if (complete_through.empty())
            print(fmt::format(
                "table {} may lack the last commits; the survivor does not know since when",
                table));
        else
            print(fmt::format("table {} may lack commits after {}", table, complete_through));
        passes("SELECT aerolith.check_relation($1)", {table}, "table " + table);
    }

    /// Only B-tree indexes can be checked, so the others are always rebuilt.
    void check_index(const std::string& index, bool is_btree) {
        if (is_btree && client_.query("SELECT aerolith.check_relation($1)", {index}).ok()) return;
        if (passes("REINDEX INDEX " + index, {}, "index " + index))
            print(fmt::format("index {} was rebuilt", index));
    }

    const std::string name_;
    NodeClient client_;
    const std::string lost_;  // an array literal
    bool has_printed_ = false;
    std::size_t problems_ = 0;
};

}  // namespace

Status repair_cluster(const NodeClientOptions& options, const std::vector<std::uint64_t>& lost) {
    const std::string nodes = fmt::format("{{{}}}", fmt::join(lost, ","));
    NodeClient client = TRY(NodeClient::connect(options));
    TRY(client.query("SELECT aerolith.repair_groups($1::bigint[])", {nodes}));
    fmt::print(
        "The commit groups are available again, and these nodes have left the cluster: {}.\n",
        fmt::join(lost, ", "));
    std::size_t problems = 0;
    for (const auto& row : TRY(client.query("SELECT datname FROM pg_database WHERE "
                                            "datname <> 'template0' ORDER BY 1"))) {
        NodeClientOptions of_database = options;
        of_database.database = row[0];
        Result<NodeClient> other = NodeClient::connect(of_database);
        if (other.ok()) {
            problems += TRY(DatabaseCheck(row[0], std::move(*other), nodes).run());
            continue;
        }
        ++problems;
        fmt::print("\nPROBLEM: database {} was not checked: {}\n", row[0], other.error().message());
    }
    fmt::print(
        "\nTake a full backup now, because the commit archive may contain commits that are missing "
        "here.\nAn audit log can lack records too. In each database that has one, "
        "aerolith.ledger_export() fails if it does.\n");
    std::fflush(stdout);
    if (problems == 0) return {};
    return error(SqlState::kDataCorrupted, "the repair has left {} problem{}", problems,
                 problems == 1 ? "" : "s")
        .hint(
            "Correct or delete the rows that are named above. After a lock timeout, end the "
            "transactions that pg_locks and pg_prepared_xacts show. Then repeat the command.");
}

}  // namespace aerolith
