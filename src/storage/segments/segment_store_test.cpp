#include "storage/segments/segment_store.h"

#include <doctest/doctest.h>

#include <unistd.h>
#include <filesystem>
#include <thread>

#include "runtime/random.h"
#include "storage/mvcc/mvcc_store.h"
#include "storage/stores_for_test.h"

namespace aerolith {
namespace {

using enum PhysicalKind;
using Line = std::vector<std::optional<std::string>>;

/// A table whose last column came later, over a store in memory.
struct SegmentedTable {
    explicit SegmentedTable(std::size_t segment_rows, std::size_t memory = 1u << 30) {
        enable({memory, {.rows = segment_rows, .block_rows = segment_rows / 4}});
    }
    /// Starts with the store of an earlier table, as after a restart.
    SegmentedTable(std::unique_ptr<OrderedStore> engine, std::uint64_t newest,
                   const SegmentOptions& options)
        : store(std::move(engine)), visible(newest) {
        enable(options);
    }
    static std::unique_ptr<OrderedStore> copy_of(OrderedStore& source) {
        std::unique_ptr<OrderedStore> copy = new_memory_store();
        const auto batch = copy->new_batch();
        for (const Family family : {Family::kRows, Family::kHistory, Family::kState}) {
            const auto each = source.iterate(family, {}, {});
            for (each->seek({}); each->valid(); each->next())
                batch->put(family, each->key(), each->value());
        }
        REQUIRE(copy->write(*batch).ok());
        return copy;
    }
    void enable(const SegmentOptions& options) {
        REQUIRE(store.segments().enable(options, system_clock(), [] {}).ok());
    }

    static std::string key(std::uint64_t number) { return fmt::format("t{:05}\1", number); }
    std::string row(Random& random) const {
        auto bytes = [&](std::size_t size, std::uint64_t kinds) {
            std::string value(size, '\0');
            for (std::size_t i = random.below(size + 1); i-- > 0;)
                value[i] = static_cast<char>(random.below(kinds));
            return value;
        };
        const std::string values[] = {
            bytes(8, 256),  bytes(2, 256), bytes(random.below(2), 2), bytes(random.below(20), 256),
            bytes(16, 256), bytes(4, 3)};
        const RowLayout& layout = request.shape->layout(std::size(values) - random.below(2));
        std::vector<RowValue> fields;
        for (std::size_t i = 0; i < layout.column_count(); ++i)
            fields.push_back({random.below(9) == 0, values[i]});
        std::string encoded;
        layout.encode(fields, encoded);
        return encoded;
    }
    void commit(Random& random, std::uint64_t keys, std::size_t changes) {
        std::map<std::string, std::string> rows;
        while (changes-- > 0) rows[key(random.below(keys))] = random.below(4) ? row(random) : "";
        ApplyBatch batch(store, random.below(2));
        for (const auto& [key, row] : rows) {
            const WriteEffect effect = row.empty() ? WriteEffect::kDelete : WriteEffect::kReplace;
            REQUIRE(batch.write(effect, key, row, {visible + 1}).ok());
        }
        REQUIRE(batch.commit().ok());
        ++visible;
    }

