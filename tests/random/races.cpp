// ddl_races <binary> [words in the first statement] [words in the second]: see README.md.
#include <fmt/format.h>

#include <cstdio>

#include "comparison_counts.h"
#include "harness/cluster_queries.h"
#include "harness/connection.h"
#include "harness/server.h"

using namespace aerolith::testing;

namespace {

constexpr int kMinComparedPercent = 60;

constexpr const char* kSetUp = R"(
DROP SCHEMA IF EXISTS race CASCADE; CREATE SCHEMA race; SET search_path = race;
CREATE TABLE p (a int PRIMARY KEY, c int UNIQUE, d text DEFAULT 'd', e int CHECK (e > 0));
CREATE TABLE ch (x int, y int REFERENCES p, z int);
CREATE VIEW v AS SELECT a, d FROM p;
CREATE SEQUENCE s;
INSERT INTO p VALUES (1, 1, 'one', 1), (2, 2, 'two', 2); INSERT INTO ch VALUES (1, 1, 1))";

/// Each of them is committed while each of the others waits for it, if it has to.
constexpr const char* kStatements[] = {
    "ALTER TABLE p DROP c CASCADE",
    "ALTER TABLE p DROP d CASCADE",
    "ALTER TABLE p RENAME c TO k",
    "ALTER TABLE p RENAME TO q",
    "ALTER TABLE p ALTER c TYPE text",
    "ALTER TABLE p ALTER e TYPE bigint",
    "ALTER TABLE p ADD f int DEFAULT 7",
    "ALTER TABLE p DROP CONSTRAINT p_c_key",
    "ALTER TABLE p DROP CONSTRAINT p_pkey CASCADE",
    "ALTER TABLE p ADD CONSTRAINT positive CHECK (c > 0)",
    "ALTER TABLE p ALTER c SET NOT NULL",
    "ALTER TABLE p ALTER d SET DEFAULT 'e'",
    "ALTER TABLE p ADD UNIQUE (e)",
    "ALTER TABLE ch ADD FOREIGN KEY (x) REFERENCES p (c)",
    "ALTER TABLE ch ADD FOREIGN KEY (x) REFERENCES p",
    "ALTER TABLE ch DROP x",
    "CREATE INDEX i ON p (c)",
    "CREATE UNIQUE INDEX i ON p (d)",
    "CREATE TABLE n (o int REFERENCES p (c))",
    "CREATE TABLE n (LIKE p)",
    "CREATE TABLE n AS SELECT * FROM p",
    "CREATE VIEW w AS SELECT c, d FROM p",
    "CREATE OR REPLACE VIEW v AS SELECT a, d, e FROM p",
    "DROP VIEW v",
    "DROP TABLE p CASCADE",
    "DROP TABLE ch",
    "DROP INDEX IF EXISTS i",
    "TRUNCATE p CASCADE",
    "ALTER SEQUENCE s OWNED BY p.c",
    "DROP SEQUENCE s",
    "ALTER VIEW v RENAME TO u",
    "INSERT INTO p VALUES (3, 3, 'three', 3)",
    "INSERT INTO ch VALUES (2, 2, 2)",
    "UPDATE p SET c = c + 10",
    "DELETE FROM ch",
    ("MERGE INTO p USING (VALUES (1), (5)) s(n) ON a = n WHEN MATCHED THEN UPDATE SET c = 9 "
     "WHEN NOT MATCHED THEN INSERT VALUES (n, n)"),
    "SELECT * FROM p ORDER BY a",
    "SELECT * FROM v ORDER BY a",
    "GRANT SELECT ON p TO PUBLIC",
    "COMMENT ON COLUMN p.c IS 'c'",
};

constexpr const char* kState = R"(
SELECT format('%s.%s %s %s', t.relname, a.attname, format_type(a.atttypid, a.atttypmod), a.attnotnull)
FROM pg_class t JOIN pg_attribute a ON a.attrelid = t.oid
WHERE t.relnamespace = 'race'::regnamespace AND t.relkind IN ('r', 'v') AND a.attnum > 0
  AND NOT a.attisdropped
UNION ALL SELECT format('%s %s', conname, pg_get_constraintdef(oid)) FROM pg_constraint
WHERE connamespace = 'race'::regnamespace AND contype <> 'n'
UNION ALL SELECT indexdef FROM pg_indexes WHERE schemaname = 'race'
UNION ALL SELECT format('%s %s', viewname, regexp_replace(definition, ' [pq][.]', ' ', 'g')) FROM pg_views
WHERE schemaname = 'race'
ORDER BY 1)";

