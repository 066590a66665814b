#include "cluster/commands/set_group_placement.h"

#include "cluster/commands/group_commit.h"
#include "cluster/state/checked_epoch.h"
#include "cluster/state/group_decisions.h"
#include "storage/encoding/fields.h"

namespace aerolith {

/// A salvaged or restored store can have decisions that name the log indexes of earlier groups.
static Status erase_inherited_decisions(ApplyContext& context) {
    if (TRY(context.read_state(state_names::kCommitGroups))) return {};
    const KeySpan span = KeySpan::of_prefix(kDecisionIndexPrefix);
    const auto rows = context.batch().store().engine().iterate(Family::kRows, span.start, span.end);
    rows->seek(span.start);
    if (rows->valid()) context.batch().drop_span(span);
    return rows->status();
}

/// Maintains read_assigned_keys(). Each new group has a shard in `change`.
static Status record_assigned_keys(const SetGroupPlacement& change, ApplyContext& context) {
    MvccStore& store = context.batch().store();
    const std::uint64_t first_new = kFirstCommitGroup + TRY(stored_commit_groups(store));
    std::map<std::uint64_t, SpanSet> added;
    for (const Shard& shard : change.shards.put) added[shard.group].add(rows_of(shard));
    for (auto& [group, keys] : added) {
        const std::string name = state_names::assigned_keys(group);
        const std::optional<SpanSet> before = TRY(read_assigned_keys(store, group));
        if (group >= first_new) {
            const GroupSpec* spec = change.directory ? change.directory->find(group) : nullptr;
            if (spec && spec->policy != ReplicaPolicy() &&
                TRY(read_checked_epoch(store, kSystemGroup)))
                context.put_state(name, encode_fields(keys));
            else if (before)
                context.erase_state(
                    name);  // left by the cluster from which this store was salvaged
        } else if (before) {
            keys.add_all(*before);
            context.put_state(name, encode_fields(keys));
        }
    }
    return {};
}

Status SetGroupPlacement::apply(ApplyContext& context) const {
    TRY(record_assigned_keys(*this, context));
    if (directory) {
        TRY(erase_inherited_decisions(context));
        context.batch().put_cached_state(state_names::kCommitGroups, directory->encode());
    }
    for (const auto& [index, rule] : rules) {
        if (rule == IndexRule())
            context.erase_state(state_names::index_rule(index));
        else
            context.put_state(state_names::index_rule(index), encode_fields(rule));
    }
    return shards.empty() ? Status() : shards.apply(context);
}

Result<RaftConfiguration> first_configuration(std::string_view entry, std::uint64_t group,
                                              RaftConfiguration all) {
    ByteReader reader(entry);
    if (TRY(reader.get<CommandKind>()) != SetGroupPlacement::kId) return all;
    const SetGroupPlacement command = TRY(decode_body<SetGroupPlacement>(reader));
    const GroupSpec* spec = command.directory ? command.directory->find(group) : nullptr;
    const auto stores_rows = [&](const RaftMember& member) {
        return member.role == RaftRole::kVoter && spec->members.contains(member.id);
    };
    if (!spec || std::ranges::none_of(all, stores_rows)) return all;
    std::erase_if(
        all, [&](const RaftMember& member) { return !spec->planned_voters().contains(member.id); });
    return all;
}

}  // namespace aerolith
