#include "storage/rocksdb/rocks_options.h"

#include <rocksdb/cache.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/flush_block_policy.h>
#include <rocksdb/slice.h>
#include <rocksdb/statistics.h>
#include <rocksdb/table.h>
#include <rocksdb/write_buffer_manager.h>
#if __has_include(<rocksdb/advanced_cache.h>)
#include <rocksdb/advanced_cache.h>  // defines Cache since RocksDB 8
#endif

#include <algorithm>
#include <utility>

#include "common/machine.h"
#include "runtime/background_work.h"
#include "storage/rocksdb/block_cache_pressure.h"
#include "storage/rocksdb/rocks_memtable.h"

namespace aerolith {

namespace {

/// Ends a block after `bytes`, and puts each row of that size in its own block. Otherwise every lookup of a
/// neighbouring row would decompress the long row too, because blocks that large are not cached.
/// A block of short rows ends earlier, because a row that misses the cache costs the decompression of its block, whereas
/// a scan pays for each block; docs/architecture.md has the measurements.
/// Long keys get larger blocks, because the file's index can hold a whole key for each block and stays in memory.
class CutAtSize final : public rocksdb::FlushBlockPolicy {
  public:
    explicit CutAtSize(std::size_t bytes) : bytes_(bytes) {}

    bool Update(const rocksdb::Slice& key, const rocksdb::Slice& value) override {
        BackgroundWork::maybe_yield();
        const std::size_t added = key.size() + value.size();
        const std::size_t longer_key =
            std::max(std::exchange(last_key_bytes_, key.size()), key.size());
        const std::size_t limit = std::max(bytes_, kMinKeysPerBlock * longer_key);
        const bool has_enough_rows =
            rows_ >= kEnoughRows && filled_ >= std::max(kMinBytes, kMinKeysPerBlock * longer_key);
        const bool is_full = filled_ > 0 && (filled_ >= limit || added >= limit || has_enough_rows);
        filled_ = is_full ? added : filled_ + added;
        rows_ = is_full ? 1 : rows_ + 1;
        return is_full;
    }

  private:
    static constexpr std::size_t kMinKeysPerBlock = 32, kEnoughRows = 16, kMinBytes = 4096;

    const std::size_t bytes_;
    std::size_t filled_ = 0, rows_ = 0, last_key_bytes_ = 0;
};

class CutAtSizeFactory final : public rocksdb::FlushBlockPolicyFactory {
  public:
    explicit CutAtSizeFactory(std::size_t bytes) : bytes_(bytes) {}
    const char* Name() const override { return "AerolithCutAtSize"; }
    rocksdb::FlushBlockPolicy* NewFlushBlockPolicy(const rocksdb::BlockBasedTableOptions&,
                                                   const rocksdb::BlockBuilder&) const override {
        return new CutAtSize(bytes_);
    }

