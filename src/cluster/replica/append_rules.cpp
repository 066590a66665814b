#include "cluster/replica/append_rules.h"

#include "cluster/commands/list.h"
#include "cluster/placement/voter_check.h"
#include "cluster/raft/raft_configuration.h"
#include "cluster/signing/row_proof.h"
#include "cluster/state/checked_epoch.h"
#include "cluster/state/checked_share.h"
#include "cluster/state/group_decisions.h"
#include "cluster/state/handover_proof.h"
#include "cluster/state/member_keys.h"
#include "cluster/state/snapshot_transfer.h"
#include "cluster/state/state_names.h"

namespace aerolith {
namespace {

/// Returns nullopt if the entry is malformed or of another type. A malformed entry is rejected when it is applied.
template <class T>
std::optional<T> offered_command(const RaftEntry& entry) {
    const std::string_view data = *entry.data;
    if (entry.kind != RaftEntryKind::kCommand || !is_entry_of(T::kId, data)) return std::nullopt;
    Result<T> command = decode_fields<T>(data.substr(sizeof(CommandKind)));
    if (!command.ok()) return std::nullopt;
    return std::move(*command);
}

/// Returns the timestamp that an entry of the system group's checked log uses or closes, or 0.
Timestamp system_timestamp_of(const RaftEntry& entry) {
    if (const auto advance = offered_command<TimestampAdvance>(entry)) return advance->high_water;
    const bool is_commit = entry.kind == RaftEntryKind::kCommand &&
                           is_entry_of(CommandKind::kCheckedCommit, *entry.data);
    return is_commit ? commit_of(*entry.data).value_or(Timestamp()) : Timestamp();
}

bool is_decided_through(MvccStore& store, Timestamp timestamp) {
    const Result<Timestamp> decided = decided_through(store);
    return decided.ok() && timestamp <= *decided;
}

/// A leader takes a timestamp from its clock. If its clock is behind the log, it counts on from the newest timestamp.
bool has_plausible_timestamp(const OfferedEntry& offer) {
    // The second bound lets a node catch up after all clocks were set back. A faulty leader can abuse it.
    constexpr std::chrono::microseconds kMaxAhead = std::chrono::minutes(10),
                                        kMaxAheadIfCertified = std::chrono::hours(24);
    // Failed proposals leave gaps. 64 such steps make a millisecond.
    constexpr std::uint64_t kMaxStep = 4096;
    constexpr RaftIndex kMaxDistance = 4096;
    if (offer.group != kSystemGroup) return true;
    const Timestamp timestamp = system_timestamp_of(offer.entry);
    const auto ahead = offer.was_certified ? kMaxAheadIfCertified : kMaxAhead;
    if (timestamp.wall_micros() <= offer.wall_micros + ahead.count()) return true;
    const Timestamp needed{timestamp.value - std::min(timestamp.value, kMaxStep)};
    if (is_decided_through(offer.store, needed)) return true;
    for (RaftIndex distance = 1; distance <= kMaxDistance && distance < offer.index; ++distance) {
        const RaftEntry* earlier = offer.earlier(offer.index - distance);
        if (!earlier) break;
        if (system_timestamp_of(*earlier) >= needed) return true;
    }
    return false;
}

/// The members would otherwise wait for a decision that may never come. A fence in the future would turn
/// the decisions of honest gateways into aborts.
bool follows_system_group(const OfferedEntry& offer) {
    if (offer.group == kSystemGroup) return true;
    Timestamp timestamp;
    if (const auto step = offered_command<GroupCommit>(offer.entry)) {
        timestamp = step->commit;
        for (const GroupCommit::Record& record : step->records) {
            if (record.name != checked_records::kFence) continue;
            if (const Result<Timestamp> fence = decode_fields<Timestamp>(record.value); fence.ok())
                timestamp = std::max(timestamp, *fence);
        }
    }
    if (const auto change = offered_command<ChangeOwnership>(offer.entry))
        timestamp = change->next.adopted_at;
    return timestamp == Timestamp() || is_decided_through(offer.store, timestamp);
}

bool has_known_mode(const OfferedEntry& offer) {
    const std::optional<CheckedEpoch> epoch = epoch_of_entry(*offer.entry.data);
    return !epoch || epoch->changes <= offer.mode_changes;
}

bool has_supported_version(const OfferedEntry& offer) {
    const auto command = offered_command<SetVersion>(offer.entry);
    return !command || !command->is_too_new();
}

/// A configuration takes effect when it is appended.
bool keeps_voters(const OfferedEntry& offer) {
    if (offer.entry.kind != RaftEntryKind::kConfiguration) return true;
    const Result<RaftConfiguration> members = decode_configuration(*offer.entry.data);
    return members.ok() && count_voters(*members) > 0;
}

/// Returns `check()`, or false if it fails or may have read a partly installed snapshot of the system group.
bool holds_in_system_state(MvccStore& store, const auto& check) {
    const std::uint64_t replacements = store.replacements();
    const auto is_complete = [&] {
        const Result<bool> is_installing = is_installing_snapshot(store);
        return is_installing.ok() && !*is_installing && store.replacements() == replacements;
    };
    if (!is_complete()) return false;
    const Result<bool> holds = check();
    return holds.ok() && *holds && is_complete();
}

}  // namespace

bool is_justified(const OfferedEntry& offer, const RaftConfiguration& before,
                  const SigningOptions& signing) {
    if (offer.group == kSystemGroup) return true;
    if (offer.entry.kind == RaftEntryKind::kConfiguration) {
        if (!signing.guards.on(SigningGuards::kJustifiedVoters)) return true;
        return holds_in_system_state(offer.store, [&]() -> Result<bool> {
            // The entry may be from before the change to byzantine mode. A voter that has discarded its copy of the
            // group has no epoch record either.
            std::string applied;
            if (offer.mode_changes > 0 &&
                TRY(offer.store.get_state(state_names::applied(offer.group), applied)) &&
                TRY(read_checked_epoch(offer.store, offer.group)) != offer.mode_changes)
                return true;
            const RaftConfiguration after = TRY(decode_configuration(*offer.entry.data));
            // A replica of the system group that has not seen a voter join would take it for a removed node.
            for (const RaftNode voter : voters_of(before))
                if (!TRY(read_member_key(offer.store, voter)) &&
                    signing.guards.on(SigningGuards::kKnownVoters))
                    return false;
            const std::set<RaftNode> members = TRY(read_member_ids(offer.store));
            return is_justified_configuration(offer.store, offer.group, members, before, after,
                                              offer.was_certified);
        });
    }
    // A checked log rejects a change without a step when it is applied.
    const auto change = offered_command<ChangeOwnership>(offer.entry);
    if (!change || !change->step || !signing.guards.on(SigningGuards::kJustifiedHandovers))
        return true;
    return holds_in_system_state(offer.store, [&] {
        return is_justified_handover(offer.store, signing, offer.group, *change,
                                     offer.was_certified);
    });
}

bool may_append(const OfferedEntry& offer) {
    constexpr bool (*kRules[])(const OfferedEntry&) = {has_plausible_timestamp,
                                                       follows_system_group, has_known_mode,
                                                       has_supported_version, keeps_voters};
    return std::ranges::all_of(kRules, [&](const auto rule) { return rule(offer); });
}

}  // namespace aerolith
