#include "planner/cost/value_shares.h"

#include <cmath>
#include <numeric>

#include "functions/text/text_functions.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Of a value whose type has a measure of distance.
std::optional<double> position_of(const Value& value) {
    switch (value.type().oid) {
        case type_oid::kInt2:
            return value.as<std::int16_t>();
        case type_oid::kInt4:
        case type_oid::kDate:
            return value.as<std::int32_t>();
        case type_oid::kInt8:
        case type_oid::kTimestamp:
        case type_oid::kTimestamptz:
            return static_cast<double>(value.as<std::int64_t>());
        case type_oid::kFloat4:
            return value.as<float>();
        case type_oid::kFloat8:
            return value.as<double>();
        default:
            return std::nullopt;
    }
}

bool is_comparable(const Value& value, const Value& bound) {
    const TypeInfo &ours = type_info(value.type().oid), &theirs = type_info(bound.type().oid);
    if (&ours == &theirs) return ours.compare != nullptr;
    return ours.category == 'N' && theirs.category == 'N' && position_of(value) &&
           position_of(bound);
}

int order_of(const Value& value, const Value& bound) {
    if (value.type().oid == bound.type().oid)
        return type_info(value.type().oid).compare(value.datum(), bound.datum());
    return (position_of(value) > position_of(bound)) - (position_of(value) < position_of(bound));
}

double histogram_below(const std::vector<Value>& edges, const Value& bound) {
    if (edges.size() < 2) return 0.5;
    const auto above = std::ranges::partition_point(
        edges, [&](const Value& edge) { return order_of(edge, bound) <= 0; });
    if (above == edges.begin() || above == edges.end()) return above == edges.end();
    double within = 0.5;
    if (const std::optional<double> at = position_of(bound))
        within = (*at - *position_of(above[-1])) / (*position_of(*above) - *position_of(above[-1]));
    return (static_cast<double>(above - edges.begin() - 1) + (std::isnan(within) ? 0.5 : within)) /
           static_cast<double>(edges.size() - 1);
}

double share_of_others(const ColumnStatistics& column) {
    const std::vector<double>& common = column.common_frequencies;
    return std::max(0.0, 1 - column.null_fraction - std::reduce(common.begin(), common.end()));
}

double common_share(const ColumnStatistics& column, const auto& is_wanted) {
    double share = 0;
    for (std::size_t i = 0; i < column.common_values.size(); ++i)
        if (is_wanted(column.common_values[i])) share += column.common_frequencies[i];
    return share;
}

}  // namespace

std::optional<double> share_below(const ColumnStatistics& column, const Value& bound,
                                  bool or_equal) {
    for (const std::vector<Value>* known : {&column.common_values, &column.histogram})
        if (!known->empty() && !is_comparable(known->front(), bound)) return std::nullopt;
    const auto is_below = [&](const Value& value) { return order_of(value, bound) < or_equal; };
    return common_share(column, is_below) +
           histogram_below(column.histogram, bound) * share_of_others(column);
}

std::optional<double> share_like(const ColumnStatistics& column, std::string_view pattern) {
    constexpr std::size_t kLeastEdges = 10;
    const double others = share_of_others(column);
    if (column.histogram.size() < kLeastEdges && others > 0.1) return std::nullopt;
    const auto matches = [&](const Value& value) {
        const Result<bool> is_like = matches_like(value.as<std::string_view>(), pattern, "\\");
        return is_like.ok() && *is_like;
    };
    // What no edge matches is rare, not absent.
    const double edges = std::max<double>(0.1, std::ranges::count_if(column.histogram, matches));
    return common_share(column, matches) +
           others * edges / std::max<double>(1, std::ssize(column.histogram));
}

}  // namespace aerolith
