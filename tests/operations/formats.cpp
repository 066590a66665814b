// Data of an unsupported format version is rejected, and no file is created or modified.
#include <signal.h>

#include <filesystem>
#include <fstream>

#include "operations.h"

namespace aerolith::testing {
namespace {

/// Returns the name, modification time and checksum of everything below `path`.
std::string fingerprint(const std::string& path) {
    return output_of(
        fmt::format("find {} -printf '%p %T@\\n' -type f -exec cksum {{}} + | sort", path));
}

void expect_format_error(const std::string& text, const std::string& age) {
    expect_part(text, age + " version of AerolithDB");
    expect_part(text, "pg_dumpall");
}

/// Tries every command that writes to a data directory. `data` is "node1" in its parent.
void expect_directory_rejected(const std::string& binary, const std::string& data,
                               const std::string& age) {
    const std::string parent = std::filesystem::path(data).parent_path();
    std::vector<std::string> commands{
        fmt::format("start --data-dir {} --port {} --http-port 0", data, free_port()),
        fmt::format("demo --nodes 1 --data-dir {} --port {}", parent, free_port()),
        fmt::format("cluster init --data-dir {} --cluster c --listen 127.0.0.1:{}", data,
                    free_port())};
    if (std::filesystem::exists(data + "/cluster"))
        commands.push_back(
            fmt::format("cluster recover --data-dir {0} --into {0}.recovered", data));
    std::filesystem::remove(data + "/lock");
    const std::string before = fingerprint(parent);
    for (const std::string& command : commands) {
        expect_format_error(output_of(fmt::format("! timeout 120 {} {} 2>&1", binary, command)),
                            age);
        expect(fingerprint(parent) == before, command + " modified files");
    }
}

void check_directories(const std::string& binary) {
    for (const bool is_standalone : {false, true}) {
        Cluster node(binary, 1);
        node.signal(1, SIGKILL);
        if (is_standalone) std::filesystem::remove_all(node.data(1));
        node.start(1, {"--simulate-next-release"});
        node.wait_until_it_answers(1);
        if (!is_standalone) scalar(node, 1, "ALTER CLUSTER SET version TO latest");
        node.signal(1, SIGKILL);
        expect_directory_rejected(binary, node.data(1), "a newer");
        std::ofstream(node.data(1) + "/AEROLITH") << "AerolithDB data directory, format 2\n";
        expect_directory_rejected(binary, node.data(1), "an older");
    }
}

void expect_backup_rejected(const std::string& binary, const std::string& path,
                            const std::string& age) {
    const std::string before = fingerprint(path);
    const auto server =
        start_server({.binary = binary, .options = {"-c", "aerolith.backup_to=file://" + path}});
    wait_until([&] { return server->log_tail().find(age + " version") != std::string::npos; },
               [&] { return "the archiver reports no format error:\n" + server->log_tail(); });
    Client client(server->conninfo());
    for (const char* verb : {"RESTORE CLUSTER FROM", "BACKUP CLUSTER TO"}) {
        const Answer answer =
            client.connection().execute(fmt::format("{} 'file://{}'", verb, path));
        expect(answer.sqlstate == "55000", fmt::format("{}: {}", verb, answer.summary()));
        expect_format_error(answer.message + answer.hint, age);
    }
    client.expect_error("TABLE archived", "42P01");
    expect(fingerprint(path) == before, "a rejected backup repository was modified");
}

void check_repositories(const std::string& binary) {
    const TemporaryDirectory directory;
    const std::string place = "file://" + directory.path();
    {
        const auto server = start_server(
            {.binary = binary,
             .options = {"--simulate-next-release", "-c", "aerolith.backup_to=" + place, "-c",
                         "aerolith.archive_interval=100ms"}});
        Client client(server->conninfo());
        const std::string show = fmt::format("SHOW BACKUPS IN '{}'", place);
        wait_until([&] { return !client.connection().execute(show).rows.empty(); },
                   [] { return std::string("the first backup was not taken"); });
        const std::string before_commit = client.ask("SELECT date_trunc('milliseconds', now())");
        client.ask("CREATE TABLE archived AS SELECT 1");
        await_archived(client, place, before_commit);
    }
    expect_backup_rejected(binary, directory.path(), "a newer");
    std::ofstream(directory.path() + "/repository") << "AerolithDB backups 1\n"
                                                    << std::string(32, '\0');
    expect_backup_rejected(binary, directory.path(), "an older");
}

}  // namespace

void formats(const std::string& binary, const std::string&) {
    check_directories(binary);
    check_repositories(binary);
}

}  // namespace aerolith::testing
