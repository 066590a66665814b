#include "txn/placement/idle_groups.h"

#include "txn/cleanup/slot_holds.h"
#include "txn/gateway/commit_groups.h"
#include "txn/gateway/key_owners.h"

namespace aerolith {

// A commit is pending nowhere once all groups have resolved the end of its lifetime. Their leaders have then also applied
// the directory in which the group is idle, and release no more keys to it.
void IdleGroups::mark_deleted(CommitGroups& groups, GroupDirectory& directory,
                              CancelToken& cancel) {
    constexpr std::chrono::seconds kMinIdleTime = kCommitLifetime + std::chrono::seconds(10);
    // A Byzantine leader could claim to have no keys.
    if (groups.host().byzantine) return;
    std::map<GroupId, Observation> before = std::exchange(idle_, {});
    const Timestamp resolved = groups.rows().resolved();
    const auto is_due = [&](const auto& each) {
        return resolved > timestamp_after(each.second.since, kMinIdleTime);
    };
    bool has_new = false;
    for (GroupId group = kFirstCommitGroup + 1; directory.find(group); ++group) {
        if (directory.find(group)->state != GroupSpec::State::kIdle) continue;
        has_new |= (idle_[group] = before[group]).since == Timestamp();
    }
    if (!has_new && std::ranges::none_of(idle_, is_due)) return;
    if (std::ranges::any_of(directory.groups, [](const GroupSpec& spec) {
            return spec.is_down && !spec.has_ended();
        }))
        return;

    const auto states = collect_ownership(groups, directory, cancel);
    if (!states.ok()) return;
    const Result<OracleTime> now = groups.host().now(cancel);
    if (!now.ok()) return;
    const Result<std::vector<SlotHold>> slots = read_slot_holds(groups.host().store);
    if (!slots.ok()) return;
    const auto retains_changes = [&](const auto& each) {
        const Timestamp last_commit = timestamp_after(each.second.since, kMinIdleTime);
        return directory.find(each.first)->has_journal() &&
               std::ranges::any_of(*slots, [&](const SlotHold& slot) {
                   return slot.after && *slot.after < last_commit;
               });
    };
    for (auto& each : idle_) {
        const GroupOwnership& state = states->at(each.first);
        const bool is_recipient = std::ranges::any_of(*states, [&](const auto& other) {
            return other.second.outgoing && other.second.recipient == each.first;
        });
        if (each.second.since == Timestamp() || is_recipient || !state.held().empty() ||
            each.second.handovers != state.clock.counts) {
            each.second = {now->timestamp, state.clock.counts};
        } else if (is_due(each) && !retains_changes(each)) {
            GroupSpec& spec = directory.groups[each.first - kFirstCommitGroup];
            spec.state = GroupSpec::State::kDeleted;
            spec.is_vacant = true;
        }
    }
}

}  // namespace aerolith
