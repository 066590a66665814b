#include "cluster/shards/dropped_indexes.h"

#include "cluster/shards/group_directory.h"
#include "cluster/state/state_names.h"

namespace aerolith {

Result<std::multimap<std::uint32_t, Timestamp>> read_dropped_indexes(MvccStore& store) {
    constexpr std::string_view kPrefix = state_names::kDroppedIndexPrefix;
    std::multimap<std::uint32_t, Timestamp> dropped;
    const auto names = store.iterate_state(kPrefix);
    for (names->seek(kPrefix); names->valid(); names->next()) {
        const std::string_view name = names->key().substr(kPrefix.size());
        if (name.size() != 12)
            return Error(SqlState::kDataCorrupted, "stored list of dropped indexes is corrupt");
        dropped.emplace(load_big<std::uint32_t>(name.data() + 8),
                        Timestamp{load_big<std::uint64_t>(name.data())});
    }
    TRY(names->status());
    return dropped;
}

Result<SpanSet> read_purged_keys(MvccStore& store) {
    const std::string_view prefix = state_names::kErasedIndexPrefix;
    SpanSet keys;
    const auto names = store.iterate_state(prefix);
    for (names->seek(prefix); names->valid(); names->next())
        keys.add(keys_of_index(load_big<std::uint32_t>(names->key().data() + prefix.size())));
    TRY(names->status());
    return keys;
}

}  // namespace aerolith
