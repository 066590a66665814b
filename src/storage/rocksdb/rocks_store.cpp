#include "storage/rocksdb/rocks_store.h"

#include <rocksdb/convenience.h>
#include <rocksdb/db.h>

#include <array>
#include <filesystem>
#include <thread>

#include "common/fast_paths.h"
#include "storage/encryption/encrypted_disk.h"
#include "storage/mvcc/journal_keys.h"
#include "storage/rocksdb/rocks_access.h"
#include "storage/rocksdb/rocks_encryption.h"
#include "storage/rocksdb/rocks_files.h"
#include "storage/rocksdb/rocks_info_log.h"
#include "storage/rocksdb/rocks_io_listener.h"
#include "storage/rocksdb/rocks_iterator_pool.h"
#include "storage/rocksdb/rocks_load.h"
#include "storage/rocksdb/rocks_options.h"
#include "storage/rocksdb/rocks_properties.h"
#include "storage/rocksdb/rocks_staging.h"
#include "storage/rocksdb/rocks_write_load.h"
#include "storage/span_divider.h"

namespace aerolith {

namespace {

class RocksStore final : public OrderedStore {
  public:
    explicit RocksStore(RocksStoreOptions options)
        : watcher_(std::make_shared<RocksEventListener>()), options_(options) {
        for (std::size_t i = 0; i < kFamilyCount; ++i) {
            filters_[i] = std::make_unique<GarbageFilter>(static_cast<Family>(i), watcher_->hooks,
                                                          watcher_->stamps);
        }
        no_log_.disableWAL = true;
    }
    ~RocksStore() override {
        iterators_->clear();
        for (rocksdb::ColumnFamilyHandle* family : families_) {
            db_->DestroyColumnFamilyHandle(family).PermitUncheckedError();
        }
        if (default_family_) db_->DestroyColumnFamilyHandle(default_family_).PermitUncheckedError();
        if (db_) db_->Close().PermitUncheckedError();
    }

    Status open(const std::string& directory) {
        std::shared_ptr<rocksdb::Cache> cache = new_block_cache(options_);
        cache_ = cache;
        rocksdb::DBOptions options = rocks_database_options(options_, cache);
        if (options_.disk) env_ = new_encrypting_env(*options_.disk);
        if (env_) options.env = env_.get();
        options.info_log =
            open_rocks_info_log(options_.disk ? *options_.disk : system_disk(), directory);
        options.listeners.push_back(watcher_);
        options.listeners.push_back(iterators_);
        options.listeners.push_back(std::make_shared<RocksIoListener>());
        std::vector<rocksdb::ColumnFamilyDescriptor> descriptors;
        descriptors.emplace_back(rocksdb::kDefaultColumnFamilyName,
                                 rocks_family_options(Family::kState, options_, cache));
        for (std::size_t i = 0; i < kFamilyCount; ++i) {
            Family family = static_cast<Family>(i);
            rocksdb::ColumnFamilyOptions family_options =
                rocks_family_options(family, options_, cache);
            if (stamps_of(family)) family_options.compaction_filter = filters_[i].get();
            family_options.table_properties_collector_factories.push_back(
                collect_file_properties(family, watcher_->stamps));
            family_options.disable_auto_compactions = true;
            descriptors.emplace_back(kFamilyNames[i], family_options);
        }
        rocksdb::DB* db = nullptr;
        std::vector<rocksdb::ColumnFamilyHandle*> handles;
        TRY(from_rocks(rocksdb::DB::Open(options, directory, descriptors, &handles, &db)));
        db_.reset(db);
        std::error_code ignored;
        std::filesystem::remove_all(directory + "/load", ignored);
        default_family_ = handles.front();
        families_.assign(handles.begin() + 1, handles.end());
        TRY(staging_.emplace(*db_, families_, watcher_->stamps).open());
        // Not earlier: a compaction needs the stamps of the staged loads.
        return allow_compactions(true);
    }

    void set_hooks(StoreHooks hooks) override {
        hooks_ = std::make_unique<StoreHooks>(std::move(hooks));
        watcher_->hooks.store(hooks_.get(), std::memory_order_release);
    }

    std::unique_ptr<StoreBatch> new_batch() override {
        return std::make_unique<RocksBatch>(families_, watcher_->sample);
    }

