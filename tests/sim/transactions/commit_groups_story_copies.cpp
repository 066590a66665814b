// Moves commit groups between nodes, and checks the nodes' copies of them.
#include "cluster/commands/set_group_placement.h"
#include "cluster/groups/start_member_change.h"
#include "cluster/shards/group_ownership.h"
#include "cluster/state/state_names.h"
#include "sim/transactions/commit_groups_story.h"
#include "txn/group_leader/staged_writes.h"

namespace aerolith::sim {

using StoredEntries = std::set<std::string>;

static void add_stored_entries(StoredEntries& entries, MvccStore& store, Family family,
                               const KeySpan& span) {
    const auto each = store.engine().iterate(family, span.start, span.end);
    for (each->seek(span.start); each->valid(); each->next())
        if (family != Family::kRows || !read_version_head(each->value())->deleted)
            entries.insert(fmt::format("{} {} = {}", static_cast<int>(family), to_hex(each->key()),
                                       to_hex(each->value())));
}

// A node keeps the handover clock of a group that it has left.
static void add_stored_records(StoredEntries& entries, MvccStore& store, GroupId group) {
    SpanSet names;
    names.add(KeySpan::of_prefix(state_names::group_record(group, {})));
    names.remove(KeySpan::of_key(state_names::group_record(group, HandoverClock::kRecord)));
    names.remove(KeySpan::of_key(state_names::group_record(group, RaftReplica::kWitnessRecord)));
    for (const KeySpan& span : names) add_stored_entries(entries, store, Family::kState, span);
}

/// Logs the members of all groups, because a planned member keeps its rows.
static void plan_members(MvccStore& store, RaftReplica& system, const std::set<RaftNode>& members) {
    const GroupDirectory before = GroupDirectory::read(store).value();
    GroupDirectory after = before;
    for (GroupSpec& group : after.groups) group.members = members;
    if (after != before)
        system.propose(encode_entry(SetGroupPlacement{after, {}, {}}), {}, [](const Status&) {});
}

void CommitGroupsStory::grow(ReplicaNode& node, RaftReplica& replica) {
    const std::set<RaftNode> three{1, 2, 3};
    if (shrinks_groups_ && !changes_replicas_ && replica.group() == kSystemGroup)
        plan_members(node.store(), replica, uses_three_nodes_ ? three : std::set<RaftNode>());
    if (!uses_three_nodes_ || replica.group() == kSystemGroup)
        return TransactionStory::grow(node, replica);
    MemberPlan plan;
    for (RaftNode id = 1; id <= count(); ++id) plan.nodes.insert(id);
    plan.able = plan.nodes;
    const auto always = [](RaftNode) { return true; };
    if (const auto change =
            next_change(replica.status().configuration, node.id(), plan, three, always))
        start_member_change(replica, *change, std::make_shared<std::atomic<bool>>());
}

std::string CommitGroupsStory::find_wrong_copy() {
    for (RaftNode id = 1; id <= count(); ++id) {
        // A convicted node receives no further entries.
        if (!is_believed(id) && node(1).replica().evidence().contains(id)) continue;
        StoredEntries expected, stored;
        add_stored_entries(stored, node(id).store(), Family::kRows, data_keys());
        SpanSet foreign;
        foreign.add(data_keys());
        bool may_keep_copy = false;
        for (const GroupId group : all_groups()) {
            add_stored_records(stored, node(id).store(), group);
            ReplicaNode* owner = leader(group);
            if (!owner) return fmt::format("group {} has no leader", group);
            if (StagedWrites staged;
                !staged.load(owner->store(), group).ok() || !staged.all().empty())
                return fmt::format("group {} keeps staged writes", group);
            if (const RaftConfiguration members =
                    owner->groups().find(group)->status().configuration;
                !is_voter(members, id)) {
                // A former member keeps its copy until every member has a newer one, which a convicted node never gets.
                const auto own = node(id).groups().find(group);
                for (const auto& [convicted, evidence] : node(1).replica().evidence())
                    may_keep_copy |= find_member(members, convicted) && own && own->has_rows();
                continue;
            }
            if (owner->groups().find(group)->planned_witness() == id) continue;
            add_stored_records(expected, owner->store(), group);
            const SpanSet keys = GroupOwnership::read(owner->store(), group).value().held();
            for (const KeySpan& span : keys)
                add_stored_entries(expected, owner->store(), Family::kRows, span);
            foreign.remove(keys);
        }
        // The members' tombstones and histories differ, because each node collects its own garbage.
        for (const KeySpan& span : foreign)
            add_stored_entries(stored, node(id).store(), Family::kHistory, span);
        for (const std::string& entry : expected)
            if (stored.erase(entry) == 0) return fmt::format("node {} lacks {:.200}", id, entry);
        if (!stored.empty() && !may_keep_copy)
            return fmt::format("node {} keeps {:.200}", id, *stored.begin());
    }
    return {};
}

void CommitGroupsStory::check_copies() {
    for (int round = 0; !has_failed(); ++round) {
        const std::string wrong = find_wrong_copy();
        if (wrong.empty()) return;
        if (round == 100) fail(wrong + ":" + where());
        grow();
        run_for(300);
    }
}

}  // namespace aerolith::sim
