#pragma once

#include <array>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "storage/ordered_store.h"

namespace aerolith {

using FamilyMaps = std::array<std::map<std::string, std::string, std::less<>>, kFamilyCount>;

/// The part of a MemoryStore that survives a simulated crash: its content at the last flush.
struct MemoryStoreImage {
    FamilyMaps families;
    /// Staged bulk loads (StoreStaging) that are finished, and neither ingested nor discarded.
    std::map<StagingId, FamilyMaps> stagings;
    StagingId last_staging = 0;
};

/// An in-memory OrderedStore for the simulator and tests. Reopening it with the same image restores the content of the
/// last flush.
class MemoryStore final : public OrderedStore {
  public:
    explicit MemoryStore(std::shared_ptr<MemoryStoreImage> image)
        : image_(std::move(image)), families_(image_->families) {}

    void set_hooks(StoreHooks hooks) override { hooks_ = std::move(hooks); }
    std::unique_ptr<StoreBatch> new_batch() override;
    Status write(StoreBatch& batch) override;
    std::unique_ptr<StoreLoad> new_load() override;
    StoreStaging new_staging() override;
    Status ingest(StagingId id, std::uint64_t stamp) override;
    void discard_staging(StagingId id) override;
    void discard_all_stagings() override;
    Result<bool> get(Family family, std::string_view key, std::string& value) override;
    Result<bool> get_durable(Family family, std::string_view key, std::string& value) override;
    std::unique_ptr<StoreIterator> iterate(Family family, std::string_view lower,
                                           std::string_view upper, Caching caching) override;
    std::vector<StoreFile> files() override { return {}; }
    Status verify(const StoreFile&) override { return {}; }
    Status flush() override;
    Status compact(Family family, std::string_view lower, std::string_view upper,
                   std::atomic<bool>* cancelled) override;
    Status allow_compactions(bool) override { return {}; }
    bool take_compaction_failure() override { return false; }
    Status drop_files(Family, std::string_view, std::string_view) override { return {}; }
    Result<std::vector<FileSummary>> summarize_files(Family) override {
        return std::vector<FileSummary>();
    }
    StoreWriteLoad write_load() override { return {}; }
    Status health() override { return {}; }
    StoreStatistics statistics() override { return {}; }
    std::uint64_t approximate_bytes(Family family, std::string_view lower,
                                    std::string_view upper) override;
    Result<std::vector<std::string>> split_keys(Family family, std::string_view lower,
                                                std::string_view upper, std::size_t parts) override;

  private:
    std::shared_ptr<MemoryStoreImage> image_;
    StoreHooks hooks_;
    std::mutex mutex_;
    FamilyMaps families_;
};

}  // namespace aerolith
