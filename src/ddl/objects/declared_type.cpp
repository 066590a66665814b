#include "ddl/objects/declared_type.h"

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

}  // namespace aerolith
