#include "executor/joins/hash_join_table.h"
#include "common/prefetch.h"
#include "common/stop_point.h"

namespace aerolith {

void HashJoinTable::add(const Chunk& rows, const KeyBatch& keys, const Selection& chosen) {
    for (std::uint32_t row : chosen) {
        entries_.push_back({PackedKey(keys.key(row)).kept_in(long_keys_),
                            static_cast<std::uint32_t>(keys.hash(row)), kNone});
        complete_.push_back(keys.complete(row));
    }
    if (chosen.size() == rows.size) return rows_.add(rows);
    rows_.add(select_rows(rows, chosen));
}

void HashJoinTable::seal() {
    constexpr std::uint32_t kAhead = 16;
    rows_.seal();
    matched_.resize(size());
    heads_.assign(bucket_count(), kNone);
    const std::size_t mask = heads_.size() - 1;
    WorkCounter work;
    for (std::uint32_t row = 0; row < size(); ++row) {
        work.add();
        if (row + kAhead < size()) prefetch_memory(&heads_[entries_[row + kAhead].hash & mask]);
        if (complete_[row])
            entries_[row].next = std::exchange(heads_[entries_[row].hash & mask], row);
    }
}

void HashJoinTable::prefetch(std::span<const std::uint64_t> hashes) const {
    constexpr std::size_t kRowsInCache = 16384;
    constexpr int kMaxSteps = 16;
    if (size() <= kRowsInCache) return;
    const std::size_t mask = heads_.size() - 1;
    for (const std::uint64_t hash : hashes) prefetch_memory(&heads_[hash & mask]);
    // Walk all chains in lockstep. Following one chain at a time would stall on memory at each step.
    Selection rows(hashes.size());
    std::ranges::transform(hashes, rows.begin(), [&](auto hash) { return heads_[hash & mask]; });
    for (int step = 0; step < kMaxSteps && !rows.empty(); ++step) {
        std::size_t left = 0;
        for (const std::uint32_t row : rows) {
            rows[left] = row;
            left += row != kNone;
        }
        rows.resize(left);
        for (const std::uint32_t row : rows) prefetch_memory(&entries_[row]);
        for (std::uint32_t& row : rows) row = entries_[row].next;
    }
}

Chunk HashJoinTable::rows_between(std::size_t from, std::size_t to, KeyBatch& keys) const {
    auto rows = std::make_shared<Selection>();
    keys.clear();
    for (std::size_t row = from; row < to; ++row) {
        rows->push_back(static_cast<std::uint32_t>(row));
        keys.append(entries_[row].key.bytes(), complete_[row]);
    }
    return rows_.chunk_of(rows);
}

Result<bool> HashJoinBuild::push(Chunk& rows, const KeyBatch& keys) {
    if (filters_) filters_->add(rows);
    TRY(route(rows, keys));
    while (resident_ > 0 && budget_.exceeded(table_->bytes())) TRY(shrink());
    return true;
}

void HashJoinBuild::finish() {
    table_->seal();
    if (filters_) filters_->publish();
}

Status HashJoinBuild::route(const Chunk& rows, const KeyBatch& keys) {
    Selection here, there;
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
        std::exchange(table_, std::make_unique<HashJoinTable>(types_));
    KeyBatch keys;
    for (std::size_t at = 0; at < before->size(); at += kVectorSize) {
        TRY(context_.eval.check_interrupts());
        Chunk rows = before->rows_between(at, std::min(before->size(), at + kVectorSize), keys);
        TRY(route(rows, keys));
    }
    return {};
}

}  // namespace aerolith
