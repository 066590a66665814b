#pragma once

#include "executor/spill/memory_budget.h"
#include "executor/spill/partitions.h"

namespace aerolith {

/// Hash-based INTERSECT and EXCEPT. Counts the right input's rows by key, and uses the counts to decide which left rows
/// to emit. Keys that do not fit in memory are spilled to matching partitions on both sides.
class SetOpCounter {
  public:
    enum class Mode : std::uint8_t { kExcept, kExceptAll, kIntersect, kIntersectAll };

    SetOpCounter(Mode mode, int level, ExecContext& context, PushTarget& target)
        : mode_(mode),
          target_(target),
          budget_(context.settings.hash_mem_bytes),
          right_waiting_(context.temp, level, context.settings.hash_mem_bytes),
          left_waiting_(context.temp, level, context.settings.hash_mem_bytes) {}

    /// Push all right rows to right(), call end_right(), then push the left rows to left().
    KeyedTarget& right() { return right_; }
    Status end_right();
    KeyedTarget& left() { return left_; }
    bool stopped() const { return stopped_; }

    /// The spilled left and right rows of one partition, to be processed in a later pass.
    struct Part {
        RowRun left, right;
    };
    /// Returns the spilled partitions that have left rows. Call after the last left row.
    Result<std::vector<Part>> finish();

  private:
    using Take = Result<bool> (SetOpCounter::*)(Chunk& rows, const KeyBatch& keys);
    struct Side final : KeyedTarget {
        Side(SetOpCounter& counts, Take take) : counts(counts), take(take) {}
        Result<bool> push(Chunk& rows, const KeyBatch& keys) override {
            return (counts.*take)(rows, keys);
        }
        SetOpCounter& counts;
        Take take;
    };
    Result<bool> count(Chunk& rows, const KeyBatch& keys);
    Result<bool> decide(Chunk& rows, const KeyBatch& keys);
    bool passes(std::uint32_t id);
    bool exceeded() {
        return budget_.exceeded(keys_.bytes() + counts_.capacity() * sizeof(std::int64_t));
    }
    bool is_except() const { return mode_ == Mode::kExcept || mode_ == Mode::kExceptAll; }

    Mode mode_;
    PushTarget& target_;
    MemoryBudget budget_;
    KeyTable keys_;
    std::vector<std::int64_t> counts_;
    bool frozen_ = false;
    Partitions right_waiting_, left_waiting_;
    std::vector<RowRun> right_parts_;
    Side right_{*this, &SetOpCounter::count}, left_{*this, &SetOpCounter::decide};
    bool stopped_ = false;
};

}  // namespace aerolith
