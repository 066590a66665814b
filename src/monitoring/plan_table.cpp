#include "monitoring/plan_table.h"

#include "common/node_owned.h"
#include "common/unmetered.h"
#include "runtime/clock.h"

namespace aerolith {

static constexpr std::int64_t kMicrosPerPlanDescription = 24 * 3600 * 1'000'000LL;

void PlanPeriod::add(const PlanPeriod& other) {
    first_at = calls == 0 ? other.first_at : std::min(first_at, other.first_at);
    last_at = std::max(last_at, other.last_at);
    calls += other.calls;
    rows += other.rows;
    nanos += other.nanos;
    squared_nanos += other.squared_nanos;
}

bool PlanTable::add(const PlanKey& key, const PlanPeriod& run) {
    constexpr double kCostlyNanos = 1e7;
    Stripe& stripe = stripe_of(key);
    const std::lock_guard lock(stripe.mutex);
    auto found = stripe.entries.find(key);
    if (found == stripe.entries.end()) {
        if (stripe.entries.size() >= kMaxPlans / kStripes) return false;
        const Unmetered unmetered;
        const NodeOwned table;
        found = stripe.entries.emplace(key, Entry()).first;
    }
    Entry& entry = found->second;
    entry.period.add(run);
    entry.last_at = run.last_at;
    return run.last_at - entry.described_at > kMicrosPerPlanDescription &&
           bytes_left_.load(std::memory_order_relaxed) >
               (entry.period.nanos < kCostlyNanos ? kBurstBytes / 2 : 0);
}

void PlanTable::describe(const PlanKey& key, const PlanDescription& description) {
    bytes_left_ -= static_cast<std::int64_t>(description.bytes());
    Stripe& stripe = stripe_of(key);
    const Unmetered unmetered;
    const NodeOwned table;
    const std::lock_guard lock(stripe.mutex);
    if (const auto found = stripe.entries.find(key); found != stripe.entries.end()) {
        found->second.description = description;
        found->second.described_at = found->second.last_at;
    }
}

std::vector<PlanTable::Recent> PlanTable::take_recent(bool enables) {
    is_enabled_ = enables;
    const std::int64_t now = system_clock().wall_micros();
    const std::int64_t earned =
        std::clamp<std::int64_t>(now - refilled_at_.exchange(now), 0, kMicrosPerPlanDescription) *
        kBytesPerSecond / 1'000'000;
    bytes_left_ += std::min(earned, kBurstBytes - bytes_left_);
    std::vector<Recent> taken;
    for (Stripe& stripe : stripes_) {
        const std::lock_guard lock(stripe.mutex);
        const bool is_crowded = stripe.entries.size() > kMaxPlans / kStripes * 3 / 4;
        erase_if(stripe.entries, [&](auto& each) {
            Entry& entry = each.second;
            const bool was_idle = entry.period.calls == 0 ||
                                  (entry.described_at == 0 && now - entry.last_at > 1'000'000);
            if (entry.period.calls > 0 && entry.described_at != 0)
                taken.push_back({each.first, std::exchange(entry.period, {}),
                                 std::exchange(entry.description, {})});
            return !enables ||
                   (was_idle && (is_crowded || now - entry.last_at > kMicrosPerPlanDescription));
        });
    }
    return taken;
}

}  // namespace aerolith
