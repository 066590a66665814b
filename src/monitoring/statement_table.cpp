#include "monitoring/statement_table.h"

#include "common/clip_text.h"
#include "common/node_owned.h"
#include "common/statement_boundary.h"
#include "runtime/clock.h"

namespace aerolith {

bool StatementRecord::Key::matches(const Key& pattern) const {
    return (pattern.role == kInvalidOid || pattern.role == role) &&
           (pattern.database == kInvalidOid || pattern.database == database) &&
           (pattern.fingerprint == 0 || pattern.fingerprint == fingerprint);
}

void StatementRecord::Durations::add(std::int64_t nanos) {
    ++count;
    total_nanos += nanos;
    min_nanos = max_nanos == 0 ? nanos : std::min(min_nanos, nanos);
    max_nanos = std::max(max_nanos, nanos);
    squared_nanos += static_cast<double>(nanos) * static_cast<double>(nanos);
}

/// Evicts a tenth of the entries at once, to amortize the cost over statements that run only once.
void StatementTable::make_room(Entries& entries, std::size_t capacity) {
    constexpr double kFading = 0.95;
    std::vector<std::pair<double, StatementRecord::Key>> used;
    for (auto& [key, entry] : entries) used.emplace_back(entry.usage *= kFading, key);
    const auto kept = used.end() - static_cast<std::ptrdiff_t>(capacity * 9 / 10);
    std::ranges::nth_element(used, kept, {}, [](const auto& each) { return each.first; });
    for (auto gone = used.begin(); gone != kept; ++gone) entries.erase(gone->second);
}

StatementTable::Stripe& StatementTable::stripe_of(const StatementRecord::Key& key) {
    return stripes_[(KeyHash()(key) * 0x9e3779b97f4a7c15 >> 32) % kStripes];
}

bool StatementTable::add(Oid role, Oid database, const StatementShape& shape, std::string_view text,
                         Run run) {
    const StatementRecord::Key key{role, database, shape.fingerprint, run.is_nested};
    Stripe& stripe = stripe_of(key);
    const std::lock_guard lock(stripe.mutex);
    auto found = stripe.entries.find(key);
    if (found == stripe.entries.end()) {
        const NodeOwned table;
        const std::size_t capacity = stripe_capacity_.load(std::memory_order_relaxed);
        if (stripe.entries.size() >= capacity) {
            make_room(stripe.entries, capacity);
            ++evictions_;
        }
        found = stripe.entries.emplace(key, Entry{{key}}).first;
        found->second.record.since = found->second.record.extremes_since =
            system_clock().wall_micros();
    }
    ++found->second.usage;
    StatementRecord& record = found->second.record;
    if (record.executions.count == 0) {
        const std::string shown =
            std::string(clip_text(run.prefix, StatementShape::kShownBytes)) + shape.normalize(text);
        const NodeOwned table;
        record.text = shown;  // a copy has no spare capacity
    }
    record.rows += run.rows;
    (run.is_planning ? record.plans : record.executions).add(run.nanos);
    if (run.is_planning || run.is_nested) return false;

    StatementPeriod& recent = found->second.recent;
    ++recent.calls;
    recent.rows += run.rows;
    recent.total_nanos += run.nanos;
    if (recent.calls > 1 && run.nanos <= recent.max_nanos) return false;
    recent.max_nanos = run.nanos;
    recent.slowest_at = system_clock().wall_micros();
    // Printing a plan can take as long as a fast statement, so only so many of those get one.
    constexpr std::int64_t kSlowNanos = 10'000'000;
    constexpr int kMaxFastPlans = 200;
    return run.plan && wants_plans_ && (run.nanos >= kSlowNanos || ++fast_plans_ <= kMaxFastPlans);
}

void StatementTable::set_plan(const StatementRecord::Key& key, std::int64_t nanos,
                              std::string_view plan) {
    Stripe& stripe = stripe_of(key);
    const NodeOwned table;
    const std::lock_guard lock(stripe.mutex);
    const auto found = stripe.entries.find(key);
    if (found != stripe.entries.end() && found->second.recent.max_nanos == nanos)
        found->second.recent.plan = plan;
}

std::vector<StatementTable::Recent> StatementTable::take_recent(bool wants_plans) {
    wants_plans_ = wants_plans;
    fast_plans_ = 0;
    std::vector<Recent> taken;
    for (Stripe& stripe : stripes_) {
        const std::lock_guard lock(stripe.mutex);
        for (auto& [key, entry] : stripe.entries)
            if (entry.recent.calls > 0)
                taken.push_back({key, entry.record.text, std::exchange(entry.recent, {})});
    }
    return taken;
}

void StatementTable::reset(const StatementReset& reset) {
    const std::int64_t now = system_clock().wall_micros();
    if (reset.pattern == StatementRecord::Key{} && !reset.only_extremes) {
        evictions_ = 0;
        reset_time_ = now;
    }
    for (Stripe& stripe : stripes_) {
        const std::lock_guard lock(stripe.mutex);
        if (!reset.only_extremes) {
            erase_if(stripe.entries,
                     [&](const auto& entry) { return entry.first.matches(reset.pattern); });
            continue;
        }
        for (auto& [key, entry] : stripe.entries) {
            if (!key.matches(reset.pattern)) continue;
            for (StatementRecord::Durations* phase :
                 {&entry.record.executions, &entry.record.plans})
                phase->min_nanos = phase->max_nanos = 0;
            entry.record.extremes_since = now;
        }
    }
}

// Vital, so that the reader is not paused while it holds a mutex that other statements need in order to end.
std::vector<StatementRecord> StatementTable::read() const {
    return vital([this] {
        std::vector<StatementRecord> records;
        for (const Stripe& stripe : stripes_) {
            const std::lock_guard lock(stripe.mutex);
            for (const auto& [key, entry] : stripe.entries) records.push_back(entry.record);
        }
        return records;
    });
}

}  // namespace aerolith
