#include <doctest/doctest.h>
#include <rocksdb/perf_context.h>
#include <rocksdb/perf_level.h>

#include "storage/stores_for_test.h"

namespace aerolith {

TEST_CASE_FIXTURE(ScratchStore, "who looks for a small row does not read the long one behind it") {
    auto batch = store->new_batch();
    batch->put(Family::kRows, "a", "small");
    batch->put(Family::kRows, "b", std::string(8'000'000, 'b'));
    batch->put(Family::kRows, "c", "small");
    REQUIRE(store->write(*batch).ok());
    REQUIRE(store->flush().ok());

    rocksdb::SetPerfLevel(rocksdb::PerfLevel::kEnableCount);
    rocksdb::get_perf_context()->Reset();
    std::string value;
    for (const char* key : {"a", "c"}) CHECK(store->get(Family::kRows, key, value).value());
    CHECK(rocksdb::get_perf_context()->block_read_byte < 20'000);
    CHECK(store->get(Family::kRows, "b", value).value());
    CHECK(value.size() == 8'000'000);
    rocksdb::SetPerfLevel(rocksdb::PerfLevel::kDisable);
}

}  // namespace aerolith