struct Outcome {
    Answer second;
    std::string state;
};

std::string printed(const Answer& answer) {
    if (!answer.ok()) return answer.summary();
    std::string text = answer.tag;
    for (const auto& row : answer.rows) {
        text += "\n   ";
        for (const auto& value : row) text += " " + value.value_or("NULL");
    }
    return text;
}

/// PostgreSQL fails where its own tables' rows are in each other's way.
bool is_clumsy(const Answer& answer) {
    return answer.sqlstate == "XX000" ||
           (answer.sqlstate == "23505" && answer.message.find("\"pg_") != std::string::npos);
}

/// Which locks are waited for is not compared.
bool same(const Outcome& ours, const Outcome& theirs) {
    if (is_clumsy(theirs.second))
        return !ours.second.sqlstate.starts_with("XX") && !ours.second.sqlstate.starts_with("08");
    if (ours.second.sqlstate != theirs.second.sqlstate || ours.state != theirs.state) return false;
    return !ours.second.ok() || printed(ours.second) == printed(theirs.second);
}

class Race {
  public:
    explicit Race(Server& server)
        : first_(open(server)), second_(open(server)), observer_(open(server)) {}

    Outcome run(const std::string& first, const std::string& second) {
        const Answer made = first_->execute(kSetUp);
        expect(made.ok(), made.summary());
        (void)second_->execute("SET search_path = race");
        const Answer changed = first_->execute("BEGIN; " + first);
        expect(changed.ok(), first + ": " + changed.summary());
        expect(second_->send(second), "the server is gone");
        std::optional<Answer> answer;
        const Stopwatch waiting;
        while (!(answer = second_->receive(std::chrono::milliseconds(1))) && !is_blocked()) {
            expect(waiting.elapsed() < kHangTimeout, second + " neither ends nor waits for a lock");
        }
        const Answer committed = first_->execute("COMMIT");
        expect(committed.ok(), committed.summary());
        if (!answer) answer = second_->receive();
        expect(answer.has_value(), second + " does not end");
        const Answer state = first_->execute(kState);
        expect(state.ok(), "cannot read the catalog: " + state.summary());
        return {std::move(*answer), printed(state)};
    }

  private:
    static std::unique_ptr<Connection> open(Server& server) {
        std::string problem;
        auto connection = Connection::open(server.conninfo(), &problem);
        expect(connection != nullptr, problem);
        (void)connection->execute("SET client_min_messages = error");
        return connection;
    }

    bool is_blocked() {
        const Answer blocked = observer_->execute(
            fmt::format("SELECT cardinality(pg_blocking_pids({})) > 0", second_->process_id()));
        expect(blocked.ok(), blocked.summary());
        return blocked.rows[0][0] == "t";
    }

    std::unique_ptr<Connection> first_, second_, observer_;
};

}  // namespace

int main(int argc, char** argv) {
    const std::string first_like = argc > 2 ? argv[2] : "", second_like = argc > 3 ? argv[3] : "";
    return run_test([&] {
        const auto ours = start_server({.server = "aerolith", .binary = argv[1]});
        const auto theirs = start_server({.server = "postgres"});
        Race our_race(*ours), their_race(*theirs);
        int races = 0, different = 0;
        ComparisonCounts counts;
        for (const std::string first : kStatements) {
            for (const std::string second : kStatements) {
                if (first.find(first_like) == std::string::npos ||
                    second.find(second_like) == std::string::npos)
                    continue;
                const Outcome our = our_race.run(first, second);
                const Outcome their = their_race.run(first, second);
                ++races;
                if (is_clumsy(their.second))
                    ++counts.skipped;
                else
                    ++(their.second.ok() ? counts.compared : counts.failed_on_both);
                if (same(our, their)) continue;
                ++different;
                std::printf("%s, then %s\nours: %s\n%s\nPostgreSQL: %s\n%s\n\n", first.c_str(),
                            second.c_str(), printed(our.second).c_str(), our.state.c_str(),
                            printed(their.second).c_str(), their.state.c_str());
            }
        }
        expect(different == 0, fmt::format("{} of {} races end otherwise", different, races));
        counts.report(kMinComparedPercent);
    });
}
