#include "storage/mvcc/clone_store.h"

#include <doctest/doctest.h>

#include "runtime/random.h"
#include "storage/cache/index_summary.h"
#include "storage/mvcc/garbage_collector.h"
#include "storage/mvcc/staged_commit.h"
#include "storage/stores_for_test.h"

namespace aerolith {
namespace {

/// Applies random commits, clones, drops, moves and crashes to a store, and compares it with a map that copies.
class CloneModel {
  public:
    /// A crash of the RocksDB store is a clean restart, because it flushes when it is closed.
    CloneModel(std::uint64_t seed, bool uses_rocksdb) : random_(seed) {
        if (uses_rocksdb) directory_.emplace();
        open();
    }

    void step() {
        const std::uint64_t choice = random_.below(100);
        if (live_.empty() || choice < 2) return (void)live_.push_back(next_index_++);
        if (choice < 50) return write();
        if (choice < 60) return clone();
        if (choice < 66) return drop();
        if (choice < 70) return move();
        if (choice < 78) return collect();
        if (choice < 81) return flush();
        if (choice < 84) return crash();
        if (choice < 87)
            return store_->clones().unshare_diverged(store_->apply_mutex(), 3, 1).value();
        check();
    }

    void check() {
        const std::uint64_t at = horizon_ + random_.below(now_ - horizon_ + 1);
        for (int i = 0; i < 10 && !live_.empty(); ++i) {
            const std::string key = random_key(any_index());
            RowBuffer row;
            const bool found = store_->get(key, {at}, row).value();
            REQUIRE((found ? std::optional(std::string(row.view())) : std::nullopt) ==
                    row_at(key, at));
        }
        check_scan({whole_index(kFirstIndex).start, whole_index(next_index_).end}, at);
        if (live_.empty()) return;
        check_scan(whole_index(any_index()), at);
        check_scan(random_span(any_index()), at);
        check_turns();
    }

    /// Drops all indexes, after which the engine must have no entry.
    void finish() {
        while (!live_.empty()) drop();
        flush();
        store_.reset();
        const auto engine = open_engine();
        for (const Family family : {Family::kRows, Family::kHistory, Family::kIntents}) {
            const auto entries = engine->iterate(family, {}, {});
            entries->seek({});
            CHECK_FALSE(entries->valid());
        }
    }

  private:
    // The end of one of the first indexes is a key of three bytes.
    static constexpr std::uint32_t kFirstIndex = 0x40fd;
    using Entry = std::function<void(MvccStore&)>;

    std::unique_ptr<OrderedStore> open_engine() {
        if (directory_) return open_rocks_store(directory_->path, {}).value();
        return std::make_unique<MemoryStore>(image_);
    }
    void open() { store_ = std::make_unique<MvccStore>(open_engine(), nullptr, 1u << 16); }

    std::uint32_t any_index() { return live_[random_.below(live_.size())]; }
    std::string random_key(std::uint32_t index) {
        return whole_index(index).start + fmt::format("{:02}\1", random_.below(40));
    }
    KeySpan random_span(std::uint32_t index) {
        const std::string one = random_key(index), other = random_key(index);
        return one == other ? whole_index(index)
                            : KeySpan{std::min(one, other), std::max(one, other)};
    }
    std::optional<std::string> row_at(const std::string& key, std::uint64_t at) const {
        const auto versions = model_.find(key);
        if (versions == model_.end()) return std::nullopt;
        const auto after = versions->second.upper_bound(at);
        return after == versions->second.begin() ? std::nullopt : std::prev(after)->second;
    }

    /// Applies a log entry, which a crash replays unless its batch has been flushed.
    void apply(const std::function<void(ApplyBatch&)>& fill) {
        log_.emplace_back([fill, position = log_.size() + 1](MvccStore& store) {
            ApplyBatch batch(store, false);
            fill(batch);
            batch.put_state("applied", std::to_string(position));
            batch.commit().value();
        })(*store_);
    }

