#pragma once

#include <sys/types.h>

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "common/result.h"

// Lets the command-line tools find the servers that the same system user runs on this machine.
namespace aerolith {

inline constexpr int kDefaultPort = 5433;

/// The content of the file server.info in a data directory. The process locks that file until it exits.
struct LocalServer {
    std::string directory;
    int port = 0;
    std::string socket_directory;
    std::string console_url, api_url;  ///< empty if not served
    bool is_demo = false;  ///< the process is `aerolith demo`; the rest describes its first node
    pid_t process = 0;     ///< 0 if the process is in another PID namespace
};

/// Returns AEROLITH_DATA_DIR, or else ~/.aerolith.
std::string default_data_directory();
/// Returns the value of an environment variable, or `fallback` if it is unset or empty.
std::string environment_value(const char* name, const std::string& fallback = "");

/// Writes and locks server.info for this process. REQUIRES: no other process uses `server.directory`.
Status publish_local_server(const LocalServer& server);
/// Lets find_server_on_port() find the directory, through a link in the temporary directory. Ignores failures.
void register_server_port(const std::string& directory, int port);

/// Returns the running server of a data directory, or nullopt if there is none that belongs to this system user.
std::optional<LocalServer> find_server_in(const std::string& directory);
/// Returns this system user's running server with that client port, or nullopt.
std::optional<LocalServer> find_server_on_port(int port);
/// Returns the server in `directory` or, if that is empty, the one on `port`. The defaults of both are
/// AEROLITH_DATA_DIR, then PGPORT, then kDefaultPort. Fails with 55000 and a hint that lists the running servers.
Result<LocalServer> choose_local_server(std::string directory, int port);
/// Sends SIGTERM and waits until the process has exited. Fails with 57014 after `timeout`.
Status stop_local_server(const LocalServer& server, std::chrono::seconds timeout);

/// Returns `word`, quoted for a shell if necessary.
std::string shell_word(const std::string& word);
/// Returns the psql command that connects through a Unix socket or to a host.
std::string psql_command(const std::string& host, int port, const std::string& user = "postgres");
/// Returns the command line of this program's `subcommand`, with the option that selects `server` if it needs one.
std::string tool_command(std::string_view subcommand, const LocalServer& server);
/// Returns the URL under which this machine reaches a listener. `address` may be a wildcard.
std::string local_url(const std::string& address, int port, bool has_tls);

}  // namespace aerolith
