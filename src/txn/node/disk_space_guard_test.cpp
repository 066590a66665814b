#include "txn/node/disk_space_guard.h"

#include <doctest/doctest.h>
#include <unistd.h>

#include <filesystem>

#include "runtime/disk.h"

namespace aerolith {
namespace {

/// A file system of 256 MB that holds the real ballast file and `used_mb` of imaginary data. The
/// ballast file has 64 MB, and the headroom is 64 MB.
struct SmallFileSystem {
    const std::string path =
        (std::filesystem::temp_directory_path() / fmt::format("guard_test_{}", getpid())).string();
    std::uint64_t used_mb = 0;
    std::vector<Severity> reports;

    SmallFileSystem() { std::filesystem::create_directories(path); }
    ~SmallFileSystem() { std::filesystem::remove_all(path); }

    std::uint64_t ballast_mb() const {
        const std::string file = path + "/reserve";
        return std::filesystem::exists(file) ? std::filesystem::file_size(file) >> 20 : 0;
    }
    DiskSpaceGuard start() {
        return {system_disk(), path,
                [this] {
                    return DiskSpace{256u << 20, (256 - used_mb - ballast_mb()) << 20};
                },
                [this](Severity severity, const std::string&) { reports.push_back(severity); }};
    }
};

TEST_CASE("disk space guard: writes stop at the headroom and resume when the ballast fits again") {
    SmallFileSystem disk;
    DiskSpaceGuard guard = disk.start();
    guard.refresh();
    CHECK(disk.ballast_mb() == 64);
    guard.release_reserve();
    CHECK(disk.ballast_mb() == 64);

    disk.used_mb = 128;
    CHECK(guard.check_room(32u << 20).ok());
    CHECK(guard.check_room(33u << 20).error().state() == SqlState::kDiskFull);
    CHECK(!guard.check_room(UINT64_MAX).ok());
    CHECK(!guard.is_full());

    // Small writes notice it within a megabyte, without refresh().
    disk.used_mb = 129;
    int admitted = 0;
    while (admitted < 2000 && guard.check_room(1024).ok()) ++admitted;
    CHECK(admitted <= 1024);
    CHECK(guard.check_room(0).error().diagnostic().hint.find("VACUUM") != std::string::npos);
    CHECK(disk.ballast_mb() == 64);

    // The released space is not for ordinary writes.
    guard.release_reserve();
    guard.refresh();
    CHECK(disk.ballast_mb() == 8);
    CHECK(!guard.check_room(0).ok());
    disk.used_mb = 97;
    CHECK(guard.is_full());

    disk.used_mb = 96;
    CHECK(guard.check_room(0).ok());
    guard.refresh();
    CHECK(disk.ballast_mb() == 64);
    CHECK((disk.reports == std::vector{Severity::kWarning, Severity::kLog}));
}

TEST_CASE("disk space guard: a start on a full disk deletes the ballast and admits no write") {
    SmallFileSystem disk;
    disk.start().refresh();
    disk.used_mb = 192;
    DiskSpaceGuard guard = disk.start();
    CHECK(disk.ballast_mb() == 0);
    CHECK(!guard.check_room(0).ok());
    guard.refresh();
    CHECK(disk.ballast_mb() == 8);
}

TEST_CASE("disk space guard: the disk is full while the store finds no space") {
    SmallFileSystem disk;
    DiskSpaceGuard guard = disk.start();
    bool exceeds_quota = false;
    guard.watch_store(
        {[&] { return exceeds_quota ? Status(Error(SqlState::kDiskFull, "quota")) : Status(); }});
    guard.refresh();
    exceeds_quota = true;
    CHECK(!guard.check_room(0).ok());
    guard.release_reserve();
    guard.refresh();
    CHECK(disk.ballast_mb() == 8);
    exceeds_quota = false;
    CHECK(guard.check_room(0).ok());
}

TEST_CASE("disk space guard: compactions leave the space of a full disk to its repair") {
    SmallFileSystem disk;
    DiskSpaceGuard guard = disk.start();
    bool has_failed = false, compacts = true;
    guard.watch_store({.take_compaction_failure = [&] { return std::exchange(has_failed, false); },
                       .allow_compactions = [&](bool allows) { compacts = allows; }});
    const auto compacts_at = [&](std::uint64_t used_mb) {
        disk.used_mb = used_mb;
        guard.refresh();
        return compacts;
    };
    CHECK(compacts_at(0));
    CHECK(compacts_at(140));  // The headroom is there for them.
    guard.release_reserve();
    CHECK(!compacts);
    CHECK(!compacts_at(140));
    CHECK(compacts_at(0));

    has_failed = true;
    CHECK(!compacts_at(110));
    CHECK(guard.is_full());
    for (int i = 0; i < DiskSpaceGuard::kRefreshesUntilRetry; ++i) CHECK(!compacts_at(110));
    CHECK(compacts_at(90));
    CHECK(!guard.is_full());

    // This one needs more than the headroom.
    has_failed = true;
    for (int i = 1; i < DiskSpaceGuard::kRefreshesUntilRetry; ++i) CHECK(!compacts_at(0));
    CHECK(compacts_at(0));
}

}  // namespace
}  // namespace aerolith
