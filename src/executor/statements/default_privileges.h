#pragma once

#include <functional>

#include "executor/statements/acl_change.h"
#include "executor/statements/statement_context.h"

/// What ALTER DEFAULT PRIVILEGES says is kept with the database.
namespace aerolith {

/// Of an object that is being made; nothing: default_acl(). `schema` is invalid for a schema.
std::optional<Acl> initial_acl(AclKind kind, Oid owner, Oid schema, StatementContext& context);
/// For what the change's grantor will make in `schema`, or anywhere if that is invalid.
Status change_default_acl(const AclChange& change, AclKind kind, Oid schema,
                          StatementContext& context);
/// Stores what `change` makes of them, but for those that then say nothing.
Status change_default_acls(const std::function<Status(std::vector<DefaultAcl>&)>& change,
                           StatementContext& context);
const std::vector<DefaultAcl>& default_acls(CatalogView& context);
/// "default privileges on new relations belonging to role r in schema s"
std::string describe(const DefaultAcl& entry, const Catalog& catalog);

}  // namespace aerolith
