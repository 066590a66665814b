#include "executor/counts/table_changes.h"

namespace aerolith {

void WrittenCounts::add(const WrittenCounts& other) {
    inserted += other.inserted;
    updated += other.updated;
    deleted += other.deleted;
}

void WrittenCounts::publish(const CountedObject& table, CountTable& node) const {
    node.add(
        table,
        {{Count::kInserted, inserted}, {Count::kUpdated, updated}, {Count::kDeleted, deleted}});
}

void TableChanges::follow_with(const TableChanges& later) {
    resets |= later.resets;
    growth = later.growth + (later.resets & bit_of(Count::kGrowth) ? 0 : growth);
    changed = later.changed + (later.resets & bit_of(Count::kChanged) ? 0 : changed);
    if (later.truncated) {
        if (!truncated) before_truncate = written;
        truncated = true;
        written = {};
    }
    written.add(later.written);
}

void TableChanges::publish(const CountedObject& table, CountTable& node) const {
    if (resets != 0) node.reset(table, resets);
    written.publish(table, node);
    node.add(table, {{Count::kGrowth, growth},
                     {Count::kChanged, changed},
                     {Count::kDeadRows, written.updated + written.deleted}});
}

}  // namespace aerolith
