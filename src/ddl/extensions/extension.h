#pragma once

#include "ddl/objects/objects.h"

// DDL for the extensions in src/extensions, and for plpgsql. Dumps and migrations create, drop and comment on
// plpgsql, but that affects only its rows in pg_extension and pg_language.
namespace aerolith {

/// Returns true unless the plpgsql extension has been dropped from the current database.
bool has_plpgsql(CatalogView& context);

/// Returns the extensions installed in the current database, excluding plpgsql.
std::vector<ExtensionDescriptor> extensions_of(CatalogView& context);
Status put_extensions(std::vector<ExtensionDescriptor> extensions, StatementContext& context);
/// Fails with 2BP01 if `object` is a member of an extension. `described` names the object in the message, e.g.
/// "function f()".
Status check_not_of_extension(Oid object, std::string_view described, StatementContext& context);

/// Drops an extension and the objects that belong to it. Fails with 42704 if it is not installed, unless `if_exists` is
/// true.
Status drop_extension(std::string_view name, bool if_exists, bool cascade,
                      StatementContext& context);
Status move_extension(std::string_view name, Oid schema, StatementContext& context);
Status comment_on_extension(std::string_view name, std::string text, StatementContext& context);

inline bool has_extension(std::string_view name, StatementContext& context) {
    return std::ranges::count(extensions_of(context), name, &ExtensionDescriptor::name) > 0;
}

}  // namespace aerolith
