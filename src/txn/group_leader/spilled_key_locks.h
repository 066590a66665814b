#pragma once

#include "storage/spill/spill_set.h"
#include "txn/protocol/group_messages.h"

namespace aerolith {

/// Returns about how much memory a leader or a gateway needs for the lock.
inline std::size_t memory_of(const KeyLock& lock) {
    return 160 + lock.key.size();
}

/// The oldest row locks of a transaction in one group, summarized as one key range for each index. A leader that does
/// not have their KeyLockFile treats all keys of the ranges as locked (lock escalation).
struct KeyLockRanges {
    struct Range {
        std::string first, last;
        RowLockMode mode = RowLockMode::kUpdate;  ///< the strongest
        std::uint64_t position = 0;               ///< of the oldest lock
        void fields(auto& archive) {
            archive(first, last);
            row_lock_mode_field(archive, mode);
            archive(position);
        }
    };
    std::uint64_t count = 0;    ///< the number of locks
    std::vector<Range> ranges;  ///< ascending
    void fields(auto& archive) { archive(count, ranges); }

    void add(const KeyLock& lock);
    /// Releases all but the first `kept` locks. A range that still has a lock does not shrink.
    void truncate(std::uint64_t kept);
    bool may_conflict_with(const KeyLock& lock) const;
};

/// The row locks that a leader has moved to temporary files for one transaction. One thread at a time may write.
class KeyLockFile {
  public:
    explicit KeyLockFile(SpillSpace& space) : entries_(space) {}

    /// Replaces the locks from `position` on. May yield the fiber.
    Status write(std::uint64_t position, std::span<const KeyLock> locks);
    /// Returns whether one of the first `count` locks conflicts with `lock`, or cannot be read.
    bool conflicts_with(const KeyLock& lock, std::uint64_t count) const;

  private:
    SpillSet entries_;  // the value is the mode, and the sequence number is the position
};

}  // namespace aerolith
