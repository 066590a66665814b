#include "storage/mvcc/staged_commit.h"

#include <doctest/doctest.h>

#include <filesystem>
#include <random>

#include "storage/mvcc/change_tracker.h"
#include "storage/mvcc/garbage_collector.h"
#include "storage/stores_for_test.h"

namespace aerolith {
namespace {

struct StoreOnDisk : ScratchDirectory {
    StoreOnDisk() { reopen(); }
    void reopen() {
        store.reset();
        store.emplace(
            open_rocks_store(path, {}).value(), [this] { ++log_syncs; }, 1 << 20);
    }
    static std::string key_of(std::string_view index, int number) {
        return fmt::format("{}{:07}", index, number);
    }
    /// The rows do not compress.
    StagedCommit stage(WriteEffect effect, std::string_view index, int count) {
        StagedCommitWriter writer(*store);
        for (int number = 0; number < count; ++number) {
            std::string row;
            while (effect != WriteEffect::kDelete && row.size() < 200) append_little(row, random());
            REQUIRE(writer.add(effect, key_of(index, number), row).ok());
        }
        return writer.finish().value();
    }
    void ingest(const StagedCommit& staged, std::uint64_t commit) {
        ApplyBatch batch(*store, false);
        REQUIRE(batch.ingest(staged, {commit}).ok());
        REQUIRE(batch.commit().ok());
    }
    void write(WriteEffect effect, const std::string& key, std::string_view row,
               std::uint64_t commit) {
        ApplyBatch batch(*store, false);
        REQUIRE(batch.write(effect, key, row, {commit}).ok());
        batch.put_state("applied", std::to_string(commit));
        REQUIRE(batch.commit().ok());
    }
    /// Returns the size of the row, or -1.
    int size_at(const std::string& key, std::uint64_t at) {
        RowBuffer row;
        return store->get(key, {at}, row).value() ? static_cast<int>(row.view().size()) : -1;
    }
    std::uint64_t file_bytes() { return store->engine().statistics().table_file_bytes; }
    std::size_t collect() { return store->garbage().collect({}, SIZE_MAX, nullptr).value(); }

    std::atomic<int> log_syncs = 0;
    std::mt19937_64 random;
    std::optional<MvccStore> store;
};

TEST_CASE_FIXTURE(StoreOnDisk,
                  "staged rows get their timestamp at the commit, and keep it over restarts") {
    const std::string key = key_of("aaaa", 7);
    write(WriteEffect::kInsertNew, key, "old", 1);
    const StagedCommit staged = stage(WriteEffect::kReplace, "aaaa", 50'000);
    write(WriteEffect::kInsertNew, "bbbb", "another table", 2);
    reopen();  // as after a crash, with the commit in the log
    write(WriteEffect::kReplace, "bbbb", "another row", 3);
    CHECK(size_at(key, 9) == 3);
    store->watch().turn(true);
    log_syncs = 0;
    ingest(staged, 5);
    CHECK(log_syncs > 0);
    std::string durable;
    CHECK((store->get_durable_state("applied", durable).value() && durable == "3"));
    CHECK(store->watch().spans({"a", "z"}, {4}, {5}).at(0).contains(key));
    for (int round = 0; round < 3; ++round) {
        CHECK(size_at(key, 4) == 3);
        CHECK(size_at(key, 5) == 200);
        CHECK(size_at(key_of("aaaa", 8), 4) == -1);
        for (const std::uint64_t since : {4, 5}) {
            int written = 0;
            CHECK(store
                      ->scan_written(KeySpan::of_prefix("aaaa"), {since}, {9},
                                     [&](auto, auto) { return ++written > 0; })
                      .value());
            CHECK(written == (since == 4 ? 50'000 : 0));
        }
        reopen();
        if (round == 0) ingest(staged, 5);  // the log is replayed
        if (round == 1) REQUIRE(store->collect_garbage({}).ok());
    }
    CHECK(std::filesystem::is_empty(path + "/staged"));
}

TEST_CASE_FIXTURE(StoreOnDisk,
                  "a staged commit that is abandoned leaves no file and cannot be ingested") {
    REQUIRE(StagedCommitWriter(*store).add(WriteEffect::kInsertNew, "aaaa", "row").ok());
    const StagedCommit staged = stage(WriteEffect::kInsertNew, "aaaa", 10);
    store->engine().discard_staging(staged.id);
    CHECK(std::filesystem::is_empty(path + "/staged"));
    CHECK(ApplyBatch(*store, false).ingest(staged, {1}).error().state() ==
          SqlState::kDataCorrupted);
}

TEST_CASE_FIXTURE(StoreOnDisk,
                  "the garbage collector frees expired versions, and leaves a clean table alone") {
    for (const char* index : {"aaaa", "bbbb", "cccc", "dddd"})
        ingest(stage(WriteEffect::kInsertNew, index, 10'000), 1);
    const std::uint64_t table_bytes = file_bytes() / 4;
    for (int number = 0; number < 10'000; number += 1000)
        write(WriteEffect::kDelete, key_of("aaaa", number), "", 2);
    store->set_horizon({2});
    collect();
    const std::vector<StoreFile> files = store->engine().files();
    CHECK(collect() == 0);
    CHECK(std::ranges::count_if(
              files, [&](const StoreFile& file) { return file.bytes > table_bytes / 2; }) == 4);

    ingest(stage(WriteEffect::kDelete, "bbbb", 10'000), 3);
    for (int number = 0; number < 10'000; ++number)
        write(WriteEffect::kDelete, key_of("cccc", number), "", 4);
    CHECK(collect() == 0);
    CHECK(size_at(key_of("bbbb", 5), 2) == 200);
    SUBCASE("after a restart") {
        reopen();
    }
    SUBCASE("from the memtable") {}
    ApplyBatch drop(*store, false);
    drop.drop_prefix("dddd");
    REQUIRE(drop.commit().ok());
    store->set_horizon({4});
    collect();
    CHECK(file_bytes() < table_bytes * 11 / 10);
    CHECK(collect() == 0);
    CHECK(size_at(key_of("aaaa", 5), 4) == 200);
}

}  // namespace
}  // namespace aerolith
