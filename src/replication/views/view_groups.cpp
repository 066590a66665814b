#include "replication/views/view_groups.h"

#include "catalog/value_bytes.h"
#include "executor/keys/key_columns.h"
#include "executor/rows/table_format.h"
#include "replication/views/folded_state.h"
#include "security/digest.h"
#include "storage/encoding/stored_fields.h"

namespace aerolith {
namespace {

constexpr std::size_t kPendingEntryBytes = 160;

struct StoredViewGroup {
    /// The number of rows with these exact grouping values. A group of 1.0 and 1.00 must show one that exists.
    struct Spelling {
        std::string values;
        std::int64_t count = 0;

        void fields(auto& archive) { archive(values, count); }
    };

    std::vector<Spelling> spellings;
    std::vector<std::string> states;  // by aggregate: its Tallies or FoldedState
    std::int64_t links = 0;
    bool is_changed = false;  // true only until ViewGroups::finish()

    void fields(auto& archive) { archive(spellings, states, links, is_changed); }
};

std::string bounded_key_part(std::string_view bytes) {
    const std::string part(bytes.size() < sizeof(Digest) ? bytes : bytes_of(digest_of(bytes)));
    return static_cast<char>(part.size()) + part;
}

/// The suffix keeps this key from being a prefix of the group's other keys, which MvccStore does not allow.
std::string group_state_key(const std::string& group) {
    return group + 's';
}

std::string group_values_prefix(const std::string& group, std::size_t aggregate) {
    std::string key = group + 'v';
    append_big(key, static_cast<std::uint32_t>(aggregate));
    return key;
}

std::string group_link_key(const std::string& group, std::int64_t number) {
    std::string key = group + 'r';
    append_big(key, static_cast<std::uint64_t>(number));
    return key;
}

Error view_lacks_deleted_row() {
    return Error(SqlState::kDataCorrupted,
                 "a deleted row is missing from the incremental view: a function of its query may "
                 "not be immutable");
}

}  // namespace

ViewGroups::ViewGroups(IndexId storage, const IncrementalQuery& query, ExecContext& context)
    : prefix_(index_prefix(storage) + 'g'),
      query_(query),
      context_(context),
      group_encoder_(key_columns(query.group_types)),
      changed_keys_({{type_oid::kBytea}}, context) {
    // Without GROUP BY, the result has a row even if the input has none.
    if (query.is_aggregated && query.group_types.empty())
        pending_group(prefix_ + bounded_key_part(""));
}

template <class Record>
Result<Record> ViewGroups::load(std::string_view key) {
    TRY(context_.eval.check_interrupts());
    RowBuffer row;
    if (!TRY(context_.transaction.get(snapshot_, key, row))) return Record();
    return decode_stored_fields<Record>(row.view());
}

ViewGroups::PendingGroup& ViewGroups::pending_group(const std::string& key) {
    const auto [entry, is_new] = groups_.try_emplace(key);
    if (is_new) pending_bytes_ += kPendingEntryBytes * (1 + query_.aggregates.size());
    entry->second.aggregates.resize(query_.aggregates.size());
    return entry->second;
}

Status ViewGroups::add(const Chunk& rows) {
    const std::size_t width = query_.group_types.size();
    const bool has_signs = rows.columns.size() > query_.input_width;
    std::vector<Vector> grouping = rows.columns;
    grouping.resize(width);
    std::vector<Value> values(width);
    for (std::size_t row = 0; row < rows.size; ++row) {
        const int weight = has_signs && rows.columns.back().at(row).as<bool>() ? -1 : 1;
        for (std::size_t i = 0; i < width; ++i) values[i] = grouping[i].value(row);
        std::string spelling = pack_values(values), key;
        if (query_.is_aggregated) group_encoder_.encode(grouping, row, key);
        key = prefix_ + bounded_key_part(query_.is_aggregated ? key : spelling);
        PendingGroup& group = pending_group(key);
        const auto [counted, is_new] = group.spellings.try_emplace(std::move(spelling), 0);
        if (is_new) pending_bytes_ += kPendingEntryBytes + counted->first.size();
        counted->second += weight;
        for (std::size_t i = 0; i < query_.aggregates.size(); ++i)
            TRY(add_argument(query_.aggregates[i], rows, row, weight, group.aggregates[i]));
        if (pending_bytes_ > context_.settings.hash_mem_bytes) TRY(store_pending());
    }
    return {};
}

Status ViewGroups::add_argument(const IncrementalAggregate& aggregate, const Chunk& rows,
                                std::size_t row, int weight, PendingAggregate& pending) {
    using Kind = IncrementalAggregate::Kind;
    const Vector& argument = rows.columns[aggregate.column];
    if (argument.is_null(row)) return {};
    if (aggregate.kind < Kind::kMin && !aggregate.is_distinct)
        return pending.tallies.add(aggregate.kind, argument, row, weight);
    std::string key, bytes;
    if (aggregate.kind == Kind::kFolded) {
        for (std::size_t i = 1; i <= aggregate.arguments.size(); ++i) {
            const Value value = rows.columns[aggregate.column + i].value(row);
            bytes += pack_values({&value, 1});
        }
    } else {
        const Value value = argument.value(row);
        bytes = value_bytes(value);
        if (aggregate.kind != Kind::kAnyValue)
            append_key_column({.descending = aggregate.kind == Kind::kMax}, value.type().oid, false,
                              value.datum(), key);
    }
    key = aggregate.is_distinct ? bounded_key_part(key) : key + bounded_key_part(bytes);
    if (aggregate.kind == Kind::kCount) bytes.clear();
    const auto [entry, is_new] = pending.values.try_emplace(key);
    if (is_new) pending_bytes_ += kPendingEntryBytes + key.size() + bytes.size();
    entry->second.count += weight;
    entry->second.value = std::move(bytes);
    return {};
}

Status ViewGroups::store_pending() {
    snapshot_ = context_.transaction.advance_command();
    pending_bytes_ = 0;
    for (auto& [key, change] : std::exchange(groups_, {})) TRY(store_group(key, change));
    return {};
}

Status ViewGroups::store_aggregate(const std::string& group, std::size_t number,
                                   PendingAggregate& change, std::string& state) {
    const IncrementalAggregate& aggregate = query_.aggregates[number];
    const bool is_folded = aggregate.kind == IncrementalAggregate::Kind::kFolded;
    std::optional<FoldedState> folded;
    if (is_folded && !state.empty()) TRY(folded.emplace(aggregate, context_.eval).decode(state));
    for (auto& [suffix, counted] : change.values) {
        if (counted.count == 0) continue;
        if (counted.count < 0) folded.reset();
        if (folded) TRY(folded->add(counted.value, counted.count));
        const std::string key = group_values_prefix(group, number) + suffix;
        CountedValue stored = TRY(load<CountedValue>(key));
        const bool was_absent = stored.count == 0;
        // Of equal values such as 1.0 and 1.00, the tally must lose the one that it has gained.
        if (was_absent) stored.value = std::move(counted.value);
        stored.count += counted.count;
        if (aggregate.is_distinct && (was_absent || stored.count == 0)) {
            const Value value = stored.value.empty()
                                    ? Value::boolean(true)
                                    : value_from_bytes(aggregate.arguments[0], stored.value);
            TRY(change.tallies.add(aggregate.kind, Vector::constant(value), 0,
                                   was_absent ? 1 : -1));
        }
        TRY(stored.count == 0
                ? context_.transaction.erase(key)
                : context_.transaction.put(key, encode_stored_fields(stored), PutKind::kReplace));
    }
    if (is_folded) {
        state = folded ? folded->encode() : std::string();
        return {};
    }
    if (!state.empty()) TRY(change.tallies.merge(TRY(Tallies::decode(state))));
    state = change.tallies.encode();
    return {};
}

Result<Value> ViewGroups::aggregate_result(const std::string& group, std::size_t number,
                                           std::string& state) {
    const IncrementalAggregate& aggregate = query_.aggregates[number];
    if (aggregate.selects_value()) return first_value(group, number);
    if (aggregate.kind != IncrementalAggregate::Kind::kFolded)
        return TRY(Tallies::decode(state)).result(aggregate, context_.eval);
    FoldedState folded(aggregate, context_.eval);
    if (!state.empty()) {
        TRY(folded.decode(state));
        return folded.result();
    }
    const auto cursor = TRY(context_.transaction.scan(
        snapshot_, KeySpan::of_prefix(group_values_prefix(group, number))));
    for (KeyValueBatch batch;;) {
        TRY(cursor->next(batch, kVectorSize));
        if (batch.empty()) break;
        for (std::size_t i = 0; i < batch.size(); ++i) {
            const auto counted = TRY(decode_stored_fields<CountedValue>(batch.value(i)));
            if (counted.count < 0) return view_lacks_deleted_row();
            TRY(folded.add(counted.value, counted.count));
        }
    }
    state = folded.encode();
    return folded.result();
}

Status ViewGroups::store_group(const std::string& key, PendingGroup& change) {
    StoredViewGroup group = TRY(load<StoredViewGroup>(group_state_key(key)));
    for (const auto& [values, count] : std::exchange(group.spellings, {}))
        change.spellings[values] += count;
    for (const auto& [values, count] : change.spellings)
        if (count != 0) group.spellings.push_back({values, count});
    group.states.resize(change.aggregates.size());
    for (std::size_t i = 0; i < change.aggregates.size(); ++i)
        TRY(store_aggregate(key, i, change.aggregates[i], group.states[i]));
    const Value listed = Value::of<std::string_view>({type_oid::kBytea}, key);
    if (!std::exchange(group.is_changed, true)) TRY(changed_keys_.add({&listed, 1}));
    return context_.transaction.put(group_state_key(key), encode_stored_fields(group),
                                    PutKind::kReplace);
}

Status ViewGroups::finish(const BatchHandler& handle) {
    TRY(store_pending());
    snapshot_ = context_.transaction.advance_command();
    std::vector<Type> types = query_.group_types;
    for (const IncrementalAggregate& aggregate : query_.aggregates)
        types.push_back(aggregate.result);
    types.push_back({type_oid::kBytea});
    ChunkVisitor batches([&](const Chunk& keys) -> Status {
        std::set<std::string> outdated;
        SpooledCte results(types, context_);
        for (std::size_t row = 0; row < keys.size; ++row)
            TRY(finish_group(std::string(keys.columns[0].at(row).as<std::string_view>()), outdated,
                             results, handle));
        return handle(std::move(outdated), results);
    });
    return changed_keys_.stream(batches, context_.eval);
}

Status ViewGroups::finish_group(const std::string& key, std::set<std::string>& outdated,
                                SpooledCte& results, const BatchHandler& handle) {
    StoredViewGroup group = TRY(load<StoredViewGroup>(group_state_key(key)));
    std::int64_t links = 0;
    for (const auto& [values, count] : group.spellings) {
        if (count < 0) return view_lacks_deleted_row();
        links += count;
    }
    if (query_.is_aggregated) links = links > 0 || query_.group_types.empty() ? 1 : 0;
    const std::int64_t kept = query_.is_aggregated ? 0 : std::min(links, group.links);
    for (std::int64_t i = kept; i < group.links; ++i) {
        outdated.insert(group_link_key(key, i));
        // Identical rows can be arbitrarily many. No new row takes their links, so they can be deleted early.
        if (query_.is_aggregated || outdated.size() < kVectorSize) continue;
        SpooledCte none({}, context_);
        TRY(handle(std::exchange(outdated, {}), none));
    }
    if (links == 0) return context_.transaction.erase(group_state_key(key));

    std::vector<Value> row;
    if (!group.spellings.empty())
        row = TRY(unpack_values(group.spellings[0].values, query_.group_types));
    for (std::size_t i = 0; i < query_.aggregates.size(); ++i)
        row.push_back(TRY(aggregate_result(key, i, group.states[i])));
    row.emplace_back();
    for (std::int64_t i = kept; i < links; ++i) {
        TRY(context_.eval.check_interrupts());
        row.back() = Value::of<std::string_view>({type_oid::kBytea}, group_link_key(key, i));
        TRY(results.add(row));
    }
    group.links = links;
    group.is_changed = false;
    return context_.transaction.put(group_state_key(key), encode_stored_fields(group),
                                    PutKind::kReplace);
}

Result<Value> ViewGroups::first_value(const std::string& group, std::size_t aggregate) {
    const Type type = query_.aggregates[aggregate].result;
    const auto cursor = TRY(context_.transaction.scan(
        snapshot_, KeySpan::of_prefix(group_values_prefix(group, aggregate))));
    KeyValueBatch first;
    TRY(cursor->next(first, 1));
    if (first.empty()) return Value::null(type);
    const auto counted = TRY(decode_stored_fields<CountedValue>(first.value(0)));
    if (counted.count < 0) return view_lacks_deleted_row();
    return value_from_bytes(type, counted.value);
}

}  // namespace aerolith
