#include "monitoring/statement_table.h"

#include "runtime/clock.h"

namespace aerolith {

bool StatementRecord::Key::matches(const Key& pattern) const {
    return (pattern.role == kInvalidOid || pattern.role == role) &&
           (pattern.database == kInvalidOid || pattern.database == database) &&
           (pattern.fingerprint == 0 || pattern.fingerprint == fingerprint);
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

void StatementTable::add(Oid role, Oid database, const StatementShape& shape, std::string_view text,
                         Run run) {
    const StatementRecord::Key key{role, database, shape.fingerprint, run.is_nested};
    Stripe& stripe = stripes_[(KeyHash()(key) * 0x9e3779b97f4a7c15 >> 32) % kStripes];
    const std::lock_guard lock(stripe.mutex);
    auto found = stripe.entries.find(key);
    if (found == stripe.entries.end()) {
        const std::size_t capacity = stripe_capacity_.load(std::memory_order_relaxed);
        if (stripe.entries.size() >= capacity) {
            make_room(stripe.entries, capacity);
            ++evictions_;
        }
        found = stripe.entries.emplace(key, Entry{{key, shape.normalize(text)}}).first;
    }
    ++found->second.usage;
    StatementRecord& record = found->second.record;
    ++record.calls;
    record.rows += run.rows;
    record.total_nanos += run.nanos;
    record.min_nanos = std::min(record.min_nanos, run.nanos);
    record.max_nanos = std::max(record.max_nanos, run.nanos);
    record.squared_nanos += static_cast<double>(run.nanos) * static_cast<double>(run.nanos);
}

void StatementTable::reset(const StatementRecord::Key& pattern) {
    if (pattern == StatementRecord::Key{}) {
        evictions_ = 0;
        reset_time_ = system_clock().wall_micros();
    }
    for (Stripe& stripe : stripes_) {
        const std::lock_guard lock(stripe.mutex);
        erase_if(stripe.entries, [&](const auto& entry) { return entry.first.matches(pattern); });
    }
}

std::vector<StatementRecord> StatementTable::read() const {
    std::vector<StatementRecord> records;
    for (const Stripe& stripe : stripes_) {
        const std::lock_guard lock(stripe.mutex);
        for (const auto& [key, entry] : stripe.entries) records.push_back(entry.record);
    }
    return records;
}

}  // namespace aerolith
