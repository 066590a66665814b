#include "storage/mvcc/change_tracker.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>

namespace aerolith {
namespace {

bool tells_of(const ChangeTracker& watch, std::uint64_t from, std::uint64_t to,
              std::string_view key) {
    return std::ranges::any_of(watch.spans({"A", "Z"}, {from}, {to}),
                               [&](const KeySpan& span) { return span.contains(key); });
}

TEST_CASE("change watch: what keys begin with stands for all of them, before and after others") {
    for (const auto& keys : {std::array{"BBBB", "BBBBc"}, {"BBBBc", "BBBB"}}) {
        ChangeTracker watch(0);
        watch.turn(true);
        for (const char* key : keys) watch.note_row(key, {10});
        for (const char* key : {"BBBBa", "BBBBc", "BBBBz"}) CHECK(tells_of(watch, 0, 10, key));
        CHECK_FALSE(tells_of(watch, 0, 10, "BBBCa"));
    }
}

TEST_CASE("change watch: it tells of all keys, also when it has no room for them") {
    ChangeTracker watch(2);
    watch.turn(true);
    watch.note_row("AAAAm", {10});
    watch.note_row("AAAAx", {20});
    CHECK(watch.is_filling());
    for (const char* key : {"BBBBk", "BBBBc", "BBBBp"}) watch.note_row(key, {30});
    CHECK(tells_of(watch, 0, 10, "AAAAm"));
    CHECK_FALSE(tells_of(watch, 0, 10, "AAAAx"));
    CHECK_FALSE(tells_of(watch, 10, 30, "AAAAm"));
    for (const char* key : {"AAAAx", "BBBBk", "BBBBc", "BBBBp"})
        CHECK(tells_of(watch, 10, 30, key));
    CHECK_FALSE(tells_of(watch, 10, 30, "BBBBq"));
    watch.discard_up_to({20});
    CHECK(tells_of(watch, 20, 30, "BBBBc"));
    CHECK_FALSE(watch.is_complete_since({19}));
}

TEST_CASE("change watch: it knows what it has missed") {
    ChangeTracker watch(1);
    CHECK(tells_of(watch, 0, 5, "BBBB"));
    watch.note_row("AAAAa", {10});
    watch.turn(true);
    watch.note_row("AAAAb", {20});
    CHECK_FALSE(watch.is_complete_since({9}));
    CHECK(tells_of(watch, 10, 20, "AAAAb"));
    watch.turn(false);
    watch.turn(true);
    CHECK_FALSE(watch.is_complete_since({10}));
    watch.note_state("s", "1", {20});
    CHECK(watch.states({20}, {30}).size() == 1);
    watch.note_state("s", "2", {30});
    CHECK_FALSE(watch.is_complete_since({30}));
}

}  // namespace
}  // namespace aerolith
