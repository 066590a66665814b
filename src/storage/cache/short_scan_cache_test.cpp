#include "storage/cache/short_scan_cache.h"

#include <doctest/doctest.h>

#include <thread>

#include "storage/stores_for_test.h"

namespace aerolith {
namespace {

struct Regions {
    /// There and back.
    std::string read(const KeySpan& span) {
        std::string values;
        const auto rows = cache.iterate(span, Caching::kKeep);
        for (rows->seek(span.start); rows->valid(); rows->next()) values += rows->value();
        for (rows->seek_before(span.end); rows->valid(); rows->previous()) values += rows->value();
        return values;
    }

    MemoryStore store{std::make_shared<MemoryStoreImage>()};
    ShortScanCache cache{store};
};

TEST_CASE_FIXTURE(Regions,
                  "the region cache answers without the engine until it is told of a change") {
    for (const char* key : {"0000a1", "0000b2", "0000b3", "0000b4", "0000c5"})
        put_row(store, key, key + 5);
    for (int i = 0; i < 20; ++i) CHECK(read({"0000b", "0000c"}) == "234432");
    put_row(store, "0000b3", "x");
    CHECK(read({"0000b3", "0000b4"}) == "33");
    CHECK(read({"0000b4", "0000b3"}) == "");
    CHECK(read({"0000b3", "0000c6"}) == "x4554x");
    cache.written("0000b3");
    for (int i = 0; i < 20; ++i) CHECK(read({"0000b3", "0000b4"}) == "xx");
    put_row(store, "0000b3", "y");
    cache.invalidate_rows();
    CHECK(read({"0000b3", "0000b4"}) == "yy");
}

TEST_CASE_FIXTURE(Regions,
                  "the region cache never gives what is older than a change that it was told of") {
    const KeySpan span = KeySpan::of_prefix("0000b");
    const std::jthread other([&](std::stop_token stop) {
        while (!stop.stop_requested()) read(span);
    });
    for (int number = 0; number < 3000; ++number) {
        put_row(store, "0000b1", std::to_string(number) + " ");
        cache.written("0000b1");
        for (int i = 0; i <= number % 16; ++i) REQUIRE(std::stoi(read(span)) == number);
    }
}

TEST_CASE_FIXTURE(Regions, "the region cache knows where seeks have ended") {
    for (int number = 100; number < 900; number += 10)
        put_row(store, fmt::format("0000b{}", number), "");
    const auto first_from = [&](int number) {
        return cache.first_key({fmt::format("0000b{}", number), "0000c"}).value_or("none");
    };
    const auto be_quiet = [&] {
        for (int i = 0; i < 300; ++i) read({"0000b1", "0000b11"});
    };
    CHECK(first_from(205) == "none");
    be_quiet();
    CHECK(first_from(205) == "0000b210");
    CHECK(first_from(195) == "0000b200");
    CHECK(first_from(895) == "none");
    CHECK_FALSE(cache.first_key({"0000b205", "0000b210"}));
    put_row(store, "0000b208", "");
    CHECK(first_from(206) == "0000b210");
    cache.written("0000b208");
    be_quiet();
    CHECK(first_from(206) == "0000b208");
}

}  // namespace
}  // namespace aerolith
