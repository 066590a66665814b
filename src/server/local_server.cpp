#include "server/local_server.h"

#include <fcntl.h>
#include <fmt/ranges.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <charconv>
#include <filesystem>
#include <map>
#include <sstream>
#include <thread>

namespace aerolith {

namespace {

constexpr const char* kServerInfoFile = "/server.info";
constexpr const char* kPackagedDataDirectory = "/var/lib/aerolith/data";

/// Returns 0 unless `text` is a number.
int whole_number(std::string_view text) {
    int number = 0;
    const char* end = text.data() + text.size();
    return std::from_chars(text.data(), end, number).ptr == end ? number : 0;
}

/// A process ID in a directory that containers share means nothing outside its namespace.
std::string pid_namespace() {
    std::error_code unknown;
    return std::filesystem::read_symlink("/proc/self/ns/pid", unknown);
}

std::string port_links_directory() {
    return fmt::format("{}/aerolith-ports-{}", environment_value("TMPDIR", "/tmp"), geteuid());
}

/// Another user could have created the directory, to redirect this user's tools.
bool is_private_directory(const std::string& path) {
    struct stat status {};
    return lstat(path.c_str(), &status) == 0 && S_ISDIR(status.st_mode) &&
           status.st_uid == geteuid() && (status.st_mode & 0077) == 0;
}

/// Returns the content of a file of this user, or an empty string unless a process has locked it.
std::string read_locked_file(const std::string& path) {
    const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOFOLLOW);
    if (file < 0) return {};
    std::string text(16 * 1024, '\0');
    struct stat status {};
    const bool is_live = fstat(file, &status) == 0 && status.st_uid == geteuid() &&
                         flock(file, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK;
    const ssize_t size = is_live ? read(file, text.data(), text.size()) : 0;
    close(file);
    text.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
    return text;
}

std::map<int, LocalServer> running_servers() {
    // The fixed directories cover a temporary directory that is read-only, private or cleaned up.
    std::vector<std::string> directories{default_data_directory(), kPackagedDataDirectory};
    std::error_code ignored;
    if (const std::string links = port_links_directory(); is_private_directory(links))
        for (const auto& link : std::filesystem::directory_iterator(links, ignored))
            directories.push_back(std::filesystem::read_symlink(link, ignored));
    std::map<int, LocalServer> servers;
    for (const std::string& directory : directories)
        if (std::optional<LocalServer> server = find_server_in(directory))
            servers[server->port] = *server;
    return servers;
}

Error no_local_server(const std::string& place) {
    Error failure = error(SqlState::kObjectNotInPrerequisiteState,
                          "no server of this system user is running {}", place);
    std::vector<std::string> others;
    for (const auto& [port, server] : running_servers())
        others.push_back(fmt::format("-p {} ({})", port, server.directory));
    if (others.empty())
        return std::move(failure).hint(
            "Start one with `aerolith start`, or run this command as the user who owns the data "
            "directory.");
    return std::move(failure).hint(fmt::format("Choose one with {}.", fmt::join(others, ", ")));
}

}  // namespace

std::string environment_value(const char* name, const std::string& fallback) {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): the server never modifies its environment
    const char* value = std::getenv(name);
    return value && *value ? value : fallback;
}

std::string default_data_directory() {
    return environment_value("AEROLITH_DATA_DIR", environment_value("HOME", ".") + "/.aerolith");
}

