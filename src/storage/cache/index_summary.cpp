#include "storage/cache/index_summary.h"

#include "common/short_bytes.h"

namespace aerolith {
namespace {

constexpr std::size_t kIndexIdBytes = sizeof(std::uint32_t);

std::uint64_t bytes_after_id(std::string_view key) {
    char head[kIndexIdBytes + sizeof(std::uint64_t)] = {};
    copy_short(head, key.substr(0, sizeof head));
    return load_big<std::uint64_t>(head + kIndexIdBytes);
}

}  // namespace

KeySpan index_span_of(std::string_view key) {
    return KeySpan::of_prefix(key.substr(0, kIndexIdBytes));
}

/// The miss count is reset to 1 and not 0, because a concurrent read relies on has_misses() staying true.
std::uint64_t IndexSummary::invalidate_rows() {
    ++epoch_;
    return has_misses() ? misses_.exchange(1) : 0;
}

bool IndexSummary::is_beyond_last(std::string_view key) const {
    return complete_.load() == index_and_epoch(key) && bytes_after_id(key) > ceiling_.load();
}

void IndexSummary::note_written(std::string_view key) {
    const std::uint64_t head = bytes_after_id(key);
    for (auto old = ceiling_.load(); old < head && !ceiling_.compare_exchange_weak(old, head);) {
    }
}

/// A key written after the iterator was created is covered by note_written() or by a new epoch.
void IndexSummary::note_absent(std::string_view key, OrderedStore& engine) {
    constexpr std::uint32_t kAbsencesPerSeek = 64;
    const std::uint64_t now = index_and_epoch(key);
    if (complete_.load() == now || ++absences_ % kAbsencesPerSeek != 0) return;
    const KeySpan index = index_span_of(key);
    if (index.start.size() < kIndexIdBytes || index.end.empty()) return;
    const auto rows = engine.iterate(Family::kRows, index.start, index.end);
    rows->seek_before(index.end);
    if (rows->valid()) note_written(rows->key());
    if (rows->status().ok()) complete_.store(now);
}

}  // namespace aerolith