    void write() {
        const std::uint32_t index = any_index();
        std::map<std::string, std::pair<WriteEffect, std::string>> writes;
        for (std::uint64_t left = 1 + random_.below(12); left > 0; --left) {
            const std::string key = random_key(index);
            const std::string row = std::to_string(now_) + std::string(random_.below(900), 'r');
            if (!row_at(key, now_))
                writes[key] = {WriteEffect::kInsertNew, row};
            else if (random_.below(2) == 0)
                writes[key] = {WriteEffect::kDelete, ""};
            else
                writes[key] = {WriteEffect::kReplace, row};
        }
        const Timestamp commit{++now_};
        for (const auto& [key, write] : writes)
            model_[key][now_] =
                write.first == WriteEffect::kDelete ? std::nullopt : std::optional(write.second);
        const bool ingests = random_.below(20) == 0;
        apply([=](ApplyBatch& batch) {
            if (!ingests) {
                for (const auto& [key, write] : writes)
                    batch.write(write.first, key, write.second, commit).value();
                return;
            }
            StagedCommitWriter staged(batch.store(), commit);
            for (const auto& [key, write] : writes)
                staged.add(write.first, key, write.second).value();
            batch.ingest(staged.finish().value(), commit).value();
        });
    }

    void clone() {
        if (live_.size() > 6) return;
        const std::uint32_t source = any_index(), index = live_.emplace_back(next_index_++);
        const Timestamp at{random_.below(2) == 0 ? now_
                                                 : horizon_ + random_.below(now_ - horizon_ + 1)};
        const Timestamp commit{++now_};
        const KeySpan keys = whole_index(source);
        for (auto each = model_.lower_bound(keys.start);
             each != model_.end() && each->first < keys.end; ++each) {
            std::string key = each->first;
            set_index_id(key, index);
            if (const auto row = row_at(each->first, at.value)) model_[key][now_] = row;
        }
        const std::string cut = random_key(index);
        apply([=](ApplyBatch& batch) {
            for (const KeySpan& part :
                 {KeySpan{whole_index(index).start, cut}, KeySpan{cut, whole_index(index).end}})
                batch
                    .write(WriteEffect::kShare, part.start, SharedSpan{part, source, at}.encode(),
                           commit)
                    .value();
        });
    }

    void drop() {
        const std::uint32_t index = any_index();
        std::erase(live_, index);
        std::erase_if(model_, [&](const auto& each) { return index_of_key(each.first) == index; });
        apply([=](ApplyBatch& batch) { batch.drop_prefix(whole_index(index).start); });
    }

    /// Replaces keys by a copy without the expired history, as their return from another node does.
    void move() {
        const KeySpan span = random_span(any_index());
        std::vector<std::tuple<Family, std::string, std::string>> versions;
        for (const Family family : {Family::kRows, Family::kHistory}) {
            const auto each = store_->engine().iterate(family, span.start, span.end);
            for (each->seek(span.start); each->valid(); each->next())
                if (family == Family::kRows || each->stamped_value().stamp > horizon_)
                    versions.emplace_back(family, each->key(), each->value());
        }
        apply([=](ApplyBatch& batch) {
            batch.drop_span(span);
            for (const auto& [family, key, value] : versions)
                batch.copy_version(family, key, value).value();
        });
    }

    void collect() {
        horizon_ += random_.below(now_ - horizon_ + 1);
        store_->set_horizon(
            std::min(Timestamp{horizon_}, store_->clones().oldest_unflushed_read()));
        store_->collect_garbage({}).value();
    }

    void flush() { store_->engine().flush().value(); }

    void crash() {
        if (directory_) flush();
        const IndexHorizons recorded = store_->gc_horizon().recorded();
        store_.reset();
        open();
        store_->gc_horizon().inherit(recorded).value();
        std::string applied = "0";
        if (!store_->get_state("applied", applied).value()) applied = "0";
        for (std::size_t i = std::stoul(applied); i < log_.size(); ++i) log_[i](*store_);
    }

    void check_scan(const KeySpan& span, std::uint64_t at) {
        std::vector<std::pair<std::string, std::string>> expected;
        for (const auto& [key, versions] : model_)
            if (const auto row = span.contains(key) ? row_at(key, at) : std::nullopt)
                expected.emplace_back(key, *row);
        for (const Direction direction : {Direction::kForward, Direction::kReverse}) {
            const auto cursor = store_->scan(span, {at}, direction);
            std::vector<std::pair<std::string, std::string>> found;
            KeyValueBatch batch;
            if (random_.below(2) == 0) batch.take_loans();
            do {
                cursor->next(batch, 1 + random_.below(9)).value();
                for (std::size_t i = 0; i < batch.size(); ++i)
                    found.emplace_back(batch.key(i), batch.value(i));
            } while (!batch.empty());
            if (direction == Direction::kReverse) std::ranges::reverse(found);
            const auto first = std::ranges::mismatch(found, expected);
            const auto describe = [&](auto row, const auto& all) {
                return row == all.end()
                           ? std::string("the end")
                           : fmt::format("{:x}/{} = {}", index_of_key(row->first),
                                         row->first.substr(4, 2), row->second.substr(0, 5));
            };
            if (found != expected)
                FAIL(fmt::format("at {}: {} instead of {}", at, describe(first.in1, found),
                                 describe(first.in2, expected)));
        }
    }

