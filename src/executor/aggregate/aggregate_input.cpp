#include "executor/aggregate/aggregate_input.h"
#include "executor/aggregate/partial_aggregate.h"
#include "executor/keys/key_columns.h"

namespace aerolith {

AggregateInput::AggregateInput(const PhysicalAggregate& node, ExecContext& context)
    : child_width_(node.child().types.size()),
      encoder_(key_columns(node.groups)),
      steps_(node.aggregates, context),
      row_types_(node.child().types),
      state_types_(partial_types(node)),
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
Status AggregateInput::add(Chunk& rows, GroupTable& table, KeyBatch& keys) const {
    TRY(context_.eval.check_interrupts());
    std::vector<Vector> values = TRY(evaluate_all(groups_, rows));
    for (std::size_t i = 0; i < values.size(); ++i) {
        if (value_slots_[i] >= child_width_) rows.columns.push_back(values[i]);
    }
    TRY(groups_.empty() ? table.push_to_one_group(rows)
                        : table.push_values(rows, std::move(values), encoder_, keys));
    return {};
}

Status AggregateInput::add_evaluated(Chunk& input, GroupInput kind, GroupTable& table,
                                     KeyBatch& keys) const {
    if (kind == GroupInput::kStates) {
        keys.encode(encoder_, input.columns, input.size);
        return table.combine_states(input, keys);
    }
    TRY(table.push_values(input, select_columns(input, value_slots_).columns, encoder_, keys));
    return {};
}

Result<bool> AggregateInput::push_all_groups(
    std::unique_ptr<GroupTable> table, PushTarget& target, HashUsage& usage,
    const std::function<Status(GroupTable&)>& complete) const {
    struct SpilledPartition {
        RowRun rows, states;
        int level;
    };
    struct StateTarget final : KeyedTarget {
        explicit StateTarget(GroupTable& to) : table(to) {}
        Result<bool> push(Chunk& states, const KeyBatch& keys) override {
            TRY(table.combine_states(states, keys));
            return true;
        }
        GroupTable& table;
    };
    for (std::vector<SpilledPartition> pending;;) {
        Partitions &rows = table->spilled(GroupInput::kRows),
                   &states = table->spilled(GroupInput::kStates);
        usage.kilobytes = std::max(usage.kilobytes, table->budget().peak_kilobytes());
        ++usage.batches;
        if (rows.rows() + states.rows() > 0) {
            std::vector<RowRun> row_runs = TRY(rows.finish()), state_runs = TRY(states.finish());
            for (std::size_t part = 0; part < Partitions::kCount; ++part)
                if (row_runs[part].rows + state_runs[part].rows > 0)
                    pending.push_back(
                        {std::move(row_runs[part]), std::move(state_runs[part]), rows.level() + 1});
            usage.disk_bytes += rows.disk_bytes() + states.disk_bytes();
        }
        if (complete) TRY(complete(*table));
        if (!TRY(table->emit(target))) return false;
        if (pending.empty()) return true;
        const SpilledPartition next = std::move(pending.back());
        pending.pop_back();
        table.reset();
        table = new_table(next.level);
        TRY(push_keyed(next.rows, row_types_, *table, context_.eval));
        StateTarget partial(*table);
        TRY(push_keyed(next.states, state_types_, partial, context_.eval));
    }
}

}  // namespace aerolith
