#include "cluster/shards/group_directory.h"

#include "cluster/state/state_names.h"
#include "common/bytes.h"
#include "storage/cache/state_cache.h"
#include "storage/encoding/fields.h"

namespace aerolith {

static Status decode_directory_record(std::string_view bytes, auto&... values) {
    FieldReader reader(bytes);
    reader(values...);
    if (reader.finish().ok()) return {};
    return Error(SqlState::kDataCorrupted, "stored placement of the commit groups is corrupt");
}

Result<GroupDirectory> GroupDirectory::read(MvccStore& store) {
    GroupDirectory directory;
    std::string value;
    if (!TRY(store.get_state(state_names::kCommitGroups, value))) return directory;
    ByteReader reader(value);
    TRY(reader.get<std::uint32_t>());
    TRY(decode_directory_record(reader.rest(), directory));
    return directory;
}

Result<std::shared_ptr<const GroupDirectory>> GroupDirectory::cached(MvccStore& store) {
    return store.state_cache().get<GroupDirectory>([&] { return read(store); });
}

std::string GroupDirectory::encode() const {
    return encode_fields(static_cast<std::uint32_t>(groups.size()), *this);
}

const GroupSpec* GroupDirectory::find(std::uint64_t group) const {
    if (group < kFirstCommitGroup || group - kFirstCommitGroup >= groups.size()) return nullptr;
    return &groups[group - kFirstCommitGroup];
}

bool GroupDirectory::accepts(std::uint64_t group, const ReplicaPolicy& policy) const {
    const GroupSpec* spec = find(group);
    return spec && spec->state == GroupSpec::State::kActive && spec->policy == policy;
}

std::vector<std::uint64_t> GroupDirectory::pool(const ReplicaPolicy& policy) const {
    std::vector<std::uint64_t> ids;
    for (std::uint64_t group = kFirstCommitGroup; find(group); ++group)
        if (accepts(group, policy)) ids.push_back(group);
    return ids;
}

std::vector<std::uint64_t> GroupDirectory::live_pool(const ReplicaPolicy& policy) const {
    std::vector<std::uint64_t> ids = pool(policy);
    std::erase_if(ids, [&](std::uint64_t group) { return is_down(group); });
    return ids.empty() ? pool(policy) : ids;
}

bool GroupDirectory::is_down(std::uint64_t group) const {
    return find(group) && find(group)->is_down;
}

bool GroupDirectory::is_lost(std::uint64_t group) const {
    return find(group) && find(group)->state == GroupSpec::State::kLost;
}

std::set<RaftNode> GroupSpec::planned_voters() const {
    std::set<RaftNode> nodes = members;
    if (witness != 0) nodes.insert(witness);
    return nodes;
}

std::map<std::uint64_t, std::set<RaftNode>> GroupDirectory::members() const {
    std::map<std::uint64_t, std::set<RaftNode>> by_group;
    for (std::size_t i = 0; i < groups.size(); ++i)
        if (!groups[i].members.empty())
            by_group[kFirstCommitGroup + i] = groups[i].planned_voters();
    return by_group;
}

Result<IndexRules> read_index_rules(MvccStore& store) {
    constexpr std::string_view kPrefix = state_names::kIndexRulePrefix;
    IndexRules rules;
    const auto records = store.iterate_state(kPrefix);
    for (records->seek(kPrefix); records->valid(); records->next()) {
        const auto index = load_big<std::uint32_t>(records->key().data() + kPrefix.size());
        TRY(decode_directory_record(records->value(), rules[index]));
    }
    TRY(records->status());
    return rules;
}

std::string committed_rule_key(std::uint32_t index) {
    return keys_of_index(kCommittedRuleIndex).start + keys_of_index(index).start;
}

Result<std::optional<SpanSet>> read_assigned_keys(MvccStore& store, std::uint64_t group) {
    std::optional<SpanSet> keys;
    if (std::string value; TRY(store.get_state(state_names::assigned_keys(group), value)))
        TRY(decode_directory_record(value, keys.emplace()));
    return keys;
}

KeySpan keys_of_index(std::uint32_t index) {
    return {with_big_endian({}, index), with_big_endian({}, index + 1)};
}

}  // namespace aerolith
