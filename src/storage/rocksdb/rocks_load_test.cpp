#include <doctest/doctest.h>

#include <filesystem>

#include "storage/stores_for_test.h"

namespace aerolith {
namespace {

std::string value_of(OrderedStore& store, std::string_view key) {
    std::string value;
    return store.get(Family::kRows, key, value).value() ? value : "none";
}

std::size_t count_files(const std::filesystem::path& directory, std::string_view extension) {
    std::size_t count = 0;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(directory))
        count += entry.path().extension() == extension;
    return count;
}

}  // namespace

TEST_CASE_FIXTURE(
    ScratchStore,
    "What is loaded into a store is there at once, over what was there, and for good") {
    auto batch = store->new_batch();
    batch->put(Family::kRows, "a", "old");
    batch->put(Family::kRows, "z", "kept");
    REQUIRE(store->write(*batch).ok());
    REQUIRE(store->flush().ok());

    SUBCASE("finished") {
        auto load = store->new_load();
        REQUIRE(load->put(Family::kRows, "a", "new").ok());
        REQUIRE(load->put(Family::kHistory, "a", "history").ok());
        REQUIRE(load->put(Family::kRows, "b", std::string(100'000, 'b')).ok());
        CHECK(value_of(*store, "a") == "old");
        REQUIRE(load->finish().ok());
        load.reset();
        for (int opened = 0; opened < 2; ++opened) {
            CHECK(value_of(*store, "a") == "new");
            CHECK(value_of(*store, "b").size() == 100'000);
            CHECK(value_of(*store, "z") == "kept");
            store.reset();
            store = open_rocks_store(directory.path, {}).value();
        }
    }
    SUBCASE("given up") {
        const std::size_t files = count_files(directory.path, ".sst");
        REQUIRE(store->new_load()->put(Family::kRows, "a", "new").ok());
        CHECK(value_of(*store, "a") == "old");
        CHECK(count_files(directory.path, ".sst") == files);
    }
}

}  // namespace aerolith
