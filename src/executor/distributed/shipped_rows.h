#pragma once

#include "executor/operator.h"
#include "planner/nodes/shipped_rows.h"

namespace aerolith {

/// Produces the build-side rows of a hash join that the coordinator sent along with a plan fragment.
class ShippedRows final : public Operator {
  public:
    ShippedRows(const PhysicalShippedRows& node, ExecContext& context)
        : node_(node), context_(context) {}
    Status run(PushTarget& target) override;

  private:
    const PhysicalShippedRows& node_;
    ExecContext& context_;
};

}  // namespace aerolith
