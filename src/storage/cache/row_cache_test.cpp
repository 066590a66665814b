#include "storage/cache/row_cache.h"

#include <doctest/doctest.h>

#include <thread>

#include "runtime/random.h"
#include "storage/stores_for_test.h"

namespace aerolith {
namespace {

void write(OrderedStore& store, const std::string& key, std::uint64_t number) {
    put_row(store, key, std::to_string(number));
}

TEST_CASE("the row cache answers without the engine until it is told of a change") {
    MemoryStore store(std::make_shared<MemoryStoreImage>());
    RowCache cache(store, 1 << 20);
    std::string value;
    auto read = [&] { return cache.get("k", value).value() ? value : "none"; };
    CHECK(read() == "none");
    write(store, "k", 1);
    CHECK(read() == "1");
    write(store, "k", 2);
    CHECK(read() == "1");
    cache.written("k", "", "2");
    CHECK(read() == "2");
    write(store, "k", 3);
    cache.invalidate_rows({});
    CHECK(read() == "3");
}

TEST_CASE("the row cache never gives what is older than a change that it was told of") {
    constexpr std::size_t kKeys = 400, kMaxBytes = 20000;  // not for all of them
    MemoryStore store(std::make_shared<MemoryStoreImage>());
    RowCache cache(store, kMaxBytes);
    std::array<std::atomic<std::uint64_t>, kKeys> told{};
    for (std::size_t key = 0; key < kKeys; ++key) write(store, std::to_string(key), 0);
    std::atomic<bool> is_done = false;
    std::atomic<int> outdated = 0;
    // Half of all that happens is about a few.
    auto choose = [](Random& random) { return random.below(random.below(2) ? 3 : kKeys); };
    auto read = [&](std::uint64_t seed) {
        SeededRandom random(seed);
        for (std::string value; !is_done;) {
            const std::size_t key = choose(random);
            const std::uint64_t least = told[key];
            cache.get(std::to_string(key), value).value();
            outdated += std::stoull(value) < least;
        }
    };
    {
        const std::jthread one(read, 1), two(read, 2);
        SeededRandom random(3);
        for (std::uint64_t number = 1; number <= 50000; ++number) {
            const std::size_t key = choose(random);
            write(store, std::to_string(key), number);
            if (number % 100 == 0)
                cache.invalidate_rows({});
            else
                cache.written(std::to_string(key), std::to_string(number), {});
            told[key] = number;
        }
        is_done = true;
    }
    CHECK(outdated == 0);
    CHECK(cache.bytes() <= kMaxBytes);
}

struct RowsOfOneIndex {
    static constexpr std::uint64_t kRows = 20'000;
    static std::string key(std::uint64_t row) { return "rows" + std::to_string(100'000 + row); }

    RowsOfOneIndex() { write_all(0); }
    void write_all(std::uint64_t number) {
        for (std::uint64_t row = 0; row < kRows; ++row) write(store, key(row), number);
    }
    std::string read(RowCache& cache, std::uint64_t row) {
        std::string value;
        cache.get(key(row), value).value();
        return value;
    }

    MemoryStore store{std::make_shared<MemoryStoreImage>()};
};

TEST_CASE_FIXTURE(RowsOfOneIndex, "the row cache reads ahead once it has missed many") {
    RowCache cache(store, 64 << 20);
    bool is_woken = false;
    cache.enable_read_ahead([&] { is_woken = true; });
    read(cache, 10'000);
    CHECK(!cache.read_ahead());
    for (std::uint64_t row = 0; row < 1100; ++row) read(cache, row);
    read(cache, 15'000);
    CHECK(is_woken);
    CHECK(cache.read_ahead());
    write_all(1);  // what it has stays 0
    CHECK(read(cache, 10'001) == "1");
    CHECK(read(cache, 15'505) == "0");
    CHECK(read(cache, 14'495) == "0");
    cache.written(key(15'506), "1", {});
    CHECK(read(cache, 15'506) == "1");
}

TEST_CASE_FIXTURE(RowsOfOneIndex, "the row cache forgets one index and keeps the others") {
    RowCache cache(store, 64 << 20);
    for (std::uint64_t row = 0; row < 2000; ++row) read(cache, row);
    write_all(1);
    cache.invalidate_rows(KeySpan::of_prefix("more"));
    CHECK(read(cache, 7) == "0");
    SUBCASE("the index") {
        cache.invalidate_rows(KeySpan::of_prefix("rows"));
    }
    SUBCASE("a span that begins in another") {
        cache.invalidate_rows({"more", "rows2"});
    }
    SUBCASE("one without an end") {
        cache.invalidate_rows({"more", ""});
    }
    CHECK(read(cache, 7) == "1");
    cache.sweep();
    CHECK(cache.bytes() < 200);
}

TEST_CASE_FIXTURE(RowsOfOneIndex, "the row cache learns where an index ends") {
    RowCache cache(store, 1 << 20);
    for (std::uint64_t row = kRows; row < kRows + 100; ++row) CHECK(read(cache, row).empty());
    CHECK(read(cache, kRows - 1) == "0");
    write(store, key(kRows + 5), 1);
    CHECK(read(cache, kRows + 5).empty());
    SUBCASE("told") {
        cache.written(key(kRows + 5), "1", {});
    }
    SUBCASE("forgotten") {
        cache.invalidate_rows(KeySpan::of_key(key(kRows + 5)));
    }
    CHECK(read(cache, kRows + 5) == "1");
}

TEST_CASE_FIXTURE(RowsOfOneIndex,
                  "the row cache misses no change while it reads ahead and the index grows") {
    RowCache cache(store, 64 << 20);
    cache.enable_read_ahead([] {});
    std::atomic<std::uint64_t> told = 0;  // so many rows are changed, and as many added
    std::atomic<int> wrong = 0;
    {
        const std::jthread ahead([&](const std::stop_token& stop) {
            while (!stop.stop_requested()) cache.read_ahead(), cache.sweep();
        });
        const std::jthread reader([&](const std::stop_token& stop) {
            for (SeededRandom random(1); !stop.stop_requested();) {
                const std::uint64_t known = told, row = random.below(2 * kRows);
                wrong += read(cache, row) != "1" && row % kRows < known;
                wrong += known > 0 && read(cache, kRows + known - 1) != "1";
            }
        });
        for (; told < kRows; ++told) {
            for (const std::string& each : {key(told), key(kRows + told)}) {
                write(store, each, 1);
                if (told % 5000 == 0)
                    cache.invalidate_rows(KeySpan::of_key(each));
                else
                    cache.written(each, "1", {});
            }
        }
    }
    CHECK(wrong == 0);
}

TEST_CASE_FIXTURE(RowsOfOneIndex, "a full row cache uses its room, and keeps what is asked for") {
    constexpr std::size_t kMaxBytes = 512 << 10, kHot = 100;
    RowCache cache(store, kMaxBytes);
    for (std::uint64_t row = 0; row < kHot; ++row) read(cache, row);
    write_all(1);
    int lost = 0;
    for (std::uint64_t step = 0; step < 5 * kRows; ++step) {
        read(cache, step * 7919 % kRows);
        lost += read(cache, step % kHot) != "0";
    }
    CHECK(lost == 0);
    CHECK(cache.bytes() <= kMaxBytes);
    CHECK(cache.bytes() > kMaxBytes * 3 / 4);
}

}  // namespace
}  // namespace aerolith
