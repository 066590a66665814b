#pragma once

#include "catalog/catalog.h"
#include "functions/registry.h"
#include "functions/text/collation_key.h"

namespace aerolith {

/// Returns the type as which a comparison or hash function receives values of `type`.
Type support_operand_type(const ScalarFunction& function, Oid type);
/// Returns the rule for values of `type` with `collation`, which is null for the default of the type.
KeyRule support_key_rule(Oid type, const Collation* collation, const Catalog& catalog);
/// Calls a comparison or hash function of an operator class with the collations of `rule`. May replace the operands with
/// their collation keys. REQUIRES: the operands are not NULL.
Status call_support_function(const ScalarFunction& function, const KeyRule& rule,
                             EvalContext& context, std::span<Vector> operands, std::size_t count,
                             Vector& out);

}  // namespace aerolith
