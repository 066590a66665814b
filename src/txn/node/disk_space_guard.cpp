#include "txn/node/disk_space_guard.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "common/mutex_held.h"
#include "runtime/disk.h"

namespace aerolith {
namespace {

/// After a failed write RocksDB resumes only when one memtable (32 MB) fits. The log may need a
/// new segment (16 MB) too.
constexpr std::uint64_t kMaxBallastBytes = 64u << 20;
/// The part of the ballast file that only a restart releases.
constexpr std::uint64_t kRestartBallastBytes = 8u << 20;
/// A compaction out of level 0 writes about 100 MB before it deletes its input files.
constexpr std::uint64_t kMaxHeadroomBytes = 256u << 20;
constexpr std::int64_t kBytesPerMeasurement = 1 << 20;

constexpr const char* kDiskFullHint =
    "As a superuser, DROP or TRUNCATE tables and then run VACUUM, or enlarge the file system.";

std::uint64_t ballast_bytes(const DiskSpace& space) {
    return std::min(kMaxBallastBytes, space.capacity / 4);
}

std::int64_t headroom_bytes(const DiskSpace& space) {
    return static_cast<std::int64_t>(std::min(kMaxHeadroomBytes, space.capacity / 4));
}

Error disk_full_error() {
    return Error(SqlState::kDiskFull, "cannot write because the disk of the data directory is full")
        .hint(kDiskFullHint);
}

}  // namespace

std::optional<DiskSpace> measure_disk_space(const std::string& path) {
    std::error_code failure;
    const std::filesystem::space_info space = std::filesystem::space(path, failure);
    if (failure || space.capacity == 0) return std::nullopt;
    return DiskSpace{space.capacity, space.available};
}

DiskSpaceGuard::DiskSpaceGuard(Disk& disk, const std::string& directory, Probe probe, Report report)
    : disk_(disk),
      path_(directory + "/reserve"),
      probe_(std::move(probe)),
      report_(std::move(report)) {
    const std::optional<DiskSpace> space = probe_();
    if (!space) return;
    if (space->available < ballast_bytes(*space)) (void)disk_.remove(path_);
    if (const auto file = disk_.open(path_, OpenMode::kRead); file.ok())
        if (const Result<std::uint64_t> size = (*file)->size(); size.ok()) reserved_ = *size;
}

std::int64_t DiskSpaceGuard::spare_bytes() const {
    DEBUG_ASSERT(space_);
    const std::uint64_t wanted = ballast_bytes(*space_);
    const std::uint64_t missing = wanted - std::min(wanted, reserved_.load());
    return static_cast<std::int64_t>(space_->available) - static_cast<std::int64_t>(missing);
}

void DiskSpaceGuard::measure() {
    DEBUG_ASSERT(is_held(mutex_));
    space_ = probe_();
    const std::int64_t headroom = space_ ? headroom_bytes(*space_) : 0;
    const bool was_low = is_low_;
    // A failed write frees the space that it used, but a retry would fail again with only that space.
    if (store_.take_compaction_failure()) {
        compaction_failed_ = true;
        refreshes_until_retry_ = kRefreshesUntilRetry;
        if (report_)
            report_(Severity::kWarning,
                    fmt::format("a compaction has run out of disk space. {}", kDiskFullHint));
    }
    const bool needs_more = was_low || compaction_failed_ || store_lacks_space();
    is_low_ = space_ && spare_bytes() < (needs_more ? headroom + headroom / 2 : headroom);
    compaction_failed_ &= is_low_;
    credit_.store(is_low_ ? 0 : kBytesPerMeasurement);
    if (is_low_ == was_low || !report_) return;
    if (is_low_)
        report_(Severity::kWarning,
                fmt::format("the disk of the data directory is full, so writes are rejected. {}",
                            kDiskFullHint));
    else
        report_(Severity::kLog, "the disk of the data directory has free space again");
}

bool DiskSpaceGuard::store_lacks_space() const {
    const Status health = store_.health();
    return !health.ok() && health.error().state() == SqlState::kDiskFull;
}

Status DiskSpaceGuard::check_room(std::uint64_t bytes) {
    if (store_lacks_space())
        return disk_full_error().detail(
            "A write of the storage engine failed for lack of free space.");
    const auto wanted = static_cast<std::int64_t>(std::min<std::uint64_t>(bytes, INT64_MAX / 2));
    if (wanted < kBytesPerMeasurement &&
        credit_.fetch_sub(wanted, std::memory_order_relaxed) > wanted)
        return {};
    const std::lock_guard lock(mutex_);
    measure();
    if (!space_) return {};
    const std::int64_t headroom = headroom_bytes(*space_);
    if (is_low_)
        return disk_full_error().detail(
            fmt::format("Writes resume when {} MB more are free.",
                        ((headroom + headroom / 2 - spare_bytes()) >> 20) + 1));
    const std::int64_t usable = spare_bytes() - headroom / 2;
    if (wanted <= usable) return {};
    return Error(SqlState::kDiskFull,
                 "cannot write because the disk of the data directory has too little free space")
        .detail(fmt::format("The write needs about {} MB, and {} MB can be used.", wanted >> 20,
                            usable >> 20))
        .hint("Write less in one transaction, remove data, or enlarge the file system.");
}

bool DiskSpaceGuard::is_full() {
    const std::lock_guard lock(mutex_);
    measure();
    return is_low_ || store_lacks_space();
}

void DiskSpaceGuard::release_reserve() {
    if (!is_full()) return;
    const std::lock_guard lock(mutex_);
    if (reserved_ > kRestartBallastBytes) resize_reserve(kRestartBallastBytes);
    pause_compactions(true);  // not before: the store records its options on the disk
}

void DiskSpaceGuard::pause_compactions(bool pauses) {
    DEBUG_ASSERT(is_held(mutex_));
    if (std::exchange(are_compactions_paused_, pauses) != pauses) store_.allow_compactions(!pauses);
}

void DiskSpaceGuard::refresh() {
    const std::lock_guard lock(mutex_);
    measure();
    if (store_lacks_space()) return;
    const std::uint64_t whole = space_ ? ballast_bytes(*space_) : 0;
    // A compaction can need more than the headroom, so one that has failed waits even if the disk is not full.
    if (refreshes_until_retry_ > 0) --refreshes_until_retry_;
    pause_compactions(refreshes_until_retry_ > 0 ||
                      (is_low_ && (compaction_failed_ || reserved_ < whole)));
    if (!space_) return;
    // On a full disk, restore only the restart ballast, and only if enough space remains for a VACUUM.
    const std::uint64_t wanted = !is_low_                             ? whole
                                 : space_->available >= whole / 4 * 3 ? kRestartBallastBytes
                                                                      : 0;
    if (reserved_ < std::min(wanted, whole)) resize_reserve(std::min(wanted, whole));
}

// A failure is not reported: reserved_bytes() shows it, and refresh() retries.
void DiskSpaceGuard::resize_reserve(std::uint64_t bytes) {
    DEBUG_ASSERT(is_held(mutex_));
    const Result<std::unique_ptr<File>> file = disk_.open(path_, OpenMode::kCreate);
    if (!file.ok()) return;
    if ((bytes < reserved_ ? (*file)->truncate(bytes) : (*file)->reserve(bytes)).ok())
        reserved_ = bytes;
    else
        (void)(*file)->truncate(reserved_);
}

}  // namespace aerolith
