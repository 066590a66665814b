#include "planner/cost/spatial_selectivity.h"

#include <cmath>

#include "catalog/spatial/spatial_class.h"

namespace aerolith {
namespace {

constexpr std::size_t kMaxSampledShapes = 128;

template <class Read>
auto sample_of(std::span<const Value> values, Read read) {
    std::vector<decltype(read(Datum()))> sample;
    sample.reserve(std::min(values.size(), kMaxSampledShapes));
    for (std::size_t i = 0; i < values.size(); i += values.size() / kMaxSampledShapes + 1)
        sample.push_back(read(values[i].datum()));
    return sample;
}

double span_between(Coordinate low, Coordinate high) {
    const Coordinate length = high > low ? high - low : 0;
    return length >> 64 ? static_cast<double>(length)
                        : static_cast<double>(static_cast<std::uint64_t>(length));
}

struct ExtentPair {
    const Extent *value, *window;
    double gap = 0;  // the greatest over the axes

    ExtentPair(const Extent& one, const Extent& other) : value(&one), window(&other) {
        for (int axis = 0; axis < one.axes; ++axis)
            gap = std::max({gap, span_between(one.high[axis], other.low[axis]),
                            span_between(other.high[axis], one.low[axis])});
    }

    /// Returns the probability that extents of these sizes overlap, if their gap is at most `reach`.
    double overlap_chance(double reach) const {
        double chance = 1;
        for (int axis = 0; axis < value->axes; ++axis) {
            const double sizes = 1 + span_between(value->low[axis], value->high[axis]) +
                                 span_between(window->low[axis], window->high[axis]);
            chance *= sizes / (sizes + 2 * reach);
        }
        return chance;
    }
};

}  // namespace

// Small shapes rarely overlap in a sample. The nearest pairs give the density around them instead (Loftsgaarden and
// Quesenberry, "A nonparametric estimate of a multivariate density function", 1965).
std::optional<double> spatial_selectivity(const SpatialMatch& match, std::span<const Value> values,
                                          std::span<const Value> operands, double radius) {
    if (values.size() < 2 || operands.empty()) return std::nullopt;
    const Oid type = values[0].type().oid, operand_type = operands[0].type().oid;
    if (!is_spatial_operand(type, operand_type)) return std::nullopt;
    const std::vector<Extent> extents = sample_of(values, ExtentReader(type));
    const ExtentReader read_operand(operand_type, type);
    const std::vector<SpatialQuery> queries = sample_of(operands, [&](Datum operand) {
        return spatial_query(match.test, widened(read_operand(operand), radius));
    });
    std::vector<ExtentPair> pairs;
    pairs.reserve(extents.size() * queries.size());
    double passing = 0;
    for (std::size_t i = 0; i < extents.size(); ++i) {
        for (std::size_t j = 0; j < queries.size(); ++j) {
            if (i == j && values.data() == operands.data()) continue;  // a row with itself
            if (extents[i].is_empty)
                passing += queries[j].includes_empty;
            else if (queries[j].window)
                pairs.emplace_back(extents[i], *queries[j].window);
        }
    }
    if (!pairs.empty()) {
        const auto nearest = static_cast<std::ptrdiff_t>(std::sqrt(pairs.size()) / 3);
        std::ranges::nth_element(pairs, pairs.begin() + nearest, {}, &ExtentPair::gap);
        const double reach = pairs[static_cast<std::size_t>(nearest)].gap;
        for (const ExtentPair& pair : pairs)
            if (pair.gap <= reach) passing += pair.overlap_chance(reach);
    }
    return passing / static_cast<double>(extents.size() * queries.size());
}

}  // namespace aerolith
