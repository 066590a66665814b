#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>

#include "common/result.h"

namespace aerolith {

class Disk;

/// The size of a file system and its free space, in bytes.
struct DiskSpace {
    std::uint64_t capacity = 0;
    std::uint64_t available = 0;
};

/// Returns the space of the file system that holds `path`, or `nullopt` if it cannot be measured.
std::optional<DiskSpace> measure_disk_space(const std::string& path);

/// Rejects writes before the disk of the data directory runs out of space, and keeps a ballast
/// file, `reserve`, whose space lets DROP, TRUNCATE, VACUUM and a restart succeed. Thread-safe.
///
/// The disk is *full* once the free space, minus the bytes missing from the ballast file, is below the *headroom* that
/// flushes and compactions need. It stays full until that amount is one and a half times the headroom, so that the
/// state does not flap. On a full disk, the store starts no compactions after one has run out of space or the ballast
/// file was released, because they would take the space that a flush needs.
class DiskSpaceGuard {
  public:
    /// Returns the current space. While it returns `nullopt`, no write is rejected.
    using Probe = std::function<std::optional<DiskSpace>()>;
    using Report = std::function<void(Severity, const std::string&)>;

    /// The least number of calls of refresh() for which a failed compaction pauses the others.
    static constexpr int kRefreshesUntilRetry = 60;

    /// Deletes the ballast file if the store may need its space to open. `report` logs changes of
    /// the state and may be empty. REQUIRES: this process has locked `directory`.
    DiskSpaceGuard(Disk& disk, const std::string& directory, Probe probe, Report report);

    /// The methods of OrderedStore that the guard calls.
    struct Store {
        std::function<Status()> health = [] { return Status(); };
        std::function<bool()> take_compaction_failure = [] { return false; };
        std::function<void(bool)> allow_compactions = [](bool) {};
    };
    /// Also treats the disk as full while Store::health returns 53100, which covers quotas and writes
    /// larger than the headroom. REQUIRES: no other thread uses the guard yet.
    void watch_store(Store store) { store_ = std::move(store); }

    /// Returns 53100 if the disk is full, or if `bytes` more would leave less than half of the
    /// headroom. Reserves nothing. Measures the disk about once per megabyte that it admits.
    Status check_room(std::uint64_t bytes);
    /// Measures the disk and returns whether it is full.
    bool is_full();
    /// Returns whether the storage engine has yet to recover from a write that failed for lack of space.
    bool store_lacks_space() const;

    /// If the disk is full, shrinks the ballast file to the part that is kept for a restart.
    void release_reserve();
    /// Measures the disk, and recreates the ballast file if there is space. Call it periodically.
    void refresh();
    /// Returns the current size of the ballast file.
    std::uint64_t reserved_bytes() const { return reserved_.load(); }

  private:
    // REQUIRES: mutex_ is held.
    void measure();
    std::int64_t spare_bytes() const;
    void resize_reserve(std::uint64_t bytes);
    void pause_compactions(bool pauses);

    Disk& disk_;
    const std::string path_;
    const Probe probe_;
    const Report report_;
    Store store_;
    /// Bytes that check_room() may admit before it measures again.
    std::atomic<std::int64_t> credit_{0};
    std::atomic<std::uint64_t> reserved_{0};

    std::mutex mutex_;
    std::optional<DiskSpace> space_;       // under mutex_
    bool is_low_ = false;                  // under mutex_
    bool compaction_failed_ = false;       // since the disk last had enough space; under mutex_
    int refreshes_until_retry_ = 0;        // of a failed compaction; under mutex_
    bool are_compactions_paused_ = false;  // under mutex_
};

}  // namespace aerolith
