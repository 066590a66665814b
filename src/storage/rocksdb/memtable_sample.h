#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace aerolith {

/// Estimates how unflushed data is distributed over the key space by sampling one key per 64 kB written. RocksDB's own
/// memtable estimate can be off by a large factor.
class MemtableSample {
  public:
    static constexpr std::uint64_t kBytesPerKey = 64 << 10;

    /// Accounts for an entry of `bytes` that is about to be written, and returns whether its key should be sampled.
    /// Must not be called concurrently.
    bool chooses(std::size_t bytes) {
        std::uint64_t before = written_.load(std::memory_order_relaxed);
        written_.store(before + bytes, std::memory_order_relaxed);
        return before / kBytesPerKey != (before + bytes) / kBytesPerKey;
    }
    /// Adds sampled keys, which were written with sequence numbers up to `sequence`.
    void add(std::vector<std::string> keys, std::uint64_t sequence) {
        if (keys.empty()) return;
        std::lock_guard lock(mutex_);
        for (std::string& key : keys) {
            auto at = std::ranges::upper_bound(entries_, key, {}, &Entry::key);
            entries_.insert(at, {std::move(key), sequence});
        }
    }

    /// Removes the samples with sequence numbers up to `flushed`, whose data is now in table files.
    void drop(std::uint64_t flushed) {
        std::lock_guard lock(mutex_);
        std::erase_if(entries_, [&](const Entry& entry) { return entry.sequence <= flushed; });
    }

    /// Returns the estimated unflushed bytes in [lower, upper).
    std::uint64_t bytes(std::string_view lower, std::string_view upper) {
        std::lock_guard lock(mutex_);
        auto from = std::ranges::lower_bound(entries_, lower, {}, &Entry::key);
        auto to = std::ranges::lower_bound(entries_, upper, {}, &Entry::key);
        return from < to ? static_cast<std::uint64_t>(to - from) * kBytesPerKey : 0;
    }

  private:
    struct Entry {
        std::string key;
        std::uint64_t sequence;
    };
    std::atomic<std::uint64_t> written_{0};
    std::mutex mutex_;
    std::vector<Entry> entries_;  // sorted by key
};

}  // namespace aerolith
