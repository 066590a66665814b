#include "executor/counts/transaction_counts.h"

#include "common/tenant_registry.h"
#include "runtime/clock.h"

namespace aerolith {

void TransactionCounts::wrote(Oid table, Count change, std::int64_t rows) {
    count_usage(&TenantUsage::rows_written, static_cast<std::size_t>(rows));
    TableChanges& effect = effects_[{depth_, table}];
    WrittenCounts& written = effect.written;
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
    const auto undone = undone_.find(table);
    WrittenCounts sum = undone == undone_.end() ? WrittenCounts() : undone->second;
    for (std::size_t depth = 0; depth <= depth_; ++depth)
        if (const auto found = effects_.find({depth, table}); found != effects_.end())
            sum.add(found->second.written);
    return change == Count::kInserted  ? sum.inserted
           : change == Count::kDeleted ? sum.deleted
                                       : sum.updated;
}

std::int64_t TransactionCounts::all_written() const {
    std::int64_t rows = 0;
    for (const auto& [key, effect] : effects_)
        rows += effect.written.inserted + effect.written.updated + effect.written.deleted;
    return rows;
}

void TransactionCounts::analyzed(Oid table, bool by_itself) {
    effects_[{depth_, table}].follow_with({bit_of(Count::kGrowth) | bit_of(Count::kChanged)});
    node_.add({database_, table}, {{by_itself ? Count::kAutoAnalyses : Count::kAnalyses, 1},
                                   {by_itself ? Count::kLastAutoAnalysis : Count::kLastAnalysis,
                                    system_clock().wall_micros()}});
}

void TransactionCounts::vacuumed(Oid table, bool is_counted) {
    effects_[{depth_, table}].follow_with(
        {bit_of(Count::kDeadRows) | (is_counted ? bit_of(Count::kGrowth) : 0)});
    node_.add({database_, table},
              {{Count::kVacuums, 1}, {Count::kLastVacuum, system_clock().wall_micros()}});
}

void TransactionCounts::truncated(Oid table, std::int64_t known_rows) {
    effects_[{depth_, table}].follow_with(
        {.resets = bit_of(Count::kGrowth) | bit_of(Count::kDeadRows),
         .growth = -known_rows,
         .truncated = true});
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
    undo();
}

void TransactionCounts::undo() {
    const auto first = effects_.lower_bound({depth_, kInvalidOid});
    for (auto at = first; at != effects_.end(); ++at)
        undone_[at->first.second].add(at->second.written_if_undone());
    effects_.erase(first, effects_.end());
}

void TransactionCounts::release(std::size_t position) {
    depth_ = position;
    const auto first = effects_.lower_bound({depth_ + 1, kInvalidOid});
    const std::vector<decltype(effects_)::value_type> inner(first, effects_.end());
    effects_.erase(first, effects_.end());
    for (const auto& [key, effect] : inner) effects_[{depth_, key.second}].follow_with(effect);
}

ChangesByTable TransactionCounts::take_changes() {
    release(0);
    ChangesByTable changes;
    for (const auto& [key, effect] : effects_)
        changes.emplace_back(CountedObject{database_, key.second}, effect);
    effects_.clear();
    return changes;
}

std::vector<CountReset> TransactionCounts::end(bool committed) {
    std::vector<CountReset> resets;
    depth_ = 0;
    if (committed)
        release(0);
    else
        undo();
    for (const auto& [table, written] : undone_) written.publish({database_, table}, node_);
    for (const auto& [key, effect] : effects_) {
        effect.publish({database_, key.second}, node_);
        if (effect.resets != 0) resets.push_back({database_, key.second, effect.resets});
    }
    for (const auto& [function, counts] : calls_)
        node_.add({database_, function}, {{Count::kCalls, counts[Count::kCalls]},
                                          {Count::kTotalNanos, counts[Count::kTotalNanos]},
                                          {Count::kSelfNanos, counts[Count::kSelfNanos]}});
    calls_.clear();
    undone_.clear();
    effects_.clear();
    return resets;
}

}  // namespace aerolith
