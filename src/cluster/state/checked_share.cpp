#include "cluster/state/checked_share.h"

#include "cluster/commands/command.h"
#include "cluster/commands/group_commit.h"
#include "cluster/commands/write_transaction.h"
#include "cluster/state/state_names.h"

namespace aerolith {

std::string digest_of_share(std::string_view writes, const std::vector<std::string>& parts,
                            const SpanSet& reads, const std::vector<LockCondition>& locks) {
    return LoggedWrites::hash(encode_fields(LoggedWrites::hash(writes), parts, reads, locks));
}

bool have_conflicting_locks(const std::vector<LockCondition>& first,
                            const std::vector<LockCondition>& second) {
    for (const LockCondition& one : first) {
        for (const LockCondition& other : second)
            if (one.name == other.name && (one.excludes(other.mode) || other.excludes(one.mode)))
                return true;
    }
    return false;
}

Result<std::vector<std::string>> read_checked_share_names(MvccStore& store, std::uint64_t group) {
    std::string value;
    if (!TRY(
            store.get_state(state_names::group_record(group, checked_records::kShareNames), value)))
        return std::vector<std::string>();
    ByteReader list(value);
    return decode_body<std::vector<std::string>>(list);
}

Result<CheckedShares> read_checked_shares(MvccStore& store, std::uint64_t group) {
    CheckedShares shares;
    const std::vector<std::string> names = TRY(read_checked_share_names(store, group));
    for (const std::string& name : names)  // some may be resolved meanwhile
        if (std::optional<CheckedShare> share = TRY(read_checked_share(store, group, name)))
            shares[name] = std::move(*share);
    return shares;
}

Result<std::optional<CheckedShare>> read_checked_share(MvccStore& store, std::uint64_t group,
                                                       const std::string& name) {
    std::string value;
    if (!TRY(store.get_state(state_names::group_record(group, checked_records::kShare + name),
                             value)))
        return std::optional<CheckedShare>();
    ByteReader reader(value);
    return std::optional(TRY(decode_body<CheckedShare>(reader)));
}

Result<Timestamp> read_group_fence(MvccStore& store, std::uint64_t group) {
    std::string value;
    if (!TRY(store.get_state(state_names::group_record(group, checked_records::kFence), value)))
        return Timestamp();
    const Result<Timestamp> fence = decode_fields<Timestamp>(value);
    return fence.ok() ? *fence : Timestamp();
}

Result<std::optional<std::string>> read_record_writes(MvccStore& store, std::uint64_t group,
                                                      std::string_view record) {
    std::string value;
    if (!TRY(store.get_state(state_names::group_record(group, record), value)))
        return std::optional<std::string>();
    return std::optional<std::string>(TRY(ByteReader(value).get_string()));
}

std::set<std::uint32_t> indexes_of_writes(std::string_view writes) {
    std::set<std::uint32_t> indexes;
    for (ByteReader reader(writes); !reader.at_end();)
        indexes.insert(load_big<std::uint32_t>(read_write(reader).value().key.data()));
    return indexes;
}

Result<std::optional<SpanSet>> spans_of_writes(std::string_view writes, const SpanSet& owned) {
    std::map<std::string_view, std::pair<std::string_view, std::string_view>> bounds;
    for (ByteReader reader(writes); !reader.at_end();) {
        const std::string_view key = TRY(read_write(reader)).key;
        if (!owned.contains(key)) return std::optional<SpanSet>();
        auto& [first, last] =
            bounds.try_emplace(key.substr(0, sizeof(std::uint32_t)), key, key).first->second;
        first = std::min(first, key);
        last = std::max(last, key);
    }
    SpanSet spans;
    for (const auto& [index, keys] : bounds) {
        KeySpan rest{std::string(keys.first), prefix_end(keys.second)};
        while (const std::optional<KeySpan> span = owned.first_within(rest)) {
            spans.add(*span);
            rest.start = span->end;
        }
    }
    return std::optional(std::move(spans));
}

}  // namespace aerolith
