#pragma once

#include <array>
#include <atomic>
#include <cstdint>

#include "runtime/clock.h"

namespace aerolith {

/// The component on whose behalf a file system call is made.
enum class IoSource : std::uint8_t {
    kRows,  ///< RocksDB I/O for statements and for applying commits
    kMaintenance,  ///< RocksDB flushes and compactions
    kLog,
    kTemporary,  ///< sorts and hash tables that spill to disk
};
enum class IoOperation : std::uint8_t { kRead, kWrite, kSync };

struct IoCount {
    std::atomic<std::uint64_t> calls{0}, bytes{0}, nanos{0};

    void add(std::uint64_t moved, std::int64_t took) {
        calls.fetch_add(1, std::memory_order_relaxed);
        bytes.fetch_add(moved, std::memory_order_relaxed);
        nanos.fetch_add(static_cast<std::uint64_t>(took), std::memory_order_relaxed);
    }
};

struct IoCounts {
    IoCount& of(IoSource source, IoOperation operation) {
        return all[static_cast<std::size_t>(source)][static_cast<std::size_t>(operation)];
    }
    std::array<std::array<IoCount, 3>, 4> all;
};

/// Returns the process-wide counters since startup.
IoCount& io_count(IoSource source, IoOperation operation);
/// Records one system call in the process-wide counters and in any StatementIo of the calling thread's statement.
void count_io(IoSource source, IoOperation operation, std::uint64_t bytes, std::int64_t nanos);

/// Counts, for its lifetime, the I/O that all threads perform for the statement that constructed it.
class StatementIo {
  public:
    StatementIo();
    ~StatementIo();
    StatementIo(const StatementIo&) = delete;
    StatementIo& operator=(const StatementIo&) = delete;

    IoCounts counts;
};

/// Runs `call`, records it and its duration with count_io(), and returns its result.
auto counted_io(IoSource source, IoOperation operation, std::uint64_t bytes, const auto& call) {
    const std::int64_t begin = system_clock().monotonic_nanos();
    auto result = call();
    count_io(source, operation, bytes, system_clock().monotonic_nanos() - begin);
    return result;
}

}  // namespace aerolith
