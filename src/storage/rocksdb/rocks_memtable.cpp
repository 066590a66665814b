#include "storage/rocksdb/rocks_memtable.h"

#include <rocksdb/version.h>

#include "common/fast_paths.h"
#include "common/scoped_value.h"
#include "storage/rocksdb/memtable_index.h"

namespace aerolith {
namespace {

static_assert(ROCKSDB_MAJOR == 7,
              "check how this RocksDB version frees iterators: findings/rocksdb-memtable-iterators-are-not-freed.sh");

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
    using MemtableCursor::MemtableCursor;
    ~ArenaCursor() override {
        struct Free {
            void operator()(void* memory) const { ::operator delete(memory); }
        };
        thread_local std::unique_ptr<void, Free> destroyed;
        destroyed.reset(this);
    }
    static void* operator new(std::size_t bytes) { return ::operator new(bytes); }
    static void operator delete(void*) {}
};

class BtreeMemtable final : public rocksdb::MemTableRep {
  public:
    using MemTableRep::MemTableRep;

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
        return cursor_of_get_ ? cursor_of_get_ : new ArenaCursor(index_);
    }
    std::size_t ApproximateMemoryUsage() override { return index_.bytes(); }

  private:
    static inline thread_local Iterator* cursor_of_get_ = nullptr;
    mutable MemtableIndex index_;
};

struct BtreeMemtableFactory final : rocksdb::MemTableRepFactory {
    using MemTableRepFactory::CreateMemTableRep;
    rocksdb::MemTableRep* CreateMemTableRep(const rocksdb::MemTableRep::KeyComparator& comparator,
                                            rocksdb::Allocator* allocator,
                                            const rocksdb::SliceTransform* prefix,
                                            rocksdb::Logger* logger) override {
        if (!is_enabled(FastPath::kBtreeMemtable))
            return rocksdb::SkipListFactory().CreateMemTableRep(comparator, allocator, prefix, logger);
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