Status publish_local_server(const LocalServer& server) {
    const std::string path = server.directory + kServerInfoFile, unfinished = path + ".new";
    const std::string text = fmt::format(
        "kind {}\npid {}\npid_namespace {}\nport {}\nsocket_directory {}\nconsole {}\napi {}\n",
        server.is_demo ? "demo" : "server", getpid(), pid_namespace(), server.port,
        server.socket_directory, server.console_url, server.api_url);
    // The file is never closed. It is locked under another name, because the tools test the lock by taking it.
    const int file = open(unfinished.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (file >= 0 && flock(file, LOCK_EX | LOCK_NB) == 0 &&
        write(file, text.data(), text.size()) == std::ssize(text) &&
        rename(unfinished.c_str(), path.c_str()) == 0)
        return {};
    return error(SqlState::kIoError, "could not write file \"{}\": {}", path,
                 std::generic_category().message(errno));
}

void register_server_port(const std::string& directory, int port) {
    const std::string links = port_links_directory(), link = fmt::format("{}/{}", links, port);
    mkdir(links.c_str(), 0700);
    if (!is_private_directory(links)) return;
    std::error_code ignored;
    std::filesystem::remove(link, ignored);
    std::filesystem::create_directory_symlink(directory, link, ignored);
}

std::optional<LocalServer> find_server_in(const std::string& directory) {
    std::istringstream lines(read_locked_file(directory + kServerInfoFile));
    std::map<std::string, std::string> fields;
    for (std::string name; std::getline(lines, name, ' ');) std::getline(lines, fields[name]);
    if (fields.empty()) return std::nullopt;
    std::error_code ignored;
    return LocalServer{
        .directory = std::filesystem::canonical(directory, ignored),
        .port = whole_number(fields["port"]),
        .socket_directory = fields["socket_directory"],
        .console_url = fields["console"],
        .api_url = fields["api"],
        .is_demo = fields["kind"] == "demo",
        .process = fields["pid_namespace"] == pid_namespace() ? whole_number(fields["pid"]) : 0};
}

std::optional<LocalServer> find_server_on_port(int port) {
    const std::map<int, LocalServer> servers = running_servers();
    const auto found = servers.find(port);
    return found == servers.end() ? std::nullopt : std::optional(found->second);
}

Result<LocalServer> choose_local_server(std::string directory, int port) {
    if (directory.empty() && port == 0) directory = environment_value("AEROLITH_DATA_DIR");
    if (!directory.empty()) {
        if (std::optional<LocalServer> server = find_server_in(directory)) return *server;
        return no_local_server(fmt::format("in \"{}\"", directory));
    }
    const std::string wanted = port != 0
                                   ? std::to_string(port)
                                   : environment_value("PGPORT", std::to_string(kDefaultPort));
    if (std::optional<LocalServer> server = find_server_on_port(whole_number(wanted)))
        return *server;
    return no_local_server("on port " + wanted);
}

Status stop_local_server(const LocalServer& server, std::chrono::seconds timeout) {
    if (server.process <= 0)
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot stop the server in \"{}\": it runs in another PID namespace",
                     server.directory)
            .hint("Stop its container, or run this command inside it.");
    if (kill(server.process, SIGTERM) != 0 && errno != ESRCH)
        return error(SqlState::kSystemError, "could not signal process {}: {}", server.process,
                     std::generic_category().message(errno));
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    for (;;) {
        const std::optional<LocalServer> now = find_server_in(server.directory);
        if (!now || now->process != server.process) return {};
        if (std::chrono::steady_clock::now() > deadline)
            return error(SqlState::kQueryCanceled, "the server has not stopped after {} seconds",
                         timeout.count())
                .hint("Repeat the command to end it immediately. No acknowledged commit is lost.");
        std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
}

std::string shell_word(const std::string& word) {
    const auto is_plain = [](unsigned char c) {
        return std::isalnum(c) || std::string_view("_-./:=,+@%").find(c) != std::string_view::npos;
    };
    if (!word.empty() && std::ranges::all_of(word, is_plain)) return word;
    std::string text = "'";
    for (const char c : word) text += c == '\'' ? std::string("'\\''") : std::string(1, c);
    return text + "'";
}

std::string psql_command(const std::string& host, int port, const std::string& user) {
    return fmt::format("psql -h {} -p {} -U {} postgres", shell_word(host), port, shell_word(user));
}

std::string tool_command(std::string_view subcommand, const LocalServer& server) {
    const std::string command =
        fmt::format("{} {}", shell_word(program_invocation_name), subcommand);
    // The default port leads to a demo only while its first node runs.
    const bool is_default =
        server.port == kDefaultPort && !(server.is_demo && subcommand == "stop") &&
        std::ranges::all_of(std::array{"AEROLITH_DATA_DIR", "PGHOST", "PGPORT"},
                            [](const char* name) { return environment_value(name).empty(); });
    if (is_default) return command;
    return command + " -D " + shell_word(server.directory);
}

std::string local_url(const std::string& address, int port, bool has_tls) {
    std::string host = address == "*" || address == "0.0.0.0" ? "127.0.0.1"
                       : address == "::"                      ? "::1"
                                                              : address;
    if (host.find(':') != host.npos) host = "[" + host + "]";
    return fmt::format("{}://{}:{}/", has_tls ? "https" : "http", host, port);
}

}  // namespace aerolith
