#include "storage/rocksdb/rocks_memtable.h"

#include <absl/container/btree_set.h>
#include <rocksdb/version.h>

#include <array>
#include <atomic>
#include <mutex>
#include <shared_mutex>
#include <span>
#include <vector>

#include "common/assert.h"
#include "common/fast_paths.h"
#include "common/memory_pin.h"
#include "common/prefetch.h"
#include "common/scoped_value.h"
#include "common/short_bytes.h"
#include "common/unmetered.h"
#include "common/varint.h"
#include "storage/encoding/key_value.h"

namespace aerolith {
namespace {

// The versions of Debian 12 and 13.
static_assert(ROCKSDB_MAJOR == 7 || ROCKSDB_MAJOR == 9,
              "check how this RocksDB version frees iterators: "
              "findings/rocksdb-memtable-iterators-are-not-freed.sh");

/// A B-tree index over the entries of one RocksDB memtable, ordered by ascending key and then by descending tag. New
/// entries are buffered until a read needs them or the buffer is full, and are then inserted as a sorted batch, because
/// inserting them one at a time would miss the CPU cache at every tree level. Thread-safe.
///   entry        = size of the internal key (varint) internal key ...
///   internal key = key tag (u64 LE: sequence number and type)
class MemtableIndex {
  public:
    static std::string_view internal_key(const char* entry);

    /// Adds `entry` without copying it.
    /// REQUIRES: `entry` stays at its address, and its internal key is unique.
    void add(const char* entry);

    enum class Bound : bool { kExcluded, kIncluded };
    /// Fills `out` with the entries starting at the internal key `from` (if empty, at the first entry in `direction`)
    /// and returns their number. Sees at least all entries added before the last settle().
    std::size_t read(std::string_view from, Bound bound, Direction direction,
                     std::span<const char*> out) const;
    /// Inserts the buffered entries into the tree.
    void settle();
    /// Returns the approximate memory usage of the index, excluding the entries.
    std::size_t bytes() const { return added_.load() * sizeof(Item) * 4 / 3; }

  private:
    /// A tree element. It stores a key prefix inline, so most comparisons need not access the entry.
    struct Item {
        static constexpr std::size_t kHeadBytes = 24;

        Item(std::string_view internal_key, const char* entry);
        bool operator<(const Item& other) const;

        std::array<std::uint64_t, kHeadBytes / 8> head;  // key prefix, zero-padded
        std::uint64_t tag;
        const char* key;
        std::uint32_t key_bytes, key_offset;  // key_offset is relative to the entry
    };

