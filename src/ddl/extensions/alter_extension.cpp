// ALTER EXTENSION.
#include "ddl/access/authorize.h"
#include "ddl/command_tag.h"
#include "ddl/dependency_lock.h"
#include "ddl/extensions/extension.h"
#include "ddl/extensions/membership.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/objects/objects.h"
#include "parser/ast/create_extension.h"

namespace aerolith {
namespace {

/// Returns the object of ADD or DROP, which the current role must own.
Result<Oid> named_member(const ast::AlterExtensionStatement& statement, StatementContext& context) {
    using enum ast::ObjectType;
    const ast::ObjectType type = statement.object_type;
    if (is_schema_object(type)) {
        const SchemaObject object = TRY(get_object(type, statement.object, context));
        TRY(require_owner_of(object.head, object.kind, context));
        return object.head.oid;
    }
    if (type == kSchema) {
        const SchemaDescriptor* schema = TRY(get_schema(statement.object.name.base(), context));
        TRY(require_owner(*schema, context));
        return schema->oid;
    }
    if (const std::optional<RelationKind> kind = relation_kind_of(type); kind && type != kIndex)
        return TRY(find_owned_relation(relation_name(statement.object.name), *kind, context))->oid;
    return not_supported(fmt::format("{} as a member of an extension", object_words(type)));
}

Status change_membership(const ast::AlterExtensionStatement& statement, StatementContext& context) {
    constexpr SqlState kState = SqlState::kObjectNotInPrerequisiteState;
    if (statement.name == kPlpgsqlName) return not_supported("changing the members of plpgsql");
    TRY(record_new_members(context));
    TRY(owned_extension(statement.name, context));
    const Oid object = TRY(named_member(statement, context));
    TRY(lock_for_dependency(object, false, context));
    TRY(context.refresh_catalog());
    if (object < kFirstUserOid || !can_be_member(object, context.catalog()))
        return not_supported(
            "a built-in, temporary or table-level object as a member of an extension");
    ExtensionDescriptor extension = TRY(owned_extension(statement.name, context));
    const std::string described = describe_member(object, context);
    if (statement.action == ast::AlterExtensionStatement::Action::kDrop) {
        if (!remove_member(extension, object))
            return error(kState, "{} is not a member of extension \"{}\"", described,
                         extension.name);
        if (ExtensionScript* script = context.extension_script()) script->released.insert(object);
    } else if (const ExtensionDescriptor* other = extension_of_member(object, context)) {
        return error(kState, "{} is already a member of extension \"{}\"", described, other->name);
    } else if (object == extension.schema) {
        return error(kState,
                     "cannot add schema \"{}\" to extension \"{}\" because the schema contains the "
                     "extension",
                     statement.object.name.base(), extension.name);
    } else {
        extension.members.push_back(object);
    }
    return put_extension(extension, context);
}

Error not_relocatable(std::string_view name) {
    return error(SqlState::kFeatureNotSupported, "extension \"{}\" does not support SET SCHEMA",
                 name);
}

Status move_member(Oid member, const ExtensionDescriptor& extension, Oid schema,
                   StatementContext& context) {
    if (const RelationPtr relation = context.catalog().relation(member)) {
        // An owned sequence moves with its table.
        if (relation->sequence && relation->sequence->owner_table != kInvalidOid) return {};
        if (relation->schema != extension.schema) return not_relocatable(extension.name);
        TRY(require_owner(*relation, context));
        TRY(context.transaction().lock_relation(member, RelationLockMode::kAccessExclusive));
        return move_relation(member, schema, context);
    }
    if (!context.catalog().catalog_of(member)) return {};
    const SchemaObject object = object_of(member, context);
    if (object.head.schema == kInvalidOid) return {};
    if (object.head.schema != extension.schema) return not_relocatable(extension.name);
    TRY(require_owner_of(object.head, object.kind, context));
    TRY(move_object(object, schema, context));
    const auto moved = context.catalog().operators().find(member);
    if (!moved) return {};
    OperatorDescriptor op = moved->descriptor;
    for (OperatorName* partner : {&op.commutator, &op.negator})
        if (partner->schema == extension.schema) partner->schema = schema;
    return context.save(op);
}

}  // namespace

Status move_extension(std::string_view name, Oid schema, StatementContext& context) {
    if (name == kPlpgsqlName && has_plpgsql(context)) return not_relocatable(name);
    const ExtensionDescriptor extension = TRY(owned_extension(name, context));
    if (extension.schema == schema) return {};
    if (!extension.relocatable) return not_relocatable(name);
    if (schema < kFirstUserOid && schema != kPublicSchema)
        return not_supported("an extension in a system schema");
    if (std::ranges::count(extension.members, schema) > 0)
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot move extension \"{}\" into schema \"{}\" because the extension "
                     "contains the schema",
                     name, context.catalog().schema(schema)->name);
    ExtensionDescriptor moved = extension;
    moved.schema = schema;
    TRY(put_extension(moved, context));
    for (Oid member : extension.members) TRY(move_member(member, extension, schema, context));
    return {};
}

Result<std::string> execute_alter_extension(const ast::AlterExtensionStatement& statement,
                                            StatementContext& context) {
    if (statement.action == ast::AlterExtensionStatement::Action::kUpdate)
        TRY(update_extension(statement.name, statement.version, context));
    else
        TRY(change_membership(statement, context));
    return std::string("ALTER EXTENSION");
}

}  // namespace aerolith
