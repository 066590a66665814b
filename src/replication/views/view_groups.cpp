#include "replication/views/view_groups.h"

#include "catalog/value_bytes.h"
#include "executor/keys/key_columns.h"
#include "executor/rows/table_format.h"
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
    std::vector<std::string> tallies;  // by aggregate
    std::int64_t links = 0;
    bool is_changed = false;  // true only until ViewGroups::finish()

    void fields(auto& archive) { archive(spellings, tallies, links, is_changed); }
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
    entry->second.tallies.resize(query_.aggregates.size());
    return entry->second;
}

Status ViewGroups::add(const Chunk& rows) {
    const std::size_t width = query_.group_types.size();
    const bool has_signs = rows.columns.size() > width + query_.aggregates.size();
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
        for (std::size_t i = 0; i < query_.aggregates.size(); ++i) {
            const Vector& argument = rows.columns[width + i];
            if (argument.is_null(row)) continue;
            if (query_.aggregates[i].selects_value())
                add_value(key, i, argument.value(row), weight);
            else
                TRY(group.tallies[i].add(query_.aggregates[i].kind, argument, row, weight));
        }
        if (pending_bytes_ > context_.settings.hash_mem_bytes) TRY(store_pending());
    }
    return {};
}

void ViewGroups::add_value(const std::string& group, std::size_t aggregate, const Value& value,
                           int weight) {
    using Kind = IncrementalAggregate::Kind;
    const Kind kind = query_.aggregates[aggregate].kind;
    std::string key = group_values_prefix(group, aggregate), bytes = value_bytes(value);
    if (kind != Kind::kAnyValue)
        append_key_column({.descending = kind == Kind::kMax}, value.type().oid, false,
                          value.datum(), key);
    key += bounded_key_part(bytes);
    const auto [entry, is_new] = values_.try_emplace(key);
    if (is_new) pending_bytes_ += kPendingEntryBytes + key.size() + bytes.size();
    entry->second.count += weight;
    entry->second.value = std::move(bytes);
}

Status ViewGroups::store_pending() {
    Transaction& transaction = context_.transaction;
    snapshot_ = transaction.advance_command();
    pending_bytes_ = 0;
    for (auto& [key, change] : std::exchange(groups_, {})) TRY(store_group(key, change));
    for (auto& [key, counted] : std::exchange(values_, {})) {
        if (counted.count == 0) continue;
        counted.count += TRY(load<CountedValue>(key)).count;
        TRY(counted.count == 0
                ? transaction.erase(key)
                : transaction.put(key, encode_stored_fields(counted), PutKind::kReplace));
    }
    return {};
}

Status ViewGroups::store_group(const std::string& key, PendingGroup& change) {
    StoredViewGroup group = TRY(load<StoredViewGroup>(group_state_key(key)));
    for (const auto& [values, count] : std::exchange(group.spellings, {}))
        change.spellings[values] += count;
    for (const auto& [values, count] : change.spellings)
        if (count != 0) group.spellings.push_back({values, count});
    group.tallies.resize(change.tallies.size(), Tallies().encode());
    for (std::size_t i = 0; i < change.tallies.size(); ++i) {
        TRY(change.tallies[i].merge(TRY(Tallies::decode(group.tallies[i]))));
        group.tallies[i] = change.tallies[i].encode();
    }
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
    for (std::size_t i = 0; i < query_.aggregates.size(); ++i) {
        const IncrementalAggregate& aggregate = query_.aggregates[i];
        const Tallies tallies = TRY(Tallies::decode(group.tallies[i]));
        row.push_back(TRY(aggregate.selects_value() ? first_value(key, i)
                                                    : tallies.result(aggregate, context_.eval)));
    }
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
