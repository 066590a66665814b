#include "cluster/commands/group_commit.h"

#include "cluster/commands/set_shard_map.h"
#include "cluster/commands/write_transaction.h"
#include "cluster/state/state_names.h"
#include "storage/encoding/fields.h"

namespace aerolith {

// A shard without keys makes each node open a replica of the group.
Status CreateCommitGroups::apply(ApplyContext& context) const {
    std::vector<Shard> shards = ShardMap::initial();
    const std::string boundary = shards.back().start;
    for (std::uint64_t i = 1; i <= count; ++i)
        shards.insert(shards.end() - 1,
                      Shard{{shards.size() + 1}, kSystemGroup + i, boundary, boundary});
    context.put_state(state_names::kCommitGroups, ByteWriter().put(count).take());
    return SetShardMap{context.keep(ShardMap::encode(shards))}.apply(context);
}

void GroupCommit::encode(ByteWriter& writer) const {
    FieldWriter body;
    body(*this);
    writer.bytes().append(body.take());
}

Result<GroupCommit> GroupCommit::decode(ByteReader& reader) {
    FieldReader body(reader.rest());
    GroupCommit command;
    body(command);
    if (!body.finish().ok()) return Error(SqlState::kDataCorrupted, "stored record is truncated");
    return command;
}

Status GroupCommit::apply(ApplyContext& context) const {
    if (!erased_prefix.empty())
        context.erase_states(state_names::group_record(context.group(), erased_prefix));
    for (const Record& record : records) {
        const std::string name = state_names::group_record(context.group(), record.name);
        if (record.value.empty())
            context.erase_state(name);
        else
            context.put_state(name, record.value);
    }
    return WriteTransaction{commit, {}, writes}.apply(context);
}

Result<std::uint32_t> stored_commit_groups(MvccStore& store) {
    std::string value;
    if (!TRY(store.get_state(state_names::kCommitGroups, value))) return std::uint32_t{0};
    return ByteReader(value).get<std::uint32_t>();
}

Error unsupported_with_commit_groups(std::string_view feature) {
    return error(SqlState::kFeatureNotSupported, "{} is not supported with --commit-groups",
                 feature);
}

Status refuse_with_commit_groups(MvccStore& store, std::string_view feature) {
    if (TRY(stored_commit_groups(store)) == 0) return {};
    return unsupported_with_commit_groups(feature);
}

}  // namespace aerolith
