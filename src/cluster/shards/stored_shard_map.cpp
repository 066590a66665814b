#include "cluster/shards/stored_shard_map.h"

#include <algorithm>
#include <unordered_set>

#include "cluster/commands/command.h"
#include "cluster/state/state_names.h"
#include "storage/encoding/fields.h"

namespace aerolith {

namespace {

/// No shard has the id 0, so that name holds the versions before and after the last change, and the change.
std::string last_change_name() {
    return state_names::shard(0);
}

Error corrupt_shard_map() {
    return Error(SqlState::kDataCorrupted, "stored shard map is corrupt");
}

/// Shards without keys precede the shard that has the same start.
bool precedes_in_map(const Shard& left, const Shard& right) {
    if (const int order = left.start.compare(right.start); order != 0) return order < 0;
    return std::pair(!has_no_keys(left), left.id) < std::pair(!has_no_keys(right), right.id);
}

std::vector<Shard> with_change(std::vector<Shard> shards, ShardMapChange change) {
    std::unordered_set<std::uint64_t> replaced(change.erased.begin(), change.erased.end());
    for (const Shard& shard : change.put) replaced.insert(shard.id.value);
    std::erase_if(shards, [&](const Shard& shard) { return replaced.contains(shard.id.value); });
    std::ranges::sort(change.put, precedes_in_map);
    const auto added = shards.insert(shards.end(), change.put.begin(), change.put.end());
    std::inplace_merge(shards.begin(), added, shards.end(), precedes_in_map);
    return shards;
}

}  // namespace

ShardMapChange ShardMapChange::between(const std::vector<Shard>& before,
                                       const std::vector<Shard>& after) {
    ShardMapChange change;
    std::set<std::uint64_t> erased;
    auto old = before.begin();
    for (const Shard& shard : after) {
        for (; old != before.end() && precedes_in_map(*old, shard); ++old)
            erased.insert(old->id.value);
        if (old != before.end() && *old == shard)
            ++old;
        else
            change.put.push_back(shard);
    }
    for (; old != before.end(); ++old) erased.insert(old->id.value);
    for (const Shard& shard : change.put) erased.erase(shard.id.value);
    change.erased.assign(erased.begin(), erased.end());
    return change;
}

Status ShardMapChange::apply(ApplyContext& context) const {
    const auto store_shards = [&](const std::vector<Shard>& shards) {
        for (const Shard& shard : shards) {
            context.put_state(state_names::shard(shard.id.value), encode_fields(shard));
            context.note_shard_group(shard.group);
        }
    };
    std::uint64_t earlier = 0, previous = 0;
    if (const auto last = TRY(context.read_state(last_change_name())))
        FieldReader{*last}(earlier, previous);
    else
        store_shards(ShardMap::initial());
    for (const std::uint64_t id : erased) context.erase_state(state_names::shard(id));
    store_shards(put);
    context.put_state(last_change_name(), encode_fields(previous, context.index(), *this));
    return {};
}

std::vector<Shard> StoredShardMap::after(const ShardMapChange& change) const {
    return with_change(shards_, change);
}

// One iterator sees one version of all records.
Status StoredShardMap::refresh(MvccStore& store) {
    const auto records = store.iterate_state(state_names::kShardPrefix);
    records->seek(last_change_name());
    if (!records->valid()) return records->status();
    std::uint64_t previous = 0, version = 0;
    ShardMapChange change;
    FieldReader last(records->value());
    last(previous, version);
    if (version == version_) return {};
    last(change);
    if (!last.finish().ok()) return corrupt_shard_map();
    if (previous != version_) {
        shards_.clear();
        change = {};
        for (records->next(); records->valid(); records->next()) {
            FieldReader reader(records->value());
            reader(change.put.emplace_back());
            if (!reader.finish().ok()) return corrupt_shard_map();
        }
        TRY(records->status());
    }
    shards_ = with_change(std::move(shards_), std::move(change));
    version_ = version;
    return partitions_keys(shards_) ? Status() : corrupt_shard_map();
}

}  // namespace aerolith