    std::mutex waiting_mutex_;
    std::vector<Item> waiting_;
    mutable std::shared_mutex tree_mutex_;  // acquired before waiting_mutex_
    std::vector<Item> taken_;
    absl::btree_set<Item> tree_;
    std::atomic<std::size_t> added_{0}, settled_{0};
};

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

[[gnu::flatten]] void insert_sorted(const auto& items, auto& tree) {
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

/// Fetches entries from the index in batches, and holds no lock between batches.
class MemtableCursor : public rocksdb::MemTableRep::Iterator {
  public:
    explicit MemtableCursor(MemtableIndex& index) : index_(index) {}

    bool Valid() const override { return at_ < count_; }
    const char* key() const override { return entries_[at_]; }
    void Next() override { step(Direction::kForward); }
    void Prev() override { step(Direction::kReverse); }
    void Seek(const rocksdb::Slice& key, const char* entry) override {
        seek(entry ? MemtableIndex::internal_key(entry) : key.ToStringView(), Direction::kForward);
    }
    void SeekForPrev(const rocksdb::Slice& key, const char* entry) override {
        seek(entry ? MemtableIndex::internal_key(entry) : key.ToStringView(), Direction::kReverse);
    }
    void SeekToFirst() override { seek({}, Direction::kForward); }
    void SeekToLast() override { seek({}, Direction::kReverse); }

  private:
    using Bound = MemtableIndex::Bound;

    void seek(std::string_view key, Direction direction) {
        index_.settle();
        fetch(key, Bound::kIncluded, direction, 2);
    }
    void step(Direction direction) {
        if (direction == direction_ && at_ + 1 < count_)
            ++at_;
        else
            fetch(MemtableIndex::internal_key(key()), Bound::kExcluded, direction,
                  std::min(4 * count_, entries_.size()));
    }
    void fetch(std::string_view from, Bound bound, Direction direction, std::size_t most) {
        count_ = index_.read(from, bound, direction, std::span(entries_).first(most));
        direction_ = direction;
        at_ = 0;
    }

    MemtableIndex& index_;
    Direction direction_ = Direction::kForward;
    std::size_t at_ = 0, count_ = 0;
    std::array<const char*, 64> entries_;
};

/// RocksDB assumes that the iterator was allocated in an arena, whose header is not public, and only calls its
/// destructor. Each destructor therefore frees the cursor that its thread destroyed previously.
struct ArenaCursor final : MemtableCursor {
    ArenaCursor(MemtableIndex& index, const std::atomic<std::int64_t>& obsolete_bytes)
        : MemtableCursor(index), pin(&index, obsolete_bytes) {}
    ~ArenaCursor() override {
        struct Free {
            void operator()(void* memory) const { ::operator delete(memory); }
        };
        thread_local std::unique_ptr<void, Free> destroyed;
        destroyed.reset(this);
    }
    static void* operator new(std::size_t bytes) { return ::operator new(bytes); }
    static void operator delete(void*) {}

    MemoryPin pin;
};

class BtreeMemtable final : public rocksdb::MemTableRep {
  public:
    using MemTableRep::MemTableRep;

    rocksdb::KeyHandle Allocate(const std::size_t size, char** entry) override {
        entry_bytes_ += size;
        return MemTableRep::Allocate(size, entry);
    }
    void MarkFlushed() override {
        obsolete_bytes_ = static_cast<std::int64_t>(entry_bytes_ + index_.bytes());
    }
    void Insert(rocksdb::KeyHandle entry) override { index_.add(static_cast<const char*>(entry)); }
    bool Contains(const char* entry) const override {
        MemtableCursor cursor(index_);
        cursor.Seek({}, entry);
        return cursor.Valid() &&
               MemtableIndex::internal_key(cursor.key()) == MemtableIndex::internal_key(entry);
    }
    /// Only the base class can decode a LookupKey. It calls GetIterator() and never destroys the result.
    void Get(const rocksdb::LookupKey& key, void* argument,
             bool (*wants_more)(void*, const char*)) override {
        MemtableCursor cursor(index_);
        const ScopedValue<Iterator*> lent(cursor_of_get_, &cursor);
        MemTableRep::Get(key, argument, wants_more);
    }
    Iterator* GetIterator(rocksdb::Arena*) override {
        return cursor_of_get_ ? cursor_of_get_ : new ArenaCursor(index_, obsolete_bytes_);
    }
    std::size_t ApproximateMemoryUsage() override { return index_.bytes(); }

  private:
    static inline thread_local Iterator* cursor_of_get_ = nullptr;
    mutable MemtableIndex index_;
    std::size_t entry_bytes_ = 0;  // RocksDB has one writer at a time, and none after the flush
    std::atomic<std::int64_t> obsolete_bytes_{
        0};  // after the flush, only iterators keep the memtable
};

struct BtreeMemtableFactory final : rocksdb::MemTableRepFactory {
    using MemTableRepFactory::CreateMemTableRep;
    rocksdb::MemTableRep* CreateMemTableRep(const rocksdb::MemTableRep::KeyComparator& comparator,
                                            rocksdb::Allocator* allocator,
                                            const rocksdb::SliceTransform* prefix,
                                            rocksdb::Logger* logger) override {
        if (!is_enabled(FastPath::kBtreeMemtable))
            return rocksdb::SkipListFactory().CreateMemTableRep(comparator, allocator, prefix,
                                                                logger);
        count_hit(FastPath::kBtreeMemtable);
        return new BtreeMemtable(allocator);
    }
    const char* Name() const override { return "AerolithBtree"; }
};

}  // namespace

std::shared_ptr<rocksdb::MemTableRepFactory> btree_memtables() {
    return std::make_shared<BtreeMemtableFactory>();
}

}  // namespace aerolith
