#include "ddl/objects/declared_type.h"
#include "catalog/internal_aggregates.h"
#include "planner/bind/context/removed_types.h"

namespace aerolith {

Result<Type> bind_stored_type(const ast::TypeName& type, Binder& binder, EvalContext& eval) {
    Result<Type> found = binder.bind_type_name(type);
    if (found.ok() || found.error().state() != SqlState::kUndefinedObject) return found;
    const TypeInfo* successor = replace_removed_type(type.name, eval);
    if (!successor) return found;
    const std::string_view parts[] = {"pg_catalog", successor->name};
    ast::TypeName replaced = type;
    replaced.name.parts = parts;
    return binder.bind_type_name(replaced);
}

Result<Type> bind_signature_type(const ast::TypeName& type, Binder& binder, EvalContext& eval) {
    Result<Type> found = bind_stored_type(type, binder, eval);
    if (found.ok() || found.error().state() != SqlState::kUndefinedObject ||
        type.name.base() != "opaque" || !type.array_bounds.empty() ||
        (type.name.qualified() && type.name.parts[0] != "pg_catalog"))
        return found;
    return Type{kInternalStateType};
}

}  // namespace aerolith
