#include "txn/writes/write_set.h"

#include <doctest/doctest.h>

#include <map>

#include "runtime/random.h"
#include "txn/writes/spill_space_for_test.h"

namespace aerolith {
namespace {

struct ListedRun final : SortedRun {
    Status read(const Reader& visit) const override {
        for (const std::string& key : keys) TRY(visit(std::string(key), "run"));
        return {};
    }
    std::size_t count() const override { return keys.size(); }
    std::size_t bytes() const override { return keys.size() * 20; }
    std::set<std::string> keys;
};

/// Keeps a write set and the plain list of its writes, and compares them.
class WriteSetModel {
  public:
    WriteSetModel(std::uint64_t seed, SpillSpace* space) : random_(seed), space_(space) {}

    void step() {
        const std::uint64_t what = random_.below(100);
        if (what < 55)
            write(what < 15 ? fmt::format("zzzz{:05}", ++ascending_) : any_key());
        else if (what < 56)
            add_run();
        else if (what < 62)
            ++command_;
        else if (what < 65)
            savepoints_.emplace_back(set_.position(), log_.size());
        else if (what < 67)
            roll_back();
        else if (what < 72)
            spill();
        else if (what < 88)
            check_find();
        else
            check_scan();
    }

    void check_commit() {
        if (set_.has_spilled()) spill();
        std::map<std::string, std::pair<WriteEffect, std::string>> wanted, got;
        for (const auto& [key, row] : visible(UINT32_MAX, {})) {
            const bool was_absent =
                std::ranges::find(log_, key, &Write::key)->kind == WriteKind::kInsertNew;
            if (row)
                wanted[key] = {was_absent ? WriteEffect::kInsertNew : WriteEffect::kReplace, *row};
            else if (!was_absent)
                wanted[key] = {WriteEffect::kDelete, ""};
        }
        REQUIRE(set_.for_each_final(WriteSet::Part::kAll,
                                    [&](WriteEffect effect, auto key, auto row) {
                                        REQUIRE((got.empty() || got.rbegin()->first < key));
                                        got[std::string(key)] = {effect, std::string(row)};
                                        return Status();
                                    })
                    .ok());
        REQUIRE(got == wanted);
        CHECK(set_.count() >= wanted.size());
    }

  private:
    struct Write {
        std::string key, row;
        WriteKind kind;
        CommandId command;
    };
    using Rows = std::vector<std::pair<std::string, std::optional<std::string>>>;

