#include "executor/counts/transaction_counts.h"

#include "runtime/clock.h"

namespace aerolith {

void TransactionCounts::Effect::follow_with(const Effect& later) {
    resets |= later.resets;
    growth = later.growth + (later.resets & bit_of(Count::kGrowth) ? 0 : growth);
    changed = later.changed + (later.resets & bit_of(Count::kChanged) ? 0 : changed);
}

void TransactionCounts::wrote(Oid table, Count change, std::int64_t rows) {
    Written& written = written_[table];
    Effect& effect = effects_[{depth_, table}];
    effect.changed += rows;
    if (change == Count::kInserted) {
        written.inserted += rows;
        effect.growth += rows;
    } else if (change == Count::kDeleted) {
        written.deleted += rows;
        effect.growth -= rows;
    } else {
        written.updated += rows;
    }
}

std::int64_t TransactionCounts::written(Oid table, Count change) const {
    const auto found = written_.find(table);
    if (found == written_.end()) return 0;
    return change == Count::kInserted  ? found->second.inserted
           : change == Count::kDeleted ? found->second.deleted
                                       : found->second.updated;
}

std::int64_t TransactionCounts::all_written() const {
    std::int64_t rows = 0;
    for (const auto& [table, of] : written_) rows += of.inserted + of.updated + of.deleted;
    return rows;
}

void TransactionCounts::analyzed(Oid table, bool by_itself) {
    effects_[{depth_, table}].follow_with({bit_of(Count::kGrowth) | bit_of(Count::kChanged)});
    node_.add({database_, table}, {{by_itself ? Count::kAutoAnalyses : Count::kAnalyses, 1},
                                   {by_itself ? Count::kLastAutoAnalysis : Count::kLastAnalysis,
                                    system_clock().wall_micros()}});
}

void TransactionCounts::vacuumed(Oid table, bool is_counted) {
    if (is_counted) effects_[{depth_, table}].follow_with({bit_of(Count::kGrowth)});
    node_.add({database_, table},
              {{Count::kVacuums, 1}, {Count::kLastVacuum, system_clock().wall_micros()}});
}

void TransactionCounts::truncated(Oid table, std::int64_t known_rows) {
    effects_[{depth_, table}].follow_with({bit_of(Count::kGrowth), -known_rows});
}

void TransactionCounts::called(Oid function, std::int64_t total_nanos, std::int64_t self_nanos) {
    Counts& counts = calls_[function];
    counts.add(Count::kCalls, 1);
    counts.add(Count::kTotalNanos, total_nanos);
    counts.add(Count::kSelfNanos, self_nanos);
}

Counts TransactionCounts::calls(Oid function) const {
    const auto found = calls_.find(function);
    return found == calls_.end() ? Counts() : found->second;
}

void TransactionCounts::roll_back_to(std::size_t position) {
    depth_ = position + 1;
    effects_.erase(effects_.lower_bound({depth_, kInvalidOid}), effects_.end());
}

void TransactionCounts::release(std::size_t position) {
    depth_ = position;
    const auto first = effects_.lower_bound({depth_ + 1, kInvalidOid});
    const std::vector<decltype(effects_)::value_type> inner(first, effects_.end());
    effects_.erase(first, effects_.end());
    for (const auto& [key, effect] : inner) effects_[{depth_, key.second}].follow_with(effect);
}

std::vector<CountReset> TransactionCounts::end(bool committed) {
    std::vector<CountReset> resets;
    if (committed)
        release(0);
    else
        effects_.clear();
    for (const auto& [table, written] : written_)
        node_.add({database_, table}, {{Count::kInserted, written.inserted},
                                       {Count::kUpdated, written.updated},
                                       {Count::kDeleted, written.deleted}});
    for (const auto& [key, effect] : effects_) {
        const CountedObject table{database_, key.second};
        if (effect.resets != 0) {
            node_.reset(table, effect.resets);
            resets.push_back({database_, key.second, effect.resets});
        }
        node_.add(table, {{Count::kGrowth, effect.growth}, {Count::kChanged, effect.changed}});
    }
    for (const auto& [function, counts] : calls_)
        node_.add({database_, function}, {{Count::kCalls, counts[Count::kCalls]},
                                          {Count::kTotalNanos, counts[Count::kTotalNanos]},
                                          {Count::kSelfNanos, counts[Count::kSelfNanos]}});
    calls_.clear();
    written_.clear();
    effects_.clear();
    depth_ = 0;
    return resets;
}

}  // namespace aerolith
