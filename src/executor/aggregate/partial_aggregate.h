#pragma once

#include "executor/aggregate/aggregate_input.h"

namespace aerolith {

/// Returns the column types of a partial aggregation's output: the group keys, then one bytea per aggregate for its
/// serialized state.
std::vector<Type> partial_types(const PhysicalAggregate& node);

/// The first phase of a two-phase aggregation. Whenever its hash table is full, it pushes the serialized states and
/// starts a new table, so a group may be emitted more than once.
class PartialAggregate final : public Operator {
  public:
    PartialAggregate(const PhysicalAggregate& node, ExecContext& context);
    Status run(PushTarget& target) override;

  private:
    OperatorPtr child_;
    AggregateInput input_;
};

}  // namespace aerolith
