#include "executor/joins/hash_join_table.h"

#include <numeric>

#include "common/huge_pages.h"
#include "common/stop_point.h"

namespace aerolith {

void HashJoinTable::add(const Chunk& rows, const KeyBatch& keys, const Selection& chosen) {
    for (auto row = static_cast<std::uint32_t>(size()); const std::uint32_t at : chosen) {
        if (row % kVectorSize == 0)
            added_.emplace_back().reserve(row == 0 ? chosen.size() : kVectorSize);
        added_.back().push_back({PackedKey(keys.key(at)).kept_in(long_keys_),
                                 static_cast<std::uint32_t>(keys.hash(at)),
                                 keys.complete(at) ? row : kIncomplete});
        ++row;
    }
    if (chosen.size() == rows.size) return rows_.add(rows);
    rows_.add(select_rows(rows, chosen));
}

// A radix sort in two passes, of which the second stays within the CPU cache.
Status HashJoinTable::seal(const PartRunner& run) {
    constexpr std::size_t kRowsPerRange = 16384, kMaxRanges = 256;
    rows_.seal();
    matched_.resize(size());
    if (join_.spatial) return build_spatial_index();
    const std::size_t buckets = bucket_count(),
                      ranges = std::min(std::bit_ceil(size() / kRowsPerRange), kMaxRanges);
    shift_ = 32 - std::countr_zero(buckets);
    const auto range_of = [ranges](const Entry& entry) { return entry.hash * ranges >> 32; };
    std::vector<std::uint32_t> ends(ranges + 1);
    for (std::vector<Entry>& block : added_) {
        stop_point();
        std::erase_if(block, [](const Entry& entry) { return entry.row == kIncomplete; });
        for (const Entry& entry : block) ++ends[range_of(entry) + 1];
    }
    std::partial_sum(ends.begin(), ends.end(), ends.begin());
    entries_ = std::make_unique_for_overwrite<Entry[]>(ends.back());
    starts_ = std::make_unique_for_overwrite<std::uint32_t[]>(buckets + 1);
    prefer_huge_pages(entries_.get(), ends.back() * sizeof(Entry));
    prefer_huge_pages(starts_.get(), buckets * sizeof(std::uint32_t));
    starts_[buckets] = ends.back();
    for (std::vector<Entry>& block : added_) {
        stop_point();
        for (const Entry& entry : std::exchange(block, {}))
            entries_[ends[range_of(entry)]++] = entry;
    }
    const auto fill_range = [&](std::size_t range) {
        fill_buckets(range == 0 ? 0 : ends[range - 1], ends[range], range * (buckets / ranges),
                     buckets / ranges);
        return Status();
    };
    if (run) return run(ranges, fill_range);
    for (std::size_t range = 0; range < ranges; ++range) TRY(fill_range(range));
    return {};
}

Status HashJoinTable::build_spatial_index() {
    added_.clear();
    const BoundsEvaluator evaluator(join_, 1, context_);
    std::vector<JoinBounds> bounds;
    for (std::uint32_t row = 0; row < size();) {
        TRY(context_.eval.check_interrupts());
        const auto rows =
            std::make_shared<Selection>(row_numbers(row, std::min(size(), row + kVectorSize)));
        TRY(evaluator.evaluate(rows_.chunk_of(rows), bounds));
        for (const JoinBounds& each : bounds) spatial_index_.add(each, row++);
    }
    spatial_index_.seal();
    return {};
}

void HashJoinTable::fill_buckets(std::uint32_t begin, std::uint32_t end, std::size_t first,
                                 std::size_t count) {
    const std::vector<Entry> unsorted(entries_.get() + begin, entries_.get() + end);
    const std::span starts(starts_.get() + first, count);
    std::ranges::fill(starts, 0);
    starts[0] = begin;
    WorkCounter work;
    for (const Entry& entry : unsorted) work.add(), ++*start_of(entry.hash);
    std::partial_sum(starts.begin(), starts.end(), starts.begin());
    for (const Entry& entry : unsorted) work.add(), entries_[--*start_of(entry.hash)] = entry;
}

Chunk HashJoinTable::rows_between(std::size_t from, std::size_t to, KeyBatch& keys) const {
    auto rows = std::make_shared<Selection>();
    keys.clear();
    for (std::size_t row = from; row < to; ++row) {
        rows->push_back(static_cast<std::uint32_t>(row));
        const Entry& entry = added_[row / kVectorSize][row % kVectorSize];
        keys.append(entry.key.bytes(), entry.row != kIncomplete);
    }
    return rows_.chunk_of(rows);
}

Result<bool> HashJoinBuild::push(Chunk& rows, const KeyBatch& keys) {
    if (filters_) filters_->add(rows);
    TRY(route(rows, keys));
    while (resident_ > 0 && budget_.exceeded(table_->bytes())) TRY(shrink());
    return true;
}

Status HashJoinBuild::finish(const PartRunner& run) {
    TRY(table_->seal(run));
    if (filters_) filters_->publish();
    return {};
}

Status HashJoinBuild::route(const Chunk& rows, const KeyBatch& keys) {
    Selection here, there;
    here.reserve(rows.size);
    for (std::uint32_t row = 0; row < rows.size; ++row) {
        if (!keep_incomplete_ && !keys.complete(row)) continue;  // NULL equals nothing
        bool stays = resident_ == Partitions::kCount ||
                     Partitions::part_of(keys.hash(row), level_) < resident_;
        (stays ? here : there).push_back(row);
    }
    if (!here.empty()) table_->add(rows, keys, here);
    return spilled_.add(rows, keys, there);
}

/// Spills half of the in-memory partitions. The remaining ones are briefly held twice, so all are spilled if the server
/// is short of memory.
Status HashJoinBuild::shrink() {
    const bool has_room = !process_memory::is_short() &&
                          process_memory::has_room_for(static_cast<std::int64_t>(table_->bytes()));
    resident_ = has_room ? resident_ / 2 : 0;
    std::unique_ptr<HashJoinTable> before =
        std::exchange(table_, std::make_unique<HashJoinTable>(join_, context_));
    KeyBatch keys;
    for (std::size_t at = 0; at < before->size(); at += kVectorSize) {
        TRY(context_.eval.check_interrupts());
        Chunk rows = before->rows_between(at, std::min(before->size(), at + kVectorSize), keys);
        TRY(route(rows, keys));
    }
    return {};
}

}  // namespace aerolith
