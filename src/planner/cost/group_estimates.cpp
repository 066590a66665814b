#include "planner/cost/group_estimates.h"

#include <algorithm>
#include <bit>

#include "planner/cost/joint_selectivity.h"
#include "planner/cost/value_shares.h"

namespace aerolith {
namespace {

unsigned group_bit(const ColumnGroupStatistics& group, std::int16_t column) {
    const auto found = std::ranges::find(group.columns, column);
    return found == group.columns.end() ? 0 : 1U << (found - group.columns.begin());
}

const ColumnStatistics& common_values_at(const ColumnGroupStatistics& group, unsigned bit) {
    return group.common[static_cast<std::size_t>(std::countr_zero(bit))];
}

/// Returns the bit of the condition's column, or 0 if the group cannot estimate the condition.
unsigned covering_bit(const ColumnGroupStatistics& group, const ColumnCondition& condition) {
    using Kind = OperatorSpec::Kind;
    const Kind kind = condition.comparison;
    const unsigned bit = group_bit(group, condition.column);
    if (bit == 0 || kind == Kind::kLike || kind == Kind::kContains || kind == Kind::kOther ||
        condition.values.size() > JointSelectivity::kMaxValues)
        return 0;
    if (group.common.empty()) return kind == Kind::kEqual && !group.dependencies.empty() ? bit : 0;
    const auto is_known = [&](const Value& value) {
        return is_comparable(common_values_at(group, bit), value);
    };
    return std::ranges::all_of(condition.values, is_known) ? bit : 0;
}

double sampled_dependence(std::span<const ColumnCondition> conditions) {
    JointSelectivity joint;
    for (const ColumnCondition& each : conditions)
        joint.add(*each.statistics, each.comparison, each.values);
    return joint.dependence();
}

/// Applies the strongest dependencies between the columns of equalities, which are assumed to agree with each other.
/// `shares` has the selectivity of each such column, by its bit.
double functional_dependence(const ColumnGroupStatistics& group,
                             std::map<unsigned, double> shares) {
    unsigned present = 0;
    for (const auto& entry : shares) present |= entry.first;
    ColumnGroupStatistics::Measure strongest;
    for (const auto& each : group.dependencies)
        if (((each.subset | each.dependent) & ~present) == 0 && each.value > strongest.value)
            strongest = each;
    if (strongest.value == 0) return 1;
    double determinant = 1;
    for (const auto& entry : shares)
        if (entry.first & strongest.subset) determinant *= entry.second;
    // Where the dependency holds, the less selective side removes no further rows.
    const double redundant = std::max(determinant, shares.at(strongest.dependent));
    shares.erase(strongest.dependent);
    return (strongest.value / redundant + 1 - strongest.value) *
           functional_dependence(group, std::move(shares));
}

double group_dependence(const ColumnGroupStatistics& group,
                        std::span<const ColumnCondition> conditions) {
    double independent = 1, min_share = 1;
    std::map<unsigned, double> equalities;
    bool is_one_combination = true;
    JointSelectivity items;
    for (const ColumnCondition& each : conditions) {
        const unsigned bit = group_bit(group, each.column);
        independent *= each.selectivity;
        min_share = std::min(min_share, each.selectivity);
        is_one_combination &= each.values.size() == 1;
        if (each.comparison == OperatorSpec::Kind::kEqual)
            equalities.try_emplace(bit, 1).first->second *= each.selectivity;
        if (!group.common.empty())
            items.add(common_values_at(group, bit), each.comparison, each.values);
    }
    if (independent <= 0) return 1;
    std::vector<std::uint8_t> matches(group.frequencies.size(), 1);
    items.clear_mismatches(matches);
    double matched = 0, unlisted = 1;
    for (std::size_t item = 0; item < matches.size(); ++item) {
        unlisted -= group.frequencies[item];
        if (matches[item]) matched += group.frequencies[item];
    }
    if (matched > 0 && is_one_combination && equalities.size() == group.columns.size())
        return matched / independent;
    // The common combinations give a lower and an upper bound.
    const double functional = functional_dependence(group, std::move(equalities));
    const double estimate =
        independent * (functional > 1 ? functional : sampled_dependence(conditions));
    return std::clamp(std::min(estimate, min_share), matched, matched + std::max(0.0, unlisted)) /
           independent;
}

}  // namespace

double dependence_of(std::vector<ColumnCondition> conditions, const TableStatistics& table) {
    double ratio = 1;
    for (;;) {
        const ColumnGroupStatistics* best = nullptr;
        int max_covered = 1;
        for (const auto& entry : table.groups) {
            unsigned covered = 0;
            for (const ColumnCondition& each : conditions)
                covered |= covering_bit(entry.second, each);
            if (std::popcount(covered) <= max_covered) continue;
            max_covered = std::popcount(covered);
            best = &entry.second;
        }
        if (!best) break;
        const auto covered = std::ranges::partition(conditions, [&](const ColumnCondition& each) {
            return covering_bit(*best, each) == 0;
        });
        ratio *= group_dependence(*best, {covered.begin(), covered.end()});
        conditions.erase(covered.begin(), covered.end());
    }
    return ratio * sampled_dependence(conditions);
}

double take_known_combinations(std::set<std::int16_t>& columns, const TableStatistics& table) {
    const ColumnGroupStatistics* best = nullptr;
    ColumnGroupStatistics::Measure widest;
    for (const auto& entry : table.groups) {
        unsigned covered = 0;
        for (const std::int16_t column : columns) covered |= group_bit(entry.second, column);
        for (const auto& each : entry.second.distinct) {
            if (each.subset != covered || std::popcount(covered) <= std::popcount(widest.subset))
                continue;
            widest = each;
            best = &entry.second;
        }
    }
    if (!best) return 1;
    for (const std::int16_t column : best->columns) columns.erase(column);
    return widest.value * take_known_combinations(columns, table);
}

}  // namespace aerolith
