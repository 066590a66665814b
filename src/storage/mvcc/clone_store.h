#pragma once

#include <mutex>

#include "storage/mvcc/gc_horizon.h"
#include "storage/mvcc/share_map.h"

namespace aerolith {

/// Adds copy-on-write clones to an engine. To its callers, a SharedSpan is indistinguishable from a commit that has
/// inserted the rows, and an erased source is gone. See docs/internals/clones.md. Thread-safe.
class CloneStore final : public OrderedStore {
  public:
    /// `horizon` must outlive this object. If the stored shares cannot be read, every get() fails.
    CloneStore(std::unique_ptr<OrderedStore> engine, const GcHorizon& horizon);
    ~CloneStore() override;

    /// Adds a share to a batch of this store. It is lost if `span.source` is 0, or if garbage collection has passed
    /// `span.at`. REQUIRES: the keys have no entries; the source's commits up to `span.at` are stored or in the batch.
    static void share(StoreBatch& batch, const SharedSpan& span, Timestamp commit);
    /// Like erasing the index, but keeps its rows for as long as others share them, and ignores later writes to it.
    static void hide(StoreBatch& batch, std::uint32_t index);

    const ShareMap& shares() const { return map_; }
    /// Returns whether the row of `key` is in a lost share, and so cannot be read.
    bool is_lost(std::string_view key) const;
    /// Returns whether a lost share overlaps `span`.
    bool has_lost(const KeySpan& span) const;
    /// Like approximate_bytes() of the rows family, but without the shared rows.
    std::uint64_t own_bytes(const KeySpan& span);

    /// Returns whether the shares have changed since the last flush(). Garbage collection is limited until then.
    bool has_unflushed_changes() const;
    /// Returns the timestamp that the GC horizon must not pass, so that the log can be replayed after a crash.
    Timestamp oldest_unflushed_read() const;
    /// Makes drop_files() flush first. Call it if the erasure and a share of the erased rows can be in different logs.
    void expect_several_logs() { has_several_logs_ = true; }

    /// Checks the next `max_shares` shares, and replaces those that no longer save space or time by copies of their
    /// rows, for at most `max_chunks` chunks of 256 kB. The next call continues. `writers` is the mutex that excludes
    /// the writers of rows. Only one thread may call it.
    Status unshare_diverged(std::mutex& writers, std::size_t max_shares, std::size_t max_chunks);
    /// Like unshare_diverged(), but at once for the shares in `span`, and with `all` also for those that have not
    /// diverged. Returns early if `cancelled` is set.
    Status unshare(std::mutex& writers, KeySpan span, bool all, const std::atomic<bool>* cancelled);

    void set_hooks(StoreHooks hooks) override;
    std::unique_ptr<StoreBatch> new_batch() override;
    /// REQUIRES: while a batch erases a range of a source, no other thread writes the rows of its clones.
    Status write(StoreBatch& batch) override;
    StoreStaging new_staging() override;
    Result<bool> get(Family family, std::string_view key, std::string& value) override;
    void get_sorted(Family family, std::span<const std::string_view> keys,
                    const FoundValue& found) override;
    std::unique_ptr<StoreIterator> iterate(Family family, std::string_view lower,
                                           std::string_view upper,
                                           Caching caching = Caching::kKeep) override;
    std::unique_ptr<StoreIterator> iterate_newer(std::string_view lower, std::string_view upper,
                                                 std::uint64_t stamp) override;
    Status flush() override;
    Status allow_compactions(bool allows) override;
    Status drop_files(Family family, std::string_view lower, std::string_view upper) override;
    std::uint64_t approximate_bytes(Family family, std::string_view lower,
                                    std::string_view upper) override;
    Result<std::vector<std::string>> split_keys(Family family, std::string_view lower,
                                                std::string_view upper, std::size_t parts) override;

    std::unique_ptr<StoreLoad> new_load() override { return engine_->new_load(); }
    Status ingest(StagingId id, std::uint64_t stamp) override { return engine_->ingest(id, stamp); }
    void discard_staging(StagingId id) override { engine_->discard_staging(id); }
    void discard_all_stagings() override { engine_->discard_all_stagings(); }
    Result<bool> get_durable(Family family, std::string_view key, std::string& value) override {
        return engine_->get_durable(family, key, value);
    }
    std::vector<StoreFile> files() override { return engine_->files(); }
    Status verify(const StoreFile& file) override { return engine_->verify(file); }
    Status compact(Family family, std::string_view lower, std::string_view upper,
                   std::atomic<bool>* cancelled) override {
        return engine_->compact(family, lower, upper, cancelled);
    }
    bool take_compaction_failure() override { return engine_->take_compaction_failure(); }
    Result<std::vector<FileSummary>> summarize_files(Family family) override {
        return engine_->summarize_files(family);
    }
    Status health() override { return engine_->health(); }
    StoreStatistics statistics() override { return engine_->statistics(); }
    StoreWriteLoad write_load() override { return engine_->write_load(); }

  private:
    class Batch;

    /// Returns the result of a call of `read` during which the shares have not changed.
    auto read_consistently(const auto& read);
    std::vector<ShareChain> chains_of(const KeySpan& span) const;
    /// Returns the estimated size of the rows in `span`, also if they are shared or hidden.
    std::uint64_t logical_bytes(const KeySpan& span);
    std::uint64_t bytes_of_part(const StoredShare& share, const KeySpan& part);
    /// Returns whether a share needs an entry that the GC horizon has passed.
    Result<bool> is_needed(Family family, std::string_view key, std::string_view value);
    bool has_diverged(const StoredShare& share);
    /// Returns the keys of the first share in `span` if it is to be ended, and otherwise an empty span. Removes the
    /// share's keys from `span`.
    Result<KeySpan> check_first_share(KeySpan& span, bool ends_any);

    // --- REQUIRES: change_mutex_ is held
    /// Calls `edit`, which changes map_ and adds the records to `batch`, and writes the batch.
    Status change(StoreBatch& batch, const std::function<void()>& edit);
    /// Ends the sharing of `span`. REQUIRES: within change().
    void cut(const KeySpan& span, StoreBatch& batch);
    /// Copies the shared rows of the first chunk of `span`, and removes that chunk from `span`.
    Status unshare_chunk(KeySpan& span);
    /// Makes the share read the source of its source, if the source has no entries of its own.
    Status bypass_empty_source(const StoredShare& share);

    const GcHorizon& horizon_;
    ShareMap map_;
    Status loaded_;
    std::atomic<bool> has_several_logs_{false}, has_disk_space_{true};

    std::mutex change_mutex_;
    std::atomic<std::uint64_t> version_{0};  // odd while map_ is ahead of the engine

    // What the changes since the last flush require, with the version_ after each change
    mutable std::mutex unflushed_mutex_;
    std::map<std::uint32_t, std::uint64_t> unflushed_cuts_;  // by the index of a clone or a source
    std::map<std::uint64_t, Timestamp> unflushed_reads_;

    // The progress of unshare_diverged()
    std::string next_checked_;
    KeySpan unsharing_;

    std::shared_mutex closing_mutex_;  // shared while a compaction reads the engine
    bool is_closing_ = false;
    std::unique_ptr<OrderedStore> engine_;
};

}  // namespace aerolith
