#include "storage/mvcc/mvcc_store.h"

#include <doctest/doctest.h>

#include <map>

#include "runtime/random.h"
#include "storage/mvcc/deleted_ranges.h"
#include "storage/mvcc/staged_commit.h"
#include "storage/stores_for_test.h"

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

/// Commits runs of inserts and deletes, half of them through table files, so that scans meet long runs of tombstones.
void run_range_model(std::unique_ptr<OrderedStore> engine, std::uint64_t seed) {
    INFO("seed ", seed);
    MvccStore store(std::move(engine), {}, 1 << 20);
    Model model;
    SeededRandom random(seed);
    const auto key_of = [](std::uint64_t number) {
        return fmt::format("idx{}{:03}", number / 400, number);
    };
    std::uint64_t horizon = 1;
    for (std::uint64_t now = 1; now <= 150; ++now) {
        const bool deletes = now > 1 && random.below(3) > 0, is_staged = random.below(4) == 0;
        const std::uint64_t first = now == 1 ? 0 : random.below(600);
        const std::uint64_t count = now == 1 ? 600 : random.below(2) ? 1 : random.below(90);
        std::deque<std::string> keys;
        const std::string row = deletes ? "" : std::to_string(now);
        StagedCommitWriter files(store);
        ApplyBatch batch(store, false);
        for (std::uint64_t number = first; number < first + count; ++number) {
            const std::string& key = keys.emplace_back(key_of(number));
            const bool exists = model_get(model, key, now).has_value();
            if (deletes && !exists) continue;
            const WriteEffect effect = deletes  ? WriteEffect::kDelete
                                       : exists ? WriteEffect::kReplace
                                                : WriteEffect::kInsertNew;
            model[key][now] = deletes ? std::nullopt : std::optional(row);
            REQUIRE((is_staged ? files.add(effect, key, row) : batch.write(effect, key, row, {now}))
                        .ok());
        }
        if (is_staged) REQUIRE(batch.ingest(files.finish().value(), {now}).ok());
        REQUIRE(batch.commit().ok());
        for (int read = 0; read < 4; ++read) {
            const std::uint64_t at = read % 2 ? now : horizon + random.below(now - horizon + 1);
            const KeySpan span{key_of(random.below(300)), key_of(300 + random.below(400))};
            const Direction direction = random.below(2) ? Direction::kForward : Direction::kReverse;
            std::map<std::string, std::string> got;
            const auto cursor = store.scan(span, {at}, direction);
            for (KeyValueBatch rows;
                 cursor->next(rows, 1 + random.below(50)).ok() && !rows.empty();)
                for (std::size_t i = 0; i < rows.size(); ++i)
                    REQUIRE(got.emplace(rows.key(i), rows.value(i)).second);
            REQUIRE(got == model_scan(model, span, at));
            const std::string key = key_of(first);
            RowBuffer found;
            REQUIRE((store.get(key, {at}, found).value()
                         ? std::optional(std::string(found.view()))
                         : std::nullopt) == model_get(model, key, at));
        }
        if (random.below(40) == 0) {
            store.set_horizon({horizon += random.below(now - horizon + 1)});
            REQUIRE(store.collect_garbage({}).ok());
        }
    }
    CHECK(store.deleted_ranges().size() > 0);
}

TEST_CASE("scans that skip deleted ranges, and commits through files, agree with a naive model") {
    for (std::uint64_t seed = 1; seed <= 6; ++seed) run_range_model(new_memory_store(), seed);
    const ScratchDirectory directory;
    run_range_model(open_rocks_store(directory.path, {}).value(), 7);
}

TEST_CASE("a queue reads a bounded number of tombstones for each job, in whatever order jobs end") {
    for (const Direction direction : {Direction::kForward, Direction::kReverse}) {
        const ScratchDirectory directory;
        MvccStore store(open_rocks_store(directory.path, {}).value());
        constexpr std::uint64_t kJobs = 6000, kWorkers = 40;
        SeededRandom random(1);
        std::uint64_t now = 0;
        const auto commit = [&](WriteEffect effect, std::string_view key) {
            ApplyBatch batch(store, false);
            REQUIRE(batch.write(effect, key, "", {++now << Timestamp::kCounterBits}).ok());
            REQUIRE(batch.commit().ok());
        };
        for (std::uint64_t job = 0; job < kJobs; ++job)
            commit(WriteEffect::kInsertNew, fmt::format("jobs{:05}", job));
        KeyValueBatch first;
        for (std::uint64_t left = kJobs; left > 0; --left) {
            REQUIRE(
                store.scan(KeySpan::of_prefix("jobs"), {now << Timestamp::kCounterBits}, direction)
                    ->next(first, kWorkers)
                    .ok());
            REQUIRE(first.size() == std::min(left, kWorkers));
            commit(WriteEffect::kDelete, first.key(random.below(first.size())));
        }
        // Without the ranges it would be 3,000 for each job.
        CHECK(store.deleted_ranges().tombstones_read() < 120 * kJobs);
        CHECK(store.deleted_ranges().size() < 60);
    }
}

TEST_CASE("a drop between two transactions of a batch loses no version of another index") {
    MvccStore store(new_memory_store());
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
        run_model(new_memory_store(), seed);
    }
}

TEST_CASE("MVCC over RocksDB agrees with a naive model") {
    const ScratchDirectory directory;
    RocksStoreOptions options;
    options.memtable_bytes = 64 << 10;
    options.block_cache_bytes = 1 << 20;
    run_model(open_rocks_store(directory.path, options).value(), 9);
}

}  // namespace
}  // namespace aerolith
