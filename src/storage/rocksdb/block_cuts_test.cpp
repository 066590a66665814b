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

TEST_CASE_FIXTURE(ScratchStore, "a lookup among short rows reads a small block") {
    auto batch = store->new_batch();
    for (std::uint64_t row = 1000; row < 3000; ++row) {
        std::string value;
        for (std::uint64_t word = 1; word <= 12; ++word)
            append_little(value, row * word * 0x1E3779B97F4A7C15 >> 1);
        batch->put(Family::kState, std::to_string(row), value);
    }
    REQUIRE(store->write(*batch).ok());
    REQUIRE(store->flush().ok());

    std::string value;
    CHECK(store->get(Family::kState, "1000", value).value());
    rocksdb::SetPerfLevel(rocksdb::PerfLevel::kEnableCount);
    rocksdb::get_perf_context()->Reset();
    CHECK(store->get(Family::kState, "2000", value).value());
    CHECK(rocksdb::get_perf_context()->block_read_byte > 0);
    CHECK(rocksdb::get_perf_context()->block_read_byte < 6000);
    rocksdb::SetPerfLevel(rocksdb::PerfLevel::kDisable);
}

}  // namespace aerolith
