#pragma once

#include "executor/spill/memory_budget.h"
#include "executor/spill/partitions.h"

namespace aerolith {

/// Streaming hash DISTINCT: passes the first row of each key to the target. Once the key set exceeds `hash_mem_bytes`,
/// rows with unseen keys are spilled to partitions, which finish() deduplicates.
class DistinctRows final : public KeyedTarget {
  public:
    DistinctRows(std::vector<Type> types, ExecContext& context, PushTarget& target)
        : types_(std::move(types)),
          context_(context),
          budget_(context.settings.hash_mem_bytes),
          target_(target) {
        start(0);
    }

    Result<bool> push(Chunk& rows, const KeyBatch& keys) override;
    std::uint64_t wanted() const override { return target_.wanted(); }
    /// Processes the spilled partitions. Call after the last row.
    Status finish();
    /// Returns true if the target needs no more rows.
    bool stopped() const { return stopped_; }

    HashUsage usage() const { return {batches_, budget_.peak_kilobytes(), disk_bytes_}; }

  private:
    struct Pending {
        RowRun rows;
        int level;
    };
    void start(int level);

    std::vector<Type> types_;
    ExecContext& context_;
    MemoryBudget budget_;
    PushTarget& target_;
    std::unique_ptr<KeyTable> seen_;
    bool frozen_ = false;
    std::unique_ptr<Partitions> spilled_;
    std::size_t batches_ = 0;
    std::uint64_t disk_bytes_ = 0;
    bool stopped_ = false;
};

}  // namespace aerolith
