#pragma once

#include "planner/bind/bind_environment.h"
#include "planner/logical/operators.h"

namespace aerolith {

class BindContext;

/// Returns the value of `mask` for the stored columns `row`, converted to `type`. Fails with 42P17 if the mask is not
/// valid, for example because one of its functions has been changed.
Result<ExprPtr> bind_mask_value(BindContext& context, const BoundTree& mask,
                                const RelationDescriptor& table, const std::vector<ScanColumn>& row,
                                Type type);

/// Returns whether `condition`, a new policy expression of `table`, is a mask. Fails with 42P17 or 42804 if it calls
/// aerolith.mask() but is not a valid mask.
Result<bool> define_mask(const BoundTree& condition, const RelationDescriptor& table,
                         BindEnvironment environment);

}  // namespace aerolith