  private:
    const std::size_t bytes_;
};

}  // namespace

/// The indexes and filters of some 300 million keys fit in a cache of this size.
static constexpr std::size_t kMinCacheForPinning = 1u << 30;

std::size_t block_cache_bytes(std::size_t asked) {
    return asked > 0 ? asked : machine_memory_bytes() / 4;
}

namespace {

struct ResizableCache {
    std::weak_ptr<rocksdb::Cache> cache;
    std::size_t configured_bytes = 0;
};
std::mutex block_caches_mutex;
std::vector<ResizableCache> block_caches;

}  // namespace

std::shared_ptr<rocksdb::Cache> new_block_cache(const RocksStoreOptions& options) {
    auto cache = rocksdb::NewLRUCache(block_cache_bytes(options.block_cache_bytes));
    const std::lock_guard lock(block_caches_mutex);
    std::erase_if(block_caches, [](const ResizableCache& each) { return each.cache.expired(); });
    block_caches.push_back({cache, cache->GetCapacity()});
    return cache;
}

bool shrink_block_caches(std::size_t bytes) {
    bool has_evicted = false;
    const std::lock_guard lock(block_caches_mutex);
    for (const auto& [weak, configured] : block_caches) {
        const auto cache = weak.lock();
        if (!cache) continue;
        const std::size_t used = cache->GetUsage();
        const std::size_t capacity = std::max(configured / 4, used - std::min(used, bytes));
        if (capacity >= cache->GetCapacity()) continue;
        cache->SetCapacity(capacity);
        has_evicted |= cache->GetUsage() < used;
    }
    return has_evicted;
}

void regrow_block_caches(std::size_t bytes) {
    const std::lock_guard lock(block_caches_mutex);
    for (const auto& [weak, configured] : block_caches)
        if (const auto cache = weak.lock(); cache && cache->GetCapacity() < configured)
            cache->SetCapacity(std::min(configured, cache->GetCapacity() + bytes));
}

rocksdb::DBOptions rocks_database_options(const RocksStoreOptions& options,
                                          const std::shared_ptr<rocksdb::Cache>& cache) {
    rocksdb::DBOptions result;
    result.create_if_missing = true;
    result.create_missing_column_families = true;
    result.atomic_flush = true;  // keeps rows and the applied index consistent after a crash
    // One flush and two compactions: a long compaction after a large commit must not hold up the others.
    result.max_background_jobs = 3;
    result.allow_concurrent_memtable_write = false;
    result.max_open_files = -1;
    result.write_buffer_manager =
        std::make_shared<rocksdb::WriteBufferManager>(options.write_buffer_bytes, cache);
    result.allow_mmap_reads = false;
    result.use_direct_reads = false;
    return result;
}

rocksdb::ColumnFamilyOptions rocks_family_options(Family family, const RocksStoreOptions& options,
                                                  const std::shared_ptr<rocksdb::Cache>& cache) {
    rocksdb::BlockBasedTableOptions table;
    table.block_cache = cache;
    table.block_size = 16 * 1024;
    table.flush_block_policy_factory = std::make_shared<CutAtSizeFactory>(table.block_size);
    table.format_version = 5;
    table.checksum = rocksdb::kXXH3;
    table.cache_index_and_filter_blocks = true;
    table.pin_l0_filter_and_index_blocks_in_cache = true;
    if (family != Family::kHistory) {
        // A point lookup then costs one block cache lookup and few comparisons within the block.
        table.metadata_cache_options.unpartitioned_pinning = rocksdb::PinningTier::kAll;
        table.data_block_index_type = rocksdb::BlockBasedTableOptions::kDataBlockBinaryAndHash;
        table.block_restart_interval = 4;
        table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
        table.whole_key_filtering = true;
    }
    if (block_cache_bytes(options.block_cache_bytes) < kMinCacheForPinning) {
        // Indexes and filters grow with the data. Partitioned, only their top level has to stay in memory.
        table.metadata_cache_options.unpartitioned_pinning = rocksdb::PinningTier::kFallback;
        table.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
        table.partition_filters = table.filter_policy != nullptr;
    }
    rocksdb::ColumnFamilyOptions result;
    result.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
    result.memtable_factory = btree_memtables();
    result.write_buffer_size = options.memtable_bytes;
    if (family == Family::kRows || family == Family::kState) {
        // Most keys that are looked up are not in the memtable.
        result.memtable_prefix_bloom_size_ratio = 0.01;
        result.memtable_whole_key_filtering = true;
    }
    result.level_compaction_dynamic_level_bytes = true;
    // Flushes happen every few megabytes of log and span all tables. Each one rewrites the base level, so that level is
    // kept about as small as a flush.
    result.max_bytes_for_level_base = 32u << 20;
    result.target_file_size_base = 8u << 20;
    result.target_file_size_multiplier = 2;
    // History is rarely read and soon expires, so compacting it often would be wasted work.
    if (family == Family::kHistory) result.level0_file_num_compaction_trigger = 10;
    // A large commit adds a few dozen files to level 0 at once. That must not stall other writers.
    result.level0_slowdown_writes_trigger = 120;
    // A stopped write would block the call that pauses the compactions of a full disk.
    result.level0_stop_writes_trigger = std::numeric_limits<int>::max();
    if (family == Family::kState) {
        // The chunks of large commits are written once and read once. Compactions do not rewrite blobs.
        result.enable_blob_files = true;
        result.min_blob_size = 64u << 10;
        result.blob_compression_type = rocksdb::kLZ4Compression;
    }
    result.compression = rocksdb::kLZ4Compression;
    // This turns off the trivial move of single level-0 files. RocksDB 7.8 picks such a move without checking it against
    // the running compactions, and can then fail an assertion.
    result.compression_per_level = {result.compression};
    return result;
}

}  // namespace aerolith
