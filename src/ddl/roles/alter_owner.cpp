#include "catalog/built_in_access.h"
#include "catalog/languages.h"
#include "ddl/access/authorize.h"
#include "ddl/handlers.h"
#include "ddl/objects/built_in_objects.h"
#include "ddl/objects/large_object.h"
#include "ddl/objects/object_kind.h"
#include "ddl/subscriptions/subscription_objects.h"
#include "parser/ast/alter_object.h"

namespace aerolith {
namespace {

Status change_built_in_owner(const BuiltInObject& object, const ast::RoleSpec& role,
                             StatementContext& context) {
    const Oid before = built_in_owner(context.catalog(), object.kind, object.oid);
    if (TRY(role_of(role, context))->oid == before) return {};
    TRY(require_owner(before, object.word, object.name, context));
    const Oid owner = TRY(new_owner(role, context));
    if (object.kind == AclKind::kFunction)
        TRY(require_new_owner_can_create(owner, kPgCatalogSchema, context));
    SchemaDescriptor holder = *context.catalog().schema(kPgCatalogSchema);
    std::optional<Acl> acl = built_in_acl(context.catalog(), object.kind, object.oid);
    change_owner(acl, before, owner);
    set_built_in_acl(holder, object.kind, object.oid, 0, acl);
    set_built_in_acl(holder, object.kind, object.oid, kBuiltInOwnerEntry,
                     Acl{{owner, kBootstrapRole, 0, 0}});
    return context.save(holder);
}

}  // namespace

/// Does not handle relations, whose owner is changed by ALTER TABLE.
Result<std::string> execute_alter_owner(const ast::AlterOwnerStatement& statement,
                                        StatementContext& context) {
    std::string_view name = statement.object.name.base();
    const Oid wanted = TRY(role_of(*statement.owner, context))->oid;
    auto change = [&](const auto& object, const auto& require_creator) -> Status {
        if (object.owner == wanted) return {};
        TRY(require_owner(object, context));
        auto changed = object;
        changed.owner = TRY(new_owner(*statement.owner, context));
        TRY(require_creator());
        change_owner(changed.acl, object.owner, changed.owner);
        return context.save(changed);
    };
    if (statement.object_type == ast::ObjectType::kSchema) {
        TRY(change(*TRY(get_schema(name, context)),
                   [&] { return require_create_in_database(context); }));
        return std::string("ALTER SCHEMA");
    }
    if (statement.object_type == ast::ObjectType::kDatabase) {
        TRY(change(*TRY(get_database(name, context)),
                   [&] { return require_database_creator("change owner of", context); }));
        return std::string("ALTER DATABASE");
    }
    if (statement.object_type == ast::ObjectType::kSubscription) {
        TRY(change_subscription_owner(name, TRY(new_owner(*statement.owner, context)), context));
        return std::string("ALTER SUBSCRIPTION");
    }
    if (statement.object_type == ast::ObjectType::kLargeObject) {
        LargeObjectDescriptor object = TRY(lock_large_object(statement.object, context));
        TRY(require_owner(object, context));
        const Oid owner = TRY(new_owner(*statement.owner, context));
        change_owner(object.acl, object.owner, owner);
        object.owner = owner;
        TRY(LargeObjectStore(context).put(object));
        return std::string("ALTER LARGE OBJECT");
    }
    if (statement.object_type == ast::ObjectType::kLanguage && find_language(name)) {
        TRY(change_built_in_owner(
            {AclKind::kLanguage, find_language(name)->oid, "language", std::string(name)},
            *statement.owner, context));
        return std::string("ALTER LANGUAGE");
    }
    if (!is_schema_object(statement.object_type))
        return not_supported("changing the owner of this kind of object");
    Result<SchemaObject> found = get_object(statement.object_type, statement.object, context);
    if (!found.ok() && (found.error().state() == SqlState::kUndefinedFunction ||
                        found.error().state() == SqlState::kFeatureNotSupported)) {
        if (const auto function =
                TRY(find_built_in(statement.object_type, statement.object, context))) {
            TRY(change_built_in_owner(*function, *statement.owner, context));
            return alter_tag(statement.object_type);
        }
    }
    const SchemaObject object = TRY(std::move(found));
    if (statement.object_type == ast::ObjectType::kForeignDataWrapper)
        TRY(require_superuser("change owner of", "foreign-data wrapper", name, context));
    if (object.head.owner == wanted) return alter_tag(statement.object_type);
    TRY(require_owner_of(object.head, object.kind, context));
    const Oid owner = TRY(new_owner(*statement.owner, context));
    TRY(require_new_owner_can_create(owner, object.head.schema, context));
    const bool is_trigger = statement.object_type == ast::ObjectType::kEventTrigger;
    if ((is_trigger || statement.object_type == ast::ObjectType::kForeignDataWrapper) &&
        !authority_of(context).is_superuser(owner))
        return error(SqlState::kInsufficientPrivilege,
                     "permission denied to change owner of {} \"{}\"", object.kind,
                     object.head.name)
            .hint(fmt::format("The owner of {} {} must be a superuser.", is_trigger ? "an" : "a",
                              object.kind));
    if (const auto check = find_object_kind(statement.object_type)->check_new_owner)
        TRY(check(object, owner, context));
    TRY(change_head(
        object,
        [&](ObjectHead& head) {
            change_owner(head.acl, head.owner, owner);
            head.owner = owner;
        },
        context));
    return alter_tag(statement.object_type);
}

}  // namespace aerolith
