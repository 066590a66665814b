#include "common/process_memory.h"

#include <fcntl.h>
#include <unistd.h>

#include <atomic>
#include <cstdio>

#include "common/share_budget.h"

// Provided by jemalloc. Null in sanitizer builds and in some tests.
extern "C" int mallctl(const char*, void*, std::size_t*, void*, std::size_t) __attribute__((weak));

namespace aerolith::process_memory {
namespace {

std::atomic<std::int64_t> limit{INT64_MAX};
std::atomic<bool> was_short{false};

void purge_allocator() {
    constexpr const char* kAllArenas = "arena.4096.purge";  // MALLCTL_ARENAS_ALL
    if (mallctl) mallctl(kAllArenas, nullptr, nullptr, nullptr, 0);
}

}  // namespace

void set_limit(std::int64_t bytes) {
    limit.store(bytes, std::memory_order_relaxed);
}

std::int64_t resident_bytes() {
    static const int file = open("/proc/self/statm", O_RDONLY | O_CLOEXEC);
    static const std::int64_t page = sysconf(_SC_PAGESIZE);
    char text[128] = {};
    long all = 0, resident = 0;
    if (pread(file, text, sizeof text - 1, 0) <= 0 ||
        // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): written by the kernel
        std::sscanf(text, "%ld %ld", &all, &resident) != 2)
        return 0;
    return resident * page;
}

std::int64_t limit_bytes() {
    return limit.load(std::memory_order_relaxed);
}

std::int64_t room() {
    return limit.load(std::memory_order_relaxed) - resident_bytes();
}

bool has_room_for(std::int64_t bytes) {
    if (limit.load(std::memory_order_relaxed) == INT64_MAX || room() >= bytes) return true;
    purge_allocator();
    return room() >= bytes;
}

bool is_short() {
    return was_short.load(std::memory_order_relaxed) || share_budget::is_half_used();
}

void update_memory_pressure() {
    was_short.store(!has_room_for(limit_bytes() / 5), std::memory_order_relaxed);
}

bool is_exhausted() {
    return !has_room_for(share_budget::least_room());
}

}  // namespace aerolith::process_memory
