#include "storage/segments/watched_store.h"

#include <optional>

#include "storage/cache/state_cache.h"
#include "storage/segments/segment_store.h"

namespace aerolith {
namespace {

/// The span from the smallest to the largest row key written.
class WrittenSpan {
  public:
    void add(Family family, std::string_view start, std::string_view end) {
        if (family != Family::kRows) return;
        if (!span_) span_ = KeySpan{std::string(start), std::string(end)};
        if (start < span_->start) span_->start = start;
        if (end.empty() || (!span_->end.empty() && end > span_->end)) span_->end = end;
    }
    void add(Family family, std::string_view key) {
        if (family == Family::kRows) add(family, key, KeySpan::of_key(key).end);
    }
    std::span<const KeySpan> spans() const { return {span_ ? &*span_ : nullptr, span_ ? 1u : 0u}; }

  private:
    std::optional<KeySpan> span_;
};

/// The caches of a store.
struct StoreWatchers {
    StateCache& states;
    SegmentStore& segments;
    InvalidateRows invalidate_rows;

    Status write(const WrittenSpan& written, bool is_direct, const auto& write_rows) const {
        SegmentStore::Write announced(segments, {}, written.spans());
        TRY(announced.begin(is_direct));
        const StateCache::Change change(states);
        Status status = write_rows();
        for (const KeySpan& span : written.spans()) invalidate_rows(span);
        return status;
    }
};

struct WatchedBatch final : StoreBatch {
    explicit WatchedBatch(std::unique_ptr<StoreBatch> batch) : batch(std::move(batch)) {}
    void put(Family family, std::string_view key, std::string_view value,
             std::string_view more) override {
        written.add(family, key);
        batch->put(family, key, value, more);
    }
    void erase(Family family, std::string_view key) override {
        written.add(family, key);
        batch->erase(family, key);
    }
    void erase_range(Family family, std::string_view start, std::string_view end) override {
        written.add(family, start, end);
        batch->erase_range(family, start, end);
    }
    void clear() override {
        written = {};
        batch->clear();
    }

    std::unique_ptr<StoreBatch> batch;
    WrittenSpan written;
};

class WatchedLoad final : public StoreLoad {
  public:
    WatchedLoad(std::unique_ptr<StoreLoad> load, const StoreWatchers& watchers)
        : load_(std::move(load)), watchers_(watchers) {}
    Status put(Family family, std::string_view key, std::string_view value,
               std::string_view more) override {
        if (family == Family::kRows) {
            if (!last_row_) written_.add(family, key);
            last_row_ = key;
        }
        return load_->put(family, key, value, more);
    }
    Status finish() override {
        if (last_row_) written_.add(Family::kRows, *last_row_);
        return watchers_.write(written_, true, [this] { return load_->finish(); });
    }

  private:
    std::unique_ptr<StoreLoad> load_;
    const StoreWatchers& watchers_;
    WrittenSpan written_;
    std::optional<std::string> last_row_;
};

class WatchedStore final : public OrderedStore {
  public:
    WatchedStore(OrderedStore& store, StoreWatchers watchers)
        : store_(store), watchers_(std::move(watchers)) {}

    std::unique_ptr<StoreBatch> new_batch() override {
        return std::make_unique<WatchedBatch>(store_.new_batch());
    }
    Status write(StoreBatch& batch) override {
        auto& watched = static_cast<WatchedBatch&>(batch);
        return watchers_.write(watched.written, false,
                               [&] { return store_.write(*watched.batch); });
    }
    std::unique_ptr<StoreLoad> new_load() override {
        return std::make_unique<WatchedLoad>(store_.new_load(), watchers_);
    }

    /// ApplyBatch::ingest() does this, and invalidates exactly the spans that were written.
    Status ingest(StagingId, std::uint64_t) override { UNREACHABLE(); }

    StoreStaging new_staging() override { return store_.new_staging(); }
    void discard_staging(StagingId id) override { store_.discard_staging(id); }
    void discard_all_stagings() override { store_.discard_all_stagings(); }
    void set_hooks(StoreHooks hooks) override { store_.set_hooks(std::move(hooks)); }
    Result<bool> get(Family family, std::string_view key, std::string& value) override {
        return store_.get(family, key, value);
    }
    Result<bool> get_durable(Family family, std::string_view key, std::string& value) override {
        return store_.get_durable(family, key, value);
    }
    std::unique_ptr<StoreIterator> iterate(Family family, std::string_view lower,
                                           std::string_view upper, Caching caching) override {
        return store_.iterate(family, lower, upper, caching);
    }
    std::vector<StoreFile> files() override { return store_.files(); }
    Status verify(const StoreFile& file) override { return store_.verify(file); }
    Status flush() override { return store_.flush(); }
    Status allow_compactions(bool allows) override { return store_.allow_compactions(allows); }
    bool take_compaction_failure() override { return store_.take_compaction_failure(); }
    Status compact(Family family, std::string_view lower, std::string_view upper,
                   std::atomic<bool>* cancelled) override {
        return store_.compact(family, lower, upper, cancelled);
    }
    Status drop_files(Family family, std::string_view lower, std::string_view upper) override {
        return store_.drop_files(family, lower, upper);
    }
    Result<std::vector<FileSummary>> summarize_files(Family family) override {
        return store_.summarize_files(family);
    }
    Status health() override { return store_.health(); }
    StoreStatistics statistics() override { return store_.statistics(); }
    StoreWriteLoad write_load() override { return store_.write_load(); }
    std::uint64_t approximate_bytes(Family family, std::string_view lower,
                                    std::string_view upper) override {
        return store_.approximate_bytes(family, lower, upper);
    }
    Result<std::vector<std::string>> split_keys(Family family, std::string_view lower,
                                                std::string_view upper,
                                                std::size_t parts) override {
        return store_.split_keys(family, lower, upper, parts);
    }

  private:
    OrderedStore& store_;
    const StoreWatchers watchers_;
};

}  // namespace

std::unique_ptr<OrderedStore> watch_store(OrderedStore& store, StateCache& states,
                                          SegmentStore& segments, InvalidateRows invalidate_rows) {
    return std::make_unique<WatchedStore>(
        store, StoreWatchers{states, segments, std::move(invalidate_rows)});
}

}  // namespace aerolith