    Status write(StoreBatch& batch) override {
        auto& rocks = static_cast<RocksBatch&>(batch);
        TRY(from_rocks(rocks.status));
        const NodeOwned memtables;
        TRY(resume_if_failed());
        TRY(from_rocks(db_->Write(no_log_, &rocks.batch)));
        watcher_->sample.add(std::exchange(rocks.sampled, {}), db_->GetLatestSequenceNumber());
        return {};
    }

    std::unique_ptr<StoreLoad> new_load() override {
        return std::make_unique<RocksLoad>(*db_, families_,
                                           fmt::format("{}/load/{}", db_->GetName(), ++loads_),
                                           RocksLoad::Ending::kIngest);
    }
    StoreStaging new_staging() override { return staging_->begin(); }
    Status ingest(StagingId id, std::uint64_t stamp) override {
        TRY(resume_if_failed());
        const NodeOwned table_readers;
        return staging_->ingest(id, stamp);
    }
    void discard_staging(StagingId id) override { staging_->discard(id); }
    void discard_all_stagings() override { staging_->discard_all(); }

    Result<bool> get(Family family, std::string_view key, std::string& value) override {
        return get_with(rocksdb::ReadOptions(), family, key, value);
    }
    void get_sorted(Family family, std::span<const std::string_view> keys,
                    const FoundValue& found) override {
        std::vector<rocksdb::Slice> slices(keys.begin(), keys.end());
        std::vector<rocksdb::PinnableSlice> values(keys.size());
        std::vector<rocksdb::Status> statuses(keys.size());
        const NodeOwned block_cache;
        db_->MultiGet({}, families_[number(family)], keys.size(), slices.data(), values.data(),
                      statuses.data(), /*sorted_input=*/true);
        std::string value;
        for (std::size_t i = 0; i < keys.size(); ++i) {
            if (!statuses[i].ok()) continue;
            value = view(values[i]);
            if (stamps_of(family)) watcher_->stamps.resolve(value);
            found(keys[i], value);
        }
    }
    Result<bool> get_durable(Family family, std::string_view key, std::string& value) override {
        rocksdb::ReadOptions options;
        options.read_tier = rocksdb::kPersistedTier;
        return get_with(options, family, key, value);
    }

    std::unique_ptr<StoreIterator> iterate(Family family, std::string_view lower,
                                           std::string_view upper, Caching caching) override {
        if (family == Family::kRows && caching == Caching::kKeep && !lower.empty() &&
            !upper.empty() && is_enabled(FastPath::kIteratorReuse))
            return iterators_->iterate(*db_, families_[number(family)], stamps_of(family), lower,
                                       upper);
        return std::make_unique<RocksIterator>(*db_, families_[number(family)], stamps_of(family),
                                               lower, upper, caching);
    }
    std::unique_ptr<StoreIterator> iterate_newer(std::string_view lower, std::string_view upper,
                                                 std::uint64_t stamp) override {
        return std::make_unique<RocksIterator>(
            *db_, families_[number(Family::kRows)], &watcher_->stamps, lower, upper,
            Caching::kNoFill, [this, stamp](const rocksdb::TableProperties& file) {
                return may_have_newer(file, stamp, watcher_->stamps);
            });
    }
    std::vector<StoreFile> files() override { return rocks_files(*db_); }
    Status verify(const StoreFile& file) override { return verify_rocks_file(*db_, file); }

