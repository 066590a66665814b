#include "cluster/shards/ownership_repair.h"

namespace aerolith {
namespace {

class OwnershipCorrector {
  public:
    OwnershipCorrector(const std::map<std::uint64_t, GroupOwnership>& groups,
                       const std::set<std::uint64_t>& repaired)
        : groups_(groups), repaired_(repaired) {}

    /// Takes away keys whose release the group has missed.
    std::optional<OwnershipCorrection> release_stale_keys(std::uint64_t group) const {
        OwnershipCorrection step{group, groups_.at(group)};
        if (step.next.outgoing && is_delivered(group)) {
            step.erased = *std::exchange(step.next.outgoing, std::nullopt);
            return step;
        }
        for (const auto& [other, state] : groups_) {
            if (other == group || !yields_to(group, other)) continue;
            for (const KeySpan& claimed : claims_of(other)) {
                const std::optional<KeySpan> both = step.next.owned.first_within(claimed);
                if (!both) continue;
                step.erased.add(*both);
                step.next.owned.remove(*both);
                return step;
            }
        }
        return std::nullopt;
    }

    SpanSet unowned_keys() const {
        SpanSet unowned;
        unowned.add(data_keys());
        for (const auto& [group, state] : groups_) unowned.remove(claims_of(group));
        return unowned;
    }

    /// Gives the group keys whose adoption one of the repaired groups has missed.
    std::optional<OwnershipCorrection> adopt_unowned_keys(std::uint64_t group) const {
        const SpanSet unowned = unowned_keys();
        if (unowned.empty()) return std::nullopt;
        OwnershipCorrection step{group, groups_.at(group), *unowned.begin()};
        step.next.owned.add(step.adopted);
        return step;
    }

    /// Makes the group count the handovers that others know of, so that it repeats neither their numbers nor an adoption.
    std::optional<OwnershipCorrection> advance_clock(std::uint64_t group) const {
        OwnershipCorrection step{group, groups_.at(group)};
        bool is_behind = false;
        for (const auto& [other, state] : groups_) {
            if (delivered_by(other) <= step.next.clock.of(other)) continue;
            step.next.clock.raise(other, delivered_by(other));
            is_behind = true;
        }
        return is_behind ? std::optional(step) : std::nullopt;
    }

  private:
    /// Returns the number of the group's last handover that is known to have been adopted.
    std::uint64_t delivered_by(std::uint64_t group) const {
        std::uint64_t count = 0;
        for (const auto& [other, state] : groups_)
            if (other != group) count = std::max(count, state.clock.of(group));
        return count;
    }
    bool is_delivered(std::uint64_t group) const {
        return delivered_by(group) >= groups_.at(group).clock.of(group);
    }
    SpanSet claims_of(std::uint64_t group) const {
        return is_delivered(group) ? groups_.at(group).owned : groups_.at(group).held();
    }
    bool has_overtaken(std::uint64_t later, std::uint64_t earlier) const {
        return groups_.at(later).clock.of(earlier) > groups_.at(earlier).clock.of(earlier);
    }
    /// Returns whether `other` keeps the keys that both claim. If both have missed handovers, the lower id does.
    bool yields_to(std::uint64_t group, std::uint64_t other) const {
        if (!repaired_.contains(other)) return true;
        const bool is_overtaken = has_overtaken(other, group);
        return is_overtaken != has_overtaken(group, other) ? is_overtaken : other < group;
    }

    const std::map<std::uint64_t, GroupOwnership>& groups_;
    const std::set<std::uint64_t>& repaired_;
};

}  // namespace

SpanSet unowned_keys(const std::map<std::uint64_t, GroupOwnership>& groups) {
    return OwnershipCorrector(groups, {}).unowned_keys();
}

// The clocks change last, because they decide between conflicting claims.
std::optional<OwnershipCorrection> next_ownership_correction(
    const std::map<std::uint64_t, GroupOwnership>& groups,
    const std::set<std::uint64_t>& repaired) {
    const OwnershipCorrector corrector(groups, repaired);
    for (const auto phase :
         {&OwnershipCorrector::release_stale_keys, &OwnershipCorrector::adopt_unowned_keys,
          &OwnershipCorrector::advance_clock})
        for (const std::uint64_t group : repaired)
            if (auto step = (corrector.*phase)(group)) return step;
    return std::nullopt;
}

}  // namespace aerolith
