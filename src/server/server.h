#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "api/api_options.h"
#include "common/result.h"
#include "server/cluster/node_enrolment.h"

namespace aerolith {

inline constexpr int kDefaultHttpPort = 9433;

/// The options of `aerolith start`.
struct ServerOptions {
    std::string data_directory;
    std::string listen = "127.0.0.1";
    int port = 5433;
    /// The directory of the Unix socket. If empty, the data directory is used, or /tmp if that path is too long for a
    /// socket.
    std::string socket_directory;
    std::string http_listen = "127.0.0.1";
    std::optional<int> http_port;       // 0: disabled; nullopt: kDefaultHttpPort, if it is free
    bool no_console = false;            // serve only /metrics, /health and /ready
    std::vector<std::string> settings;  // "name=value"
    std::string certificate_file;
    std::string key_file;
    std::string client_authority_file;
    std::string log_level = "info";
    std::uint64_t work_mem_bytes = 0;  // default of work_mem; 0: the built-in default
    // Memory for the uncommitted writes of one transaction. 0 derives it from the memory limit.
    std::uint64_t write_memory_bytes = 0;
    std::uint64_t cache_bytes = 0;  // block cache; 0: a quarter of the memory limit
    // The memory limit of the server. 0 means four fifths of the machine's memory.
    std::uint64_t memory_bytes = 0;
    // Memory for the columnar segments that speed up table scans. nullopt means a quarter of the memory limit.
    std::optional<std::uint64_t> segment_bytes;
    // Disk space for columnar segments that do not fit in memory. For the default, see NodeStorageOptions.
    std::optional<std::size_t> segment_disk_bytes;
    /// The size at which a shard is split. 0 disables splitting by size.
    std::uint64_t shard_bytes = 512u << 20;
    std::optional<std::uint64_t>
        shard_writes;  // writes per second at which a shard is split; 0: never
    // Interval between consistency checks, in which the nodes compare digests of all rows. 0 means only on request.
    int digest_seconds = 300;
    // Interval between scrubs, which check the stored data for corruption. 0 means only on request.
    int scrub_seconds = 7 * 24 * 3600;
    int max_connections = 1000;
    bool tiny_storage = false;   // memtables and log segments of a few kB, for recovery tests
    bool tiny_segments = false;  // columnar segments of 100 rows, for tests
    /// For tests: by default, commit no monitoring history, and do not wait for clients at shutdown.
    bool quiet_defaults = false;
    bool no_history = false;  // garbage-collect old row versions immediately, for tests
    int io_threads = 0;       // 0: one per core
    /// The source of the master key for encryption at rest. If empty, the source recorded in the data directory is used.
    std::string master_key;
    /// The file with the superuser's first password. If empty, see read_given_password().
    std::string password_file;
    bool no_password = false;  // generate no password if none is given
    api::ApiOptions api;
    JoinOptions join;
};

/// A substring of the log line that announces that the server is ready. `aerolith demo` waits for it.
inline constexpr const char* kReadyMark = "; ready: psql ";

/// Runs the server until it receives SIGTERM or SIGINT, and returns after a clean shutdown.
Status run_server(ServerOptions options);

}  // namespace aerolith
