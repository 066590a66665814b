#include "storage/row_cache.h"

#include "common/unmetered.h"

namespace aerolith {
namespace {

std::size_t bytes_of_entry(std::string_view key, std::size_t value_bytes) {
    constexpr std::size_t kOfTableAndAllocator = 80;
    return key.size() + value_bytes + kOfTableAndAllocator;
}

}  // namespace

RowCache::Key::Key(std::string_view bytes)
    : hash(std::hash<std::string_view>()(bytes)), bytes(bytes) {}

void RowCache::catch_up(Shard& shard) const {
    const std::uint64_t epoch = epoch_.load(std::memory_order_acquire);
    if (std::exchange(shard.epoch, epoch) == epoch) return;
    const Unmetered unmetered;
    shard.entries = Entries();
    shard.bytes = shard.hand = shard.misses = 0;
}

/// CLOCK, whose hand passes an eighth of the hashes at a time.
void RowCache::make_room(Shard& shard, std::size_t bytes) const {
    constexpr std::size_t kSectors = 8;
    while (shard.bytes > 0 && shard.bytes + bytes > shard_bytes_ - shard_bytes_ / (2 * kSectors)) {
        const std::size_t sector = ++shard.hand % kSectors;
        boost::unordered::erase_if(shard.entries, [&](Entries::value_type& each) {
            auto& [key, entry] = each;
            if (key.hash / kShards % kSectors != sector || std::exchange(entry.was_used, false))
                return false;
            shard.bytes -= bytes_of_entry(key.bytes, entry.value_bytes);
            return true;
        });
    }
}

/// REQUIRES: the shard does not have it.
bool RowCache::keep(Shard& shard, Key key, std::string_view value, std::string_view more) const {
    const std::size_t value_bytes = value.size() + more.size();
    const std::size_t bytes = bytes_of_entry(key.bytes, value_bytes);
    if (bytes > std::min(kLongestRow, shard_bytes_)) return false;
    const Unmetered unmetered;
    if (shard.bytes + bytes > shard_bytes_) make_room(shard, bytes);
    Entry entry{std::make_unique_for_overwrite<char[]>(key.bytes.size() + value_bytes),
                static_cast<std::uint32_t>(value_bytes)};
    char* end = entry.bytes.get();
    for (std::string_view part : {key.bytes, value, more}) end += part.copy(end, part.size());
    key.bytes = {entry.bytes.get(), key.bytes.size()};
    shard.entries.emplace(key, std::move(entry));
    shard.bytes += bytes;
    return true;
}

bool RowCache::offer(const Key& key, std::string_view value, Moment read_at) {
    Shard& shard = shard_of(key);
    const std::lock_guard lock(shard.mutex);
    catch_up(shard);
    if (shard.entries.contains(key)) return false;
    const bool is_outdated = shard.epoch != read_at.epoch || shard.last_write > read_at.writes;
    return is_outdated || keep(shard, key, value, {});
}

/// A failure is for who asks for these rows to meet.
void RowCache::read_neighbours(std::string_view key) {
    const Moment moment = now();
    const KeySpan index = KeySpan::of_prefix(key.substr(0, sizeof(std::uint32_t)));
    const auto rows = engine_.iterate(Family::kRows, index.start, index.end);
    for (const auto step : {&StoreIterator::next, &StoreIterator::previous}) {
        rows->seek(key);
        for (std::size_t bytes = 0; bytes < kBytesOfSide && rows->valid();) {
            (*rows.*step)();
            if (!rows->valid() || !offer(Key(rows->key()), rows->value(), moment)) break;
            bytes += bytes_of_entry(rows->key(), rows->value().size());
        }
    }
}

Result<bool> RowCache::get(std::string_view key_bytes, std::string& value, Caching caching) {
    if (shard_bytes_ == 0) return engine_.get(Family::kRows, key_bytes, value);
    const Key key(key_bytes);
    Shard& shard = shard_of(key);
    std::unique_lock lock(shard.mutex);
    catch_up(shard);
    if (const auto found = shard.entries.find(key); found != shard.entries.end()) {
        found->second.was_used = true;
        value.assign(found->second.bytes.get() + key.bytes.size(), found->second.value_bytes);
        return true;
    }
    const bool has_room = shard.hand == 0;
    const std::uint64_t misses = ++shard.misses;
    lock.unlock();
    const Moment moment = now();
    if (!TRY(engine_.get(Family::kRows, key_bytes, value))) return false;
    if (caching == Caching::kSpare || (!has_room && misses % kMissesPerKept != 0)) return true;
    if (offer(key, value, moment) && has_room && misses > kMissesBeforeNeighbours)
        read_neighbours(key_bytes);
    return true;
}

void RowCache::written(std::string_view key_bytes, std::string_view value, std::string_view more) {
    regions_.written(key_bytes);
    if (shard_bytes_ == 0) return;
    const Key key(key_bytes);
    Shard& shard = shard_of(key);
    const std::lock_guard lock(shard.mutex);
    shard.last_write = ++writes_;
    const auto found = shard.entries.find(key);
    if (found == shard.entries.end()) return;
    if (found->second.value_bytes == value.size() + more.size()) {
        char* end = found->second.bytes.get() + key.bytes.size();
        for (std::string_view part : {value, more}) end += part.copy(end, part.size());
        return;
    }
    shard.bytes -= bytes_of_entry(key.bytes, found->second.value_bytes);
    shard.entries.erase(found);
    keep(shard, key, value, more);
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
