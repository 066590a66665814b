// A node that keeps its own backups: back to before each kind of mistake, over crashes, gaps and expiry.
#include <filesystem>

#include "operations.h"

namespace aerolith::testing {
namespace {

/// What a restore is to give.
struct Moment {
    std::string time, dump;
};

/// Behind a backup sequences skip some values, as after a crash.
std::string rows_of(const Server& server) {
    std::string dump = dump_of(server);
    for (std::size_t at = 0; (at = dump.find("SELECT pg_catalog.setval", at)) != dump.npos;)
        dump.erase(at, dump.find('\n', at) - at);
    return dump;
}

class Rehearsal {
  public:
    /// Only a clean stop archives, until the interval is set.
    Rehearsal(std::string binary, std::string place, std::vector<std::string> options)
        : binary_(std::move(binary)),
          place_(std::move(place)),
          source_(start_server({.binary = binary_, .options = std::move(options)})) {
        set("archive_interval", "1h");
        set("backup_to", place_);
        expect_backups(1);
    }

    void mistakes() {
        run(R"(CREATE TABLE account (id serial PRIMARY KEY, note text, doc jsonb);
               INSERT INTO account (note, doc) SELECT md5(g::text), jsonb_build_object('k', g % 10)
                 FROM generate_series(1, 3000) g;
               CREATE INDEX ON account USING gin (doc); CREATE INDEX ON account (note);
               CREATE ROLE ann; SELECT lo_from_bytea(0, 'large'))");
        run("UPDATE account SET note = 'once' WHERE id % 7 = 0; DELETE FROM account WHERE id % 7 = "
            "1");
        run("INSERT INTO account (id) VALUES (1); UPDATE account SET note = 'twice' WHERE id % 14 "
            "= 0");
        const Moment changed = now();
        run("SET aerolith.min_online_alter_size = 0",
            "ALTER TABLE account ALTER note TYPE varchar(40) USING upper(note)");
        run("CREATE DATABASE later");
        const Moment altered = now();
        run("DELETE FROM account WHERE id > 5");
        run("DROP TABLE account; DROP ROLE ann");
        run("VACUUM");
        // Some pieces.
        run("CREATE TABLE big AS SELECT g, repeat(md5(g::text), 30) FROM generate_series(1, 10000) "
            "g");
        const Moment last = now();
        source_->restart(false);
        for (const Moment& moment : {changed, altered}) {
            const auto restored = expect_restored(moment, true);
            Client client(restored->conninfo());
            client.ask("SET enable_seqscan = off");
            client.expect_rows(R"(SELECT count(*) FROM account WHERE doc @> '{"k": 3}')", "257");
            client.expect_rows("INSERT INTO account DEFAULT VALUES RETURNING id > 3000", "t");
        }
        expect_restored(last, false);
        Client client(source_->conninfo());
        // Beside what goes on; all its rows are in the archive.
        client.ask(fmt::format("BEGIN; RESTORE TABLE account FROM '{}' WITH (until = '{}')", place_,
                               changed.time));
        client.expect_rows("SELECT count(*), count(*) FILTER (WHERE note = 'twice') FROM account",
                           "2572|214");
        client.expect_rows("INSERT INTO account DEFAULT VALUES RETURNING id > 3000", "t");
        client.ask("ROLLBACK");
        for (const char* moment : {"2020-01-01", "2999-01-01", "infinity"})
            client.expect_error(
                fmt::format("VERIFY BACKUP IN '{}' WITH (until = '{}')", place_, moment), "22023");
    }

    /// What was not archived before is found among the versions.
    void crash() {
        run("CREATE TABLE big AS SELECT generate_series(1, 200) g");
        run("DELETE FROM big WHERE g > 100");
        const Moment before = now();
        run("UPDATE big SET g = -g");
        // The archive goes on where it ends, not where the newest backup begins.
        run(fmt::format("BACKUP CLUSTER TO '{}'", place_), "CHECKPOINT");
        source_->restart(true);
        set("archive_interval", "100ms");
        await_commits();
        expect_restored(before, true);
        expect_backups(2);
    }

