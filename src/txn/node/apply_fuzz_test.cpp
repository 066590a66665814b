#include <doctest/doctest.h>

#include "runtime/random.h"
#include "txn/node/apply_fuzz_for_test.h"

namespace aerolith {
namespace {

TEST_CASE("checked logs: mutated entries cause no error, and batches do not change the state") {
    std::array<std::size_t, 2> passed{}, failed{};
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
        INFO("seed ", seed);
        SeededRandom random(seed);
        std::string input;
        while (input.size() < 600) append_little(input, random.next());
        testing::ApplyFuzz fuzz(input);
        const Status outcome = fuzz.run();
        const std::string problem = outcome.ok() ? "" : outcome.error().message();
        REQUIRE(problem == "");
        for (const std::size_t group : {0, 1}) {
            passed[group] += fuzz.passed[group];
            failed[group] += fuzz.failed[group];
        }
    }
    for (const std::size_t group : {0, 1}) {
        CHECK(passed[group] > 100);
        CHECK(failed[group] > 100);
    }
}

TEST_CASE("checked logs: a later leader can resolve every Prepare that the members accept") {
    using Kind = GroupEntryVerdict::Kind;
    testing::CheckedLogs logs;
    REQUIRE(logs.begin().ok());
    const auto prepare = [&](const CommitId& id, const std::string& name,
                             std::vector<std::uint32_t> parts = {}) {
        PendingCommit commit;
        commit.id = id;
        commit.share.parts = std::move(parts);
        GroupCommit entry;
        entry.records = {{checked_records::kPrepare + name, encode_fields(commit)},
                         {checked_records::kShare + name, encode_fields(CheckedShare())}};
        return logs.apply_to_group(encode_entry(entry)).value();
    };
    const CommitId first{{}, {1, 1}}, again{{}, {1, 1}, 1}, other{{}, {1, 2}};
    CHECK(prepare(first, first.name()) == Kind::kAccepted);
    CHECK(prepare(again, again.name()) == Kind::kRejected);
    CHECK(prepare(first, other.name()) == Kind::kRejected);
    CHECK(prepare(other, other.name(), {1}) == Kind::kRejected);
    CHECK(prepare(other, other.name()) == Kind::kAccepted);
}

}  // namespace
}  // namespace aerolith
