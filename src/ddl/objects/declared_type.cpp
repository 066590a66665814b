#include "ddl/objects/declared_type.h"
#include "planner/bind/context/removed_types.h"

namespace aerolith {

Result<Type> bind_declared_type(const ast::TypeName& type, Binder& binder) {
    constexpr std::pair<std::string_view, const char*> kMissing[] = {
        {"abstime", "PostgreSQL 12 removed it. Use timestamp with time zone."},
        {"reltime", "PostgreSQL 12 removed it. Use interval."},
        {"tinterval", "PostgreSQL 12 removed it. Use tstzrange."},
        {"opaque", "PostgreSQL 13 removed it. Use the actual type, such as trigger or cstring."},
        {"gtsvector", "It is internal to PostgreSQL's GiST indexes. Use tsvector."},
    };
    Result<Type> found = binder.bind_type_name(type);
    if (found.ok() || found.error().state() != SqlState::kUndefinedObject ||
        (type.name.qualified() && type.name.parts[0] != "pg_catalog"))
        return found;
    for (const auto& [name, hint] : kMissing)
        if (name == type.name.base())
            return error(SqlState::kFeatureNotSupported, "type \"{}\" is not supported", name)
                .hint(hint)
                .at(type.location);
    return found;
}

Result<Type> bind_stored_type(const ast::TypeName& type, Binder& binder, EvalContext& eval) {
    Result<Type> found = bind_declared_type(type, binder);
    if (found.ok() || found.error().state() != SqlState::kFeatureNotSupported) return found;
    const TypeInfo* successor = replace_removed_type(type.name, eval);
    if (!successor) return found;
    const std::string_view parts[] = {"pg_catalog", successor->name};
    ast::TypeName replaced = type;
    replaced.name.parts = parts;
    return binder.bind_type_name(replaced);
}

}  // namespace aerolith
