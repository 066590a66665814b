#include "executor/aggregate/aggregate_input.h"
#include "executor/keys/key_columns.h"

namespace aerolith {

AggregateInput::AggregateInput(const PhysicalAggregate& node, ExecContext& context)
    : child_width_(node.child().types.size()),
      encoder_(key_columns(node.groups)),
      steps_(node.aggregates, context),
      row_types_(node.child().types),
      context_(context) {
    for (const ExprPtr& group : node.groups) {
        groups_.push_back(make_evaluator(*group, context));
        group_types_.push_back(group->type);
        if (group->kind == ExprKind::kSlot) {
            value_slots_.push_back(group->column());
        } else {
            value_slots_.push_back(static_cast<std::uint32_t>(row_types_.size()));
            row_types_.push_back(group->type);
        }
    }
}

/// Computed keys are appended to the rows so that they are evaluated only once.
Result<std::vector<Vector>> AggregateInput::group_values(Chunk& rows) const {
    TRY(context_.eval.check_interrupts());
    std::vector<Vector> values = TRY(evaluate_all(groups_, rows));
    for (std::size_t i = 0; i < values.size(); ++i) {
        if (value_slots_[i] >= child_width_) rows.columns.push_back(values[i]);
    }
    return values;
}

Status AggregateInput::add(Chunk& rows, GroupTable& table, KeyBatch& keys) const {
    std::vector<Vector> values = TRY(group_values(rows));
    TRY(groups_.empty() ? table.push_to_one_group(rows)
                        : table.push_values(rows, std::move(values), encoder_, keys));
    return {};
}

Result<bool> AggregateInput::push_all_groups(std::unique_ptr<GroupTable> table, PushTarget& target,
                                             HashUsage& usage) const {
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
        table = new_table(level);
        TRY(push_keyed(rows, row_types_, *table, context_.eval));
    }
}

}  // namespace aerolith
