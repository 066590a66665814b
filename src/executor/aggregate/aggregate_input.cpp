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
    std::vector<Vector> values;
    values.reserve(groups_.size());
    for (const EvaluatorPtr& group : groups_) values.push_back(TRY(group->evaluate(rows)));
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

struct AggregateInput::WithValues final : RowSink {
    WithValues(const AggregateInput& input, const std::function<Result<GroupTable*>()>& next)
        : input(input), next(next) {}
    Result<bool> push(Chunk& chunk) override {
        TRY(input.add(chunk, *TRY(next()), keys));
        return true;
    }
    const AggregateInput& input;
    const std::function<Result<GroupTable*>()>& next;
    KeyBatch keys;
};

Status AggregateInput::feed(Operator& child, GroupTable& table) const {
    return feed(child, [&]() -> Result<GroupTable*> { return &table; });
}

Status AggregateInput::feed(Operator& child,
                            const std::function<Result<GroupTable*>()>& next) const {
    WithValues rows(*this, next);
    return child.run(rows);
}

}  // namespace aerolith