    void gap() {
        Client(source_->conninfo())
            .await_rows("SELECT count(*) FROM aerolith.node_metrics WHERE name = 'archive_age'",
                        "1");
        set("archive_interval", "0");
        Client(source_->conninfo())
            .await_rows("SELECT count(*) FROM aerolith.node_metrics WHERE name = 'archive_age'",
                        "0");
        run("DELETE FROM big WHERE g > 100");
        const Moment lost = now();
        run("DELETE FROM big WHERE g > 50");
        run("VACUUM");
        set("archive_interval", "100ms");
        expect_backups(2);
        await_commits();
        Client(source_->conninfo())
            .expect_error(
                fmt::format("VERIFY BACKUP IN '{}' WITH (until = '{}')", place_, lost.time),
                "22023");
        expect_restored(now(), false);
    }

    /// Who is about to restore does not write there; nor does who has restored.
    void other_cluster() {
        const auto other =
            start_server({.binary = binary_, .options = {"-c", "aerolith.backup_to=" + place_}});
        wait_until(
            [&] { return other->log_tail().find("to another cluster") != std::string::npos; },
            [&] { return other->log_tail(); });
        Client(other->conninfo()).ask(fmt::format("RESTORE CLUSTER FROM '{}'", place_));
        expect_backups(2);
    }

    void schedule() {
        run("DELETE FROM big WHERE g > 10");
        await_commits();
        set("backup_keep", "1");
        set("backup_interval", "1s");
        expect_backups(1);
        if (!place_.starts_with("file://")) return;
        wait_until([&] { return std::filesystem::is_empty(place_.substr(7) + "/archive"); },
                   [] { return "the old archive stays"; });
    }

  private:
    void run(const auto&... statements) {
        Client client(source_->conninfo());
        (client.ask(statements), ...);
    }

    void set(const std::string& name, const std::string& value) {
        run(fmt::format("ALTER SYSTEM SET aerolith.{} = '{}'", name, value),
            "SELECT pg_reload_conf()");
        Client(source_->conninfo()).await_rows("SHOW aerolith." + name, value);
    }

    /// The dump lets the millisecond pass.
    Moment now() { return {Client(source_->conninfo()).ask("SELECT now()"), rows_of(*source_)}; }

    void await_commits() {
        Client client(source_->conninfo());
        const std::string time = client.ask("SELECT date_trunc('milliseconds', now())");
        client.ask("COMMENT ON TABLE big IS 'archived'");
        await_archived(client, place_, time);
    }

    void expect_backups(std::size_t count) {
        Client client(source_->conninfo());
        const std::string show = fmt::format("SHOW BACKUPS IN '{}'", place_);
        wait_until([&] { return client.connection().execute(show).rows.size() == count; },
                   [&] { return fmt::format("not {} backups: {}", count, client.ask(show)); });
    }

    std::unique_ptr<Server> expect_restored(const Moment& moment, bool is_named) {
        auto target = start_server({.binary = binary_});
        Client(target->conninfo())
            .ask(fmt::format("RESTORE CLUSTER FROM '{}' {}", place_,
                             is_named ? fmt::format("WITH (until = '{}')", moment.time) : ""));
        expect(rows_of(*target) == moment.dump, "another dump than at " + moment.time);
        return target;
    }

    const std::string binary_, place_;
    const std::unique_ptr<Server> source_;
};

void keys_of_the_schedule(const std::string& binary, const std::string& folder) {
    const std::string place = "file://" + folder + "/encrypted",
                      passphrase = folder + "/passphrase";
    output_of("echo something long >" + passphrase);
    const auto server =
        start_server({.binary = binary,
                      .options = {"-c", "aerolith.backup_to=" + place, "-c",
                                  "aerolith.backup_passphrase_file=" + passphrase}});
    Client client(server->conninfo());
    const std::string show = fmt::format("SHOW BACKUP IN '{}'", place);
    Answer answer;
    wait_until([&] { return !(answer = client.connection().execute(show)).rows.empty(); },
               [&] { return answer.summary(); });
    expect_part(output_of(fmt::format("! {} backup {}/ --list {}", binary, place,
                                      client_options(server->conninfo()))),
                "encrypted");
}

}  // namespace

void point_in_time(const std::string& binary, const std::string& place) {
    const TemporaryDirectory scratch;
    Rehearsal(binary, "file://" + scratch.path() + "/crashed", {}).crash();
    // Nothing but the archive keeps old versions, so the archive write at shutdown must not time out.
    Rehearsal rehearsal(binary, place.empty() ? "file://" + scratch.path() + "/db" : place,
                        {"--no-history", "--timeout-scale=60"});
    rehearsal.mistakes();
    rehearsal.gap();
    rehearsal.other_cluster();
    rehearsal.schedule();
    keys_of_the_schedule(binary, scratch.path());
}

}  // namespace aerolith::testing
