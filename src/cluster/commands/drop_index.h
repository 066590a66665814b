#pragma once

#include "cluster/commands/command.h"
#include "cluster/shards/shard_map.h"
#include "cluster/state/checked_epoch.h"
#include "cluster/state/state_names.h"
#include "storage/mvcc/local_index_ids.h"

namespace aerolith {

/// Returns the highest DropIndex::dropped_at that the store has applied, or 0. The history up to it is incomplete.
inline Result<Timestamp> read_newest_purge(MvccStore& store) {
    std::string value;
    if (!TRY(store.get_state(state_names::kIndexesDropped, value))) return Timestamp();
    ByteReader reader(value);
    TRY(reader.get<std::uint64_t>());
    return Timestamp{TRY(reader.get<std::uint64_t>())};
}

/// Deletes all row versions of an index. `dropped_at` is the commit timestamp of the transaction that dropped it.
/// Body: commit timestamp(u64) index id(u32).
struct DropIndex {
    static constexpr CommandKind kId = CommandKind::kDropIndex;

    Timestamp dropped_at;
    std::uint32_t index_id = 0;

    void fields(auto& archive) { archive(dropped_at, index_id); }
    Status apply(ApplyContext& context) const {
        // A faulty leader does not wait for the snapshots that still read the index.
        if (MvccStore& store = context.batch().store();
            TRY(read_checked_epoch(store, kSystemGroup)))
            store.gc_horizon().note_purge(index_id, dropped_at);
        context.drop_prefix(with_big_endian({}, index_id));
        context.erase_state(state_names::dropped_index(dropped_at, index_id));
        const Timestamp newest =
            std::max(dropped_at, TRY(read_newest_purge(context.batch().store())));
        context.put_state(state_names::kIndexesDropped, encode_fields(context.index(), newest));
        // No snapshot or move brings the rows of a temporary table back, and its id is reused.
        if (index_id < kFirstLocalIndex && TRY(context.read_state(state_names::kCommitGroups)))
            context.put_state(state_names::erased_index(index_id), encode_fields(context.index()));
        context.erase_state(state_names::index_rule(index_id));
        return {};
    }
};

}  // namespace aerolith
