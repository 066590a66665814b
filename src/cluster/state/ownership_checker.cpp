#include "cluster/state/ownership_checker.h"

#include "cluster/state/handover_proof.h"
#include "storage/encoding/fields.h"

namespace aerolith {

static bool is_valid_version(const SpanVersions::Version& version) {
    const std::size_t suffix = version.is_history ? sizeof(Timestamp) : 0;
    return version.key.size() >= sizeof(std::uint32_t) + suffix &&
           version.stored.size() >= VersionHead::kBytes;
}

// Each of these turns `expected`, which begins with the stored state, into the entry for a step. They return false if the
// step is not possible in that state.

static bool expect_release(ChangeOwnership& expected, std::uint64_t group,
                           const GroupOwnership& claimed) {
    GroupOwnership& state = expected.next;
    if (state.outgoing || !claimed.outgoing || !state.owned.covers_all(*claimed.outgoing))
        return false;
    state.owned.remove(*claimed.outgoing);
    state.outgoing = claimed.outgoing;
    state.recipient = claimed.recipient;
    state.clock.raise(group, state.clock.of(group) + 1);
    return true;
}

static bool expect_adoption(ChangeOwnership& expected, std::uint64_t group,
                            const HandoverStep& step, const SpanSet& keys) {
    GroupOwnership& state = expected.next;
    const auto is_owned = [&](const KeySpan& span) {
        return state.owned.first_within(span).has_value();
    };
    if (step.clock.of(step.from) <= state.clock.of(step.from) ||
        step.clock.of(group) > state.clock.of(group) || std::ranges::any_of(keys, is_owned))
        return false;
    // Other groups learn of a handover only through its recipient.
    if (state.outgoing && step.clock.of(group) == state.clock.of(group))
        expected.erased = *std::exchange(state.outgoing, std::nullopt);
    state.owned.add_all(keys);
    state.adopted_at = std::max(state.adopted_at, step.time);
    for (std::uint64_t each = 0; each < step.clock.counts.size(); ++each)
        state.clock.raise(each, step.clock.of(each));
    for (const HandoverSignature& signature : step.signatures)
        state.horizon = std::max(state.horizon, signature.horizon);
    return true;
}

static bool expect_erasure(ChangeOwnership& expected) {
    if (!expected.next.outgoing) return false;
    expected.erased = *std::exchange(expected.next.outgoing, std::nullopt);
    return true;
}

static bool has_effect_of_step(const ChangeOwnership& change, std::uint64_t group,
                               const GroupOwnership& stored) {
    using Kind = HandoverStep::Kind;
    const HandoverStep& step = *change.step;
    if (step.kind == Kind::kRepair) return true;
    ChangeOwnership expected{stored};
    const bool is_possible =
        step.kind == Kind::kAdoption
            ? expect_adoption(expected, group, step, change.adopted.keys)
            : change.adopted.keys.empty() &&
                  ((step.kind == Kind::kRelease && expect_release(expected, group, change.next)) ||
                   (step.kind == Kind::kErasure && expect_erasure(expected)));
    // The leader's rows can come from a snapshot with a higher horizon.
    expected.next.horizon = std::max(expected.next.horizon, change.next.horizon);
    return is_possible &&
           encode_fields(expected.next, expected.next.clock.counts, expected.erased) ==
               encode_fields(change.next, change.next.clock.counts, change.erased);
}

Result<bool> is_valid_ownership_change(MvccStore& store, std::uint64_t group,
                                       const ChangeOwnership& change, SigningGuards guards) {
    // Far above an honest handover. An entry could otherwise name one chunk until the memory is full.
    constexpr std::size_t kMaxStagedBytes = 512u << 20;
    const GroupOwnership& next = change.next;
    const SpanVersions& adopted = change.adopted;
    const SpanSet data = span_set_of(data_keys());
    if (!data.covers_all(next.held()) || !data.covers_all(change.erased) ||
        !next.owned.covers_all(adopted.keys) ||
        (next.outgoing && (next.recipient < kFirstCommitGroup || next.recipient == group)))
        return false;
    const GroupOwnership stored = TRY(GroupOwnership::read_logged(store, group));
    for (std::uint64_t each = 0; each < stored.clock.counts.size(); ++each)
        if (next.clock.of(each) < stored.clock.of(each)) return false;
    const bool needs_step = guards.on(SigningGuards::kJustifiedHandovers);
    if (needs_step && (!change.step || !has_effect_of_step(change, group, stored))) return false;
    const auto are_valid = [&](const std::vector<SpanVersions::Version>& versions) {
        return std::ranges::all_of(versions, is_valid_version) &&
               (!needs_step || change.step->kind != HandoverStep::Kind::kAdoption ||
                change.step->digest == digest_of_versions(versions));
    };
    if (adopted.chunks.empty()) return are_valid(adopted.versions);
    // The entry erases all records with the prefix.
    if (!adopted.chunk_prefix.starts_with(SpanVersions::kChunkRecord)) return false;
    const auto versions = TRY(adopted.read_chunks(store, group, kMaxStagedBytes));
    return versions && are_valid(*versions);
}

}  // namespace aerolith
