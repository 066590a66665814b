#include "cluster/snapshots/erased_indexes.h"

#include "cluster/shards/group_ownership.h"
#include "cluster/state/state_names.h"

namespace aerolith {

static Result<bool> is_erased_index(MvccStore& store, std::uint32_t index) {
    std::string value;
    return store.get_state(state_names::erased_index(index), value);
}

Status sweep_erased_indexes(MvccStore& store) {
    const auto rows = store.engine().iterate(Family::kRows, {}, {}, Caching::kNoFill);
    for (std::string from = data_keys().start; !from.empty();) {
        rows->seek(from);
        if (!rows->valid() || rows->key().size() < sizeof(std::uint32_t)) break;
        const KeySpan index = KeySpan::of_prefix(rows->key().substr(0, sizeof(std::uint32_t)));
        from = index.end;
        if (!TRY(is_erased_index(store, load_big<std::uint32_t>(index.start.data())))) continue;
        const std::lock_guard lock(store.apply_mutex());
        ApplyBatch batch(store, false);
        batch.drop_prefix(index.start);
        TRY(batch.commit());
    }
    return rows->status();
}

}  // namespace aerolith