    // Flushes all families together. Otherwise the rows and the applied index could disagree after a crash.
    Status flush() override {
        // A second flush would stop all writes until the first has finished, without any write pressure before.
        const std::lock_guard one_at_a_time(flush_mutex_);
        TRY(resume_if_failed());
        rocksdb::FlushOptions options;
        options.allow_write_stall = true;
        return from_rocks(db_->Flush(options, families_));
    }
    Status compact(Family family, std::string_view lower, std::string_view upper,
                   std::atomic<bool>* cancelled) override {
        if (!upper.empty() && upper <= lower) return {};
        // The running compactions hold space of a full disk, and a failed one keeps its output for another second.
        while (!allows_compactions_ && !(cancelled && *cancelled) &&
               property(families_[0], rocksdb::DB::Properties::kNumRunningCompactions) > 0)
            std::this_thread::sleep_for(std::chrono::milliseconds(20));
        rocksdb::Slice begin(lower.data(), lower.size()), end(upper.data(), upper.size());
        rocksdb::CompactRangeOptions options;
        options.canceled = cancelled;
        using enum rocksdb::BottommostLevelCompaction;
        // Rows of journals become garbage without a deletion.
        const bool is_clean = family == Family::kRows && lower != kJournalIndexPrefix &&
                              !TRY(has_deletions(lower, upper));
        options.bottommost_level_compaction = is_clean ? kSkip : kForceOptimized;
        options.exclusive_manual_compaction = false;
        options.allow_write_stall = true;
        rocksdb::Status status =
            db_->CompactRange(options, families_[number(family)], lower.empty() ? nullptr : &begin,
                              upper.empty() ? nullptr : &end);
        if (status.IsManualCompactionPaused()) return {};
        return from_rocks(status);
    }
    Status allow_compactions(bool allows) override {
        allows_compactions_ = allows;
        rocksdb::Status status;
        for (rocksdb::ColumnFamilyHandle* family : families_) {
            const rocksdb::Status set =
                db_->SetOptions(family, {{"disable_auto_compactions", allows ? "false" : "true"}});
            if (status.ok()) status = set;
        }
        return from_rocks(status);
    }
    bool take_compaction_failure() override {
        return watcher_->compaction_lacked_space.exchange(false);
    }
    Status drop_files(Family family, std::string_view lower, std::string_view upper) override {
        const rocksdb::Slice begin = slice(lower), end = slice(upper);
        const rocksdb::Status status = rocksdb::DeleteFilesInRange(
            db_.get(), families_[number(family)], &begin, &end, /*include_end=*/false);
        iterators_->clear();
        return from_rocks(status);
    }
    Result<std::vector<FileSummary>> summarize_files(Family family) override {
        rocksdb::TablePropertiesCollection files;
        TRY(from_rocks(db_->GetPropertiesOfAllTables(families_[number(family)], &files)));
        std::vector<FileSummary> summaries;
        for (const auto& [name, properties] : files)
            summaries.push_back(summarize_file(*properties, watcher_->stamps));
        return summaries;
    }
    Status health() override { return watcher_->health(); }

    std::uint64_t approximate_bytes(Family family, std::string_view lower,
                                    std::string_view upper) override {
        return bytes_in_files(family, lower, upper) + bytes_in_memory(family, lower, upper);
    }
    Result<std::vector<std::string>> split_keys(Family family, std::string_view lower,
                                                std::string_view upper,
                                                std::size_t parts) override {
        RocksIterator keys(*db_, families_[number(family)], nullptr, lower, upper);
        auto measure = [&](std::string_view from, std::string_view to) {
            std::uint64_t in_files = bytes_in_files(family, from, to);
            return family == Family::kRows ? in_files + watcher_->sample.bytes(from, to) : in_files;
        };
        SpanDivider divider(keys, lower, upper, measure);
        return divider.divide(parts);
    }

    StoreStatistics statistics() override {
        StoreStatistics result;
        for (rocksdb::ColumnFamilyHandle* family : families_) {
            result.memtable_bytes +=
                property(family, rocksdb::DB::Properties::kCurSizeAllMemTables);
            result.table_file_bytes +=
                property(family, rocksdb::DB::Properties::kTotalSstFilesSize);
        }
        result.blob_file_bytes =
            property(families_[number(Family::kState)], rocksdb::DB::Properties::kLiveBlobFileSize);
        result.block_cache_bytes =
            property(families_[0], rocksdb::DB::Properties::kBlockCacheUsage);
        return result;
    }
    StoreWriteLoad write_load() override {
        StoreWriteLoad load = rocks_write_load(*db_, families_);
        load.stalls = watcher_->stalls;
        return load;
    }

