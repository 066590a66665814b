#include "storage/row_cache.h"

#include "common/unmetered.h"

namespace aerolith {
namespace {

/// In its table and for the allocator.
constexpr std::size_t kBytesBesideEntry = 80;

}  // namespace

RowCache::Key::Key(std::string_view bytes)
    : hash(std::hash<std::string_view>()(bytes)), bytes(bytes) {}

void RowCache::catch_up(Shard& shard) const {
    const std::uint64_t epoch = epoch_.load(std::memory_order_acquire);
    if (std::exchange(shard.epoch, epoch) == epoch) return;
    const Unmetered unmetered;
    shard.young = Generation();
    shard.old = Generation();
    shard.young_bytes = shard.old_bytes = 0;
    ++shard.changes;
}

/// REQUIRES: the young generation does not have it.
void RowCache::keep(Shard& shard, Key key, std::string_view value, std::string_view more) const {
    const std::size_t value_bytes = value.size() + more.size();
    const std::size_t bytes = key.bytes.size() + value_bytes + kBytesBesideEntry;
    if (bytes > std::min(kLongestRow, generation_bytes_)) return;
    Entry entry{std::make_unique_for_overwrite<char[]>(key.bytes.size() + value_bytes),
                value_bytes};
    char* end = entry.bytes.get();
    for (std::string_view part : {key.bytes, value, more}) end += part.copy(end, part.size());
    if (shard.young_bytes + bytes > generation_bytes_) {
        shard.old = std::exchange(shard.young, {});
        shard.old_bytes = std::exchange(shard.young_bytes, 0);
    }
    key.bytes = {entry.bytes.get(), key.bytes.size()};
    shard.young.emplace(key, std::move(entry));
    shard.young_bytes += bytes;
}

Result<bool> RowCache::get(std::string_view key_bytes, std::string& value, Caching caching) {
    if (generation_bytes_ == 0) return engine_.get(Family::kRows, key_bytes, value);
    const Key key(key_bytes);
    Shard& shard = shard_of(key);
    std::unique_lock lock(shard.mutex);
    catch_up(shard);
    auto read = [&](const Generation& generation) {
        const auto found = generation.find(key);
        if (found == generation.end()) return false;
        value.assign(found->second.bytes.get() + key.bytes.size(), found->second.value_bytes);
        return true;
    };
    if (read(shard.young)) return true;
    if (!read(shard.old)) {
        const std::uint64_t changes = shard.changes;
        const bool is_kept = caching != Caching::kSpare &&
                             (shard.old_bytes == 0 || ++shard.misses % kMissesPerKept == 0);
        lock.unlock();
        if (!TRY(engine_.get(Family::kRows, key_bytes, value))) return false;
        if (!is_kept) return true;
        lock.lock();
        catch_up(shard);
        if (shard.changes != changes || shard.young.contains(key)) return true;
    }
    const Unmetered unmetered;
    keep(shard, key, value, {});
    return true;
}

void RowCache::written(std::string_view key_bytes, std::string_view value, std::string_view more) {
    regions_.written(key_bytes);
    if (generation_bytes_ == 0) return;
    const Key key(key_bytes);
    Shard& shard = shard_of(key);
    const std::lock_guard lock(shard.mutex);
    ++shard.changes;
    shard.old.erase(key);
    const auto found = shard.young.find(key);
    if (found == shard.young.end()) return;
    shard.young_bytes -= key.bytes.size() + found->second.value_bytes + kBytesBesideEntry;
    shard.young.erase(found);
    keep(shard, key, value, more);
}

std::size_t RowCache::bytes() const {
    std::size_t bytes = 0;
    for (const Shard& shard : shards_) {
        const std::lock_guard lock(shard.mutex);
        bytes += shard.young_bytes + shard.old_bytes;
    }
    return bytes;
}

}  // namespace aerolith
