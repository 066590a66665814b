#include "executor/aggregate/partial_aggregate.h"

namespace aerolith {

std::vector<Type> partial_types(const PhysicalAggregate& node) {
    std::vector<Type> types;
    types.reserve(node.groups.size());
    for (const ExprPtr& group : node.groups) types.push_back(group->type);
    types.resize(types.size() + node.aggregates.size(), Type{type_oid::kBytea});
    return types;
}

PartialAggregate::PartialAggregate(const PhysicalAggregate& node, ExecContext& context)
    : child_(make_operator_tree(node.child(), context)), input_(node, context) {}

Status PartialAggregate::run(PushTarget& target) {
    std::unique_ptr<GroupTable> table = input_.new_table(0);
    KeyBatch keys;
    CallbackSink sink([&](Chunk& rows) -> Status {
        if (table->full()) {
            TRY(table->emit_states(target));
            table = input_.new_table(0);
        }
        return input_.add(rows, *table, keys);
    });
    TRY(child_->run(sink));
    return table->emit_states(target);
}

}  // namespace aerolith