  private:
    /// Returns whether the row files between the bounds may contain tombstones. An empty bound means unbounded.
    Result<bool> has_deletions(std::string_view lower, std::string_view upper) {
        rocksdb::ColumnFamilyHandle* rows = families_[number(Family::kRows)];
        const rocksdb::Range range(slice(lower), slice(upper));
        rocksdb::TablePropertiesCollection files;
        TRY(from_rocks(upper.empty() ? db_->GetPropertiesOfAllTables(rows, &files)
                                     : db_->GetPropertiesOfTablesInRange(rows, &range, 1, &files)));
        return std::ranges::any_of(files, [this](const auto& file) {
            const FileSummary summary = summarize_file(*file.second, watcher_->stamps);
            return !summary.erased.empty() ||
                   std::ranges::any_of(summary.indexes, &FileSummary::Index::garbage);
        });
    }
    /// Returns null for a family whose values do not begin with a stamp.
    const StagedStamps* stamps_of(Family family) const {
        return family == Family::kRows || family == Family::kHistory ? &watcher_->stamps : nullptr;
    }
    /// Counts exactly if the range has few keys, and otherwise uses the sample.
    std::uint64_t bytes_in_memory(Family family, std::string_view lower, std::string_view upper) {
        constexpr std::size_t kCountedKeys = 64;
        const rocksdb::Slice end = slice(upper);
        rocksdb::ReadOptions options;
        options.read_tier = rocksdb::kMemtableTier;
        options.iterate_upper_bound = &end;
        options.max_skippable_internal_keys = kCountedKeys;
        const std::unique_ptr<rocksdb::Iterator> keys(
            db_->NewIterator(options, families_[number(family)]));
        std::uint64_t counted = 0;
        keys->Seek(slice(lower));
        for (std::size_t i = 0; i < kCountedKeys && keys->Valid(); ++i, keys->Next())
            counted += keys->key().size() + keys->value().size();
        if (family != Family::kRows || (!keys->Valid() && keys->status().ok())) return counted;
        // A single sampled key may represent arbitrarily few bytes.
        const std::uint64_t sampled = watcher_->sample.bytes(lower, upper);
        return sampled > MemtableSample::kBytesPerKey ? std::max(counted, sampled) : counted;
    }
    std::uint64_t bytes_in_files(Family family, std::string_view lower, std::string_view upper) {
        if (upper <= lower) return 0;  // RocksDB would assert
        const NodeOwned block_cache;
        rocksdb::Range range(slice(lower), slice(upper));
        const rocksdb::SizeApproximationOptions options;
        std::uint64_t bytes = 0;
        rocksdb::Status status =
            db_->GetApproximateSizes(options, families_[number(family)], &range, 1, &bytes);
        return status.ok() ? bytes : 0;
    }
    Status resume_if_failed() {
        if (!watcher_->failed()) return {};
        const rocksdb::Status resumed = db_->Resume();
        // After a full disk, RocksDB recovers automatically and rejects Resume() meanwhile.
        if (resumed.IsBusy()) return watcher_->health();
        TRY(from_rocks(resumed));
        watcher_->recovered();
        return {};
    }
    Result<bool> get_with(const rocksdb::ReadOptions& options, Family family, std::string_view key,
                          std::string& value) {
        const NodeOwned block_cache;
        rocksdb::Status status = db_->Get(options, families_[number(family)], slice(key), &value);
        if (status.ok() && stamps_of(family)) watcher_->stamps.resolve(value);
        if (status.ok()) return true;
        if (status.IsNotFound()) return false;
        return from_rocks(status).take_error();
    }
    std::uint64_t property(rocksdb::ColumnFamilyHandle* family, const std::string& name) {
        std::uint64_t value = 0;
        return db_->GetIntProperty(family, name, &value) ? value : 0;
    }

    std::unique_ptr<StoreHooks> hooks_;
    std::shared_ptr<RocksEventListener> watcher_;
    const std::shared_ptr<RocksIteratorPool> iterators_ = std::make_shared<RocksIteratorPool>();
    RocksStoreOptions options_;
    std::shared_ptr<rocksdb::Cache> cache_;
    std::array<std::unique_ptr<GarbageFilter>, kFamilyCount> filters_;
    rocksdb::WriteOptions no_log_;
    std::mutex flush_mutex_;
    std::atomic<std::uint64_t> loads_{0};
    std::atomic<bool> allows_compactions_{false};
    std::unique_ptr<rocksdb::Env> env_;
    std::unique_ptr<rocksdb::DB> db_;
    rocksdb::ColumnFamilyHandle* default_family_ = nullptr;
    FamilyHandles families_;
    std::optional<RocksStaging> staging_;
};

}  // namespace

Result<std::unique_ptr<OrderedStore>> open_rocks_store(const std::string& directory,
                                                       RocksStoreOptions options) {
    auto store = std::make_unique<RocksStore>(options);
    TRY(store->open(directory));
    return std::unique_ptr<OrderedStore>(std::move(store));
}

}  // namespace aerolith
