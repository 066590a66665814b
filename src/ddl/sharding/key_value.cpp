#include "ddl/sharding/key_value.h"

#include "ddl/access/scoped_role_switch.h"
#include "executor/expression/evaluator.h"

namespace aerolith {

Result<Value> evaluate_key_value(ExprPtr value, Type type, const RelationDescriptor& table,
                                 const Coercer& coercer, StatementContext& context) {
    // A row or array constructor takes the types of its parts from the target.
    if (value->kind == ExprKind::kRow || value->kind == ExprKind::kArray)
        value = TRY(coercer.coerce(std::move(value), type, CastContext::kAssignment));
    if (!value->is_constant())
        value = make_constant(TRY(evaluate_scalar(*value, *context.make_exec_context())),
                              value->location);
    value = TRY(coercer.coerce(std::move(value), type, CastContext::kAssignment));
    const ScopedRoleSwitch owner(table.owner, context);
    return evaluate_scalar(*value, *context.make_exec_context());
}

}  // namespace aerolith
