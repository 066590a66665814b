#include "txn/writes/unlogged_load.h"

#include "cluster/shards/shard_map.h"
#include "cluster/state/applied_state.h"
#include "cluster/state/state_names.h"

namespace aerolith {

UnloggedLoad::UnloggedLoad(MvccStore& store, Timestamp commit)
    : store_(store), load_(store.engine().new_load()), version_(VersionHead::kBytes, '\0') {
    VersionHead{commit, false, false}.store(version_.data());
}

Status UnloggedLoad::put(std::string_view key, std::string_view row) {
    version_.resize(VersionHead::kBytes);
    return load_->put(Family::kRows, key, version_ += row);
}

Status UnloggedLoad::finish() {
    TRY(load_->finish());
    // Digests that were taken up to now lack these rows: a scrub must not compare with them.
    std::string applied, next_entry;
    if (!TRY(store_.get_state(state_names::applied(kSystemGroup), applied))) return {};
    append_little(next_entry, TRY(decode_applied(applied)).index + 1);
    const auto batch = store_.engine().new_batch();
    batch->put(Family::kState, state_names::kUnloggedLoad, next_entry);
    return store_.engine().write(*batch);
}

}  // namespace aerolith