    /// Keys begin each other, differ only after their first 16 bytes, and are of several indexes and the catalog.
    std::string any_key() {
        const std::string indexes[] = {std::string("\0\0\0\1", 4), "aaaa", "bbbb", "zzzz0"};
        std::string key = indexes[random_.below(4)] + std::string(random_.below(2) * 14, '0');
        for (std::size_t more = random_.below(4); more-- > 0;) key += "\0001\xFF"[random_.below(3)];
        return key;
    }
    void write(const std::string& key) {
        const auto kind = static_cast<WriteKind>(random_.below(3));
        const std::size_t padding = random_.below(30) == 0 ? 500 : 0;
        const std::string row = kind == WriteKind::kErase
                                    ? ""
                                    : std::to_string(log_.size()) + std::string(padding, 'x');
        set_.add(key, row, kind, command_);
        log_.push_back({key, row, kind, command_});
    }
    void add_run() {
        const std::string prefix = fmt::format("aaaa{}", "\0001\xFF"[random_.below(3)]);
        if (set_.has_key_in(KeySpan::of_prefix(prefix))) return;
        auto run = std::make_unique<ListedRun>();
        run->keys = {prefix, prefix + "1", prefix + "11"};
        for (const std::string& key : run->keys)
            log_.push_back({key, "run", WriteKind::kInsertNew, command_});
        set_.add_run(KeySpan::of_prefix(prefix), std::move(run), command_);
    }
    void roll_back() {
        if (savepoints_.empty()) return;
        set_.undo_after(savepoints_.back().first);
        log_.resize(savepoints_.back().second);
        savepoints_.pop_back();
    }
    void spill() {
        if (!space_) return;
        REQUIRE(set_.spill(*space_, yielding_pause(nullptr)).ok());
        REQUIRE(set_.merge_if_due(yielding_pause(nullptr)).ok());
    }
    Rows visible(CommandId before, const KeySpan& span) const {
        std::map<std::string, std::optional<std::string>> rows;
        for (const Write& write : log_)
            if (write.command < before && write.key >= span.start &&
                (span.end.empty() || write.key < span.end))
                rows[write.key] =
                    write.kind == WriteKind::kErase ? std::nullopt : std::optional(write.row);
        return {rows.begin(), rows.end()};
    }
    CommandId any_command() {
        return random_.below(2) ? command_ + 1
                                : static_cast<CommandId>(random_.below(command_ + 1));
    }
    void check_find() {
        const std::string key =
            log_.empty() || random_.below(2) ? any_key() : log_[random_.below(log_.size())].key;
        const CommandId before = any_command();
        RowBuffer row;
        Rows got;
        if (const auto found = set_.find(key, before, row).value())
            got.emplace_back(
                key, found->deleted ? std::nullopt : std::optional(std::string(row.view())));
        REQUIRE(got == visible(before, KeySpan::of_key(key)));
    }
    void check_scan() {
        KeySpan span{any_key(), any_key()};
        if (span.end < span.start) span.end.clear();
        const CommandId before = any_command();
        Rows wanted = visible(before, span), got;
        REQUIRE((wanted.empty() || set_.has_key_in(span)));
        const bool is_forward = random_.below(2);
        if (!is_forward) std::ranges::reverse(wanted);
        const std::size_t limit = random_.below(2) ? 1 + random_.below(8) : SIZE_MAX;
        wanted.resize(std::min(wanted.size(), limit));
        REQUIRE(set_.scan(span, is_forward ? Direction::kForward : Direction::kReverse, before,
                          [&](std::string_view key, std::optional<std::string_view> row) {
                              got.emplace_back(key, row);
                              return got.size() < limit;
                          })
                    .ok());
        REQUIRE(got == wanted);
    }

    SeededRandom random_;
    SpillSpace* const space_;
    WriteSet set_;
    std::vector<Write> log_;
    std::vector<std::pair<std::uint64_t, std::size_t>> savepoints_;
    CommandId command_ = 1;
    int ascending_ = 0;
};

TEST_CASE("a write set agrees with the list of its writes, in memory and on disk") {
    TestSpillSpace spill(8 << 10);
    for (std::uint64_t seed = 1; seed <= 60; ++seed) {
        INFO("seed ", seed);
        WriteSetModel model(seed, seed % 3 == 0 ? nullptr : &spill.space);
        for (int step = 0; step < (seed % 10 == 1 ? 2500 : 200); ++step) model.step();
        model.check_commit();
    }
    CHECK(std::filesystem::is_empty(spill.path));
}

TEST_CASE("a spill set merges its runs only when readers pay for them") {
    TestSpillSpace spill(64 << 10);
    const Pause pause = yielding_pause(nullptr);
    SpillSet set(spill.space);
    constexpr int kBatches = 40, kRows = 500;
    for (int batch = 0; batch < kBatches; ++batch) {
        REQUIRE(set.add(
                       [&](const SpillSet::Add& add) -> Status {
                           for (int row = 0; row < kRows; ++row)
                               TRY(add({fmt::format("aaaa{:06}", batch * kRows + row), "ascends"}));
                           for (int row = 0; row < kRows; ++row)
                               TRY(add({fmt::format("bbbb{:06}", row * kBatches + batch),
                                        "interleaves"}));
                           return {};
                       },
                       pause)
                    .ok());
        REQUIRE(set.merge_if_due(pause).ok());
    }
    CHECK(set.run_count() == 1 + kBatches);
    for (int row = 0; row < kBatches * kRows; row += 7) {
        int found = 0;
        REQUIRE(set.find(fmt::format("bbbb{:06}", row), UINT64_MAX,
                         [&](const SpillEntry&) { return ++found > 0; })
                    .ok());
        REQUIRE(found == 1);
        REQUIRE(set.merge_if_due(pause).ok());
    }
    CHECK(set.run_count() == 2);
}

}  // namespace
}  // namespace aerolith
