#include "storage/rocks_store.h"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <filesystem>

namespace aerolith {

TEST_CASE("The size of what lies in memory does not depend on what lies beside it") {
    char name[] = "/tmp/aerolith-sizes-XXXXXX";
    const std::string directory = mkdtemp(name);
    {
        const auto store = open_rocks_store(directory, {}).value();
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
    std::filesystem::remove_all(directory);
}

TEST_CASE("A span that ends before it starts is empty") {
    char name[] = "/tmp/aerolith-spans-XXXXXX";
    const std::string directory = mkdtemp(name);
    {
        const auto store = open_rocks_store(directory, {}).value();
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
    std::filesystem::remove_all(directory);
}

}  // namespace aerolith
