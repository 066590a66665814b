#include "storage/rocksdb/memtable_index.h"

#include "common/assert.h"
#include "common/prefetch.h"
#include "common/short_bytes.h"
#include "common/unmetered.h"
#include "common/varint.h"

namespace aerolith {

MemtableIndex::Item::Item(std::string_view internal_key, const char* entry)
    : tag(load_little<std::uint64_t>(internal_key.end() - sizeof tag)),
      key(internal_key.data()),
      key_bytes(static_cast<std::uint32_t>(internal_key.size() - sizeof tag)),
      key_offset(static_cast<std::uint32_t>(key - entry)) {
    char padded[kHeadBytes] = {};
    copy_short(padded, {key, std::min<std::size_t>(key_bytes, kHeadBytes)});
    for (std::size_t i = 0; i < head.size(); ++i) head[i] = load_big<std::uint64_t>(padded + 8 * i);
}

inline bool MemtableIndex::Item::operator<(const Item& other) const {
    for (std::size_t i = 0; i < head.size(); ++i)
        if (head[i] != other.head[i]) return head[i] < other.head[i];
    if (const std::size_t common = std::min(key_bytes, other.key_bytes); common > kHeadBytes)
        if (const int order = std::memcmp(key, other.key, common)) return order < 0;
    return key_bytes != other.key_bytes ? key_bytes < other.key_bytes : tag > other.tag;
}

std::string_view MemtableIndex::internal_key(const char* entry) {
    constexpr std::size_t kLongestSize = 5;
    std::string_view rest(entry, kLongestSize);
    std::uint64_t size = 0;
    take_varint(rest, size);
    return {rest.data(), size};
}

void MemtableIndex::add(const char* entry) {
    // Limits the time that a reader spends in settle() to a fraction of a millisecond.
    constexpr std::size_t kMaxWaiting = 1024;
    const Unmetered unmetered;
    std::unique_lock lock(waiting_mutex_);
    waiting_.emplace_back(internal_key(entry), entry);
    ++added_;
    if (waiting_.size() < kMaxWaiting) return;
    lock.unlock();
    settle();
}

[[gnu::flatten]] static void insert_sorted(const auto& items, auto& tree) {
    auto hint = tree.end();
    for (const auto& item : items) hint = std::next(tree.insert(hint, item));
}

void MemtableIndex::settle() {
    if (const std::size_t added = added_.load(); settled_.load() >= added) return;
    const Unmetered unmetered;
    const std::lock_guard tree_lock(tree_mutex_);
    {
        const std::lock_guard lock(waiting_mutex_);
        taken_.swap(waiting_);
    }
    if (!std::is_sorted(taken_.begin(), taken_.end())) std::sort(taken_.begin(), taken_.end());
    insert_sorted(taken_, tree_);
    settled_ += taken_.size();
    DEBUG_ASSERT(tree_.size() == settled_.load());
    taken_.clear();
}

std::size_t MemtableIndex::read(std::string_view from, Bound bound, Direction direction,
                                std::span<const char*> out) const {
    const bool is_forward = direction == Direction::kForward;
    const std::shared_lock lock(tree_mutex_);
    auto at = is_forward ? tree_.begin() : tree_.end();
    const auto end = is_forward ? tree_.end() : tree_.begin();
    if (!from.empty()) {
        const Item sought(from, from.data());
        at = is_forward == (bound == Bound::kIncluded) ? tree_.lower_bound(sought)
                                                       : tree_.upper_bound(sought);
    }
    std::size_t count = 0;
    for (; count < out.size() && at != end; ++count) {
        const Item& item = is_forward ? *at++ : *--at;
        prefetch_memory(out[count] = item.key - item.key_offset);
    }
    return count;
}

}  // namespace aerolith
