#include "planner/bind/expr/native_subscripts.h"

#include "catalog/native_code.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"

namespace aerolith {

bool has_native_subscript(Type type) {
    const NativeType* native = native_type_of(type_info(base_type(type).oid));
    return native && !native->fetch.empty();
}

Result<ExprPtr> bind_native_subscript(BindContext& context, ExprPtr whole,
                                      ast::List<ast::IndirectionStep> steps, ExprPtr value,
                                      const Scope& scope, ExprPlace place) {
    const Type type = base_type(whole->type);
    const NativeType& native = *native_type_of(type_info(type.oid));
    const int location = steps[0].location;
    if (steps.size() != 1 || steps[0].kind == ast::IndirectionStep::Kind::kSlice)
        return error(SqlState::kFeatureNotSupported, "{} allows only one subscript", native.name);
    ExprPtr key = TRY(bind_expr(context, *steps[0].upper, scope, place));
    const std::string_view name = value ? native.assign : native.fetch;
    std::vector<ExprPtr> arguments;
    arguments.push_back(
        TRY(context.coercer.coerce(std::move(whole), type, CastContext::kImplicit)));
    arguments.push_back(
        TRY(context.coercer.coerce(std::move(key), {type_oid::kText}, CastContext::kAssignment)));
    if (value) arguments.push_back(std::move(value));
    for (const auto& [oid, routine] : context.environment.catalog.routines()) {
        const Signature& signature = routine->scalar.signature;
        if (!routine->native || routine->native->name() != name ||
            signature.arguments[0] != type.oid)
            continue;
        return make_function_call({.function = TRY(context.coercer.use_function(oid))},
                                  {signature.result}, std::move(arguments), location);
    }
    return error(SqlState::kUndefinedFunction,
                 "cannot subscript type {} because function {} was dropped", native.name, name);
}

}  // namespace aerolith
