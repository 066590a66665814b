#pragma once

#include "planner/bind/context/bind_context.h"

namespace aerolith {

/// Finds the FROM item that the qualifier of `ref`, which is [[database.]schema.]table, refers to. The
/// result is empty if there is none. Fails with 0A000 for another database, and with 42601 for more names.
inline Result<Scope::FoundTable> find_qualified_table(const BindContext& context,
                                                      const ast::ColumnRef& ref,
                                                      const Scope& scope) {
    const auto qualifier = ref.star ? ref.parts : ref.parts.first(ref.parts.size() - 1);
    const auto fail = [&](SqlState state, std::string_view message) {
        return error(state, "{}: {}{}", message, fmt::join(ref.parts, "."), ref.star ? ".*" : "")
            .at(ref.location);
    };
    if (qualifier.size() > 3)
        return fail(SqlState::kSyntaxError, "improper qualified name (too many dotted names)");
    // A stored expression stays valid if its database is renamed or copied.
    if (qualifier.size() == 3 && qualifier[0] != context.environment.database &&
        !context.symbols.is_replaying())
        return fail(SqlState::kFeatureNotSupported,
                    "cross-database references are not implemented");
    std::string_view schema = qualifier.size() > 1 ? qualifier[qualifier.size() - 2] : "";
    if (schema == "pg_temp") schema = context.environment.temporary_schema;
    return scope.find_table(schema, qualifier.back(), ref.location);
}

}  // namespace aerolith
