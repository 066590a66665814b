#pragma once

#include "executor/statements/objects.h"

// Those of functions/extensions, and plpgsql: dumps and migrations make that again, drop it and
// comment on it, but nothing hangs on it except its line in pg_extension and pg_language.
namespace aerolith {

/// Whether the database has that extension: it may have been dropped.
bool has_plpgsql(CatalogView& context);

/// Of this database, without plpgsql.
std::vector<ExtensionDescriptor> extensions_of(CatalogView& context);
Status put_extensions(std::vector<ExtensionDescriptor> extensions, StatementContext& context);
/// 2BP01 for a member of one. `described`: "function f()"
Status check_not_of_extension(Oid object, std::string_view described, StatementContext& context);

/// 42704 for one that was not made.
Status drop_extension(std::string_view name, bool if_exists, bool cascade,
                      StatementContext& context);
Status move_extension(std::string_view name, Oid schema, StatementContext& context);
Status comment_on_extension(std::string_view name, std::string text, StatementContext& context);

inline bool has_extension(std::string_view name, StatementContext& context) {
    return std::ranges::count(extensions_of(context), name, &ExtensionDescriptor::name) > 0;
}

}  // namespace aerolith
