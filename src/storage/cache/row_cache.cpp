#include "storage/cache/row_cache.h"

#include <span>

#include "common/assert.h"
#include "common/fast_paths.h"
#include "common/mutex_held.h"
#include "common/unmetered.h"
#include "runtime/background_work.h"

namespace aerolith {
namespace {

constexpr std::uint64_t kMissesBeforeReadingAhead = 1024;

std::size_t bytes_of_entry(std::string_view key, std::size_t value_bytes) {
    constexpr std::size_t kOfTableAndAllocator = 80;
    return key.size() + value_bytes + kOfTableAndAllocator;
}

}  // namespace

RowCache::Key::Key(std::string_view bytes)
    : hash(std::hash<std::string_view>()(bytes)), bytes(bytes) {}

void RowCache::drop(Shard& shard, Entries::iterator entry) {
    const Unmetered unmetered;
    shard.bytes -= bytes_of_entry(entry->first.bytes, entry->second.value_bytes);
    shard.entries.erase(entry);
}

void RowCache::drop_if(Shard& shard, const auto& goes) {
    for (auto next = shard.entries.begin(); next != shard.entries.end();)
        if (const auto entry = next++; goes(entry->first, entry->second)) drop(shard, entry);
}

RowCache::Entries::iterator RowCache::find(Shard& shard, const Key& key) const {
    const auto found = shard.entries.find(key);
    if (found == shard.entries.end() || !is_invalidated(found->second)) return found;
    drop(shard, found);
    return shard.entries.end();
}

void RowCache::invalidate_rows(const KeySpan& span) {
    std::span<IndexSummary> concerned = indexes_;
    if (index_of_key(span.start) != 0 && !span.end.empty() &&
        span.end <= index_span_of(span.start).end)
        concerned = concerned.subspan(slot_of(span.start), 1);
    for (IndexSummary& index : concerned) invalidated_misses_ += index.invalidate_rows();
    regions_.invalidate_rows();
}

void RowCache::sweep() {
    if (invalidated_misses_.load() < kMissesBeforeReadingAhead) return;
    invalidated_misses_.store(0);
    for (Shard& shard : shards_) {
        const std::lock_guard lock(shard.mutex);
        drop_if(shard, [this](const Key&, const Entry& entry) { return is_invalidated(entry); });
        if (shard.entries.size() < shard.entries.bucket_count() / 8) shard.entries.rehash(0);
        if (shard.bytes < shard_bytes_ / 2) shard.hand = 0;
    }
}

/// CLOCK eviction. Each step of the hand covers an eighth of the hash space.
void RowCache::make_room(Shard& shard, std::size_t bytes) const {
    constexpr std::size_t kSectors = 8;
    while (shard.bytes > 0 && shard.bytes + bytes > shard_bytes_ - shard_bytes_ / (2 * kSectors)) {
        const std::size_t sector = ++shard.hand % kSectors;
        drop_if(shard, [&](const Key& key, Entry& entry) {
            if (key.hash / kShards % kSectors != sector) return false;
            const bool goes = !entry.was_used;
            entry.was_used = false;
            return goes;
        });
    }
}

/// REQUIRES: the shard does not contain `key`.
bool RowCache::keep(Shard& shard, Key key, std::uint32_t epoch, std::string_view value,
                    std::string_view more, bool is_prefetched) const {
    DEBUG_ASSERT(is_held(shard.mutex));
    DEBUG_ASSERT(!shard.entries.contains(key));
    const std::size_t value_bytes = value.size() + more.size();
    const std::size_t bytes = bytes_of_entry(key.bytes, value_bytes);
    if (bytes > std::min(kLongestRow, shard_bytes_)) return false;
    const Unmetered unmetered;
    if (shard.bytes + bytes > shard_bytes_) make_room(shard, bytes);
    Entry entry{std::make_unique_for_overwrite<char[]>(key.bytes.size() + value_bytes),
                epoch,
                slot_of(key.bytes),
                static_cast<std::uint16_t>(value_bytes),
                is_prefetched,
                false};
    char* end = entry.bytes.get();
    for (std::string_view part : {key.bytes, value, more}) end += part.copy(end, part.size());
    key.bytes = {entry.bytes.get(), key.bytes.size()};
    shard.entries.emplace(key, std::move(entry));
    shard.bytes += bytes;
    return true;
}

bool RowCache::offer(const Key& key, std::string_view value, ReadStamp read_at,
                     bool is_prefetched) {
    Shard& shard = shard_of(key);
    const std::lock_guard lock(shard.mutex);
    return shard.last_write <= read_at.writes && find(shard, key) == shard.entries.end() &&
           keep(shard, key, read_at.epoch, value, {}, is_prefetched);
}

void RowCache::prefetch(std::string_view missed, std::span<const std::string_view> keys) {
    constexpr std::size_t kMinKeys = 4, kMaxKeys = 128;
    if (keys.size() < kMinKeys || !is_enabled(FastPath::kBatchedFetch)) return;
    // The rows must stay in the cache until they are read.
    const std::size_t room = shard_bytes_ * kShards / (8 * kLongestRow);
    std::vector<std::string_view> missing;
    for (const std::string_view bytes : keys.first(std::min({keys.size(), kMaxKeys, room}))) {
        if (index_of_key(bytes) != index_of_key(missed)) break;
        const Key key(bytes);
        Shard& shard = shard_of(key);
        const std::lock_guard lock(shard.mutex);
        if (find(shard, key) == shard.entries.end()) missing.push_back(bytes);
    }
    if (missing.size() < kMinKeys) return;
    std::ranges::sort(missing);
    missing.erase(std::unique(missing.begin(), missing.end()), missing.end());
    indexes_[slot_of(missed)].note_miss();
    const ReadStamp moment = now(missed);
    engine_.get_sorted(Family::kRows, missing, [&](std::string_view key, std::string_view value) {
        if (offer(Key(key), value, moment, true)) count_hit(FastPath::kBatchedFetch);
    });
}

void RowCache::want_rows_around(std::string_view key) {
    constexpr std::size_t kWorthWaking = 16, kMaxWaiting = 256;
    const Unmetered unmetered;
    std::unique_lock lock(missed_mutex_);
    if (missed_.size() == kMaxWaiting) return;
    missed_.emplace_back(key);
    if (missed_.size() != kWorthWaking) return;
    lock.unlock();
    wake_();
}

bool RowCache::read_ahead() {
    constexpr std::size_t kBytesPerStored = 4;  // files are compressed
    std::unique_lock lock(missed_mutex_);
    std::vector<std::string> missed = std::exchange(missed_, {});
    lock.unlock();
    std::ranges::sort(missed);
    const BackgroundWork background;
    KeySpan index;
    bool fits = false;
    std::string reached;
    for (const std::string& key : missed) {
        if (!index.contains(key)) {
            index = index_span_of(key);
            fits =
                engine_.approximate_bytes(Family::kRows, index.start, index.end) * kBytesPerStored <
                shard_bytes_ * kShards;
        }
        if (fits && key > reached) reached = read_rows_around(key);
    }
    return !missed.empty();
}

/// Reads in both directions; otherwise each miss would leave part of its gap for the next one. Errors are ignored,
/// because a statement that needs these rows will encounter them itself.
std::string RowCache::read_rows_around(std::string_view key) {
    constexpr std::size_t kMaxBytes = 128 << 10, kMaxRefusedInARow = 8;
    const ReadStamp moment = now(key);
    const KeySpan index = index_span_of(key);
    const auto rows = engine_.iterate(Family::kRows, index.start, index.end, Caching::kNoFill);
    const auto offer_all = [&](void (StoreIterator::*step)()) {
        for (std::size_t bytes = 0, refused = 0; rows->valid(); (*rows.*step)()) {
            BackgroundWork::maybe_yield();
            refused = offer(Key(rows->key()), rows->value(), moment) ? 0 : refused + 1;
            if (refused == 0) count_hit(FastPath::kReadAhead);
            bytes += bytes_of_entry(rows->key(), rows->value().size());
            if (bytes >= std::min(kMaxBytes, shard_bytes_) || refused == kMaxRefusedInARow) break;
        }
    };
    rows->seek_before(key);
    offer_all(&StoreIterator::previous);
    rows->seek(key);
    offer_all(&StoreIterator::next);
    return rows->valid() ? std::string(rows->key()) : index.end;
}

Result<bool> RowCache::read_through(IndexSummary& index, std::string_view key, std::string& value) {
    if (TRY(engine_.get(Family::kRows, key, value))) return true;
    if (is_enabled(FastPath::kIndexCeiling)) index.note_absent(key, engine_);
    return false;
}

Result<bool> RowCache::get(std::string_view key_bytes, std::string& value, Caching caching,
                           std::span<const std::string_view> next_keys) {
    if (shard_bytes_ == 0) return engine_.get(Family::kRows, key_bytes, value);
    IndexSummary& index = indexes_[slot_of(key_bytes)];
    if (is_enabled(FastPath::kIndexCeiling) && index.is_beyond_last(key_bytes)) {
        count_hit(FastPath::kIndexCeiling);
        return false;
    }
    if (!is_enabled(FastPath::kRowCache)) return read_through(index, key_bytes, value);
    const Key key(key_bytes);
    Shard& shard = shard_of(key);
    std::unique_lock lock(shard.mutex);
    if (const auto found = find(shard, key); found != shard.entries.end()) {
        count_hit(FastPath::kRowCache);
        Entry& entry = found->second;
        value.assign(entry.bytes.get() + key.bytes.size(), entry.value_bytes);
        if (!entry.is_prefetched)
            entry.was_used = true;
        else if (admits(shard))
            entry.is_prefetched = false;
        else
            drop(shard, found);
        return true;
    }
    const bool has_room = shard.hand == 0;
    const bool keeps = caching != Caching::kNoFill && admits(shard);
    lock.unlock();
    const std::uint64_t misses = keeps ? index.note_miss() : 0;
    const ReadStamp moment = now(key_bytes);
    if (!TRY(read_through(index, key_bytes, value))) return false;
    if (keeps && offer(key, value, moment) && has_room && misses > kMissesBeforeReadingAhead &&
        wake_ && is_enabled(FastPath::kReadAhead))
        want_rows_around(key_bytes);
    // After a row that is absent or too long, the next key would probably miss again despite a prefetch.
    if (bytes_of_entry(key_bytes, value.size()) <= kLongestRow / 2) prefetch(key_bytes, next_keys);
    return true;
}

void RowCache::written(std::string_view key_bytes, std::string_view value, std::string_view more) {
    regions_.written(key_bytes);
    IndexSummary& index = indexes_[slot_of(key_bytes)];
    index.note_written(key_bytes);
    if (!index.has_misses()) return;
    const Key key(key_bytes);
    Shard& shard = shard_of(key);
    const std::lock_guard lock(shard.mutex);
    shard.last_write = ++writes_;
    const auto found = find(shard, key);
    if (found == shard.entries.end()) return;
    if (found->second.value_bytes == value.size() + more.size()) {
        char* end = found->second.bytes.get() + key.bytes.size();
        for (std::string_view part : {value, more}) end += part.copy(end, part.size());
        return;
    }
    const std::uint32_t epoch = found->second.epoch;
    drop(shard, found);
    keep(shard, key, epoch, value, more);
}

std::size_t RowCache::bytes() const {
    std::size_t bytes = 0;
    for (const Shard& shard : shards_) {
        const std::lock_guard lock(shard.mutex);
        bytes += shard.bytes;
    }
    return bytes;
}

}  // namespace aerolith
