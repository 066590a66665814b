#include "ddl/catalog/system_sequences.h"
#include "session/instance_parts.h"

namespace aerolith {

Result<std::int64_t> RowIdAllocator::next_row_ids(std::size_t count) {
    constexpr std::int64_t kBlock = kRowIdOptions.increment;
    const auto wanted = static_cast<std::int64_t>(count);
    ASSERT(wanted <= kBlock);
    for (;;) {
        std::size_t admitted = 0;
        {
            std::lock_guard lock(mutex_);
            if (next_ + wanted <= end_) return std::exchange(next_, next_ + wanted);
            admitted = databases_.size();
        }
        // The mutex is not held: reading the sequence may park the fiber. A block that loses the
        // race is skipped.
        SequenceCache cache;
        std::int64_t start =
            TRY(sequences_.nextval(cache, kRowIdSequence, kRowIdOptions, "row ids"));
        std::lock_guard lock(mutex_);
        if (next_ + wanted > end_ && start >= end_ && admitted == databases_.size()) {
            next_ = start;
            end_ = start + kBlock;
        }
    }
}

void RowIdAllocator::admit_database(Oid database) {
    std::lock_guard lock(mutex_);
    if (databases_.insert(database).second) next_ = end_;
}

}  // namespace aerolith
