#include "storage/rocksdb/rocks_store.h"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <set>

#include "storage/local_corruption.h"
#include "storage/mvcc/mvcc_format.h"
#include "storage/stores_for_test.h"

namespace aerolith {

TEST_CASE_FIXTURE(ScratchStore,
                  "The size of what lies in memory does not depend on what lies beside it") {
    constexpr std::uint64_t kEntryBytes = 50;
    const auto fill = [&](const std::string& prefix, int rows) {
        const auto batch = store->new_batch();
        for (int row = 0; row < rows; ++row)
            batch->put(Family::kRows, fmt::format("{}{:05}", prefix, row),
                       std::string(kEntryBytes - prefix.size() - 5, 'x'));
        REQUIRE(store->write(*batch).ok());
    };
    const auto bytes_of = [&](const std::string& prefix) {
        return store->approximate_bytes(Family::kRows, prefix, prefix_end(prefix));
    };
    const auto prefix_of = [](int table) { return fmt::format("s{:04}", table); };
    for (int table = 0; table < 2000; ++table) fill(prefix_of(table), 10);
    fill("medium", 1000);
    fill("large", 50'000);
    int wrong = 0;
    for (int table = 0; table < 2000; ++table)
        wrong += bytes_of(prefix_of(table)) != 10 * kEntryBytes;
    CHECK(wrong == 0);
    CHECK(bytes_of("medium") <= 1000 * kEntryBytes);
    CHECK(bytes_of("large") > 47'000 * kEntryBytes);
    CHECK(bytes_of("large") < 53'000 * kEntryBytes);
    CHECK(bytes_of("none") == 0);
}

TEST_CASE_FIXTURE(ScratchStore, "Compaction leaves files of rows alone that have no deletions") {
    store->set_hooks({[](Family, std::string_view, std::string_view value) {
        return read_version_head(value)->deleted;
    }});
    const auto load = [&](std::string_view key, bool deleted) {
        std::string version(VersionHead::kBytes, '\0');
        VersionHead{{1}, deleted}.store(version.data());
        const auto rows = store->new_load();
        REQUIRE(rows->put(Family::kRows, key, version).ok());
        REQUIRE(rows->finish().ok());
    };
    const auto compacted = [&](std::string_view lower, std::string_view upper) {
        REQUIRE(store->compact(Family::kRows, lower, upper, nullptr).ok());
        std::set<std::string> paths;
        for (const StoreFile& file : store->files()) paths.insert(file.path);
        return paths;
    };
    load("a", false);
    const std::set<std::string> live = compacted({}, {});
    CHECK(compacted({}, {}) == live);
    load("m", true);
    load("z", true);
    CHECK(compacted("b", "n").size() == 2);
    CHECK(compacted("a", "n").contains(*live.begin()));
    compacted({}, {});
    std::string value;
    CHECK(!store->get(Family::kRows, "z", value).value());
}

TEST_CASE_FIXTURE(
    ScratchStore,
    "A compaction that finds a corrupt file reports it, and leaves the store writable") {
    const auto write_file = [&] {
        const auto batch = store->new_batch();
        for (int row = 0; row < 5000; ++row)
            batch->put(Family::kState, std::to_string(row), "value");
        return store->write(*batch).ok() && store->flush().ok();
    };
    REQUIRE(write_file());
    for (const auto& file : std::filesystem::directory_iterator(directory.path))
        if (file.path().extension() == ".sst") std::fstream(file.path()).seekp(100) << "changed";
    REQUIRE(write_file());
    CHECK_FALSE(store->compact(Family::kState, "", "", nullptr).ok());
    CHECK(write_file());
    REQUIRE_FALSE(store->health().ok());
    CHECK(store->health().error().state() == SqlState::kDataCorrupted);
    store.reset();
    CHECK(LocalCorruption::take());
}

TEST_CASE_FIXTURE(ScratchStore, "A span that ends before it starts is empty") {
    const auto batch = store->new_batch();
    for (const char* key : {"a", "b", "c"}) batch->put(Family::kRows, key, "x");
    batch->erase_range(Family::kRows, "c", "a");
    REQUIRE(store->write(*batch).ok());
    REQUIRE(store->flush().ok());
    CHECK(store->approximate_bytes(Family::kRows, "c", "a") == 0);
    CHECK(store->split_keys(Family::kRows, "c", "a", 4).value().empty());
    CHECK(store->compact(Family::kRows, "c", "a", nullptr).ok());
    const auto keys = store->iterate(Family::kRows, "c", "a");
    keys->seek("c");
    CHECK(!keys->valid());
    std::string value;
    CHECK(store->get(Family::kRows, "b", value).value());
}

}  // namespace aerolith
