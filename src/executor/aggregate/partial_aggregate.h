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

/// Merges the output of a PartialAggregate into a GroupTable.
class PartialTarget final : public RowSink {
  public:
    PartialTarget(const AggregateInput& input, GroupTable& table) : input_(input), table_(table) {}
    Result<bool> push(Chunk& chunk) override;

  private:
    const AggregateInput& input_;
    GroupTable& table_;
    KeyBatch keys_;
};

}  // namespace aerolith
