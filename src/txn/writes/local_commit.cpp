#include "txn/writes/local_commit.h"

#include "cluster/commands/write_transaction.h"
#include "runtime/wait.h"
#include "storage/cache/index_summary.h"
#include "storage/spill/spill_space.h"
#include "txn/writes/write_set.h"

namespace aerolith {

static Status apply_local_writes(std::string_view writes, Timestamp commit, MvccStore& store) {
    // A replica holds the mutex throughout a large commit, and other sessions need this thread.
    while (!store.apply_mutex().try_lock()) (void)pause_for(std::chrono::microseconds(200));
    const std::lock_guard lock(store.apply_mutex(), std::adopt_lock);
    ApplyBatch batch(store, false);
    TRY(for_each_write(writes, [&](WriteEffect effect, std::string_view key, std::string_view row) {
        return batch.write(effect, key, row, commit);
    }));
    return batch.commit();
}

Status commit_local_writes(const WriteSet& writes, std::span<const std::uint32_t> dropped,
                           Timestamp commit, MvccStore& store) {
    constexpr std::size_t kBatchBytes = 64u << 10;
    const Pause pause = yielding_pause(nullptr);
    std::string encoded;
    TRY(writes.for_each_final(
        WriteSet::Part::kRows,
        [&](WriteEffect effect, std::string_view key, std::string_view row) -> Status {
            if (key < kFirstLocalKey || std::ranges::count(dropped, index_of_key(key)) > 0)
                return {};
            append_write(encoded, {effect, std::nullopt, key, row, {}});
            if (encoded.size() < kBatchBytes) return {};
            TRY(apply_local_writes(std::exchange(encoded, {}), commit, store));
            return pause();
        }));
    return encoded.empty() ? Status() : apply_local_writes(encoded, commit, store);
}

}  // namespace aerolith
