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

/// Of this process, since it began.
inline IoCount& io_count(IoSource source, IoOperation operation) {
    static std::array<std::array<IoCount, 3>, 4> counts;
    return counts[static_cast<std::size_t>(source)][static_cast<std::size_t>(operation)];
}

/// Gives what `call` gives.
auto counted_io(IoSource source, IoOperation operation, std::uint64_t bytes, const auto& call) {
    const std::int64_t begin = system_clock().monotonic_nanos();
    auto result = call();
    io_count(source, operation).add(bytes, system_clock().monotonic_nanos() - begin);
    return result;
}

}  // namespace aerolith
