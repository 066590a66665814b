#include "cluster/commands/group_commit.h"

#include "cluster/commands/field_codec.h"
#include "cluster/commands/parts.h"
#include "cluster/commands/write_transaction.h"
#include "cluster/shards/group_directory.h"
#include "cluster/shards/group_ownership.h"
#include "cluster/state/state_names.h"
#include "storage/encoding/fields.h"

namespace aerolith {

void GroupCommit::encode(ByteWriter& writer) const {
    encode_command_fields(*this, writer);
}

Result<GroupCommit> GroupCommit::decode(ByteReader& reader) {
    return decode_command_fields<GroupCommit>(reader);
}

// A later owner has adopted the rows with the effects of these writes.
static Result<SpanSet> find_skipped_keys(MvccStore& store, std::uint64_t group) {
    if (!is_overtaken(TRY(read_handover_clocks(store)), group)) return SpanSet();
    return keys_of_later_owners(store, group, TRY(GroupOwnership::read(store, group)));
}

std::string LoggedWrites::hash(std::string_view writes) {
    return std::string(bytes_of(digest_of(writes)));
}

std::uint64_t required_applied_index(std::string_view entry) {
    FieldReader reader(entry);
    CommandKind kind{};
    std::optional<LoggedWrites> logged;
    reader(kind);
    if (kind == GroupCommit::kId) reader(logged);
    return logged ? logged->stored_by : 0;
}

static Result<std::string_view> read_logged_writes(const GroupCommit& entry,
                                                   ApplyContext& context) {
    std::optional<std::string_view> value;
    if (!entry.records.empty())
        value = TRY(context.read_state(
            state_names::group_record(context.group(), entry.records.front().name)));
    if (value) return ByteReader(*value).get_string();
    return error(SqlState::kDataCorrupted,
                 "cannot apply entry {} of commit group {}: its writes are missing",
                 context.index(), context.group());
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
    context.committed(commit);
    const std::string_view rows = logged ? TRY(read_logged_writes(*this, context)) : writes;
    if (rows.empty()) return {};
    std::optional<SpanSet>& skipped = context.skipped_keys();
    if (!skipped) skipped = TRY(find_skipped_keys(context.batch().store(), context.group()));
    return for_each_write(
        rows, [&](WriteEffect effect, std::string_view key, std::string_view row) {
            return skipped->contains(key) ? Status() : context.write(effect, key, row, commit);
        });
}

Result<std::uint32_t> stored_commit_groups(MvccStore& store) {
    std::string value;
    if (!TRY(store.get_state(state_names::kCommitGroups, value))) return std::uint32_t{0};
    return ByteReader(value).get<std::uint32_t>();
}

}  // namespace aerolith
