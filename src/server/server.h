#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/result.h"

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
    std::optional<int> http_port;  // 0: disabled; nullopt: kDefaultHttpPort, if it is free
    bool no_console = false;  // serve only /metrics, /health and /ready
    std::vector<std::string> settings;  // "name=value"
    std::string certificate_file;
    std::string key_file;
    std::string client_authority_file;
    std::string log_level = "info";
    std::uint64_t work_mem_bytes = 0;               // 0: the default of the setting
    std::uint64_t write_memory_bytes = 0;           // 0: derived from the memory limit
    std::uint64_t cache_bytes = 0;  // 0: a quarter of the memory limit
    std::uint64_t memory_bytes = 0;                 // 0: four fifths of the machine's memory
    std::optional<std::uint64_t> segment_bytes;  // nullopt: a quarter of the memory limit
    std::optional<std::size_t> segment_disk_bytes;  // see NodeStorageOptions
    /// The size at which a shard is split. 0 disables splitting by size.
    std::uint64_t shard_bytes = 512u
                                << 20;
    std::uint64_t shard_writes = 0;  // writes per second at which a shard is split; 0: never
    std::optional<std::size_t> commit_record_bytes;  // see PartSizes::record; for tests
    int digest_seconds = 300;  // interval between digests of all rows; 0: only on request
    int scrub_seconds = 7 * 24 * 3600;  // interval between scrubs; 0: only on request
    int max_connections = 1000;
    bool tiny_storage = false;  // memtables and log segments of a few kB, for recovery tests
    bool tiny_segments = false;  // see NodeStorageOptions
    bool no_history = false;  // garbage-collect old row versions immediately, for tests
    int io_threads = 0;          // 0: one per core
};

/// A substring of the log line that announces that the server is ready. `aerolith demo` waits for it.
inline constexpr const char* kReadyMark = "; ready: psql ";

/// Runs the server until it receives SIGTERM or SIGINT, and returns after a clean shutdown.
Status run_server(ServerOptions options);

}  // namespace aerolith
