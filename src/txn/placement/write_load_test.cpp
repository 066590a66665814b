#include "txn/placement/write_load.h"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <functional>

namespace aerolith {
namespace {

constexpr std::int64_t kBegin = 100'000'000'000;
const Shard kAll{{2}, 1, "", ""}, kLeft{{2}, 1, "", "k5"}, kRight{{3}, 1, "k5", ""};

std::string key(std::uint64_t number) {
    return fmt::format("k{:09}", number);
}

/// A window in which `count` keys were written, the nth of them `which(n)`.
void write(WriteLoad& load, std::uint64_t count,
           const std::function<std::uint64_t(std::uint64_t)>& which) {
    load.advance(kBegin);
    for (std::uint64_t n = 0; n < count; ++n) load.note(key(which(n)));
    CHECK_FALSE(load.advance(kBegin + WriteLoad::kWindowNanos - 1));
    CHECK(load.advance(kBegin + WriteLoad::kWindowNanos));
}

std::uint64_t anywhere(std::uint64_t n) {
    return n * 7'919'777 % 1'000'000'000;
}

TEST_CASE("a shard that takes many writes is cut in their middle") {
    WriteLoad load(1000);
    write(load, 100'000, anywhere);
    CHECK(load.per_second(kAll) == doctest::Approx(10'000).epsilon(0.1));
    CHECK(load.per_second(kLeft) == doctest::Approx(5'000).epsilon(0.15));
    const std::optional<std::string> middle = load.middle(kAll);
    REQUIRE(middle);
    CHECK(*middle > key(400'000'000));
    CHECK(*middle < key(600'000'000));
    CHECK(load.middle(kRight) > key(700'000'000));
}

TEST_CASE("a shard stays whole when it takes few writes, or two would help nobody") {
    WriteLoad few(20'000);
    write(few, 100'000, anywhere);
    CHECK_FALSE(few.middle(kAll));
    WriteLoad none(0);
    write(none, 100'000, anywhere);
    CHECK(none.per_second(kAll) == 0);
    CHECK_FALSE(none.middle(kAll));
    WriteLoad ascending(1000);
    write(ascending, 100'000, [](std::uint64_t n) { return n; });
    CHECK_FALSE(ascending.middle(kAll));
    WriteLoad one_row(1000);
    write(one_row, 100'000, [](std::uint64_t) { return 5; });
    CHECK_FALSE(one_row.middle(kAll));
}

TEST_CASE("what always comes in the same order is sampled evenly") {
    WriteLoad load(1000);
    write(load, 200'000, [](std::uint64_t n) { return n % 4 * 250'000'000 + n; });
    CHECK(load.per_second(kLeft) == doctest::Approx(10'000).epsilon(0.15));
}

}  // namespace
}  // namespace aerolith
