#include "ddl/maintenance/column_sample.h"

#include <algorithm>
#include <set>
#include "types/range/user_order.h"

namespace aerolith {

SampledValue sample_value(Value value, Physical physical, std::size_t max_width) {
    if (value.is_null()) return {};
    const std::size_t width = physical == Physical::kBytes ? value.as<std::string_view>().size() + 1
                                                           : physical_width(physical);
    return {width > max_width ? Value() : std::move(value), width};
}

void ColumnSample::add(SampledValue sampled) {
    width += static_cast<double>(sampled.width);
    if (sampled.width == 0)
        ++nulls;
    else if (sampled.width > kWidestValue)
        ++too_wide;
    else
        values.push_back(std::move(sampled.value));
}

ColumnStatistics summarise(ColumnSample sample, std::size_t sampled_rows, double table_rows,
                           std::size_t target, const TypeInfo& info) {
    ColumnStatistics statistics;
    if (sampled_rows == 0) return statistics;
    double rows = static_cast<double>(sampled_rows);
    statistics.null_fraction = static_cast<double>(sample.nulls) / rows;
    if (sample.count() > 0) statistics.average_width = sample.width / sample.count();
    if (!info.compare || contains_user_order(info.oid) || sample.count() == 0) return statistics;
    std::ranges::sort(sample.values, [&](const Value& a, const Value& b) {
        return info.compare(a.datum(), b.datum()) < 0;
    });
    struct Run {
        std::size_t begin, count;
    };
    std::vector<Run> runs;
    for (std::size_t i = 0; i < sample.values.size(); ++i) {
        bool same = !runs.empty() && info.compare(sample.values[i].datum(),
                                                  sample.values[runs.back().begin].datum()) == 0;
        if (same)
            ++runs.back().count;
        else
            runs.push_back({i, 1});
    }
    const auto too_wide = static_cast<double>(sample.too_wide);
    double once = too_wide;
    for (const Run& run : runs) once += run.count == 1;
    double non_null_total = table_rows * (1 - statistics.null_fraction);
    statistics.distinct = estimate_distinct(
        sample.count(), static_cast<double>(runs.size()) + too_wide, once, non_null_total);
    if (runs.empty()) return statistics;
    // Common values are clearly more frequent than the average one.
    std::vector<Run> common;
    double average = sample.count() / (static_cast<double>(runs.size()) + too_wide);
    bool all_fit = runs.size() <= target && once == 0;
    for (const Run& run : runs) {
        if (run.count >= 2 && (all_fit || static_cast<double>(run.count) > 1.25 * average))
            common.push_back(run);
    }
    std::ranges::stable_sort(common, [](const Run& a, const Run& b) { return a.count > b.count; });
    if (common.size() > target) common.resize(target);
    std::set<std::size_t> is_common;
    for (const Run& run : common) {
        statistics.common_values.push_back(sample.values[run.begin]);
        statistics.common_frequencies.push_back(static_cast<double>(run.count) / rows);
        is_common.insert(run.begin);
    }
    std::vector<const Value*> rest;
    for (const Run& run : runs) {
        if (is_common.contains(run.begin)) continue;
        for (std::size_t i = 0; i < run.count; ++i) rest.push_back(&sample.values[run.begin + i]);
    }
    if (rest.size() < 2) return statistics;
    std::size_t bounds = std::min(rest.size(), target + 1);
    for (std::size_t i = 0; i < bounds; ++i)
        statistics.histogram.push_back(*rest[i * (rest.size() - 1) / (bounds - 1)]);
    return statistics;
}

double estimate_distinct(double sampled, double distinct, double once, double total) {
    if (sampled <= 0) return 0;
    if (once >= sampled) return total;
    double estimate = sampled * distinct / (sampled - once + once * sampled / total);
    return std::clamp(estimate, distinct, total);
}

}  // namespace aerolith
