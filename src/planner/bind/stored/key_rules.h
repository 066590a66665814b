#pragma once

#include "catalog/key_forms.h"
#include "planner/bind/bind_environment.h"

namespace aerolith {

/// Returns the rules by which queries compare a column of an index or partition key of `table`.
Result<KeyRules> bind_key_rules(const IndexColumn& column, const RelationDescriptor& table,
                                BindEnvironment& environment);

}  // namespace aerolith
