#include "storage/mvcc_store.h"

#include <doctest/doctest.h>
#include <unistd.h>

#include <filesystem>
#include <map>

#include "runtime/random.h"
#include "storage/change_watch.h"
#include "storage/memory_store.h"
#include "storage/packed_rows.h"
#include "storage/rocks_store.h"

namespace aerolith {
namespace {

using Model = std::map<std::string, std::map<std::uint64_t, std::optional<std::string>>>;

std::optional<std::string> model_get(const Model& model, const std::string& key, std::uint64_t at) {
    auto versions = model.find(key);
    if (versions == model.end()) return {};
    auto after = versions->second.upper_bound(at);
    if (after == versions->second.begin()) return {};
    return std::prev(after)->second;
}

std::map<std::string, std::string> model_scan(const Model& model, const KeySpan& span,
                                              std::uint64_t at) {
    std::map<std::string, std::string> rows;
    for (const auto& [key, versions] : model) {
        if (!span.contains(key)) continue;
        if (auto row = model_get(model, key, at)) rows[key] = *row;
    }
    return rows;
}

std::string model_key(std::uint64_t number) {
    return fmt::format("k{:03}\1", number);
}

void check_reads(MvccStore& store, const Model& model, std::uint64_t at, Random& random) {
    for (int i = 0; i < 20; ++i) {
        std::string key = model_key(random.below(60));
        RowBuffer row;
        bool found = store.get(key, {at}, row).value();
        auto want = model_get(model, key, at);
        REQUIRE(found == want.has_value());
        if (found) REQUIRE(row.view() == *want);
    }
    KeySpan span{model_key(random.below(30)), model_key(30 + random.below(30))};
    auto want = model_scan(model, span, at);
    for (Direction direction : {Direction::kForward, Direction::kReverse}) {
        auto cursor = store.scan(span, {at}, direction);
        std::vector<std::pair<std::string, std::string>> got;
        KeyValueBatch batch;
        std::size_t step = 1 + random.below(7);
        while (true) {
            REQUIRE(cursor->next(batch, step).ok());
            if (batch.empty()) break;
            REQUIRE(batch.size() <= step);
            for (std::size_t i = 0; i < batch.size(); ++i)
                got.emplace_back(batch.key(i), batch.value(i));
        }
        if (direction == Direction::kReverse) std::reverse(got.begin(), got.end());
        REQUIRE(got == std::vector<std::pair<std::string, std::string>>(want.begin(), want.end()));
    }
}

/// By key and commit: whether the write left the row its keys.
using Keeping = std::map<std::string, std::map<std::uint64_t, bool>>;

void check_keeping(MvccStore& store, const Model& model, const Keeping& keeping, std::uint64_t at) {
    for (const auto& [key, writes] : keeping) {
        if (!model_get(model, key, at)) continue;
        bool kept = std::all_of(writes.upper_bound(at), writes.end(),
                                [](const auto& write) { return write.second; });
        REQUIRE(store.keys_kept_since(key, {at}).value() == kept);
    }
}

void run_model(std::unique_ptr<OrderedStore> engine, std::uint64_t seed) {
    MvccStore store(std::move(engine));
    Model model;
    Keeping keeping;
    SeededRandom random(seed);
    std::uint64_t now = 100, horizon = 0;
    for (int round = 0; round < 300; ++round) {
        std::vector<std::pair<std::string, std::string>> bytes;
        struct Op {
            std::uint64_t commit;
            WriteEffect effect;
            std::size_t at;
        };
        std::vector<Op> ops;
        int entries = 1 + static_cast<int>(random.below(3));
        for (int entry = 0; entry < entries; ++entry) {
            ++now;
            std::map<std::string, bool> used;
            for (int i = 0; i < 4; ++i) {
                std::string key = model_key(random.below(60));
                if (used[key]) continue;
                used[key] = true;
                auto current = model_get(model, key, now);
                WriteEffect effect = !current               ? WriteEffect::kInsertNew
                                     : random.below(3) == 0 ? WriteEffect::kDelete
                                     : random.below(3) == 0 ? WriteEffect::kReplace
                                                            : WriteEffect::kReplaceKeepingKeys;
                keeping[key][now] = effect == WriteEffect::kReplaceKeepingKeys;
                std::string row = fmt::format("row {} at {}", key, now);
                if (effect == WriteEffect::kDelete)
                    model[key][now] = std::nullopt;
                else
                    model[key][now] = row;
                bytes.emplace_back(key, row);
                ops.push_back({now, effect, bytes.size() - 1});
            }
        }
        ApplyBatch batch(store, entries > 1);
        for (const Op& op : ops) {
            REQUIRE(
                batch.write(op.effect, bytes[op.at].first, bytes[op.at].second, {op.commit}).ok());
        }
        REQUIRE(batch.commit().ok());
        check_reads(store, model, now, random);
        check_reads(store, model, horizon + random.below(now - horizon + 1), random);
        check_keeping(store, model, keeping, horizon + random.below(now - horizon + 1));
        if (random.below(20) == 0) {
            horizon += random.below(now - horizon + 1);
            store.set_horizon({horizon});
            REQUIRE(store.collect_garbage({}).ok());
        }
        if (random.below(30) == 0) REQUIRE(store.engine().flush().ok());
    }
}

TEST_CASE(
    "a load has files for its large indexes, and loses no row of the small ones between them") {
    const auto path = std::filesystem::temp_directory_path() / fmt::format("pieces_{}", getpid());
    {
        MvccStore store(open_rocks_store(path, {}).value(), {}, 1 << 20);
        const std::string row(4000, 'x');
        std::vector<std::string> keys;
        for (const auto& [index, rows] :
             {std::pair("aaaa", 1), {"bbbb", 1000}, {"cccc", 2}, {"dddd", 100}})
            for (int i = 0; i < rows; ++i) keys.push_back(fmt::format("{}{:04}", index, i));
        const auto is_there = [&](const std::string& key) {
            RowBuffer found;
            return store.get(key, {1}, found).value() && found.view() == row;
        };
        CHECK(std::ranges::none_of(keys, is_there));
        ApplyBatch batch(store, false);
        batch.load_from(1 << 20);
        for (const std::string& key : keys)
            batch.write(WriteEffect::kInsertNew, key, row, {1}).value();
        REQUIRE(batch.commit().ok());
        CHECK(std::ranges::all_of(keys, is_there));
        CHECK(store.engine().files().size() == 3);
    }
    std::filesystem::remove_all(path);
}

TEST_CASE("a packing has its bytes for good") {
    using namespace std::literals;
    const std::string_view stored =
        "ix\x10\x40"
        "\0\0\x0F\x03"
        "\3\0\0\0"sv;
    CHECK(RowPacking("ix\x1A\x43", "\0\0\x09\x02"sv, 3).encode() == stored);
    std::string read;
    RowPacking::decode(stored).value().read("\x06\0\0\0\0\0\0\0"sv, [&](auto key, auto row) {
        read = fmt::format("{}={}", key, row);
        return true;
    });
    CHECK(read == "ix\x11=B");
    for (std::size_t size = 0; size < stored.size(); ++size)
        CHECK_FALSE(RowPacking::decode(stored.substr(0, size)).ok());
}

TEST_CASE("packed rows are all there, by files or not, also when they are applied again") {
    constexpr std::uint64_t kRows = 150'000;
    const std::string row(40, 'x');
    const auto key_of = [](std::uint64_t number) {
        std::string key = "bbbb";
        append_big(key, number);
        return key;
    };
    const RowPacking packing(key_of(0) + row,
                             key_of(0xFFFFFF).replace(0, 4, 4, '\0').append(row.size(), '\0'), 12);
    std::string numbers;
    for (std::uint64_t i = 0; i < kRows; ++i) append_little(numbers, 3 * i);
    const auto path = std::filesystem::temp_directory_path() / fmt::format("packed_{}", getpid());
    // Never loaded, loaded, too few for that; and behind a greater key.
    for (const auto& [least, before] :
         {std::pair(0, "aaaa"), {1 << 20, "aaaa"}, {1 << 30, "aaaa"}, {1 << 20, "cccc"}}) {
        std::filesystem::remove_all(path);
        MvccStore store(open_rocks_store(path, {}).value(), {}, 1 << 20);
        store.watch().turn(true);
        const std::string behind = key_of(3 * kRows);
        for (int again = 0; again < 2; ++again) {
            ApplyBatch batch(store, false);
            batch.load_from(least);
            batch.write(WriteEffect::kInsertNew, before, row, {1}).value();
            batch.write(WriteEffect::kInsertPacked, packing.encode(), numbers, {1}).value();
            batch.write(WriteEffect::kInsertNew, behind, row, {1}).value();
            REQUIRE(batch.commit().ok());
        }
        if (least == 1 << 20 && before[0] == 'a') CHECK(store.engine().files().size() > 1);
        std::uint64_t right = 0, seen = 0;
        KeyValueBatch rows;
        const auto cursor = store.scan(KeySpan::of_prefix("bbbb"), {1}, Direction::kForward);
        while (cursor->next(rows, 1000).ok() && !rows.empty())
            for (std::size_t i = 0; i < rows.size(); ++i, ++seen)
                right += rows.keys()[i] == key_of(3 * seen) && rows.values()[i] == row;
        CHECK(seen == kRows + 1);
        CHECK(right == seen);
        CHECK(std::ranges::any_of(store.watch().spans({"a", "z"}, {0}, {1}),
                                  [&](const KeySpan& span) { return span.contains(key_of(300)); }));
    }
    std::filesystem::remove_all(path);
}

TEST_CASE("rows that are loaded are durable behind the log and all that came before") {
    const auto path = std::filesystem::temp_directory_path() / fmt::format("loaded_{}", getpid());
    std::filesystem::remove_all(path);
    {
        std::atomic<int> log_syncs = 0;
        MvccStore store(
            open_rocks_store(path, {}).value(), [&] { ++log_syncs; }, 1 << 20);
        const std::string long_row(100, 'x');
        auto apply = [&](std::uint64_t commit, std::string_view key, WriteEffect effect,
                         std::string_view row) {
            ApplyBatch batch(store, false);
            batch.load_from(long_row.size());
            REQUIRE(batch.write(effect, key, row, {commit}).ok());
            batch.put_state("applied", std::to_string(commit));
            REQUIRE(batch.commit().ok());
        };
        auto durable = [&] {
            std::string commit;
            return store.get_durable_state("applied", commit).value() ? commit : "nothing";
        };
        auto row_at = [&](std::string_view key, std::uint64_t at) {
            RowBuffer row;
            return store.get(key, {at}, row).value() ? std::string(row.view()) : "none";
        };
        apply(1, "a", WriteEffect::kInsertNew, long_row);
        CHECK(log_syncs > 0);  // though there was nothing to flush
        apply(2, "b", WriteEffect::kInsertNew, "short");
        apply(3, "b", WriteEffect::kDelete, "");
        CHECK(durable() == "nothing");
        CHECK(row_at("a", 3) == long_row);
        CHECK(row_at("b", 3) == "none");  // the cache has the deletion now
        apply(4, "b", WriteEffect::kInsertNew, long_row);
        CHECK(durable() == "3");
        apply(4, "b", WriteEffect::kInsertNew, long_row);  // as after a crash
        CHECK(row_at("a", 0) == "none");
        CHECK(row_at("b", 2) == "short");
        CHECK(row_at("b", 3) == "none");
        CHECK(row_at("b", 4) == long_row);
    }
    std::filesystem::remove_all(path);
}

TEST_CASE("a drop between two transactions of a batch loses no version of another index") {
    MvccStore store(std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>()));
    ApplyBatch batch(store, true);
    batch.write(WriteEffect::kInsertNew, "aaaa1", "first", {1}).value();
    batch.write(WriteEffect::kInsertNew, "bbbb1", "dropped", {1}).value();
    batch.drop_prefix("bbbb");
    batch.write(WriteEffect::kReplaceKeepingKeys, "aaaa1", "second", {2}).value();
    REQUIRE(batch.commit().ok());
    RowBuffer row;
    REQUIRE(store.get("aaaa1", {1}, row).value());
    CHECK(row.view() == "first");
    REQUIRE(store.get("aaaa1", {2}, row).value());
    CHECK(row.view() == "second");
    CHECK_FALSE(store.get("bbbb1", {2}, row).value());
}

TEST_CASE("MVCC over a map agrees with a naive model") {
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
        run_model(std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>()), seed);
    }
}

TEST_CASE("MVCC over RocksDB agrees with a naive model") {
    std::string directory =
        (std::filesystem::temp_directory_path() / fmt::format("mvcc_test_{}", getpid())).string();
    std::filesystem::remove_all(directory);
    RocksStoreOptions options;
    options.memtable_bytes = 64 << 10;
    options.block_cache_bytes = 1 << 20;
    run_model(open_rocks_store(directory, options).value(), 9);
    std::filesystem::remove_all(directory);
}

}  // namespace
}  // namespace aerolith
