#include "cluster/state/checked_epoch.h"

#include "cluster/commands/group_commit.h"

namespace aerolith {

std::string checked_epoch_entry(CheckedEpoch epoch) {
    GroupCommit entry;
    entry.records.push_back({CheckedEpoch::kRecord, encode_fields(epoch)});
    return encode_entry(entry);
}

std::optional<CheckedEpoch> epoch_of_entry(std::string_view entry) {
    static const std::size_t kBytes = checked_epoch_entry({}).size();
    if (entry.size() != kBytes || !is_entry_of(GroupCommit::kId, entry)) return std::nullopt;
    const auto command = decode_fields<GroupCommit>(entry.substr(sizeof(CommandKind)));
    if (!command.ok() || command->records.empty()) return std::nullopt;
    const auto epoch = decode_fields<CheckedEpoch>(command->records[0].value);
    if (!epoch.ok() || entry != checked_epoch_entry(*epoch)) return std::nullopt;
    return *epoch;
}

bool begins_entry_checks(std::string_view entry) {
    const std::optional<CheckedEpoch> epoch = epoch_of_entry(entry);
    return epoch && epoch->is_checked;
}

Result<std::optional<std::uint64_t>> read_checked_epoch(MvccStore& store, std::uint64_t group) {
    std::optional<std::uint64_t> changes;
    std::string value;
    if (!TRY(store.get_state(state_names::group_record(group, CheckedEpoch::kRecord), value)))
        return changes;
    ByteReader reader(value);
    const CheckedEpoch epoch = TRY(decode_body<CheckedEpoch>(reader));
    if (epoch.is_checked) changes = epoch.changes;
    return changes;
}

}  // namespace aerolith
