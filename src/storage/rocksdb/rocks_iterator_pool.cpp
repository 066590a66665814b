#include "storage/rocksdb/rocks_iterator_pool.h"

#include <boost/container_hash/hash.hpp>
#include <thread>

#include "common/fast_paths.h"

namespace aerolith {

class RocksIteratorPool::Borrowed final : public StoreIterator {
  public:
    Borrowed(RocksIteratorPool& pool, Slot& slot)
        : pool_(pool), slot_(slot), clears_(pool.clears_), iterator(slot.exchange(nullptr)) {}
    ~Borrowed() override {
        if (!iterator || !iterator->status().ok() || pool_.clears_ != clears_) return;
        slot_.exchange(std::move(iterator));
        // clear() may have passed the slot meanwhile.
        if (pool_.clears_ != clears_) slot_.exchange(nullptr);
    }

    bool valid() const override { return iterator->valid(); }
    void seek(std::string_view target) override { iterator->seek(target); }
    void seek_before(std::string_view target) override { iterator->seek_before(target); }
    void next() override { iterator->next(); }
    void previous() override { iterator->previous(); }
    std::string_view key() const override { return iterator->key(); }
    std::string_view value() const override { return iterator->value(); }
    Stamped stamped_value() const override { return iterator->stamped_value(); }
    Status status() const override { return iterator->status(); }

  private:
    RocksIteratorPool& pool_;
    Slot& slot_;
    const std::uint64_t clears_;

  public:
    std::unique_ptr<RocksIterator> iterator;
};

std::unique_ptr<StoreIterator> RocksIteratorPool::iterate(rocksdb::DB& db,
                                                          rocksdb::ColumnFamilyHandle* family,
                                                          const StagedStamps* stamps,
                                                          std::string_view lower,
                                                          std::string_view upper) {
    std::size_t hash = std::hash<std::thread::id>()(std::this_thread::get_id());
    boost::hash_combine(hash, lower.substr(0, sizeof(std::uint32_t)));
    const NodeOwned pooled;
    auto borrowed = std::make_unique<Borrowed>(*this, slots_[hash % slots_.size()]);
    if (borrowed->iterator && borrowed->iterator->reuse(lower, upper))
        count_hit(FastPath::kIteratorReuse);
    else
        borrowed->iterator = std::make_unique<RocksIterator>(db, family, stamps, lower, upper);
    return borrowed;
}

void RocksIteratorPool::clear() {
    ++clears_;
    for (Slot& slot : slots_) slot.exchange(nullptr);
}

}  // namespace aerolith
