#include "session/table_sizes.h"

#include "executor/rows/table_format.h"

namespace aerolith {

std::uint64_t TableSizes::bytes(IndexId index) {
    std::int64_t now = clock_.monotonic_nanos();
    Timestamp written_at;
    {
        std::lock_guard lock(mutex_);
        auto found = sizes_.find(index);
        if (found != sizes_.end() && now - found->second.asked < kFreshNanos)
            return found->second.bytes;
        written_at = written_at_;
    }
    const std::uint64_t bytes = storage_.transactions().rows().approximate_bytes(
        KeySpan::of_prefix(index_prefix(index)), written_at);
    std::lock_guard lock(mutex_);
    sizes_[index] = {bytes, now};
    return bytes;
}

void TableSizes::rows_written(std::int64_t rows) {
    constexpr std::int64_t kRowsThatMatter = 100;
    if (rows < kRowsThatMatter) return;
    std::lock_guard lock(mutex_);
    sizes_.clear();
    written_at_ = storage_.transactions().visible();
}

}  // namespace aerolith
