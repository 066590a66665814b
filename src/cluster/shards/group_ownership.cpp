#include "cluster/shards/group_ownership.h"

#include "cluster/commands/group_commit.h"
#include "storage/cache/state_cache.h"
#include "storage/encoding/fields.h"

namespace aerolith {

static Result<std::string> read_ownership_record(MvccStore& store, std::uint64_t group,
                                                 std::string_view name) {
    std::string value;
    if (!TRY(store.get_state(state_names::group_record(group, name), value))) value.clear();
    return value;
}

static Status decode_ownership_record(std::string_view bytes, auto& value) {
    if (bytes.empty()) return {};
    FieldReader reader(bytes);
    reader(value);
    if (reader.finish().ok()) return {};
    return Error(SqlState::kDataCorrupted, "stored key ranges of a commit group are corrupt");
}

KeySpan data_keys() {
    return rows_of(ShardMap::initial().back());
}

KeySpan journal_keys(std::uint64_t group) {
    return {journal_prefix(group), journal_prefix(group + 1)};
}

SpanSet keys_outside_system_group() {
    SpanSet keys;
    keys.add({journal_prefix(kFirstCommitGroup), prefix_end(kJournalIndexPrefix)});
    keys.add({data_keys().start, std::string(16, '\xff')});
    return keys;
}

SpanSet span_set_of(KeySpan span) {
    SpanSet keys;
    keys.add(std::move(span));
    return keys;
}

void HandoverClock::raise(std::uint64_t group, std::uint64_t count) {
    if (counts.size() <= group) counts.resize(group + 1);
    counts[group] = std::max(counts[group], count);
}

Result<GroupOwnership> GroupOwnership::decode(std::uint64_t group, std::string_view record,
                                              std::string_view clock) {
    GroupOwnership state;
    if (record.empty() && clock.empty() && group == kFirstCommitGroup) state.owned.add(data_keys());
    TRY(decode_ownership_record(record, state));
    TRY(decode_ownership_record(clock, state.clock));
    return state;
}

Result<GroupOwnership> GroupOwnership::read_logged(MvccStore& store, std::uint64_t group) {
    const std::string clock = TRY(read_ownership_record(store, group, HandoverClock::kRecord));
    return decode(group, TRY(read_ownership_record(store, group, kRecord)), clock);
}

Result<GroupOwnership> GroupOwnership::read(MvccStore& store, std::uint64_t group) {
    GroupOwnership state = TRY(read_logged(store, group));
    if (std::string horizon;
        TRY(store.get_state(state_names::group_snapshot_horizon(group), horizon)))
        state.horizon =
            std::max(state.horizon, Timestamp{TRY(ByteReader(horizon).get<std::uint64_t>())});
    return state;
}

SpanSet GroupOwnership::held() const {
    SpanSet keys = owned;
    if (outgoing) keys.add_all(*outgoing);
    return keys;
}

// An index with a longer retention trails the general horizon by the same time on all nodes.
Timestamp group_horizon(const MvccStore& store, const GroupOwnership& ownership,
                        std::string_view key) {
    const Timestamp general = store.horizon(), own = store.horizon_of(key);
    if (ownership.horizon <= general) return own;
    if (own >= general) return std::max(own, ownership.horizon);
    return {own.value + (ownership.horizon.value - general.value)};
}

Result<HandoverClocks> read_handover_clocks(MvccStore& store) {
    HandoverClocks clocks;
    const std::uint64_t end = kFirstCommitGroup + TRY(stored_commit_groups(store));
    for (std::uint64_t group = kFirstCommitGroup; group < end; ++group) {
        const std::string record = TRY(read_ownership_record(store, group, HandoverClock::kRecord));
        TRY(decode_ownership_record(record, clocks[group]));
    }
    return clocks;
}

Result<std::shared_ptr<const HandoverClocks>> cached_handover_clocks(MvccStore& store) {
    return store.state_cache().get<HandoverClocks>([&] { return read_handover_clocks(store); });
}

bool is_overtaken(const HandoverClocks& clocks, std::uint64_t group) {
    const auto own = clocks.find(group);
    const std::uint64_t applied = own == clocks.end() ? 0 : own->second.of(group);
    return std::ranges::any_of(clocks,
                               [&](const auto& each) { return each.second.of(group) > applied; });
}

// A group has one handover under way at a time, and other groups learn of it only through its recipient. Outgoing keys
// have therefore been adopted if another group's clock counts their handover.
Result<SpanSet> keys_of_later_owners(MvccStore& store, std::uint64_t group,
                                     const GroupOwnership& state) {
    SpanSet keys;
    const HandoverClocks clocks = TRY(read_handover_clocks(store));
    for (const auto& [other, clock] : clocks) {
        if (other == group || clock.of(group) < state.clock.of(group)) continue;
        if (state.outgoing) keys.add_all(*state.outgoing);
        if (clock.of(group) == state.clock.of(group)) continue;
        const GroupOwnership later = TRY(GroupOwnership::read(store, other));
        keys.add_all(later.owned);
        if (later.outgoing && state.clock.of(other) < clock.of(other))
            keys.add_all(*later.outgoing);
    }
    return keys;
}

Result<SpanSet> keys_held_by_others(MvccStore& store, std::uint64_t group) {
    SpanSet keys;
    const HandoverClocks clocks = TRY(read_handover_clocks(store));
    for (const auto& [other, clock] : clocks) {
        if (other == group) continue;
        const SpanSet held = TRY(GroupOwnership::read(store, other)).held();
        keys.add_all(held);
    }
    return keys;
}

}  // namespace aerolith
