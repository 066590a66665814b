#include "cluster/replica/configuration_rule.h"

#include "cluster/raft/raft_configuration.h"
#include "cluster/state/applied_state.h"
#include "cluster/state/governed_state.h"
#include "cluster/state/system_entry_checker.h"

namespace aerolith {

static bool may_follow_configuration(const RaftConfiguration& before, const RaftConfiguration& next,
                                     const GovernedState& state) {
    std::size_t changed_votes = 0;
    for (const auto& [node, role] : next) {
        const RaftMember* old = find_member(before, node);
        if (old && (old->role == role || old->role == RaftRole::kVoter || role == RaftRole::kSpare))
            continue;
        // A standby becomes a voter of each new commit group.
        if (!state.is_member(node)) return false;
        changed_votes += role == RaftRole::kVoter;
    }
    for (const RaftNode node : voters_of(before)) {
        if (is_voter(next, node)) continue;
        if (state.is_member(node) && !state.standing(node).decommissioning) return false;
        ++changed_votes;
    }
    return changed_votes <= 1;
}

Result<bool> is_justified_system_configuration(const OfferedEntry& offer,
                                               const SigningOptions& signing) {
    const auto awaits_snapshot = [] {
        return Error(SqlState::kCannotConnectNow, "the node is waiting for a snapshot");
    };
    std::string stored;
    if (TRY(offer.store.get_state(state_names::kTakeover, stored))) return awaits_snapshot();
    // A voter can have applied nothing yet, and may need the entries after this one to confirm its log.
    AppliedState applied;
    if (TRY(offer.store.get_state(state_names::applied(kSystemGroup), stored)))
        applied = TRY(decode_applied(stored));
    // A snapshot can be ahead of the log.
    if (offer.index <= applied.index) return offer.index <= applied.configuration_index;
    GovernedState state = TRY(GovernedState::read(offer.store));
    for (RaftIndex index = applied.index + 1; index < offer.index; ++index) {
        const RaftEntry* entry = offer.earlier(index);
        if (!entry) return awaits_snapshot();
        if (entry->kind == RaftEntryKind::kConfiguration)
            applied.configuration = TRY(decode_configuration(*entry->data));
        if (entry->kind != RaftEntryKind::kCommand) continue;
        const std::string_view data = *entry->data;
        if (!state.is_checked() || (GovernedState::covers(data) &&
                                    state.check(data, signing) == SystemEntryVerdict::kAccepted))
            state.apply(data);
    }
    const RaftConfiguration next = TRY(decode_configuration(*offer.entry.data));
    return !state.is_governed() || may_follow_configuration(applied.configuration, next, state);
}

}  // namespace aerolith
