#include "features/monitoring_history/plan_history.h"

#include <cmath>

#include "common/stop_point.h"
#include "storage/encoding/fields.h"

namespace aerolith::history {
namespace {

template <class Item>
void each_item(Records records, const auto& visit) {
    while (!records.empty()) {
        stop_point();
        if (auto items =
                decode_fields<std::vector<Item>>(records.extract(records.begin()).mapped());
            items.ok())
            for (Item& item : *items) visit(item);
    }
}

/// Returns the variance of the mean time.
double squared_error(const PlanPeriod& period) {
    const double mean = period.nanos / period.calls;
    return std::max(0.0, period.squared_nanos / period.calls - mean * mean) / (period.calls - 1);
}

/// Returns how many times as long `plan` takes as `earlier`, or 0 unless it has replaced that plan and is measurably slower.
/// Plans that alternate serve different parameter values, and cannot be compared.
double slowdown_over(const RecordedPlan& plan, const RecordedPlan& earlier) {
    constexpr double kMinCalls = 3, kMinSlowdown = 1.5, kMinAddedNanos = 50'000,
                     kMinStandardErrors = 3;
    const PlanPeriod& before = earlier.total;
    PlanPeriod since;
    for (const PlanPeriod& period : plan.periods)
        if (period.first_at > before.last_at) since.add(period);
    // The nodes of a cluster change their plans at slightly different times.
    if (plan.total.first_at < before.last_at - kMinute || plan.total.first_at < before.first_at ||
        before.calls < kMinCalls || since.calls < kMinCalls)
        return 0;
    const double more_rows =
        std::max(1.0, (since.rows / since.calls + 1) / (before.rows / before.calls + 1));
    const double old_mean = before.nanos / before.calls * more_rows,
                 new_mean = since.nanos / since.calls;
    const bool is_slower =
        new_mean >= old_mean * kMinSlowdown &&
        new_mean - old_mean >=
            std::max(kMinAddedNanos,
                     kMinStandardErrors * std::sqrt(squared_error(before) + squared_error(since)));
    return is_slower ? new_mean / std::max(1.0, old_mean) : 0;
}

/// `plans` are those of one statement.
void compare_plans(std::span<RecordedPlan> plans) {
    RecordedPlan& current = *std::ranges::max_element(
        plans, {}, [](const RecordedPlan& plan) { return plan.total.last_at; });
    const std::int64_t newest = std::ranges::max_element(plans, {}, [](const RecordedPlan& plan) {
                                    return plan.total.first_at;
                                })->total.first_at;
    current.is_current = true;
    const RecordedPlan* previous = nullptr;
    for (RecordedPlan& plan : plans) {
        plan.is_replaced = plan.total.last_at < newest;
        if (&plan != &current && (!previous || plan.total.last_at > previous->total.last_at))
            previous = &plan;
    }
    if (previous && (current.slowdown = slowdown_over(current, *previous)) > 0)
        current.better_plan = previous->key.plan;
}

}  // namespace

std::vector<RecordedPlan> recorded_plans(Records uses, Records texts, std::int64_t earliest) {
    std::map<PlanKey, RecordedPlan> by_key;
    each_item<PlanUse>(std::move(uses), [&](const PlanUse& use) {
        if (use.period.last_at < earliest || !(use.period.calls >= 1) || use.period.first_at < 0)
            return;
        RecordedPlan& plan = by_key.try_emplace(use.key, use.key).first->second;
        plan.total.add(use.period);
        plan.periods.push_back(use.period);
    });
    each_item<PlanText>(std::move(texts), [&](PlanText& text) {
        if (const auto found = by_key.find(text.key); found != by_key.end())
            found->second.description = std::move(text.description);
    });
    std::vector<RecordedPlan> plans;
    for (auto& [key, plan] : by_key) plans.push_back(std::move(plan));
    for (auto first = plans.begin(); first != plans.end();) {
        const auto end =
            std::find_if(first, plans.end(), [key = first->key](const RecordedPlan& plan) {
                return plan.key.database != key.database || plan.key.role != key.role ||
                       plan.key.fingerprint != key.fingerprint;
            });
        compare_plans({std::exchange(first, end), end});
    }
    return plans;
}

}  // namespace aerolith::history
