#include "planner/cost/value_shares.h"

#include <cmath>
#include <numeric>

#include "functions/text/text_functions.h"
#include "types/datetime/calendar.h"
#include "types/numeric/small_numeric.h"
#include "types/range/user_order.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Returns whether the two types share an ordering, as text and varchar do.
bool are_ordered_alike(const TypeInfo& one, const TypeInfo& other) {
    return one.compare && !contains_user_order(one.oid) && one.compare == other.compare &&
           one.category == other.category && (&one == &other || one.category == 'S');
}

double histogram_below(const std::vector<Value>& edges, const Value& bound) {
    if (edges.size() < 2) return 0.5;
    const auto above = std::ranges::partition_point(
        edges, [&](const Value& edge) { return order_of(edge, bound) <= 0; });
    if (above == edges.begin() || above == edges.end()) return above == edges.end();
    double within = 0.5;
    const auto low = position_of(above[-1]), at = position_of(bound), high = position_of(*above);
    if (low && at && high) within = (*at - *low) / (*high - *low);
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

std::optional<double> position_of(const Value& value) {
    switch (value.type().oid) {
        case type_oid::kInt2:
            return value.as<std::int16_t>();
        case type_oid::kInt4:
            return value.as<std::int32_t>();
        case type_oid::kDate:
            return value.as<std::int32_t>() * static_cast<double>(kMicrosPerDay);
        case type_oid::kInterval: {
            const auto span = value.as<Interval>();
            return (span.months * 30.0 + span.days) * static_cast<double>(kMicrosPerDay) +
                   static_cast<double>(span.microseconds);
        }
        case type_oid::kInt8:
        case type_oid::kTimestamp:
        case type_oid::kTimestamptz:
            return static_cast<double>(value.as<std::int64_t>());
        case type_oid::kFloat4:
            return value.as<float>();
        case type_oid::kFloat8:
            return value.as<double>();
        case type_oid::kNumeric:
            if (const auto small = SmallNumeric::decode(value.as<std::string_view>()))
                return static_cast<double>(small->value) / std::pow(10.0, small->scale);
            [[fallthrough]];
        default:
            return std::nullopt;
    }
}

bool is_comparable(const ColumnStatistics& column, const Value& value) {
    if (value.is_null()) return false;
    const std::vector<Value>& known =
        column.common_values.empty() ? column.histogram : column.common_values;
    if (known.empty()) return true;
    const TypeInfo &ours = type_info(known[0].type().oid), &theirs = type_info(value.type().oid);
    return are_ordered_alike(ours, theirs) ||
           (ours.category == theirs.category && position_of(known[0]) && position_of(value));
}

int order_of(const Value& known, const Value& value) {
    const TypeInfo& ours = type_info(known.type().oid);
    if (known.type().oid == value.type().oid || ours.category == 'S')
        return ours.compare(known.datum(), value.datum());
    return (position_of(known) > position_of(value)) - (position_of(known) < position_of(value));
}

double equal_fraction(const ColumnStatistics& column, const Value& value) {
    for (std::size_t i = 0; i < column.common_values.size(); ++i)
        if (order_of(column.common_values[i], value) == 0) return column.common_frequencies[i];
    return share_of_others(column) /
           std::max(1.0, column.distinct - static_cast<double>(column.common_values.size()));
}

std::optional<double> fraction_below(const ColumnStatistics& column, const Value& bound,
                                     bool or_equal) {
    if (!is_comparable(column, bound)) return std::nullopt;
    const auto is_below = [&](const Value& value) { return order_of(value, bound) < or_equal; };
    return common_share(column, is_below) +
           histogram_below(column.histogram, bound) * share_of_others(column);
}

std::optional<double> like_fraction(const ColumnStatistics& column, std::string_view pattern,
                                    bool ignores_case) {
    constexpr std::size_t kMinEdges = 10;
    const double others = share_of_others(column);
    if (column.histogram.size() < kMinEdges && others > 0.1) return std::nullopt;
    const auto folded = [&](std::string_view text, std::string& lower) -> std::string_view {
        if (!ignores_case) return text;
        lower_text(text, lower);
        return lower;
    };
    std::string lower_pattern;
    pattern = folded(pattern, lower_pattern);
    const auto matches = [&](const Value& value) {
        std::string lower;
        const Result<bool> is_like =
            matches_like(folded(value.as<std::string_view>(), lower), pattern, "\\");
        return is_like.ok() && *is_like;
    };
    // A pattern that matches no histogram bound is rare, not absent.
    const double edges = std::max<double>(0.1, std::ranges::count_if(column.histogram, matches));
    return common_share(column, matches) +
           others * edges / std::max<double>(1, std::ssize(column.histogram));
}

}  // namespace aerolith
