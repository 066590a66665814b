#include "executor/aggregate/spilled_groups.h"

namespace aerolith {

Result<bool> push_all_groups(const AggregateInput& input, std::unique_ptr<GroupTable> table,
                             PushTarget& target, EvalContext& eval, AggregateUsage& usage) {
    // Spilled partitions that remain to be aggregated, each with its recursion level.
    std::vector<std::pair<RowRun, int>> pending;
    for (;;) {
        Partitions& spilled = table->spilled();
        usage.kilobytes = std::max(usage.kilobytes, table->budget().peak_kilobytes());
        ++usage.batches;
        if (spilled.rows() > 0) {
            for (RowRun& part : TRY(spilled.finish()))
                if (part.rows > 0) pending.emplace_back(std::move(part), spilled.level() + 1);
            usage.disk_bytes += spilled.disk_bytes();
        }
        if (!TRY(table->emit(target))) return false;
        if (pending.empty()) return true;
        const auto [rows, level] = std::move(pending.back());
        pending.pop_back();
        table.reset();
        table = input.new_table(level);
        TRY(push_keyed(rows, input.row_types(), *table, eval));
    }
}

}  // namespace aerolith