    void read_rows(const KeySpan& span, Timestamp at, std::vector<Line>& lines) {
        const auto cursor = store.scan(span, at, Direction::kForward);
        for (KeyValueBatch batch; cursor->next(batch, 100).ok() && !batch.empty();) {
            for (std::size_t i = 0; i < batch.size(); ++i) {
                Line& line = lines.emplace_back();
                for (std::size_t column = 0; column < request.shape->size(); ++column) {
                    const RowValue value = request.shape->value(batch.value(i), column);
                    line.push_back(value.is_null ? Line::value_type() : std::string(value.bytes));
                }
            }
        }
    }
    static void read_batch(const SegmentBatch& batch, std::vector<Line>& lines) {
        using enum Physical;
        const std::size_t first = lines.size();
        lines.resize(first + batch.size());
        for (std::size_t column = 0;
             Physical physical : {kInt64, kInt16, kBytes, kBytes, kUuid, kInt32}) {
            const Vector values = batch.column(column++, {}, physical);
            for (std::size_t row = 0; row < batch.size(); ++row) {
                std::optional<std::string>& value = lines[first + row].emplace_back();
                if (values.is_null(row)) continue;
                dispatch_physical(physical, [&]<class T>() {
                    if constexpr (std::is_same_v<T, std::string_view>)
                        value = values.view().get<T>(row);
                    else
                        append_little(value.emplace(), values.view().get<T>(row));
                });
            }
        }
    }
    /// Compares segments with rows; how many rows came from segments.
    std::size_t check(KeySpan rest, Timestamp at, Random& random) {
        std::vector<Line> wanted, got;
        read_rows(rest, at, wanted);
        std::size_t from_segments = 0;
        while (rest.start < rest.end) {
            SegmentPiece piece = store.segments().first_piece(request, rest, at);
            rest.start = piece.span.end;
            if (!piece.cursor) {
                read_rows(piece.span, at, got);
                store.segments().missed(request, piece.span, 1u << 20);
                continue;
            }
            for (SegmentBatch batch; piece.cursor->next(batch).ok() && batch.size() > 0;) {
                from_segments += batch.size();
                check_batch(batch, random, got);
            }
        }
        REQUIRE(got == wanted);
        return from_segments;
    }
    static void check_batch(SegmentBatch& batch, Random& random, std::vector<Line>& got) {
        REQUIRE(batch.size() <= kVectorSize);
        std::vector<Line> left;
        read_batch(batch, left);
        got.insert(got.end(), left.begin(), left.end());
        while (!left.empty()) {
            if (const auto& value = left[random.below(left.size())][1])
                REQUIRE(batch.may_have(1, signed_integer(*value), signed_integer(*value)));
            Selection kept;
            std::vector<Line> wanted;
            for (std::uint32_t row = 0; row < left.size(); ++row) {
                if (random.below(3) > 0) continue;
                kept.push_back(row);
                wanted.push_back(left[row]);
            }
            batch.select(kept);
            left.clear();
            if (!kept.empty()) read_batch(batch, left);
            REQUIRE(left == wanted);
        }
    }

