#include <doctest/doctest.h>

#include <filesystem>
#include <thread>

#include "storage/encryption/key_manager.h"
#include "storage/log/log_store.h"
#include "storage/stores_for_test.h"

namespace aerolith {
namespace {

/// The system's disk, with hooks that run before some operations and can fail them.
struct HookedDisk final : Disk {
    Result<std::unique_ptr<File>> open(const std::string& path, OpenMode mode) override {
        if (on_open) TRY(on_open(path, mode));
        return real.open(path, mode);
    }
    Status sync_directory(const std::string& path) override {
        if (failing_syncs-- > 0) return Error(SqlState::kIoError, "sync failed");
        if (on_open) TRY(on_open(path, OpenMode::kRead));
        return real.sync_directory(path);
    }
    Result<std::vector<std::string>> list(const std::string& path) override {
        if (on_list) TRY(on_list(path));
        return real.list(path);
    }
    Status rename(const std::string& from, const std::string& to) override {
        return real.rename(from, to);
    }
    Status remove(const std::string& path) override { return real.remove(path); }
    Result<bool> exists(const std::string& path) override { return real.exists(path); }
    Status create_directories(const std::string& path) override {
        return real.create_directories(path);
    }
    Result<std::unique_ptr<DirectoryLock>> try_lock(const std::string& path) override {
        return real.try_lock(path);
    }

    Disk& real = system_disk();
    std::function<Status(const std::string&, OpenMode)> on_open;
    std::function<Status(const std::string&)> on_list;
    int failing_syncs = 0;
};

struct DiskFaultFixture {
    DiskFaultFixture() {
        for (const char* folder : {"/log", "/store", "/store.damaged", "/tmp"})
            REQUIRE(disk.create_directories(root + folder).ok());
        add_key();
        REQUIRE(disk.replace_file(path, "rows").ok());
    }

    void add_key() { REQUIRE(manager.set_master_key(source).ok()); }
    Status reencrypt() {
        return disk.reencrypt_all([](std::uint64_t, std::uint64_t) { return Status(); });
    }
    std::uint64_t key_of(const std::string& name) {
        return disk.open_shared(name, OpenMode::kRead).value()->image()->key_id();
    }

    const ScratchDirectory directory;
    const std::string root = directory.path;
    HookedDisk raw;
    Runtime runtime{system_runtime().clock, system_runtime().random, raw,
                    system_runtime().scheduler};
    KeyManager manager{runtime, root};
    EncryptedDisk& disk = manager.disk();
    const std::string path = root + "/store/m", source = "command:echo " + std::string(64, 'a');
};

TEST_CASE_FIXTURE(DiskFaultFixture, "encryption: a damaged magic fails only its own file") {
    const std::string damaged = root + "/store.damaged/m", zeros = root + "/store/zeros";
    REQUIRE(disk.replace_file(damaged, "rows").ok());
    REQUIRE(raw.open(damaged, OpenMode::kReadWrite).value()->pwrite("?", 3).ok());
    REQUIRE(raw.replace_file(zeros, std::string(4096, '\0')).ok());
    add_key();
    CHECK(reencrypt().error().state() == SqlState::kDataCorrupted);
    CHECK(key_of(path) == 2);
    REQUIRE(disk.remove(damaged).ok());
    CHECK(reencrypt().ok());
}

TEST_CASE_FIXTURE(DiskFaultFixture, "encryption: the log restarts without creating a file") {
    const SegmentLogOptions options{
        .segment_bytes = 16 << 10, .on_fatal = {}, .is_encrypted = [] { return true; }};
    const auto restart_and_append = [&](std::uint64_t index) {
        auto log = open_segment_log(root + "/log", options, manager.runtime()).value();
        std::uint64_t replayed = 0;
        const auto count = [&](const LogRecord&) {
            ++replayed;
            return Status();
        };
        REQUIRE(log->replay(count).ok());
        CHECK(replayed == index - 1);
        const LogRecord record{.index = index, .data = "entry"};
        REQUIRE(log->append({&record, 1}, true).ok());
        return log;
    };
    REQUIRE(restart_and_append(1)->prepare().ok());
    SUBCASE("the spare has the newest key") {}
    SUBCASE("the spare has an old key") {
        add_key();
    }
    raw.on_open = [](const std::string& name, OpenMode) {
        return std::filesystem::exists(name) ? Status()
                                             : Status(Error(SqlState::kDiskFull, "full"));
    };
    restart_and_append(2);
    CHECK(disk.read_file(root + "/log/segment-0000000000000001").value().size() <
          options.segment_bytes);
    raw.on_open = {};
    REQUIRE(reencrypt().ok());
    disk.set_keys(DataKeys{*disk.keys().rbegin()});
    restart_and_append(3);
}

TEST_CASE_FIXTURE(DiskFaultFixture, "encryption: a directory that cannot be opened fails no sync") {
    const auto file = disk.open(path, OpenMode::kReadWrite).value();
    add_key();
    raw.on_open = [](const std::string& name, OpenMode) {
        return name.ends_with("/store") ? Status(Error(SqlState::kIoError, "no descriptors"))
                                        : Status();
    };
    CHECK(!reencrypt().ok());
    CHECK(file->sync_data().ok());
    raw.on_open = {};
    CHECK(reencrypt().ok());
    CHECK(key_of(path) == 2);
}

TEST_CASE_FIXTURE(DiskFaultFixture, "encryption: the directory of the keyring fails to sync") {
    raw.failing_syncs = 1;
    add_key();
    raw.failing_syncs = 2;
    CHECK(manager.set_master_key(source).error().diagnostic().hint.starts_with("Keep both"));
    CHECK(disk.newest_key() == 2);
}

TEST_CASE_FIXTURE(DiskFaultFixture, "encryption: a read-only file is read and rotated") {
    raw.on_open = [&](const std::string& name, OpenMode mode) -> Status {
        if (name != path || mode == OpenMode::kRead) return {};
        return Error(SqlState::kInsufficientPrivilege, "denied");
    };
    const auto file = disk.open(path, OpenMode::kRead).value();
    CHECK(disk.read_file(path).value() == "rows");
    CHECK(!disk.open(path, OpenMode::kReadWrite).ok());
    add_key();
    CHECK(reencrypt().ok());
    CHECK(key_of(path) == 2);
}

TEST_CASE_FIXTURE(DiskFaultFixture, "encryption: a file moves while another folder is locked") {
    const std::string moved = root + "/log/spare";
    add_key();
    // At this point, log/ has been listed and store/ has not.
    raw.on_list = [&](const std::string& folder) {
        Status renamed;
        if (folder.ends_with("/spill/"))
            std::thread([&] { renamed = disk.rename(path, moved); }).join();
        return renamed;
    };
    CHECK(reencrypt().ok());
    CHECK(key_of(moved) == 2);
}

}  // namespace
}  // namespace aerolith
