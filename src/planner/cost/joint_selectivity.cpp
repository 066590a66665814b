#include "planner/cost/joint_selectivity.h"

#include <cmath>
#include <numeric>
#include <set>

#include "planner/cost/value_shares.h"

namespace aerolith {
namespace {

/// Returns whether some value in a range can satisfy `comparison` with a constant. `low` and `high` are the three-way
/// comparisons of the range's ends with that constant.
bool may_compare(OperatorSpec::Kind comparison, int low, int high) {
    switch (comparison) {
        case OperatorSpec::Kind::kEqual:
            return low <= 0 && high >= 0;
        case OperatorSpec::Kind::kNotEqual:
            return low != 0 || high != 0;
        case OperatorSpec::Kind::kLess:
            return low < 0;
        case OperatorSpec::Kind::kLessEqual:
            return low <= 0;
        case OperatorSpec::Kind::kGreater:
            return high > 0;
        case OperatorSpec::Kind::kGreaterEqual:
            return high >= 0;
        default:
            return true;
    }
}

void mark_codes(const ColumnStatistics& column, OperatorSpec::Kind comparison, const Value& value,
                std::span<std::uint8_t> may_match) {
    const std::span<std::uint8_t> buckets = may_match.subspan(1 + column.common_values.size());
    for (std::size_t i = 0; i < column.common_values.size(); ++i) {
        const int order = order_of(column.common_values[i], value);
        may_match[1 + i] |= may_compare(comparison, order, order);
        if (order == 0 && comparison == OperatorSpec::Kind::kEqual) return;
    }
    const std::vector<Value>& edges = column.histogram;
    int low = -1;  // the first and last buckets are open-ended
    for (std::size_t i = 0; i < buckets.size(); ++i) {
        const int high = i + 1 < buckets.size() ? order_of(edges[i + 1], value) : 1;
        buckets[i] |= may_compare(comparison, std::exchange(low, high), high);
    }
}

/// Returns the least value of a code of ColumnStatistics::sample, or null if it is not known.
const Value* value_of_code(const ColumnStatistics& column, std::size_t code) {
    const std::size_t common = column.common_values.size();
    if (code == 0 || code > common + column.histogram.size()) return nullptr;
    return code <= common ? &column.common_values[code - 1] : &column.histogram[code - 1 - common];
}

}  // namespace

void JointSelectivity::add(const ColumnStatistics& column, OperatorSpec::Kind comparison,
                           std::span<const Value> values) {
    auto is_known = [&](const Value& value) { return is_comparable(column, value); };
    if (column.sample.empty() || values.size() > kMaxValues ||
        !std::ranges::all_of(values, is_known) ||
        (!columns_.empty() && columns_[0].statistics->sample.size() != column.sample.size()))
        return;
    std::vector<std::uint8_t> may_match(column.common_values.size() +
                                        std::max<std::size_t>(column.histogram.size(), 2));
    for (const Value& value : values) mark_codes(column, comparison, value, may_match);
    const auto known = std::ranges::find(columns_, &column, &Column::statistics);
    if (known == columns_.end()) return columns_.push_back({&column, std::move(may_match)});
    std::ranges::transform(known->may_match, may_match, known->may_match.begin(), std::bit_and());
}

double JointSelectivity::dependence() const {
    if (columns_.size() < 2) return 1;
    std::vector<std::uint8_t> meets_all(columns_[0].statistics->sample.size(), 1);
    const auto rows = static_cast<double>(meets_all.size());
    double expected = rows;
    for (const auto& [statistics, may_match] : columns_) {
        std::size_t matches = 0;
        for (std::size_t row = 0; const std::uint16_t code : statistics->sample) {
            const bool is_match = code < may_match.size() && may_match[code];
            matches += is_match;
            meets_all[row++] &= is_match;
        }
        expected *= static_cast<double>(matches) / rows;
    }
    // The standard deviation of a sampled count is about its square root.
    const auto seen = static_cast<double>(std::ranges::count(meets_all, 1));
    if (expected == 0 || std::abs(seen - expected) <= 3 * std::sqrt(std::max(expected, 1.0)))
        return 1;
    return std::max(seen, 0.5) / expected;
}

void JointSelectivity::clear_mismatches(std::span<std::uint8_t> rows) const {
    for (const auto& [statistics, may_match] : columns_) {
        if (statistics->sample.size() != rows.size()) continue;
        for (std::size_t row = 0; const std::uint16_t code : statistics->sample)
            rows[row++] &= code < may_match.size() && may_match[code];
    }
}

double JointSelectivity::fraction_before_first(const JointSelectivity& range,
                                               const ColumnStatistics& order, bool descending,
                                               bool nulls_first) const {
    constexpr double kMaxChance = 0.01;
    if (columns_.empty()) return 0;
    std::vector<std::uint8_t> is_read(order.sample.size(), 1);
    range.clear_mismatches(is_read);
    std::vector<std::uint8_t> is_match = is_read;
    clear_mismatches(is_match);

    struct Counts {
        double read = 0, matches = 0;
    };
    std::vector<Counts> by_code(std::ranges::max(order.sample) + 1u);
    for (std::size_t row = 0; const std::uint16_t code : order.sample) {
        by_code[code].read += is_read[row];
        by_code[code].matches += is_match[row++];
    }
    const auto comes_before = [&](std::size_t one, std::size_t other) {
        if (one == 0 || other == 0) return one != other && (one == 0) == nulls_first;
        const Value *left = value_of_code(order, one), *right = value_of_code(order, other);
        return left && right && order_of(*left, *right) * (descending ? -1 : 1) < 0;
    };
    Counts all;
    std::size_t first = 0;
    for (std::size_t code = 0; code < by_code.size(); ++code) {
        if (by_code[code].matches > 0 && (all.matches == 0 || comes_before(code, first)))
            first = code;
        all.read += by_code[code].read;
        all.matches += by_code[code].matches;
    }
    if (all.matches == 0) return 0;
    double before = 0;
    for (std::size_t code = 0; code < by_code.size(); ++code)
        if (by_code[code].read > 0 && comes_before(code, first)) before += by_code[code].read;
    const double share = before / all.read;
    return std::pow(1 - share, all.matches) <= kMaxChance ? share : 0;
}

double combination_fraction(std::span<const ColumnStatistics* const> columns) {
    std::vector<std::uint64_t> combinations;  // by row, hashed
    double possible = 1;
    for (const ColumnStatistics* column : columns) {
        if (column->sample.empty() || !column->histogram.empty()) continue;
        combinations.resize(column->sample.size());
        for (std::size_t row = 0; row < combinations.size(); ++row)
            combinations[row] = combinations[row] * 1000003 + column->sample[row];
        possible *= std::max(1.0, column->distinct);
    }
    const std::size_t seen = std::set(combinations.begin(), combinations.end()).size();
    // Trust the sample only if each combination occurs several times on average: then few are unseen.
    if (seen == 0 || seen * 4 > combinations.size()) return 1;
    return std::min(1.0, static_cast<double>(seen) / possible);
}

}  // namespace aerolith
