// All kinds of objects there and back, and what becomes of files that are damaged, old or encrypted.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <random>

#include "harness/seed.h"
#include "operations.h"

namespace aerolith::testing {
namespace {

namespace fs = std::filesystem;

void fill(const Server& server) {
    Client(server.conninfo()).ask("CREATE DATABASE shop");
    output_of(
        fmt::format("psql -Xq -v ON_ERROR_STOP=1 -d '{0} dbname=shop' -f {1}/psql/schema.sql "
                    "-f {1}/dump/data.sql -f {1}/dump/programs.sql",
                    server.conninfo(), AEROLITH_TESTS));
    Client(server.conninfo()).ask(R"(
        CREATE ROLE ann LOGIN PASSWORD 'secret';
        CREATE TABLE wide (id serial PRIMARY KEY, note text);
        INSERT INTO wide (note) SELECT 'needle ' || repeat(md5(g::text), 8) FROM generate_series(1, 40000) g;
        CREATE TABLE keyless AS SELECT g FROM generate_series(1, 5000) g;
        CREATE TABLE documents (id int PRIMARY KEY, doc jsonb);
        INSERT INTO documents SELECT g, jsonb_build_object('k', g % 10) FROM generate_series(1, 2000) g;
        INSERT INTO documents SELECT 0, jsonb_object_agg(g, md5(g::text)) FROM generate_series(1, 5000) g;
        CREATE INDEX ON documents USING gin (doc);
        UPDATE documents SET doc = '{"k": 11}' WHERE id = 3;
        SELECT lo_from_bytea(0, 'large'))");
}

/// What no dump shows: indexes find their rows, and new rows get keys of their own.
void expect_usable(const Server& server) {
    Client client(server.conninfo());
    client.ask("SET enable_seqscan = off");
    client.expect_rows(R"(SELECT count(*) FROM documents WHERE doc @> '{"k": 3}')", "199");
    client.expect_rows("INSERT INTO wide DEFAULT VALUES RETURNING id", "40001");
    client.ask("INSERT INTO keyless SELECT generate_series(1, 5000); CREATE TABLE later (a int)");
    client.expect_rows("SELECT count(*), (SELECT count(*) FROM later) FROM keyless", "10000|0");
}

struct Taken {
    std::string name;
    long long bytes, own_bytes;
};

Taken take(Client& client, const std::string& sql) {
    const Answer answer = client.connection().execute(sql);
    expect(answer.ok(), sql + ": " + answer.summary());
    const Answer::Row& row = answer.rows.at(0);
    return {*row[0], std::stoll(*row[3]), std::stoll(*row[4])};
}

void expect_restored(const std::string& binary, const std::string& restore,
                     const std::string& dump) {
    const auto target = start_server({.binary = binary});
    Client client(target->conninfo());
    client.ask(restore);
    client.expect_rows("SELECT count(*) FROM keyless", "5000");
    client.expect_error(restore, "55000");
    target->restart(true);
    expect(dump_of(*target) == dump, restore + " gives another dump");
    expect_usable(*target);
}

void round_trips(const std::string& binary, Server& source, const std::string& place) {
    Client client(source.conninfo());
    const std::string backup = fmt::format("BACKUP CLUSTER TO '{}'", place);
    const std::string restore = fmt::format("RESTORE CLUSTER FROM '{}'", place);
    client.expect_error(restore, "58P01");
    const std::string first_dump = dump_of(source);
    const auto copy = start_server({.binary = binary});
    output_of(fmt::format(TOOLS_OF_15 "pg_dumpall -d '{}' | grep -vx 'CREATE ROLE "
                                      "postgres;' | psql -Xq -v ON_ERROR_STOP=1 '{}'",
                          source.conninfo(), copy->conninfo()));
    expect(dump_of(*copy) == first_dump, "what pg_dumpall writes gives another cluster");
    const Taken first = take(client, backup);
    expect(take(client, backup).own_bytes == 0, "a backup of no change has rows");

    client.ask(
        R"(UPDATE wide SET note = 'new' || note WHERE id % 200 = 0; DELETE FROM wide WHERE id % 200 = 1;
                  DELETE FROM wide WHERE id = 40000; CREATE TABLE added AS SELECT 1 AS a)");
    const Taken changed = take(client, backup);
    expect(changed.own_bytes > 0 && changed.own_bytes < first.bytes / 20,
           fmt::format("1 % of the rows take {} of {} bytes", changed.own_bytes, first.bytes));
    expect_restored(binary, fmt::format("{} WITH (backup = '{}')", restore, first.name),
                    first_dump);
    expect_restored(binary, restore, dump_of(source));

    client.ask("DELETE FROM wide WHERE id > 100; DROP TABLE added");
    const Taken last = take(client, backup + " WITH (keep = 1)");
    expect(last.bytes < first.bytes / 2, "rows that are gone take room");
    expect(take(client, fmt::format("SHOW BACKUPS IN '{}'", place)).name == last.name,
           "not expired");
    client.expect_error(fmt::format("{} WITH (backup = '{}')", restore, first.name), "42704");
    expect_restored(binary, restore, dump_of(source));
}

std::vector<fs::path> files_in(const fs::path& folder) {
    std::vector<fs::path> files{fs::directory_iterator(folder), {}};
    std::ranges::sort(files);
    return files;
}

void flip_a_bit(const fs::path& path) {
    std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
    const auto middle = static_cast<std::streamoff>(fs::file_size(path) / 2);
    const int byte = file.seekg(middle).get();
    file.seekp(middle).put(static_cast<char>(byte ^ 1));
}

void damage(const std::string& binary, Server& source, const fs::path& folder) {
    Client client(source.conninfo());
    const std::string place = fmt::format("'file://{}'", folder.string());
    client.ask("BACKUP CLUSTER TO " + place);
    std::vector<fs::path> files = files_in(folder / "layers");
    files.push_back(files_in(folder / "backups").at(0));
    for (const fs::path& file : files) {
        flip_a_bit(file);
        client.expect_error("VERIFY BACKUP IN " + place, "XX001");
        flip_a_bit(file);
    }
    client.ask("VERIFY BACKUP IN " + place);

    files.pop_back();
    fs::remove(*std::ranges::max_element(files, {},
                                         [](const fs::path& file) { return fs::file_size(file); }));
    const auto target = start_server({.binary = binary});
    Client restorer(target->conninfo());
    restorer.expect_error("RESTORE CLUSTER FROM " + place, "58P01");
    restorer.expect_rows("SELECT count(*) FROM pg_tables WHERE schemaname = 'public'", "0");

    const Taken healed = take(client, "BACKUP CLUSTER TO " + place + " WITH (keep = 1)");
    client.ask("VERIFY BACKUP IN " + place);
    long long stored = 0;
    for (const fs::path& file : files_in(folder / "layers")) stored += fs::file_size(file);
    expect(stored == healed.bytes, "layers are left that no backup needs");

    flip_a_bit(files_in(folder / "layers").at(0));
    client.ask("BACKUP CLUSTER TO " + place + " WITH (compare)");
    client.ask("VERIFY BACKUP IN " + place);
}

/// Backups that build on what the store says was written, while it moves rows between its files and
/// collects deletions.
void follow_store(const std::string& binary, const std::string& folder) {
    const unsigned seed = choose_seed();
    fmt::print("seed {}\n", seed);
    std::mt19937 random(seed);
    const auto source = start_server({.binary = binary, .options = {"--no-history"}});
    Client client(source->conninfo());
    client.ask(
        "CREATE TABLE t (id int PRIMARY KEY, n int, note text); CREATE INDEX ON t (n);"
        "INSERT INTO t SELECT g, g, repeat(md5(g::text), 20) FROM generate_series(1, 20000) g");
    constexpr const char* kSteps[] = {
        "UPDATE t SET note = note || 'x' WHERE id % 500 = {}",
        "UPDATE t SET n = -n, id = id + 20000 WHERE id % 500 = {} AND id <= 20000",
        "DELETE FROM t WHERE id % 500 = {}",
        "INSERT INTO t VALUES (-{}, 0) ON CONFLICT DO NOTHING",
        "CHECKPOINT",
        "VACUUM t"};
    const std::string content =
        "SELECT count(*), sum(hashtext(t::text)), (SELECT sum(id) FROM t WHERE n < 99) FROM t";
    for (int round = 0; round < 4; ++round) {
        for (int backup = 0; backup < 4; ++backup) {
            for (int step = 0; step < 4; ++step)
                client.ask(fmt::format(fmt::runtime(kSteps[random() % std::size(kSteps)]),
                                       random() % 500));
            client.ask(fmt::format("BACKUP CLUSTER TO 'file://{}' WITH (keep = 2)", folder));
        }
        const auto target = start_server({.binary = binary});
        Client restorer(target->conninfo());
        restorer.ask(fmt::format("RESTORE CLUSTER FROM 'file://{}'", folder));
        restorer.expect_rows(content, client.ask(content));
    }
}

void encryption(const std::string& binary, Server& source, const std::string& folder) {
    Client client(source.conninfo());
    std::ofstream(folder + "/right") << "open sesame\n";
    std::ofstream(folder + "/wrong") << "open barley\n";
    const std::string place = fmt::format("'file://{}/sealed'", folder);
    const auto with = [&](const char* file) {
        return fmt::format("{} WITH (passphrase_file = '{}/{}')", place, folder, file);
    };
    client.ask("BACKUP CLUSTER TO " + with("right"));
    for (const fs::path& file : files_in(folder + "/sealed/layers")) {
        std::string begin(4, '\0');
        std::ifstream(file).read(begin.data(), 4);
        expect(begin != "\x28\xb5\x2f\xfd", "a layer is only compressed");
    }
    client.expect_error("BACKUP CLUSTER TO " + place, "28P01");
    client.expect_error("SHOW BACKUPS IN " + with("wrong"), "28P01");
    expect_restored(binary, "RESTORE CLUSTER FROM " + with("right"), dump_of(source));
    expect_part(output_of(fmt::format("PGCONNECT_TIMEOUT=60 {0} backup --verify file://{1}/sealed "
                                      "--passphrase-file {1}/right {2}",
                                      binary, folder, client_options(source.conninfo()))),
                "verified 20");
}

void signatures(Server& source, const std::string& folder) {
    output_of(fmt::format(
        "cd {} && for key in ours theirs; do openssl genpkey -algorithm ed25519 -out $key; done "
        "&& openssl pkey -in ours -pubout -out public",
        folder));
    Client client(source.conninfo());
    const auto at = [&](const char* place, const char* key = nullptr) {
        return fmt::format("'file://{}/{}' {}", folder, place,
                           key ? fmt::format("WITH (key_file = '{}/{}')", folder, key) : "");
    };
    const std::string backup = "BACKUP TABLE keyless TO ", verify = "VERIFY BACKUP IN ";
    client.ask(backup + at("signed", "ours"));
    for (const char* key : {"ours", "public", static_cast<const char*>(nullptr)})
        client.ask(verify + at("signed", key));
    for (const char* key : {"theirs", "public", static_cast<const char*>(nullptr)})
        client.expect_error(backup + at("signed", key), "28P01");
    client.expect_error(verify + at("signed", "theirs"), "28P01");
    client.ask(backup + at("unsigned"));
    client.expect_error(verify + at("unsigned", "public"), "28P01");
    // Whole in itself, but not ours.
    client.ask(backup + at("forged", "theirs"));
    output_of(fmt::format("cd {} && cp -r forged/backups forged/layers signed", folder));
    client.expect_error(verify + at("signed", "public"), "XX001");
}

std::string dump_in(const Server& server, const char* database, const char* options = "") {
    return output_of(fmt::format(TOOLS_OF_15
                                 "pg_dump -d '{} dbname={}' {} | grep -vE '^.(un)?restrict '",
                                 server.conninfo(), database, options));
}

void single_databases(const std::string& binary, Server& source, const std::string& folder) {
    Client client(source.conninfo());
    const std::string shop = fmt::format("'file://{}/shop'", folder),
                      all = fmt::format("'file://{}/all'", folder);
    const Taken one = take(client, "BACKUP DATABASE shop TO " + shop);
    expect(one.bytes < take(client, "BACKUP CLUSTER TO " + all).bytes, "it has other databases");
    expect(take(client, "BACKUP DATABASE shop TO " + shop).own_bytes == 0, "it is not incremental");
    client.expect_error("BACKUP CLUSTER TO " + shop, "55000");
    client.expect_error("BACKUP DATABASE shop TO " + all + " WITH (full)", "55000");
    for (const std::string& place : {shop, all}) {
        const auto target = start_server({.binary = binary});
        Client restorer(target->conninfo());
        restorer.expect_error("RESTORE CLUSTER FROM " + shop, "55000");
        restorer.expect_error("RESTORE DATABASE postgres FROM " + shop, "55000");
        restorer.expect_error("RESTORE DATABASE nosuch FROM " + place, "3D000");
        restorer.ask("RESTORE DATABASE shop FROM " + place);
        expect(dump_in(*target, "shop") == dump_in(source, "shop"), "another dump of shop");
        restorer.expect_rows(
            "SELECT to_regclass('wide'), to_regrole('ann'), count(*) FROM pg_largeobject_metadata",
            "NULL|ann|0");
    }
    const auto target = start_server({.binary = binary});
    Client restorer(target->conninfo());
    restorer.ask("RESTORE DATABASE postgres FROM " + all);
    restorer.expect_rows("SELECT count(*) FROM pg_database WHERE datname = 'shop'", "0");
    expect(dump_in(*target, "postgres") == dump_in(source, "postgres"), "another dump of postgres");
    expect_usable(*target);
}

/// Into a cluster whose OIDs and row ids mean other things.
void single_tables(const std::string& binary, Server& source, const std::string& folder) {
    const std::string place = fmt::format("'file://{}/tables'", folder);
    Client client(source.conninfo());
    client.ask(
        "CREATE TYPE mood AS ENUM ('sad'); CREATE TABLE moody (m mood); GRANT SELECT ON wide TO "
        "ann");
    client.ask(
        "CREATE FUNCTION twice(int) RETURNS int IMMUTABLE RETURN 2 * $1;"
        "CREATE TABLE doubled (a int CHECK (twice(a) < 10), b int GENERATED ALWAYS AS (twice(a)) "
        "STORED)");
    const char* references =
        "CREATE TEXT SEARCH CONFIGURATION words (COPY = english);"
        "CREATE OPERATOR <<< (leftarg = int, rightarg = int, function = int4lt);";
    client.ask(references);
    client.ask(
        "CREATE TABLE notes (a int CHECK (a <<< 10), t text, v tsvector GENERATED ALWAYS AS "
        "(to_tsvector('words', t)) STORED);"
        "CREATE FUNCTION is_sad(mood) RETURNS bool RETURN $1 = 'sad';"
        "ALTER TABLE moody ADD CHECK (NOT is_sad(m))");
    client.ask("BACKUP TABLE wide, keyless, documents, moody, doubled, notes TO " + place);
    client.ask("DROP TABLE doubled");
    client.ask("RESTORE TABLE doubled FROM " + place);
    client.expect_rows("INSERT INTO doubled VALUES (2) RETURNING b", "4");
    client.expect_error("INSERT INTO doubled VALUES (5)", "23514");
    client.expect_error("RESTORE TABLE wide FROM " + place, "42P07");
    client.ask("RESTORE TABLE wide AS copy, moody AS as_moody FROM " + place);
    client.expect_rows("SELECT count(*) FROM (TABLE wide EXCEPT ALL TABLE copy) d", "0");
    client.expect_error("INSERT INTO as_moody VALUES ('sad')", "23514");

    const auto target = start_server({.binary = binary});
    Client restorer(target->conninfo());
    restorer.ask(
        "CREATE TABLE own AS SELECT generate_series(1, 10); CREATE ROLE bob; CREATE ROLE ann;"
        "CREATE TYPE mood AS ENUM ('glad')");
    restorer.expect_error("RESTORE TABLE moody FROM " + place, "42804");
    restorer.expect_error("RESTORE TABLE nosuch FROM " + place, "42P01");
    restorer.ask("RESTORE TABLE wide, keyless, postgres.public.documents FROM " + place);
    const char* tables = "-t wide -t keyless -t documents";
    expect(dump_in(*target, "postgres", tables) == dump_in(source, "postgres", tables),
           "another dump of the tables");
    expect_usable(*target);
    // In another cluster, the objects that a table refers to have other OIDs.
    restorer.ask(references);
    restorer.ask("RESTORE TABLE notes FROM " + place);
    restorer.expect_rows("INSERT INTO notes VALUES (1, 'cats') RETURNING v", "'cat':1");
    restorer.expect_error("INSERT INTO notes VALUES (10)", "23514");
    client.ask(fmt::format("BACKUP TABLE moody TO 'file://{}/moody'", folder));
    restorer.expect_error(fmt::format("RESTORE TABLE wide AS w FROM 'file://{}/moody'", folder),
                          "42P01");
}

}  // namespace

void backup_files(const std::string& binary, const std::string& place) {
    const TemporaryDirectory scratch;
    const auto source = start_server({.binary = binary});
    fill(*source);
    round_trips(binary, *source,
                place.empty() ? "file://" + scratch.path() + "/new/folder" : place);
    damage(binary, *source, scratch.path() + "/damaged");
    follow_store(binary, scratch.path() + "/followed");
    encryption(binary, *source, scratch.path());
    signatures(*source, scratch.path());
    single_databases(binary, *source, scratch.path());
    single_tables(binary, *source, scratch.path());
}

}  // namespace aerolith::testing
