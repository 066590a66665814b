// The servers keep no old versions, but those of tables that ask for it.
#include "operations.h"

namespace aerolith::testing {
namespace {

std::string now(Client& client) {
    const std::string moment = client.ask("SELECT clock_timestamp()");
    // A moment has all of its millisecond.
    client.await_rows(fmt::format("SELECT clock_timestamp() > timestamptz '{}' + '2ms'", moment),
                      "t");
    return moment;
}

std::string sum_at(const std::string& table, const std::string& moment,
                   const std::string& condition = "true") {
    return fmt::format("SELECT count(*), sum(n) FROM {} AS OF SYSTEM TIME '{}' WHERE {}", table,
                       moment, condition);
}

void await_gone(Client& client, const std::string& query) {
    Answer answer;
    wait_until(
        [&] {
            client.ask("UPDATE plain SET n = n WHERE id = 2");
            client.ask("VACUUM");
            return (answer = client.connection().execute(query)).sqlstate == "72000";
        },
        [&] { return query + ": " + answer.summary(); });
}

void keep_past(Server& server) {
    std::optional<Client> client(std::in_place, server.conninfo());
    for (const char* table : {"kept", "plain", "dropped"})
        client->ask(
            fmt::format("CREATE TABLE {0} (id int PRIMARY KEY, n int UNIQUE);"
                        "INSERT INTO {0} SELECT g, g FROM generate_series(1, 1000) g",
                        table));
    const std::string too_early = now(*client);
    client->ask("DELETE FROM kept WHERE id = 1000");
    client->ask(
        "ALTER TABLE kept SET (retention = '1h'); ALTER TABLE dropped SET (retention = '1 day')");
    const std::string first = now(*client);
    client->ask(
        "UPDATE kept SET n = -n; DELETE FROM kept WHERE id > 500; DELETE FROM plain WHERE id > "
        "500");
    client->ask("ALTER TABLE kept SET (retention = '2h')");
    const std::string second = now(*client);
    client->ask("TRUNCATE kept; INSERT INTO kept VALUES (1, 7); DROP TABLE dropped");
    const std::string third = now(*client);
    client->ask("DELETE FROM kept");

    const auto expect_past = [&] {
        await_gone(*client, sum_at("plain", third));
        client->expect_rows(sum_at("kept", first), "999|499500");
        client->expect_rows(sum_at("kept", first, "n = 700"), "1|700");
        client->expect_rows(sum_at("kept", second), "500|-125250");
        client->expect_rows(sum_at("kept", third), "1|7");
        client->expect_error(sum_at("kept", too_early), "72000");
        client->expect_error(sum_at("plain", first, "id = 700"), "72000");
        client->expect_error(sum_at("kept JOIN plain p (id, m) USING (id)", first), "72000");
    };
    expect_past();
    if (server.restart(true)) client.emplace(server.conninfo());
    expect_past();

    client->ask(fmt::format(
        "BEGIN; DECLARE old CURSOR FOR SELECT n FROM kept AS OF SYSTEM TIME '{}' ORDER BY id",
        first));
    client->expect_rows("FETCH old", "1");
    client->expect_rows("SELECT count(*) FROM plain", "500");
    client->expect_rows("FETCH old", "2");
    client->ask("COMMIT");
    client->ask(fmt::format("INSERT INTO kept SELECT * FROM kept AS OF SYSTEM TIME '{}'", first));
    client->ask("UNDROP TABLE dropped");
    client->expect_rows("SELECT (SELECT count(*) FROM kept), count(*) FROM dropped", "999|1000");

    const std::string last = now(*client);
    client->ask("ALTER TABLE kept SET (retention = '10ms'); ALTER TABLE dropped RESET (retention)");
    await_gone(*client, sum_at("kept", last));
    await_gone(*client, sum_at("dropped", last));
}

}  // namespace

void retention(const std::string& binary, const std::string&) {
    for (const char* kind : {"aerolith", "cluster"})
        keep_past(*start_server({.server = kind, .binary = binary, .options = {"--no-history"}}));
}

}  // namespace aerolith::testing
