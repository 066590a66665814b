#pragma once

#include <functional>

#include "ddl/access/acl_change.h"
#include "ddl/statement_context.h"

// Default privileges (ALTER DEFAULT PRIVILEGES) are stored in the database descriptor.
namespace aerolith {

/// Returns the ACL for a new object, or nullopt if the built-in default_acl() applies. Pass kInvalidOid as `schema`
/// when the new object is itself a schema.
std::optional<Acl> initial_acl(AclKind kind, Oid owner, Oid schema, StatementContext& context);
/// Applies `change` to the default privileges of objects that its grantor creates in `schema`, or in any schema if
/// `schema` is kInvalidOid.
Status change_default_acl(const AclChange& change, AclKind kind, Oid schema,
                          StatementContext& context);
/// Applies `change` to the database's default privileges and stores the result, omitting entries that no longer have
/// any effect.
Status change_default_acls(const std::function<Status(std::vector<DefaultAcl>&)>& change,
                           StatementContext& context);
const std::vector<DefaultAcl>& default_acls(CatalogView& context);
/// Describes `entry` for messages, e.g. "default privileges on new relations belonging to role r in schema s".
std::string describe(const DefaultAcl& entry, const Catalog& catalog);

}  // namespace aerolith
