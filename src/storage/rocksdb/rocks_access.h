#pragma once

#include <rocksdb/db.h>
#include <rocksdb/snapshot.h>
#include <rocksdb/write_batch.h>
#include <optional>

#include "common/assert.h"
#include "common/node_owned.h"
#include "storage/rocksdb/rocks_watcher.h"

namespace aerolith {

/// A StoreBatch backed by a RocksDB WriteBatch. It samples the keys of rows for MemtableSample.
class RocksBatch final : public StoreBatch {
  public:
    RocksBatch(const std::vector<rocksdb::ColumnFamilyHandle*>& families, MemtableSample& sample)
        : families_(families), sample_(sample) {}

    void put(Family family, std::string_view key, std::string_view value,
             std::string_view more) override {
        rocksdb::Slice key_part = slice(key);
        rocksdb::Slice value_parts[2] = {slice(value), slice(more)};
        note(batch.Put(families_[number(family)], rocksdb::SliceParts(&key_part, 1),
                       rocksdb::SliceParts(value_parts, 2)));
        if (family == Family::kRows && sample_.chooses(key.size() + value.size() + more.size()))
            sampled.emplace_back(key);
    }
    void erase(Family family, std::string_view key) override {
        note(batch.Delete(families_[number(family)], slice(key)));
    }
    void erase_range(Family family, std::string_view start, std::string_view end) override {
        if (start < end)
            note(batch.DeleteRange(families_[number(family)], slice(start), slice(end)));
    }
    void clear() override {
        batch.Clear();
        sampled.clear();
        status = rocksdb::Status::OK();
    }

    rocksdb::WriteBatch batch;
    std::vector<std::string> sampled;
    rocksdb::Status status;

  private:
    void note(rocksdb::Status result) {
        if (!result.ok()) status = std::move(result);
    }
    const std::vector<rocksdb::ColumnFamilyHandle*>& families_;
    MemtableSample& sample_;
};

/// A StoreIterator backed by a RocksDB iterator. It replaces the placeholder timestamps in bulk-loaded values with the
/// commit timestamps (see StagedStamps).
class RocksIterator final : public StoreIterator {
  public:
    /// `stamps` is nullptr for a family whose values have no timestamp. `reads_file`, if set, selects the table files
    /// to read.
    RocksIterator(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family, const StagedStamps* stamps,
                  std::string_view lower, std::string_view upper, Caching caching = Caching::kKeep,
                  std::function<bool(const rocksdb::TableProperties&)> reads_file = {})
        : db_(db),
          family_(family),
          stamps_(stamps),
          lower_(lower),
          upper_(upper),
          lower_slice_(lower_),
          upper_slice_(upper_) {
        options_.table_filter = std::move(reads_file);
        options_.fill_cache = caching != Caching::kNoFill;
        options_.pin_data = caching == Caching::kLend;
        if (options_.pin_data) options_.snapshot = snapshot_.emplace(&db).snapshot();
        if (!lower.empty()) options_.iterate_lower_bound = &lower_slice_;
        if (!upper.empty()) options_.iterate_upper_bound = &upper_slice_;
        iterator_.reset(db.NewIterator(options_, family));
    }
    /// Makes this iterator like a new one with other bounds. Returns false if RocksDB cannot do that.
    /// REQUIRES: neither the old nor the new bounds are empty.
    bool reuse(std::string_view lower, std::string_view upper) {
        lower_slice_ = lower_.assign(lower);
        upper_slice_ = upper_.assign(upper);
        return iterator_->Refresh().ok();
    }
    /// Pins the values; see StoreIterator::lend(). A RocksDB iterator releases its pinned blocks only when it is
    /// destroyed, so each call after the first switches to a new iterator.
    std::shared_ptr<const void> lend() override {
        DEBUG_ASSERT(valid());
        if (!options_.pin_data) return nullptr;
        if (std::exchange(has_lent_, true)) {
            const auto before = iterator_;
            iterator_.reset(db_.NewIterator(options_, family_));
            seek(view(before->key()));
        }
        return iterator_;
    }
    bool valid() const override { return iterator_->Valid(); }
    void seek(std::string_view target) override {
        const NodeOwned block_cache;
        iterator_->Seek(slice(target));
    }
    void seek_before(std::string_view target) override {
        const NodeOwned block_cache;
        iterator_->SeekForPrev(slice(target));
        if (iterator_->Valid() && view(iterator_->key()) == target) iterator_->Prev();
    }
    void next() override {
        const NodeOwned block_cache;
        iterator_->Next();
    }
    void previous() override {
        const NodeOwned block_cache;
        iterator_->Prev();
    }
    std::string_view key() const override { return view(iterator_->key()); }
    std::string_view value() const override {
        const std::string_view stored = view(iterator_->value());
        if (!stamps_ || !StagedStamps::has_placeholder(stored)) return stored;
        stamps_->resolve(resolved_.assign(stored));
        return resolved_;
    }
    Stamped stamped_value() const override {
        const std::string_view stored = view(iterator_->value());
        if (stored.size() < sizeof(std::uint64_t)) return {0, stored};
        const auto stamp = load_little<std::uint64_t>(stored.data());
        return {stamps_ ? stamps_->resolve(stamp) : stamp, stored};
    }
    Status status() const override { return from_rocks(iterator_->status()); }

  private:
    rocksdb::DB& db_;
    rocksdb::ColumnFamilyHandle* family_;
    const StagedStamps* stamps_;
    mutable std::string resolved_;
    std::string lower_, upper_;
    rocksdb::Slice lower_slice_, upper_slice_;
    std::optional<rocksdb::ManagedSnapshot> snapshot_;
    rocksdb::ReadOptions options_;
    std::shared_ptr<rocksdb::Iterator> iterator_;
    bool has_lent_ = false;
};

}  // namespace aerolith
