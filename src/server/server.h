#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/result.h"

namespace aerolith {

inline constexpr int kDefaultHttpPort = 9433;

struct ServerOptions {
    std::string data_directory;
    std::string listen = "127.0.0.1";
    int port = 5433;
    std::string socket_directory;  // empty: the data directory, or /tmp when its path is too long
                                   // for a socket
    std::string http_listen = "127.0.0.1";
    std::optional<int> http_port;       // 0: none; nothing: kDefaultHttpPort, if it is free
    bool no_console = false;            // only /metrics, /health and /ready
    std::vector<std::string> settings;  // "name=value"
    std::string certificate_file;
    std::string key_file;
    std::string client_authority_file;
    std::string log_level = "info";
    std::uint64_t work_mem_bytes = 0;               // 0: the default of the setting
    std::uint64_t write_memory_bytes = 0;           // 0: derived from the memory limit
    std::uint64_t cache_bytes = 0;                  // 0: a quarter of the machine's memory
    std::uint64_t memory_bytes = 0;                 // 0: four fifths of the machine's memory
    std::optional<std::uint64_t> segment_bytes;     // nothing: a quarter of that
    std::optional<std::size_t> segment_disk_bytes;  // see NodeStorageOptions
    std::uint64_t shard_bytes = 512u
                                << 20;  // from which on a shard of a cluster is split; 0: never
    std::uint64_t shard_writes = 0;     // per second, from which on a shard is split; 0: never
    std::optional<std::size_t> commit_record_bytes;  // see PartSizes::record; for tests
    int digest_seconds = 300;  // between digests of all rows; 0: when somebody asks for them
    int scrub_seconds = 7 * 24 * 3600;  // between scrubs of a node's files and rows; 0: the same
    int max_connections = 1000;
    bool tiny_storage = false;   // memtables and log segments of some kB, for tests of recovery
    bool tiny_segments = false;  // see NodeStorageOptions
    bool no_history = false;     // old versions go as soon as nobody reads them, for tests
    int io_threads = 0;          // 0: one per core
};

/// In the line of the log that says where clients may connect.
inline constexpr const char* kReadyMark = "; ready: psql ";

/// Runs the server until SIGTERM or SIGINT; returns when it has stopped cleanly.
Status run_server(ServerOptions options);

}  // namespace aerolith
