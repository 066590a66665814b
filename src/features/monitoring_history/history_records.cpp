#include "features/monitoring_history/history_records.h"

#include <cmath>
#include <deque>
#include <numeric>

#include "monitoring/node_counters.h"
#include "storage/encoding/fields.h"

namespace aerolith::history {
namespace {

/// Describes how the records of one level become records of the next.
struct Coarsening {
    Level from, to;
    std::int64_t length;  // of the new record
    std::int64_t age;     // of the end of the new record
    std::int64_t step;    // between its samples
};
/// Records are merged only after they have left the nodes' memory, from where they would be stored again.
constexpr Coarsening kCoarsenings[] = {
    {Level::kOfMinute, Level::kOfHour, kHour, kKeptInMemory + 5 * kMinute, 5 * kMinute},
    {Level::kOfHour, Level::kOfDay, kDay, 2 * kDay, 2 * kHour}};
constexpr std::size_t kStatementsOfMergedRecord = 20;

template <class Item>
std::vector<Item> decode_all(const std::vector<std::string>& records) {
    std::vector<Item> all;
    for (const std::string& record : records)
        if (auto items = decode_fields<std::vector<Item>>(record); items.ok())
            std::ranges::move(*items, std::back_inserter(all));
    return all;
}

/// Returns the mean, or the maximum for the metrics that exist to show peaks.
double summarize_metric(const std::vector<MetricSample>& samples, std::size_t metric) {
    double sum = 0, count = 0, highest = NAN;
    for (const MetricSample& sample : samples) {
        if (metric >= sample.values.size() || std::isnan(sample.values[metric])) continue;
        sum += sample.values[metric];
        ++count;
        highest = std::fmax(highest, sample.values[metric]);
    }
    return count == 0 || metric == kLatencyP99 || metric == kReplicationLag ? highest : sum / count;
}

std::vector<MetricSample> downsample(std::vector<MetricSample> samples, std::int64_t step) {
    std::map<std::int64_t, std::vector<MetricSample>> steps;
    for (MetricSample& sample : samples)
        steps[sample.time - sample.time % step].push_back(std::move(sample));
    std::vector<MetricSample> coarse;
    for (const auto& [time, fine] : steps) {
        coarse.push_back({time, {}});
        for (std::size_t metric = 0; metric < kMetricCount; ++metric)
            coarse.back().values.push_back(summarize_metric(fine, metric));
    }
    return coarse;
}

std::string merged_record(RecordKind kind, const std::vector<std::string>& parts,
                          std::int64_t step) {
    switch (kind) {
        case RecordKind::kMetrics:
            return encode_fields(downsample(decode_all<MetricSample>(parts), step));
        case RecordKind::kStatements:
            return encode_fields(
                top_statements(decode_all<TopStatement>(parts), kStatementsOfMergedRecord));
        case RecordKind::kPlanUses:
            return encode_fields(top_plans(decode_all<PlanUse>(parts)));
        case RecordKind::kPlanTexts:
            return encode_fields(decode_all<PlanText>(parts));
    }
    UNREACHABLE();
}

void coarsen(Records& records, std::int64_t now, const Coarsening& rule) {
    std::map<RecordKey, std::vector<std::string>> merged;
    for (auto at = records.begin(); at != records.end();) {
        const RecordKey& key = at->first;
        const std::int64_t start = key.start - key.start % rule.length;
        if (key.level == rule.from && start + rule.length + rule.age <= now) {
            merged[{key.kind, start, key.node, rule.to}].push_back(std::move(at->second));
            at = records.erase(at);
        } else {
            ++at;
        }
    }
    for (auto& [key, parts] : merged) {
        std::string& record = records[key];
        if (!record.empty()) parts.push_back(record);
        record = merged_record(key.kind, parts, rule.step);
    }
}

/// Removes the descriptions that a later record repeats. A record that is still in its node's memory could return.
void remove_repeated_texts(Records& records, std::int64_t now) {
    std::set<PlanKey> seen;
    for (auto at = records.rbegin(); at != records.rend(); ++at) {
        if (at->first.kind != RecordKind::kPlanTexts) continue;
        std::vector<PlanText> texts = decode_all<PlanText>({at->second});
        if (std::erase_if(
                texts, [&](const PlanText& text) { return !seen.insert(text.key).second; }) > 0 &&
            at->first.start < now - kKeptInMemory)
            at->second = texts.empty() ? std::string() : encode_fields(texts);
    }
    std::erase_if(records, [](const auto& each) {
        return each.first.kind == RecordKind::kPlanTexts && each.second.empty();
    });
}

/// Deletes the oldest records of the largest series first, so that a node with long statements displaces neither the
/// metrics nor the history of other nodes.
void limit_size(Records& records, std::size_t limit) {
    struct Series {
        std::size_t bytes = 0;
        std::deque<Records::iterator> records;
    };
    const auto size_of = [](Records::iterator at) { return sizeof(RecordKey) + at->second.size(); };
    std::map<std::pair<RecordKind, std::uint32_t>, Series> all;
    std::size_t total = 0;
    for (auto at = records.begin(); at != records.end(); ++at) {
        Series& series = all[{at->first.kind, at->first.node}];
        series.records.push_back(at);
        series.bytes += size_of(at);
        total += size_of(at);
    }
    while (total > limit) {
        Series& largest = std::ranges::max_element(all, {}, [](const auto& each) {
                              return each.second.bytes;
                          })->second;
        const Records::iterator oldest = largest.records.front();
        largest.records.pop_front();
        largest.bytes -= size_of(oldest);
        total -= size_of(oldest);
        records.erase(oldest);
    }
}

void add_period(StatementPeriod& sum, StatementPeriod part) {
    // The counts come from other nodes, and must not overflow.
    const auto add = [](std::int64_t& to, std::int64_t value) {
        if (__builtin_add_overflow(to, value, &to)) to = INT64_MAX;
    };
    add(sum.calls, part.calls);
    add(sum.rows, part.rows);
    add(sum.total_nanos, part.total_nanos);
    const bool is_slower = part.max_nanos > sum.max_nanos;
    if (!part.plan.empty() && (is_slower || sum.plan.empty())) sum.plan = std::move(part.plan);
    if (!is_slower) return;
    sum.max_nanos = part.max_nanos;
    sum.slowest_at = part.slowest_at;
}

}  // namespace

std::vector<TopStatement> top_statements(std::vector<TopStatement> all, std::size_t count) {
    std::vector<TopStatement> sums;
    std::map<std::tuple<Oid, Oid, std::uint64_t>, std::size_t> positions;
    for (TopStatement& each : all) {
        const auto [at, is_new] = positions.try_emplace(
            {each.key.role, each.key.database, each.key.fingerprint}, sums.size());
        if (is_new)
            sums.push_back(std::move(each));
        else
            add_period(sums[at->second].period, std::move(each.period));
    }
    if (sums.size() <= count) return sums;
    std::vector<std::size_t> order(sums.size());
    std::iota(order.begin(), order.end(), 0);
    std::set<std::size_t> chosen;
    const auto end = order.begin() + static_cast<std::ptrdiff_t>(count);
    for (const auto measure : {&StatementPeriod::total_nanos, &StatementPeriod::max_nanos}) {
        std::nth_element(order.begin(), end, order.end(), [&](std::size_t a, std::size_t b) {
            return sums[a].period.*measure > sums[b].period.*measure;
        });
        chosen.insert(order.begin(), end);
    }
    std::vector<TopStatement> top;
    for (const std::size_t at : chosen) top.push_back(std::move(sums[at]));
    return top;
}

std::vector<PlanUse> top_plans(const std::vector<PlanUse>& all) {
    constexpr std::size_t kPlansOfRecord = 1000;
    std::map<PlanKey, PlanPeriod> sums;
    for (const auto& [key, period] : all)
        if (period.nanos >= 0) sums[key].add(period);  // not a NaN from a faulty node
    std::vector<PlanUse> top;
    for (const auto& [key, period] : sums) top.push_back({key, period});
    if (top.size() <= kPlansOfRecord) return top;
    std::ranges::nth_element(top, top.begin() + kPlansOfRecord, std::greater(),
                             [](const PlanUse& use) { return use.period.nanos; });
    top.resize(kPlansOfRecord);
    return top;
}

double duration_quantile(std::span<const std::uint64_t> counts, double share) {
    const auto& bounds = NodeCounters::kDurationMicros;
    double rank = share * std::accumulate(counts.begin(), counts.end(), 0.0);
    if (rank == 0) return NAN;
    double lower = 0;
    for (std::size_t bucket = 0; bucket < bounds.size(); ++bucket) {
        const double upper = static_cast<double>(bounds[bucket]) / 1e6;
        const auto count = static_cast<double>(counts[bucket]);
        if (rank <= count) return lower + (upper - lower) * rank / count;
        rank -= count;
        lower = upper;
    }
    return lower;
}

void compact_records(Records& records, std::int64_t now, const HistoryLimits& limits) {
    constexpr std::int64_t kLengths[] = {kMinute, kHour, kDay};
    remove_repeated_texts(records, now);
    for (const Coarsening& rule : kCoarsenings) coarsen(records, now, rule);
    std::erase_if(records, [&](const auto& each) {
        const RecordKey& key = each.first;
        const std::int64_t length =
            kLengths[static_cast<int>(key.level)] + (key.kind == RecordKind::kPlanTexts ? kDay : 0);
        return limits.retention == 0 || key.start + length <= now - limits.retention;
    });
    limit_size(records, limits.bytes);
}

}  // namespace aerolith::history
