#pragma once

#include "catalog/authority.h"
#include "ddl/statement_context.h"
#include "parser/ast/object.h"

namespace aerolith {

/// Returns whether a test makes this node act as a faulty gateway, which ignores ownership and table privileges.
bool skips_privilege_checks();
bool is_superuser(CatalogView& context);
/// Returns whether the current role has the privileges of `owner`.
bool acts_as_owner(Oid owner, CatalogView& context);
/// Fails with 42501 ("must be superuser to `action`") unless the current role is a superuser.
Status require_superuser(std::string_view action, CatalogView& context);
/// Like require_superuser(), with PostgreSQL's message that names the object: `permission denied to create tablespace "t"`.
Status require_superuser(std::string_view verb, std::string_view kind, std::string_view name,
                         CatalogView& context);
/// Fails with 42501 ("must be owner of `kind` `name`") unless acts_as_owner().
Status require_owner(Oid owner, std::string_view kind, std::string_view name, CatalogView& context);
/// Fails with 42501 ("must be owner of table t") unless the current role has the privileges of the object's owner.
Status require_owner(const RelationDescriptor& relation, StatementContext& context);
Status require_owner(const Catalog::IndexLocation& index, StatementContext& context);
Status require_owner(const SchemaDescriptor& schema, StatementContext& context);
Status require_owner(const DatabaseDescriptor& database, StatementContext& context);
/// Fails with 42501 unless the current role has the CREATE privilege on `schema`.
Status require_create(Oid schema, StatementContext& context);
/// Fails with 42501 unless the current role has the CREATE privilege on the current database.
Status require_create_in_database(StatementContext& context);
/// Fails with 42501 unless the current role has CREATEDB. `verb` is for the message, such as "rename".
Status require_database_creator(std::string_view verb, StatementContext& context);
/// Fails with 42501 unless the current role has the USAGE privilege on `schema`. Succeeds if `schema` is empty or does
/// not exist.
Status require_schema_usage(std::string_view schema, CatalogView& context);
/// Fails with 42501 unless an object in `schema` may be transferred to `owner`: the new owner needs the CREATE
/// privilege on the schema, unless the current role is a superuser.
Status require_new_owner_can_create(Oid owner, Oid schema, StatementContext& context);
/// Fails with 42501 unless the current role has the USAGE privilege on the language. Succeeds if the language does not
/// exist.
Status require_language(std::string_view name, CatalogView& context);
/// Fails with 42704 if the current role has been dropped and therefore cannot own a new object.
Status require_existing_role(CatalogView& context);
/// Fails with 42501 unless the current role has all of the `needed` privileges on the whole relation.
Status require_privilege(const RelationDescriptor& relation, Privileges needed,
                         StatementContext& context);
Error permission_denied(const RelationDescriptor& relation);

/// Resolves a role name, CURRENT_USER, CURRENT_ROLE or SESSION_USER. Fails with 42704 for an unknown role and for
/// PUBLIC.
Result<const RoleDescriptor*> role_of(const ast::RoleSpec& spec, StatementContext& context);
/// Fails with 42501 unless the current role is a member of `role`, and so may give objects to it.
Status require_may_become(const RoleDescriptor& role, CatalogView& context);
/// Resolves the new owner of ALTER ... OWNER TO. Fails with 42501 unless the current role is a member of that role.
Result<Oid> new_owner(const ast::RoleSpec& spec, StatementContext& context);
/// Replaces the old owner `before` with `after` as grantor and grantee in `acl`, and merges duplicate entries.
void change_owner(std::optional<Acl>& acl, Oid before, Oid after);

/// Returns a privilege checker for the session's catalog and database.
AccessChecker authority_of(CatalogView& context);

/// Fails with 42501 unless the current role has the USAGE privilege on `type`.
Status require_usage(Oid type, StatementContext& context);

}  // namespace aerolith
