#include "ddl/access/authorize.h"

#include "catalog/built_in_access.h"
#include "catalog/languages.h"
#include "catalog/toast_tables.h"
#include "ddl/names.h"
#include "runtime/failpoint.h"

namespace aerolith {

AccessChecker authority_of(CatalogView& context) {
    return {context.catalog(), context.database()};
}

namespace {

Status require_create_as(Oid role, const SchemaDescriptor& schema, CatalogView& context) {
    if (authority_of(context).on(role, schema, context.temporary_schema_name()) &
        privilege::kCreate)
        return {};
    return permission_denied("schema", schema.name);
}

Result<const RoleDescriptor*> role_with_oid(Oid oid, CatalogView& context) {
    if (const RoleDescriptor* role = context.catalog().role(oid)) return role;
    return error(SqlState::kUndefinedObject, "invalid role OID: {}", oid);
}

}  // namespace

Error permission_denied(const RelationDescriptor& relation) {
    return permission_denied(relation_kind_name(relation.kind), relation.name);
}

bool skips_privilege_checks() {
    return is_failpoint_armed("privileges.skipped");
}

bool is_superuser(CatalogView& context) {
    return authority_of(context).is_superuser(context.current_role()) || skips_privilege_checks();
}

bool acts_as_owner(Oid owner, CatalogView& context) {
    return authority_of(context).owns(context.current_role(), owner) || skips_privilege_checks();
}

Status require_superuser(std::string_view action, CatalogView& context) {
    if (is_superuser(context)) return {};
    return error(SqlState::kInsufficientPrivilege, "must be superuser to {}", action);
}

Status require_superuser(std::string_view verb, std::string_view kind, std::string_view name,
                         CatalogView& context) {
    if (is_superuser(context)) return {};
    const std::string_view article = kind.find_first_of("aeiou") == 0 ? "an" : "a";
    return error(SqlState::kInsufficientPrivilege, "permission denied to {} {} \"{}\"", verb, kind,
                 name)
        .hint(fmt::format("Must be superuser to {} {} {}.", verb, article, kind));
}

Status require_owner(Oid owner, std::string_view kind, std::string_view name,
                     CatalogView& context) {
    if (acts_as_owner(owner, context)) return {};
    return error(SqlState::kInsufficientPrivilege, "must be owner of {} {}", kind, name);
}

Status require_owner(const RelationDescriptor& relation, StatementContext& context) {
    return require_owner(relation.owner, relation_kind_name(relation.kind), relation.name, context);
}

Status require_owner(const Catalog::IndexLocation& index, StatementContext& context) {
    return require_owner(index.table->owner, "index", index.index->name, context);
}

Status require_owner(const SchemaDescriptor& schema, StatementContext& context) {
    return require_owner(schema.owner, "schema", schema.name, context);
}

Status require_owner(const DatabaseDescriptor& database, StatementContext& context) {
    return require_owner(database.owner, "database", database.name, context);
}

Status require_create(Oid schema, StatementContext& context) {
    if (schema == kToastSchema)
        return Error(SqlState::kInsufficientPrivilege, "permission denied for schema pg_toast")
            .detail("The schema is reserved for TOAST tables.");
    const SchemaDescriptor* found = context.catalog().schema(schema);
    TRY(require_existing_role(context));
    return found ? require_create_as(context.current_role(), *found, context) : Status();
}

Status require_create_in_database(StatementContext& context) {
    TRY(require_existing_role(context));
    const DatabaseDescriptor& database = *context.catalog().databases().at(context.database());
    if (authority_of(context).on(context.current_role(), database) & privilege::kCreate) return {};
    return permission_denied("database", database.name);
}

Status require_schema_usage(std::string_view schema, CatalogView& context) {
    const SchemaDescriptor* found =
        schema.empty() ? nullptr : context.catalog().find_schema(schema);
    if (!found || found->name == context.temporary_schema_name()) return {};
    return authority_of(context).require(context.current_role(), AclKind::kSchema, found->oid);
}

Status require_new_owner_can_create(Oid owner, Oid schema, StatementContext& context) {
    const SchemaDescriptor* found = context.catalog().schema(schema);
    if (!found || is_superuser(context)) return {};
    return require_create_as(owner, *found, context);
}

Status require_language(std::string_view name, CatalogView& context) {
    const Oid language = language_oid(name, context.catalog());
    if (language == kInvalidOid) return {};
    return authority_of(context).require(context.current_role(), AclKind::kLanguage, language);
}

Status require_existing_role(CatalogView& context) {
    if (context.catalog().role(context.current_role())) return {};
    return error(SqlState::kUndefinedObject, "role {} was concurrently dropped",
                 context.current_role());
}

Status require_privilege(const RelationDescriptor& relation, Privileges needed,
                         StatementContext& context) {
    if ((authority_of(context).on(context.current_role(), relation) & needed) == needed) return {};
    return permission_denied(relation);
}

Result<const RoleDescriptor*> role_of(const ast::RoleSpec& spec, StatementContext& context) {
    using Type = ast::RoleSpec::Type;
    if (spec.type == Type::kCurrentRole || spec.type == Type::kCurrentUser)
        return role_with_oid(context.current_role(), context);
    if (spec.type == Type::kSessionUser) return role_with_oid(context.session_role(), context);
    if (spec.type == Type::kPublic) return undefined_object("role", "public");
    return get_role(spec.name, context);
}

Status require_may_become(const RoleDescriptor& role, CatalogView& context) {
    if (authority_of(context).may_become(context.current_role(), role.oid)) return {};
    return error(SqlState::kInsufficientPrivilege, "must be able to SET ROLE \"{}\"", role.name);
}

Result<Oid> new_owner(const ast::RoleSpec& spec, StatementContext& context) {
    const RoleDescriptor* role = TRY(role_of(spec, context));
    TRY(require_may_become(*role, context));
    return role->oid;
}

void change_owner(std::optional<Acl>& acl, Oid before, Oid after) {
    if (!acl) return;
    for (AclItem& item : *acl) {
        if (item.grantor == before) item.grantor = after;
        if (item.grantee == before) item.grantee = after;
    }
    // Two entries for the same pair become one.
    Acl merged;
    for (const AclItem& item : *acl) {
        auto same = std::ranges::find_if(merged, [&](const AclItem& other) {
            return other.grantee == item.grantee && other.grantor == item.grantor;
        });
        if (same == merged.end()) {
            merged.push_back(item);
            continue;
        }
        same->granted |= item.granted;
        same->grantable |= item.grantable;
    }
    *acl = std::move(merged);
}

Status require_usage(Oid type, StatementContext& context) {
    return authority_of(context).require(context.current_role(), AclKind::kType, type);
}

Status require_database_creator(std::string_view verb, StatementContext& context) {
    if (authority_of(context).has_attribute(context.current_role(),
                                            &RoleDescriptor::create_database))
        return {};
    return error(SqlState::kInsufficientPrivilege, "permission denied to {} database", verb);
}

}  // namespace aerolith
