#include "txn/write_set.h"

#include <doctest/doctest.h>

#include <map>

#include "runtime/random.h"

namespace aerolith {
namespace {

TEST_CASE("a write set has what a map has, in both directions, whatever the order of the writes") {
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        INFO("seed ", seed);
        SeededRandom random(seed);
        // Keys begin each other, and differ only behind their first 16 bytes.
        auto any_key = [&] {
            std::string key(random.below(3) * 8, 'k');
            for (std::size_t more = 1 + random.below(6); more-- > 0;)
                key += "\0a\xFF"[random.below(3)];
            return key;
        };
        WriteSet writes;
        std::map<std::string, std::string> model;
        for (int i = 0; i < 1000; ++i) {
            const std::string key = seed % 2 && i % 4 ? fmt::format("z{:04}", i) : any_key();
            writes.put(key, model[key] = std::to_string(i), WriteSet::WriteKind::kReplace, 1);

            KeySpan span{any_key(), any_key()};
            if (span.end < span.start) span.end.clear();
            using Rows = std::vector<std::pair<std::string, std::string>>;
            Rows wanted(model.lower_bound(span.start),
                        span.end.empty() ? model.end() : model.lower_bound(span.end)),
                got;
            REQUIRE(writes.has_key_in(span) == !wanted.empty());
            const bool is_forward = random.below(2);
            if (!is_forward) std::ranges::reverse(wanted);
            writes.scan(span, is_forward ? Direction::kForward : Direction::kReverse, 2,
                        [&](std::string_view found, const WriteSet::Version* version) {
                            got.emplace_back(found, version->row());
                            return true;
                        });
            REQUIRE(got == wanted);
            const std::string asked = any_key();
            REQUIRE((writes.find(asked, 2) != nullptr) == model.contains(asked));
        }
    }
}

TEST_CASE("a write set has the rows of a run as if each was put, opened or not") {
    using Rows = std::map<std::string, std::string>;
    struct MapRun final : SortedRun {
        void for_each(const Visitor& visit) const override {
            for (const auto& [key, row] : rows) visit(key, row);
        }
        std::size_t count() const override { return rows.size(); }
        std::size_t bytes() const override { return rows.size() * 10; }
        Rows rows;
    };
    using Listed = std::vector<std::pair<std::string, std::string>>;
    for (std::uint64_t seed = 1; seed <= 500; ++seed) {
        INFO("seed ", seed);
        SeededRandom random(seed);
        const auto any_prefix = [&] {
            return std::string(1, static_cast<char>('a' + random.below(12)));
        };
        WriteSet writes;
        Rows model;
        std::vector<std::pair<std::size_t, Rows>> savepoints;
        for (int step = 0; step < 20; ++step) {
            const std::string prefix = any_prefix(), key = prefix + any_prefix();
            const std::uint64_t what = random.below(6);
            if (what < 2 && !writes.has_key_in(KeySpan::of_prefix(prefix))) {
                auto run = std::make_unique<MapRun>();
                for (int i = 0; i < 4; ++i) run->rows[prefix + any_prefix()] = "run";
                model.insert(run->rows.begin(), run->rows.end());
                writes.put_run(KeySpan::of_prefix(prefix), std::move(run), 1);
            } else if (what == 2) {
                savepoints.emplace_back(writes.position(), model);
            } else if (what == 3 && !savepoints.empty()) {
                writes.undo_after(savepoints.back().first);
                model = savepoints.back().second;
                savepoints.pop_back();
            } else if (what == 4) {
                const KeySpan span{key, random.below(2) ? std::max(key, any_prefix() + "f") : ""};
                Listed wanted(model.lower_bound(key),
                              span.end.empty() ? model.end() : model.lower_bound(span.end)),
                    got;
                const bool is_forward = random.below(2);
                if (!is_forward) std::ranges::reverse(wanted);
                wanted.resize(std::min<std::size_t>(wanted.size(), 6));
                writes.scan(span, is_forward ? Direction::kForward : Direction::kReverse, 2,
                            [&](std::string_view found, const WriteSet::Version* version) {
                                if (version) got.emplace_back(found, version->row());
                                return got.size() < 6;
                            });
                REQUIRE(got == wanted);
            } else {
                REQUIRE((writes.find(key, 2) != nullptr) == model.contains(key));
                writes.put(key, model[key] = std::to_string(step), WriteSet::WriteKind::kReplace,
                           1);
            }
        }
        Listed committed;
        writes.for_each_final([&](WriteEffect, std::string_view key, std::string_view row) {
            committed.emplace_back(key, row);
        });
        REQUIRE(committed == Listed(model.begin(), model.end()));
        CHECK(writes.count() >= model.size());
    }
}

TEST_CASE("a write set that gives its memory back on the way has all of its rows") {
    constexpr std::size_t kRows = 100'000;
    auto key_of = [](std::size_t i) { return fmt::format("{:06}", i); };
    auto row_of = [](std::size_t i) {
        return std::string(i == 7 ? 5'000'000 : i % 2000, 'a' + i % 26);
    };
    WriteSet writes;
    for (std::size_t i = 0; i < kRows; ++i) {
        // Some pages keep a row that comes much later, or one that was undone.
        if (i % 9000 == 0)
            writes.put(key_of(kRows - 1 - i), "", WriteSet::WriteKind::kInsertNew, 1);
        writes.put(key_of(i), row_of(i), WriteSet::WriteKind::kInsertNew, 2);
        if (i % 7000 > 0) continue;
        writes.put(key_of(i / 2), "undone", WriteSet::WriteKind::kReplace, 3);
        writes.undo_after(writes.position() - 1);
    }
    std::size_t next = 0;
    writes.drain([&](WriteEffect, std::string_view key, std::string_view row) {
        REQUIRE(key == key_of(next));
        const bool is_emptied = (kRows - 1 - next) % 9000 == 0 && next < kRows / 2;
        REQUIRE(row == (is_emptied ? "" : row_of(next)));
        ++next;
    });
    CHECK(next == kRows);
}

}  // namespace
}  // namespace aerolith
