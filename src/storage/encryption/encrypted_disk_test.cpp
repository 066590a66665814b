#include "storage/encryption/encrypted_disk.h"

#include <doctest/doctest.h>

#include <filesystem>

#include "common/bytes.h"
#include "security/base64.h"
#include "storage/stores_for_test.h"

namespace aerolith {
namespace {

struct EncryptedDiskFixture {
    EncryptedDiskFixture() { REQUIRE(disk.create_directories(root + "/store").ok()); }

    std::unique_ptr<File> open() { return disk.open(path, OpenMode::kCreate).value(); }
    /// Returns the bytes on disk after the header.
    std::string stored() const { return system_disk().read_file(path).value().substr(4096); }

    const ScratchDirectory directory;
    const std::string root = directory.path;
    EncryptedDisk disk{system_disk(), root};
    const std::string path = root + "/store/m", key = std::string(32, 'k');
};

TEST_CASE_FIXTURE(EncryptedDiskFixture, "encryption: reads a file made with openssl kdf and enc") {
    std::string file = "\211AEROLITH-AES-1\n";
    append_little(file, std::uint64_t{7});
    file += std::string(32, 's') + *base64_decode("KqpByvCWVEwNB5Sj5t33aBPF4BQTPZEizSNmQ6HP4bM=");
    file.resize(4096);
    file += *base64_decode("goxnszfoksa+l/3LhSSeCqkVBN0NhFoqBGwmwrqp7/9fiXg9");
    REQUIRE(system_disk().replace_file(path, file).ok());
    disk.set_keys({{7, key}});
    char text[32];
    const std::size_t size = open()->pread(text, sizeof text, 21).value();
    CHECK(std::string(text, size) == "than two blocks");
    disk.set_keys({{7, std::string(32, 'x')}});
    CHECK(disk.open(path, OpenMode::kRead).error().state() == SqlState::kDataCorrupted);
}

TEST_CASE_FIXTURE(EncryptedDiskFixture, "encryption: no keystream is used twice") {
    // Encrypted zeros are the keystream itself.
    const std::string zeros(32, '\0');
    disk.set_keys({{1, key}});
    std::unique_ptr<File> file = open();
    std::set<std::string> seen;
    const auto write_second_block = [&] {
        seen.insert(stored().substr(32, 32));
        REQUIRE(file->pwrite(zeros, 32).ok());
        CHECK(seen.insert(stored().substr(32, 32)).second);
        CHECK(disk.read_file(path).value().starts_with(zeros + zeros));
    };
    REQUIRE(file->fill_zero(128).ok());
    REQUIRE(file->pwrite_padded(zeros + zeros, 32, 0).ok());
    const std::string first = stored().substr(0, 32);
    write_second_block();
    CHECK(stored().starts_with(first));  // replacing the padding needed no copy
    write_second_block();
    REQUIRE(file->recycle().ok());
    REQUIRE(file->pwrite(zeros, 0).ok());
    write_second_block();
    CHECK(file->size().value() == 128);
    REQUIRE(file->truncate(32).ok());
    write_second_block();
    file.reset();
    std::filesystem::resize_file(path, 4096 + 32);  // a crash loses the last write
    file = open();
    write_second_block();
}

TEST_CASE_FIXTURE(EncryptedDiskFixture, "encryption: a file changes while it is being copied") {
    const std::unique_ptr<File> file = open();
    std::string content(600'000, 'a'), name = path;
    REQUIRE(file->pwrite(content, 0).ok());
    std::function<Status()> change = [] { return Status(); };
    SUBCASE("appended") {}
    SUBCASE("renamed") {
        change = [&] { return disk.rename(path, name = root + "/store/a"); };
    }
    SUBCASE("removed") {
        change = [&] { return disk.remove(std::exchange(name, "")); };
    }
    SUBCASE("overwritten") {
        change = [&] { return file->pwrite(content.assign(700'000, 'b'), 0); };
    }
    SUBCASE("truncated") {
        change = [&] { return file->truncate(content.erase(10).size()); };
    }
    disk.set_keys({{1, key}});
    int calls = 0;
    const Status converted = disk.reencrypt_all([&](std::uint64_t, std::uint64_t) -> Status {
        if (++calls == 2) TRY(change());
        content += "tail";
        return file->pwrite("tail", content.size() - 4);
    });
    REQUIRE(converted.ok());
    REQUIRE(system_disk().list(root + "/store").value().size() == (name.empty() ? 0u : 1u));
    if (name.empty()) return;
    CHECK((disk.read_file(name).value() == content));
    CHECK(system_disk().read_file(name).value().find("tailtail") == std::string::npos);
}

}  // namespace
}  // namespace aerolith
