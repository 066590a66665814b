#include "monitoring/statement_table.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

TEST_CASE("a full table of statements keeps what is used much, and takes what is new") {
    StatementTable table;
    table.set_capacity(100);
    for (std::uint64_t once = 2; once < 10'000; ++once) {
        table.add(10, 5, {.fingerprint = 1}, "often", {});
        table.add(10, 5, {.fingerprint = once}, "once", {});
    }
    const std::vector<StatementRecord> records = table.read();
    CHECK(records.size() <= 100);
    const auto calls_of = [&](std::uint64_t fingerprint) {
        const auto found = std::ranges::find(records, StatementRecord::Key{10, 5, fingerprint},
                                             &StatementRecord::key);
        return found == records.end() ? 0 : found->executions.count;
    };
    CHECK(calls_of(1) == 9'998);
    CHECK(calls_of(9'999) == 1);
}

}  // namespace
}  // namespace aerolith
