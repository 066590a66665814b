#pragma once

#include <set>

#include "ddl/statement_context.h"

// Tracks which objects belong to an extension.
namespace aerolith {

/// The state of a running installation or update script.
struct ExtensionScript {
    std::string extension;
    Catalog before;                ///< the catalog when the script began
    std::size_t first_change = 0;  ///< the script's first entry in CatalogStore::changes()
    std::set<Oid> released =
        {};  ///< the objects that the script has removed with ALTER EXTENSION ... DROP
};

/// Adds the objects that the running script has created so far to its extension, and removes the dropped ones.
/// Does nothing outside a script.
Status record_new_members(StatementContext& context);
/// Removes an object from the members and the configuration tables. Returns false if it is not a member.
bool remove_member(ExtensionDescriptor& extension, Oid object);
/// Returns whether `object` is a permanent schema, relation or object of a kind in catalog/object_kinds.h.
bool can_be_member(Oid object, const Catalog& catalog);
/// Describes an object for messages, such as "table t". REQUIRES: can_be_member().
std::string describe_member(Oid object, StatementContext& context);

/// Fails with 2BP01 if `object` is a member of an extension, unless a script of that extension is running. `described`
/// names the object in the message, e.g. "function f()".
Status check_not_of_extension(Oid object, std::string_view described, StatementContext& context);
/// Fails with 55000 if a script's OR REPLACE or IF NOT EXISTS has found `object`, but the object is not a member of the
/// script's extension. Another role could have planted it, and would remain its owner.
Status check_script_may_reuse(Oid object, StatementContext& context);
/// Implements pg_extension_config_dump(): pg_dump dumps the rows of the member `table` that satisfy `condition`.
Status mark_configuration_table(Oid table, std::string_view condition, StatementContext& context);

}  // namespace aerolith
