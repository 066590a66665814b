#pragma once

#include "executor/filters/key_filter.h"
#include "executor/keys/key_batch.h"
#include "executor/spill/memory_budget.h"
#include "executor/spill/row_run.h"

namespace aerolith {

/// A set of keys that can exceed memory. Recent keys are in a hash table, and older ones on disk in runs sorted by
/// hash.
class KeySet {
  public:
    KeySet(TempSpace& temp, EvalContext& eval, std::size_t memory)
        : temp_(temp), eval_(eval), budget_(memory) {}

    /// Adds keys without checking for duplicates on disk.
    Status add(const KeyBatch& keys);
    /// Adds keys, and appends to `fresh` the rows whose key was not yet in the set.
    Status insert(const KeyBatch& keys, Selection& fresh);
    /// Sets found[row] to whether the row's key is in the set.
    Status find(const KeyBatch& keys, std::vector<bool>& found);
    bool empty() const { return memory_->size() == 0 && runs_.empty(); }

  private:
    /// A sorted run on disk. Each key is stored after its big-endian hash.
    struct Run {
        RowRun rows;
        std::vector<std::uint64_t> first_hashes;  // first hash of each block
        KeyFilter filter;
    };
    struct Probe {
        std::uint64_t hash;
        std::uint32_t row;
    };
    Status find_on_disk(const KeyBatch& keys, const Selection& rows, std::vector<bool>& found);
    Status find_in_run(const Run& run, const KeyBatch& keys, const std::vector<Probe>& probes,
                       std::vector<bool>& found);
    std::size_t block_bytes() const;
    Status make_room();
    Result<RowRun> write_run();
    Status merge_runs();
    Status add_run(RowRun rows);

    TempSpace& temp_;
    EvalContext& eval_;
    MemoryBudget budget_;
    std::unique_ptr<KeyTable> memory_ = std::make_unique<KeyTable>();
    std::vector<Run> runs_;
};

}  // namespace aerolith