    /// Checks an iterator that changes its direction against one that does not.
    void check_turns() {
        const auto rows = store_->engine().iterate(Family::kRows, {}, {});
        std::vector<std::string> keys;
        for (rows->seek({}); rows->valid(); rows->next()) keys.emplace_back(rows->key());
        const std::string start = random_key(any_index());
        rows->seek(start);
        for (auto i =
                 static_cast<std::size_t>(std::ranges::lower_bound(keys, start) - keys.begin());
             i < keys.size() && random_.below(30) != 0;) {
            REQUIRE((rows->valid() && rows->key() == keys[i]));
            const bool is_forward = random_.below(2) == 0;
            is_forward ? rows->next() : rows->previous();
            i = is_forward ? i + 1 : i - 1;
        }
    }

    SeededRandom random_;
    std::optional<ScratchDirectory> directory_;
    const std::shared_ptr<MemoryStoreImage> image_ = std::make_shared<MemoryStoreImage>();
    std::unique_ptr<MvccStore> store_;
    std::map<std::string, std::map<std::uint64_t, std::optional<std::string>>> model_;
    std::vector<Entry> log_;
    std::vector<std::uint32_t> live_;
    std::uint32_t next_index_ = kFirstIndex;
    std::uint64_t now_ = 1, horizon_ = 1;
};

TEST_CASE("clones behave like copies") {
    const char* wanted = std::getenv("AEROLITH_CLONE_SEEDS");
    const std::uint64_t seeds = wanted ? std::stoull(wanted) : 20;
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
        CAPTURE(seed);
        CloneModel model(seed, seed % 20 == 0);
        for (int step = 0; step < 400; ++step) {
            CAPTURE(step);
            model.step();
        }
        model.check();
        model.finish();
    }
}

struct ClonedRow {
    MvccStore store{new_memory_store()};
    const std::string source = whole_index(20000).start + "k",
                      copy = whole_index(20001).start + "k";

    void write(WriteEffect effect, std::string_view key, std::string_view row, Timestamp commit) {
        ApplyBatch batch(store, false);
        batch.write(effect, key, row, commit).value();
        batch.commit().value();
    }
    void clone(Timestamp at, Timestamp commit) {
        const SharedSpan span{whole_index(20001), 20000, at};
        write(WriteEffect::kShare, span.keys.start, span.encode(), commit);
    }
    void collect(Timestamp horizon) {
        store.engine().flush().value();
        store.set_horizon(horizon);
        store.collect_garbage({}).value();
    }
};

TEST_CASE_FIXTURE(ClonedRow, "a clone keeps only the versions that it reads") {
    write(WriteEffect::kInsertNew, source, "first", {1});
    write(WriteEffect::kReplace, source, "cloned", {2});
    clone({2}, {3});
    write(WriteEffect::kReplace, source, "later", {4});
    write(WriteEffect::kDelete, source, "", {5});
    write(WriteEffect::kInsertNew, whole_index(20000).start + "x", "passing", {6});
    write(WriteEffect::kDelete, whole_index(20000).start + "x", "", {7});
    collect({7});
    CHECK(store.clones().own_bytes(whole_index(20001)) == 0);
    for (const Family family : {Family::kRows, Family::kHistory}) {
        const auto entries = store.engine().iterate(family, source, whole_index(20000).end);
        entries->seek(source);
        REQUIRE(entries->valid());
        entries->next();
        CHECK_FALSE(entries->valid());
    }
    RowBuffer row;
    CHECK(store.get(copy, {7}, row).value());
    CHECK(row.view() == "cloned");
}

TEST_CASE_FIXTURE(ClonedRow, "a clone whose rows were collected fails instead of lacking them") {
    write(WriteEffect::kInsertNew, source, "cloned", {1});
    write(WriteEffect::kDelete, source, "", {2});
    collect({2});
    clone({1}, {3});
    RowBuffer row;
    CHECK(store.get(copy, {3}, row).error().state() == SqlState::kSnapshotTooOld);
    KeyValueBatch batch;
    CHECK_FALSE(store.scan(whole_index(20001), {3}, Direction::kForward)->next(batch, 9).ok());
    CHECK(store.clones().has_lost(whole_index(20001)));
    write(WriteEffect::kDelete, copy, "", {4});  // the replica keeps applying its log
}

}  // namespace
}  // namespace aerolith
