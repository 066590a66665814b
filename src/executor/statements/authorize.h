#pragma once

#include "catalog/authority.h"
#include "executor/statements/statement_context.h"
#include "parser/ast/object.h"

namespace aerolith {

/// 42501 "must be owner of table t" unless the current role is, or may act as, the owner.
Status require_owner(const RelationDescriptor& relation, StatementContext& context);
Status require_owner(const Catalog::IndexPlace& index, StatementContext& context);
Status require_owner(const SchemaDescriptor& schema, StatementContext& context);
Status require_owner(const DatabaseDescriptor& database, StatementContext& context);
/// CREATE on a schema: "permission denied for schema s".
Status require_create(Oid schema, StatementContext& context);
/// CREATE on the current database: "permission denied for database d".
Status require_create_in_database(StatementContext& context);
/// USAGE on the schema that qualifies a name, unless `schema` is empty or names none.
Status require_schema_usage(std::string_view schema, CatalogView& context);
/// 42501 unless the current role may give an object of the schema to `owner`, who needs CREATE there.
Status require_may_receive(Oid owner, Oid schema, StatementContext& context);
/// USAGE on a language, unless there is none of that name.
Status require_language(std::string_view name, CatalogView& context);
/// 42704 if the current role has been dropped, so that it cannot own a new object.
Status require_existing_role(CatalogView& context);
/// A privilege on a whole relation: "permission denied for table t".
Status require_privilege(const RelationDescriptor& relation, Privileges needed,
                         StatementContext& context);
Error permission_denied(const RelationDescriptor& relation);

/// name, CURRENT_USER ... as a role. PUBLIC is none.
Result<const RoleDescriptor*> role_of(const ast::RoleSpec& spec, StatementContext& context);
/// The new owner of ALTER ... OWNER TO, when the current role may give it to them.
Result<Oid> new_owner(const ast::RoleSpec& spec, StatementContext& context);
/// Grants of the old owner become the new one's.
void change_owner(std::optional<Acl>& acl, Oid before, Oid after);

Authority authority_of(CatalogView& context);

/// 42501 unless the current role may make columns of the type.
Status require_usage(Oid type, StatementContext& context);

}  // namespace aerolith
