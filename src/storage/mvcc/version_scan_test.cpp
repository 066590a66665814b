#include "storage/mvcc/version_scan.h"

#include <doctest/doctest.h>

#include "storage/mvcc/change_tracker.h"
#include "storage/stores_for_test.h"

namespace aerolith {
namespace {

void write(MvccStore& store, WriteEffect effect, std::string_view row, std::uint64_t commit) {
    ApplyBatch batch(store, false);
    REQUIRE(batch.write(effect, "k", row, {commit}).ok());
    REQUIRE(batch.commit().ok());
}

TEST_CASE("version scan: changes go on in a store that has applied less") {
    MvccStore ahead(new_memory_store()), behind(new_memory_store());
    for (MvccStore* store : {&ahead, &behind}) {
        store->watch().turn(true);
        for (std::uint64_t commit = 1; commit <= (store == &ahead ? 7 : 5); ++commit)
            write(*store, WriteEffect::kReplace, std::to_string(commit), commit);
    }
    for (int steps = 0; steps < 7; ++steps) {
        std::string told;
        KeySpan rest{"a", "z"};
        int left = steps;
        const auto tell = [&](const VersionLife& version) {
            told += version.row;
            return Status();
        };
        const auto goes_on = [&](std::string_view next) -> Result<bool> {
            if (left-- == 0) rest.start = next;
            return left != -1;
        };
        for (MvccStore* store : {&ahead, &behind}) {
            const auto spans = store->watch().spans(std::exchange(rest, {"z", "z"}), {2}, {5});
            REQUIRE(scan_changes(*store, spans, {2}, {5}, tell, goes_on).ok());
        }
        CHECK(told == "5432");
    }
}

}  // namespace
}  // namespace aerolith
