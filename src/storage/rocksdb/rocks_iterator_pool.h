#pragma once

#include <rocksdb/listener.h>

#include <array>

#include "storage/rocksdb/rocks_access.h"

namespace aerolith {

/// Keeps finished iterators of the rows family for later scans of the same index. A reused iterator has its tree of
/// child iterators, and often the right files and blocks. An idle iterator keeps obsolete memtables and files, so the pool
/// listens for flushes and compactions. Thread-safe.
class RocksIteratorPool final : public rocksdb::EventListener {
  public:
    /// Like OrderedStore::iterate(), with the same arguments in every call except for the bounds.
    /// REQUIRES: neither bound is empty.
    std::unique_ptr<StoreIterator> iterate(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family,
                                           const StagedStamps* stamps, std::string_view lower,
                                           std::string_view upper);
    /// Destroys the idle iterators, and the others when their scans end. Must be called before the database is closed.
    void clear();

    void OnFlushCompleted(rocksdb::DB*, const rocksdb::FlushJobInfo&) override { clear(); }
    void OnCompactionCompleted(rocksdb::DB*, const rocksdb::CompactionJobInfo&) override {
        clear();
    }
    void OnExternalFileIngested(rocksdb::DB*, const rocksdb::ExternalFileIngestionInfo&) override {
        clear();
    }

  private:
    class Borrowed;
    struct alignas(64) Slot {
        /// Stores `iterator`, and returns the previous one.
        std::unique_ptr<RocksIterator> exchange(std::unique_ptr<RocksIterator> iterator) {
            return std::unique_ptr<RocksIterator>(idle.exchange(iterator.release()));
        }
        std::atomic<RocksIterator*> idle{nullptr};
    };

    std::array<Slot, 64> slots_;
    std::atomic<std::uint64_t> clears_{0};
};

}  // namespace aerolith
