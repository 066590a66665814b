#include "storage/cache/short_scan_cache.h"

#include <algorithm>
#include <span>

#include "common/assert.h"
#include "common/byte_numbers.h"
#include "common/fast_paths.h"
#include "common/mutex_held.h"
#include "common/node_owned.h"

namespace aerolith {

static constexpr std::size_t kRegionBytes = sizeof(std::uint32_t) + 1;

/// Returns the region that contains all of `span`, or nullopt if there is none or the cache is disabled.
static std::optional<KeySpan> region_of(const KeySpan& span) {
    if (!is_enabled(FastPath::kShortScanCache)) return std::nullopt;
    if (span.start.size() < kRegionBytes || span.end.empty()) return std::nullopt;
    KeySpan region = KeySpan::of_prefix({span.start.data(), kRegionBytes});
    return span.end <= region.end ? std::optional(std::move(region)) : std::nullopt;
}

class ShortScanCache::Iterator final : public StoreIterator {
  public:
    Iterator(std::shared_ptr<const Entries> all, const KeySpan& span)
        : all_(std::move(all)), entries_(*all_) {
        entries_ = entries_.first(count_below(span.end));
        entries_ = entries_.subspan(count_below(span.start));
    }

    bool valid() const override { return at_ < entries_.size(); }
    void seek(std::string_view target) override { at_ = count_below(target); }
    void seek_before(std::string_view target) override { at_ = count_below(target) - 1; }
    void next() override { ++at_; }
    void previous() override { --at_; }
    std::string_view key() const override { return entries_[at_].first; }
    std::string_view value() const override { return entries_[at_].second; }
    Status status() const override { return {}; }

  private:
    std::size_t count_below(std::string_view key) const {
        const auto is_below = [&](const auto& entry) { return entry.first < key; };
        return static_cast<std::size_t>(std::ranges::partition_point(entries_, is_below) -
                                        entries_.begin());
    }

    const std::shared_ptr<const Entries> all_;
    std::span<const Entries::value_type> entries_;
    std::size_t at_ = SIZE_MAX;
};

ShortScanCache::Slot& ShortScanCache::slot_of(std::string_view key) {
    return slots_[(number_of_bytes(key.substr(0, kRegionBytes)) * 0x9E3779B97F4A7C15 >> 32) %
                  slots_.size()];
}

void ShortScanCache::written(std::string_view key) {
    if (key.size() >= kRegionBytes) ++slot_of(key).changes;
}

void ShortScanCache::invalidate_rows() {
    for (Slot& slot : slots_) ++slot.changes;
}

std::unique_ptr<StoreIterator> ShortScanCache::iterate(const KeySpan& span, Caching caching) {
    const std::optional<KeySpan> region =
        caching == Caching::kKeep ? region_of(span) : std::nullopt;
    if (auto entries = region ? find(*region) : nullptr) {
        count_hit(FastPath::kShortScanCache);
        return std::make_unique<Iterator>(std::move(entries), span);
    }
    return engine_.iterate(Family::kRows, span.start, span.end, caching);
}

void ShortScanCache::catch_up(Slot& slot, const KeySpan& region) {
    DEBUG_ASSERT(is_held(slot.mutex));
    const std::uint64_t changes = slot.changes;
    if (slot.region == region.start && slot.known_changes == changes) return;
    slot.entries = nullptr;
    if (!slot.gaps.empty()) gaps_ -= std::exchange(slot.gaps, {}).size();
    slot.region = region.start;
    slot.known_changes = changes;
    slot.scans = 0;
}

std::optional<std::string> ShortScanCache::first_key(const KeySpan& span) {
    const NodeOwned cached;
    constexpr std::size_t kScansBeforeLearning = 256, kMaxGaps = 1 << 16, kLongestKey = 128;
    const std::optional<KeySpan> region = region_of(span);
    if (!region || span.start.size() > kLongestKey) return std::nullopt;
    Slot& slot = slot_of(span.start);
    std::unique_lock lock(slot.mutex);
    catch_up(slot, *region);
    const auto gap = slot.gaps.lower_bound(span.start);
    if (gap != slot.gaps.end() && gap->second <= span.start && gap->first < span.end) {
        count_hit(FastPath::kShortScanCache);
        return gap->first;
    }
    if (slot.entries || slot.scans < kScansBeforeLearning) return std::nullopt;
    if (gaps_ >= kMaxGaps) {
        lock.unlock();
        make_room(slot);
        return std::nullopt;
    }
    const std::uint64_t changes = slot.known_changes;
    lock.unlock();
    const auto rows = engine_.iterate(Family::kRows, span.start, span.end);
    rows->seek(span.start);
    if (!rows->valid()) return std::nullopt;
    std::string key(rows->key());
    lock.lock();
    if (slot.region == region->start && slot.known_changes == changes && key.size() <= kLongestKey)
        gaps_ += slot.gaps.insert_or_assign(key, span.start).second;
    return key;
}

/// Evicts round-robin, so that the entries of dropped indexes are eventually removed too.
void ShortScanCache::make_room(const Slot& needy) {
    Slot& slot = slots_[hand_++ % slots_.size()];
    const std::lock_guard lock(slot.mutex);
    if (&slot != &needy) gaps_ -= std::exchange(slot.gaps, {}).size();
}

std::shared_ptr<const ShortScanCache::Entries> ShortScanCache::find(const KeySpan& region) {
    // Retry periodically: a region that was too large may have shrunk after its tombstones were compacted.
    constexpr std::uint32_t kScansBeforeReading = 16, kScansBetweenTries = 4096;
    Slot& slot = slot_of(region.start);
    std::unique_lock lock(slot.mutex);
    catch_up(slot, region);
    const std::uint64_t changes = slot.known_changes;
    if (slot.entries || ++slot.scans % kScansBetweenTries != kScansBeforeReading)
        return slot.entries;
    lock.unlock();
    std::shared_ptr<const Entries> entries = read(region);
    lock.lock();
    if (slot.region == region.start && slot.known_changes == changes) slot.entries = entries;
    return entries;
}

std::shared_ptr<const ShortScanCache::Entries> ShortScanCache::read(const KeySpan& region) {
    const NodeOwned cached;
    constexpr std::size_t kMaxEntries = 32, kMaxBytes = 4096;
    auto entries = std::make_shared<Entries>();
    std::size_t bytes = 0;
    const auto rows = engine_.iterate(Family::kRows, region.start, region.end);
    for (rows->seek(region.start); rows->valid(); rows->next()) {
        bytes += rows->key().size() + rows->value().size();
        if (entries->size() == kMaxEntries || bytes > kMaxBytes) return nullptr;
        entries->emplace_back(rows->key(), rows->value());
    }
    return rows->status().ok() ? entries : nullptr;
}

}  // namespace aerolith
