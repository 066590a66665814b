#include "ddl/sharding/slot_ranges.h"

#include <algorithm>
#include <set>

#include "executor/rows/table_format.h"
#include "storage/encoding/key_codec.h"
#include "storage/encoding/key_slot.h"
#include "txn/node/cluster_node.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

using Group = ShardStart::Group;

std::string slot_key(IndexId storage, std::uint32_t slot) {
    std::string key = index_prefix(storage);
    if (slot > 0) append_big(key, static_cast<std::uint16_t>(slot));
    return key;
}

/// Halves the widest range until there are `count` ranges.
std::vector<std::uint32_t> finer(std::vector<std::uint32_t> slots, std::size_t count) {
    std::set<std::pair<std::int64_t, std::uint32_t>> ranges;  // negated width, and first slot
    for (std::size_t i = 0; i < slots.size(); ++i)
        ranges.emplace(std::int64_t{slots[i]} - (i + 1 < slots.size() ? slots[i + 1] : kSlotCount),
                       slots[i]);
    while (slots.size() < count) {
        const auto [width, first] = ranges.extract(ranges.begin()).value();
        ranges.emplace(width / 2, first);
        ranges.emplace(width - width / 2, slots.emplace_back(first - width / 2));
    }
    std::ranges::sort(slots);
    return slots;
}

std::vector<std::uint32_t> even_slots(std::size_t count) {
    std::vector<std::uint32_t> slots;
    slots.reserve(count);
    for (std::size_t i = 0; i < count; ++i)
        slots.push_back(static_cast<std::uint32_t>(i * kSlotCount / count));
    return slots;
}

}  // namespace

SlotRanges::SlotRanges(StatementContext& context)
    : context_(context), shards_(context.storage().shard_map().shards()) {}

bool SlotRanges::has_cluster() const {
    return context_.storage().cluster() != nullptr;
}

std::uint64_t SlotRanges::group_of(IndexId storage) const {
    return (*shards_)[shard_at(*shards_, index_prefix(storage))].group;
}

bool SlotRanges::begins_at(IndexId storage) const {
    const std::string key = index_prefix(storage);
    return (*shards_)[shard_at(*shards_, key)].start == key;
}

std::vector<std::uint32_t> SlotRanges::slots_of(IndexId storage) const {
    const std::string prefix = index_prefix(storage);
    std::vector<std::uint32_t> slots{0};
    for (std::size_t i = shard_at(*shards_, prefix) + 1; i < shards_->size(); ++i) {
        std::string_view start = (*shards_)[i].start;
        if (!start.starts_with(prefix)) break;
        start.remove_prefix(prefix.size());
        // Longer start keys come from size-based splits within a slot.
        if (start.size() == sizeof(std::uint16_t))
            slots.push_back(load_big<std::uint16_t>(start.data()));
    }
    return slots;
}

std::string_view SlotRanges::key_of(IndexId storage, std::uint32_t slot) {
    return keys_.emplace_back(slot_key(storage, slot));
}

/// Adds a boundary at the end of the table, so that its last shard holds no other table's keys.
void SlotRanges::fence(IndexId storage) {
    starts_.push_back({Group::kSame, key_of(storage + 1, 0), {}});
}

void SlotRanges::plan_even_shards(const RelationDescriptor& table, std::size_t count) {
    fence(table.storage);
    for (std::uint32_t slot : even_slots(count))
        starts_.push_back({Group::kOwn, key_of(table.storage, slot), {}});
}

void SlotRanges::plan_shards_like(const RelationDescriptor& table, IndexId other) {
    const std::vector<std::uint32_t> slots = slots_of(other);
    if (slots.size() == 1 && group_of(table.storage) == group_of(other)) return;
    fence(table.storage);
    for (std::uint32_t slot : slots)
        starts_.push_back({Group::kLike, key_of(table.storage, slot), key_of(other, slot)});
}

void SlotRanges::plan_colocated_shards(const RelationDescriptor& table, IndexId other) {
    const std::string_view prefix = key_of(other, 0);
    const std::size_t first = shard_at(*shards_, prefix);
    fence(other);
    fence(table.storage);
    if (!is_within_index((*shards_)[first])) starts_.push_back({Group::kOwn, prefix, {}});
    starts_.push_back({Group::kLike, key_of(table.storage, 0), prefix});
    if (!table.sharding.is_hashed()) return;
    for (const Shard& shard : std::span(*shards_).subspan(first + 1)) {
        if (!shard.start.starts_with(prefix)) break;
        keys_.push_back(index_prefix(table.storage) + shard.start.substr(prefix.size()));
        starts_.push_back({Group::kLike, keys_.back(), shard.start});
    }
}

std::size_t SlotRanges::divide(const std::vector<RelationPtr>& tables, std::size_t count) {
    const IndexId first = tables.front()->storage;
    std::vector<std::uint32_t> slots = slots_of(first);
    slots = slots.size() == 1 ? even_slots(count) : finer(std::move(slots), count);
    fence(first);
    for (std::uint32_t slot : slots) starts_.push_back({Group::kNew, key_of(first, slot), {}});
    for (const RelationPtr& table : tables) {
        if (table->storage == first || !table->sharding.is_hashed()) continue;
        fence(table->storage);
        for (std::uint32_t slot : slots)
            starts_.push_back({Group::kLike, key_of(table->storage, slot), key_of(first, slot)});
    }
    return slots.size();
}

void SlotRanges::plan_scattered_shards(const RelationDescriptor& table) {
    const Oid type =
        table.key_columns.empty() ? type_oid::kInt8 : table.column(table.key_columns[0]).type.oid;
    if (table.temporary || table.sharding.is_hashed() ||
        (type != type_oid::kInt4 && type != type_oid::kInt8))
        return;
    fence(table.storage);
    for (const std::int32_t value : {2, 3}) {
        KeyWriter key(keys_.emplace_back(index_prefix(table.storage)));
        if (type == type_oid::kInt4)
            key.int32(value);
        else
            key.int64(value);
        starts_.push_back({Group::kNew, keys_.back(), {}});
    }
}

Status SlotRanges::place() {
    if (starts_.empty()) return {};
    return context_.storage().cluster()->transactions().place_shards(starts_,
                                                                     context_.cancel_token());
}

}  // namespace aerolith