    MvccStore store{new_memory_store()};
    SegmentRequest request{
        KeySpan::of_prefix("t"),
        std::make_shared<const RowShape>(std::vector<RowShape::Column>{
            {kFixed8}, {kFixed2}, {kVariable}, {kVariable}, {kFixed16}, {kFixed4, "late"}})};
    std::atomic<std::uint64_t> visible{0};
};

TEST_CASE("segments with their deltas have what the rows have, at every snapshot") {
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        INFO("seed ", seed);
        SeededRandom random(seed);
        const bool is_large = seed == 1;  // blocks are full, and what is inserted has no room
        const std::uint64_t keys = is_large ? 12000 : 20 + random.below(300);
        SegmentedTable table(is_large ? 4 * kVectorSize : 64);
        table.request.use = seed % 2 ? SegmentUse::kOn : SegmentUse::kAuto;
        table.commit(random, keys, seed % 5 ? keys : 0);
        std::size_t from_segments = 0;
        for (int round = 0; round < (is_large ? 6 : 60); ++round) {
            table.commit(random, keys, 1 + random.below(is_large ? 200 : 4));
            if (random.below(3) == 0) table.store.segments().build_next();
            const std::uint64_t from = random.below(keys);
            const KeySpan some{table.key(from), table.key(from + 1 + random.below(keys))};
            from_segments += table.check(table.request.table, {table.visible}, random);
            from_segments += table.check(some, {1 + random.below(table.visible)}, random);
        }
        CHECK(from_segments > keys);
    }
}

TEST_CASE("segments that are built while others write and read miss nothing") {
    constexpr std::uint64_t kKeys = 400, kRowsFromSegments = 40000;
    SegmentedTable table(128);
    std::atomic<std::uint64_t> checks{0};
    std::jthread writer([&](std::stop_token stop) {
        SeededRandom random(1);
        while (!stop.stop_requested()) {
            if (table.visible < 4 * (checks + 50))
                table.commit(random, kKeys, 3);
            else
                std::this_thread::yield();
        }
    });
    std::jthread builder([&](std::stop_token stop) {
        while (!stop.stop_requested())
            if (!table.store.segments().build_next()) std::this_thread::yield();
    });
    SeededRandom random(2);
    for (std::size_t from_segments = 0; from_segments < kRowsFromSegments; ++checks)
        from_segments += table.check(table.request.table, {table.visible}, random);
}

TEST_CASE("segments go when rows change past them, and stay within their memory") {
    SeededRandom random(1);
    SegmentedTable table(64);
    table.request.use = SegmentUse::kOn;
    table.commit(random, 200, 400);
    auto check_all = [&] { return table.check(table.request.table, {table.visible}, random); };
    const std::size_t rows = check_all();
    REQUIRE(rows > 100);

    const auto batch = table.store.engine().new_batch();
    batch->erase_range(Family::kRows, table.key(50), table.key(100));
    REQUIRE(table.store.engine().write(*batch).ok());
    CHECK(check_all() < rows);

    ApplyBatch drop(table.store, false);
    drop.drop_prefix("t");
    REQUIRE(drop.commit().ok());
    CHECK(table.store.segments().bytes() == 0);
    CHECK(check_all() == 0);

    SegmentedTable narrow(64, SegmentSizes().bytes + 1);
    narrow.request.use = SegmentUse::kOn;
    narrow.commit(random, 200, 400);
    CHECK(narrow.check(narrow.request.table, {narrow.visible}, random) == 64);
}

TEST_CASE("a segment's file with a flipped bit is noticed, dropped and built anew") {
    const std::string directory = std::filesystem::temp_directory_path() /
                                  fmt::format("aerolith_segments_test_{}", ::getpid());
    Disk& disk = system_disk();
    REQUIRE(disk.create_directories(directory).ok());
    {
        SeededRandom random(1);
        SegmentedTable table(64);
        std::size_t reports = 0;
        table.enable({.memory_bytes = 1u << 30,
                      .sizes = {.rows = 64, .block_rows = 16},
                      .disk_bytes = 1u << 30,
                      .disk = &disk,
                      .directory = directory,
                      .files_every = 1,
                      .report = [&](const Error&) { ++reports; }});
        table.commit(random, 200, 400);
        auto check_all = [&] { return table.check(table.request.table, {table.visible}, random); };
        auto build_all = [&] {
            while (table.store.segments().build_next()) {
            }
        };
        CHECK(check_all() == 0);
        build_all();
        const std::size_t rows = check_all();
        REQUIRE(rows > 100);
        for (std::size_t round = 1; round <= 50; ++round) {
            const std::vector<std::string> names = disk.list(directory).value();
            REQUIRE(names.size() == table.store.segments().list().size());
            const std::string path = directory + "/" + names[random.below(names.size())];
            std::string bytes = disk.read_file(path).value();
            bytes[random.below(bytes.size())] ^= static_cast<char>(1 << random.below(8));
            REQUIRE(disk.open(path, OpenMode::kReadWrite).value()->pwrite(bytes, 0).ok());
            CHECK(check_all() < rows);
            CHECK(reports == round);
            build_all();
            CHECK(check_all() == rows);
        }
    }
    CHECK(std::filesystem::remove_all(directory) > 1);
}

TEST_CASE("segments survive a restart unless their rows have changed, and gain columns on demand") {
    const std::string directory =
        std::filesystem::temp_directory_path() / fmt::format("aerolith_builds_test_{}", ::getpid());
    const SegmentOptions options{1u << 30,          {.rows = 64, .block_rows = 16},
                                 SegmentUse::kAuto, 1u << 30,
                                 &system_disk(),    directory};
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        INFO("seed ", seed);
        REQUIRE(system_disk().create_directories(directory).ok());
        SeededRandom random(seed);
        auto table = std::make_unique<SegmentedTable>(64);
        table->enable(options);
        table->commit(random, 2000, 2000);
        const auto check_all = [&] {
            return table->check(table->request.table, {table->visible}, random);
        };
        const auto build_all = [&] {
            while (table->store.segments().build_next()) {
            }
            std::size_t bytes = 0;
            for (const SegmentStore::Line& line : table->store.segments().list())
                bytes += line.disk_bytes;
            return bytes;
        };
        SegmentRequest narrow = table->request;
        narrow.columns = ColumnMask::of(1);
        table->store.segments().missed(narrow, narrow.table, 1u << 20);
        const std::size_t narrow_bytes = build_all();
        if (seed % 2 == 0) table->commit(random, 2000, 5);
        CHECK(check_all() == 0);
        CHECK(build_all() > 2 * narrow_bytes);
        const std::size_t rows = check_all();
        REQUIRE(rows > 800);

        for (std::size_t restart = 0, changed = 0; restart < 3; ++restart) {
            const bool is_clean = random.below(2) == 0;
            table->commit(random, 2000, 1);
            if (is_clean) table->store.segments().store_deltas();
            const std::uint64_t newest = table->visible;
            auto stored = SegmentedTable::copy_of(table->store.engine());
            table.reset();
            table = std::make_unique<SegmentedTable>(std::move(stored), newest, options);
            const std::size_t kept = check_all();
            // A crash loses the segments that have changed, also before a clean restart.
            ++changed;
            CHECK(kept + 3 + (is_clean ? 0 : 64 * std::exchange(changed, 0)) >= rows);
            build_all();
            table->store.segments().evict_lru(SIZE_MAX);
            CHECK(check_all() >= kept);
        }
        table.reset();
        std::filesystem::remove_all(directory);
    }
}

}  // namespace
}  // namespace aerolith
