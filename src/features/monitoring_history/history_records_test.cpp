#include "features/monitoring_history/history_records.h"

#include <doctest/doctest.h>

#include <cmath>

#include "storage/encoding/fields.h"

namespace aerolith::history {
namespace {

constexpr std::int64_t kFirstDay = 20'000 * kDay;

TopStatement ran_once(std::uint64_t fingerprint, std::int64_t nanos, std::int64_t at = 0) {
    return {{10, 5, fingerprint},
            "db",
            "role",
            "text",
            {1, 1, nanos, nanos, at, std::to_string(nanos)}};
}

void add_minute(Records& records, std::uint32_t node, std::int64_t time, double value,
                std::int64_t nanos) {
    records[{RecordKind::kMetrics, time, node}] =
        encode_fields(std::vector<MetricSample>{{time, std::vector<double>(kMetricCount, value)}});
    records[{RecordKind::kStatements, time, node}] = encode_fields(
        std::vector{ran_once(1, 5, time), ran_once(static_cast<std::uint64_t>(time), nanos, time)});
}

TEST_CASE(
    "the top statements are those with the most total time and those with the slowest execution") {
    std::vector<TopStatement> all(100, ran_once(1, 10));
    all.insert(all.end(),
               {ran_once(2, 300), ran_once(3, 200), ran_once(2, 400, 7), ran_once(2, 100)});
    const std::vector<TopStatement> top = top_statements(all, 1);
    REQUIRE(top.size() == 2);
    CHECK(top[0].period.calls == 100);
    CHECK(top[1].period.total_nanos == 800);
    CHECK(top[1].period.max_nanos == 400);
    CHECK(top[1].period.slowest_at == 7);
    CHECK(top[1].period.plan == "400");
}

TEST_CASE("a quantile of durations is interpolated within its bucket") {
    std::array<std::uint64_t, 12> counts{};
    CHECK(std::isnan(duration_quantile(counts, 0.5)));
    counts[3] = 98;  // 1 to 3 ms
    counts[11] = 2;  // above 10 s
    CHECK(duration_quantile(counts, 0.49) == doctest::Approx(0.002));
    CHECK(duration_quantile(counts, 0.99) == 10);
}

TEST_CASE("old history becomes coarser, keeps its peaks, and expires") {
    const std::int64_t peak = kFirstDay + 5 * kDay + 3 * kHour, now = kFirstDay + 33 * kDay;
    Records records;
    for (std::int64_t time = kFirstDay; time < now; time += 30 * kMinute) {
        add_minute(records, 1, time, time == peak ? 9 : 1, time == peak ? 1000 : 1);
        if (time % (12 * kHour) == 0) compact_records(records, time, {30 * kDay, SIZE_MAX});
    }
    compact_records(records, now, {30 * kDay, SIZE_MAX});
    CHECK(records.begin()->first.start == now - 30 * kDay);
    CHECK(records.size() == 2 * (28 + 46 + 4));
    const Records settled = records;
    compact_records(records, now, {30 * kDay, SIZE_MAX});
    CHECK(records == settled);

    const auto of_peak_day = [&](RecordKind kind) {
        return records.at({kind, kFirstDay + 5 * kDay, 1, Level::kOfDay});
    };
    const auto samples =
        decode_fields<std::vector<MetricSample>>(of_peak_day(RecordKind::kMetrics)).value();
    REQUIRE(samples.size() == 12);
    CHECK(samples[1].values[kCpuUsage] == 3);
    CHECK(samples[1].values[kLatencyP99] == 9);
    const auto statements =
        decode_fields<std::vector<TopStatement>>(of_peak_day(RecordKind::kStatements)).value();
    CHECK(statements.size() <= 40);
    CHECK(statements.front().period.calls == 48);
    const auto slowest = std::ranges::max_element(
        statements, {}, [](const auto& each) { return each.period.max_nanos; });
    CHECK(slowest->period.slowest_at == peak);
    CHECK(slowest->period.plan == "1000");
}

TEST_CASE("the size limit of the history deletes the oldest records of the largest series") {
    Records records;
    for (int minute = 0; minute < 10; ++minute) {
        add_minute(records, 1, kFirstDay + minute * kMinute, 1, 1);
        records[{RecordKind::kStatements, kFirstDay + minute * kMinute, 2}].resize(10'000);
    }
    compact_records(records, kFirstDay + kHour, {kDay, 40'000});
    CHECK(records.size() == 23);
    CHECK(records.contains({RecordKind::kStatements, kFirstDay + 7 * kMinute, 2}));
}

}  // namespace
}  // namespace aerolith::history
