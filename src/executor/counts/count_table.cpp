#include "executor/counts/count_table.h"

#include <sched.h>

#include "common/statement_boundary.h"

namespace aerolith {

void Counts::add(Count count, std::int64_t amount) {
    std::int64_t& value = values[static_cast<std::size_t>(count)];
    const bool is_moment = count >= Count::kLastVacuum && count <= Count::kLastReset;
    value = is_moment ? std::max(value, amount) : value + amount;
}

void Counts::add(const Counts& other, CountSet which) {
    for (std::size_t i = 0; i < values.size(); ++i)
        if (which >> i & 1) add(static_cast<Count>(i), other.values[i]);
}

void CountTable::add(const CountedObject& object, Amounts amounts) {
    Stripe& stripe = stripes_[static_cast<unsigned>(sched_getcpu()) % stripes_.size()];
    const std::lock_guard lock(stripe.mutex);
    Counts& counts = stripe.counts[object];
    for (const auto& [count, amount] : amounts) counts.add(count, amount);
}

void CountTable::reset(const CountedObject& object, CountSet which) {
    const CountedObject last{object.database,
                             object.relation == kInvalidOid ? UINT32_MAX : object.relation};
    for (Stripe& stripe : stripes_) {
        const std::lock_guard lock(stripe.mutex);
        const auto end = stripe.counts.upper_bound(last);
        for (auto at = stripe.counts.lower_bound(object); at != end; ++at) {
            Counts kept;
            kept.add(at->second, ~which);
            at->second = kept;
        }
    }
}

Counts CountTable::read(const CountedObject& object) const {
    Counts sum;
    for (const Stripe& stripe : stripes_) {
        const std::lock_guard lock(stripe.mutex);
        if (const auto found = stripe.counts.find(object); found != stripe.counts.end())
            sum.add(found->second);
    }
    return sum;
}

void CountTable::discard(const CountedObject& object) {
    for (Stripe& stripe : stripes_) {
        const std::lock_guard lock(stripe.mutex);
        const auto gone = stripe.counts.extract(object);
        if (gone && object.relation != kInvalidOid)
            stripe.counts[{object.database}].add(gone.mapped(), kRowCounts);
    }
}

// Vital, so that the reader is not paused while it holds a mutex that other statements need in order to end.
CountsByObject CountTable::read() const {
    return vital([this] {
        CountsByObject all;
        for (const Stripe& stripe : stripes_) {
            const std::lock_guard lock(stripe.mutex);
            for (const auto& [object, counts] : stripe.counts) all[object].add(counts);
        }
        return all;
    });
}

}  // namespace aerolith
