#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/drop.h"

// The installed extensions of the current database. Dumps and migrations also create, drop and comment on plpgsql, but
// that affects only its rows in pg_extension and pg_language.
namespace aerolith {

inline constexpr std::string_view kPlpgsqlName = "plpgsql";

/// Returns true unless the plpgsql extension has been dropped from the current database.
bool has_plpgsql(CatalogView& context);
/// Sets the comment on plpgsql, or drops the extension for nullopt. Fails with 42501 except for a superuser.
Status put_plpgsql(std::optional<std::string> comment, StatementContext& context);

/// Returns the installed extensions, excluding plpgsql. This result and the following ones are valid until the catalog
/// changes.
const std::vector<ExtensionDescriptor>& extensions_of(CatalogView& context);
/// Returns the installed extension with this name, or null.
const ExtensionDescriptor* find_extension(std::string_view name, CatalogView& context);
/// Returns the extension that has `object` as a member, or null.
const ExtensionDescriptor* extension_of_member(Oid object, CatalogView& context);
/// Returns whether the extension, which may be plpgsql, is installed.
bool has_extension(std::string_view name, CatalogView& context);

/// Returns a copy of an extension's descriptor. Fails with 42704 if it is not installed, and with 42501 unless the
/// current role owns it.
Result<ExtensionDescriptor> owned_extension(std::string_view name, StatementContext& context);
/// Stores a new or changed extension.
Status put_extension(const ExtensionDescriptor& extension, StatementContext& context);
/// Replaces the list of installed extensions.
Status put_extensions(std::vector<ExtensionDescriptor> extensions, StatementContext& context);

/// Executes DROP EXTENSION.
Status drop_extensions(const ast::DropStatement& statement, StatementContext& context);
/// Executes ALTER EXTENSION ... SET SCHEMA.
Status move_extension(std::string_view name, Oid schema, StatementContext& context);
/// Executes COMMENT ON EXTENSION.
Status comment_on_extension(std::string_view name, std::string text, StatementContext& context);

/// Executes ALTER EXTENSION ... UPDATE. An empty `version` selects the default version.
Status update_extension(std::string_view name, std::string_view version, StatementContext& context);

}  // namespace aerolith
