#pragma once

#include <array>
#include <atomic>
#include <cstdint>

#include "runtime/clock.h"

namespace aerolith {

/// Who asks the kernel, and of which files.
enum class IoSource : std::uint8_t {
    kRows,    ///< statements and the applying of commits, of RocksDB's
    kUpkeep,  ///< its flushes and compactions
    kLog,
    kTemporary,  ///< sorts and hashes that do not fit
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

/// Of this process, since it began.
IoCount& io_count(IoSource source, IoOperation operation);
/// A call that the calling thread has made: for the process, and for the statement that it works for.
void count_io(IoSource source, IoOperation operation, std::uint64_t bytes, std::int64_t nanos);

/// Counts the calls of the statement that the calling thread works for, on all threads, while it lives.
class StatementIo {
  public:
    StatementIo();
    ~StatementIo();
    StatementIo(const StatementIo&) = delete;
    StatementIo& operator=(const StatementIo&) = delete;

    IoCounts counts;
};

/// Gives what `call` gives.
auto counted_io(IoSource source, IoOperation operation, std::uint64_t bytes, const auto& call) {
    const std::int64_t begin = system_clock().monotonic_nanos();
    auto result = call();
    count_io(source, operation, bytes, system_clock().monotonic_nanos() - begin);
    return result;
}

}  // namespace aerolith
