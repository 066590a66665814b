#include "catalog/foreign_tables.h"
#include "ddl/access/authorize.h"
#include "ddl/handlers.h"
#include "ddl/objects/foreign_data.h"
#include "ddl/objects/object_kind.h"
#include "parser/ast/foreign.h"

namespace aerolith {
namespace {

std::string mapped_role_name(Oid role, const Catalog& catalog) {
    return catalog.role(role) ? catalog.role(role)->name : "public";
}

/// Returns the stored mapping that the statement names or, if there is none, a new one without an OID. The owner of the
/// server may change every mapping, and a role that may use the server its own.
Result<UserMappingDescriptor> named_user_mapping(const ast::RoleSpec& role,
                                                 std::string_view server_name,
                                                 StatementContext& context) {
    UserMappingDescriptor mapping;
    if (role.type != ast::RoleSpec::Type::kPublic) mapping.owner = TRY(role_of(role, context))->oid;
    const auto server =
        context.catalog().objects<ForeignServerDescriptor>().find(kInvalidOid, server_name);
    if (!server) return undefined_object("server", server_name);
    if (Status owns = require_owner_of(*server, "foreign server", context); !owns.ok()) {
        if (mapping.owner != context.current_role()) return owns.take_error();
        TRY(usable_foreign_object(ast::ObjectType::kForeignServer, server_name, context));
    }
    mapping.server = server->oid;
    mapping.name = user_mapping_name(mapping.server, mapping.owner);
    const auto stored =
        context.catalog().objects<UserMappingDescriptor>().find(kInvalidOid, mapping.name);
    return stored ? *stored : mapping;
}

Status change_mapping_options(UserMappingDescriptor& mapping, ast::List<ast::Option> options,
                              StatementContext& context) {
    TRY(change_foreign_options(mapping.options, options));
    return validate_foreign_options(wrapper_of_server(mapping.server, context.catalog()).validator,
                                    mapping.options, mapping.kCatalog, context);
}

Error missing_user_mapping(Oid role, std::string_view server, const Catalog& catalog) {
    return error(SqlState::kUndefinedObject,
                 "user mapping for \"{}\" does not exist for server \"{}\"",
                 mapped_role_name(role, catalog), server);
}

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<UserMappingDescriptor>) {
    return {{ast::ObjectType::kUserMapping, "USER MAPPING", UserMappingDescriptor::kWords}};
}

SchemaObject object_of(const UserMappingDescriptor& mapping, StatementContext& context) {
    const auto server = context.catalog().objects<ForeignServerDescriptor>().find(mapping.server);
    return {class_of(mapping), mapping, mapping.kWords,
            fmt::format("for {} on server {}", mapped_role_name(mapping.owner, context.catalog()),
                        server ? server->name : ""),
            mapping.name};
}

Result<std::string> execute_create_user_mapping(const ast::CreateUserMappingStatement& statement,
                                                StatementContext& context) {
    UserMappingDescriptor mapping =
        TRY(named_user_mapping(statement.role, statement.server, context));
    mapping.options.clear();
    TRY(change_mapping_options(mapping, statement.options, context));
    // Rewrite the role's descriptor so that a concurrent DROP ROLE conflicts with this statement.
    if (const RoleDescriptor* role = context.catalog().role(mapping.owner))
        TRY(context.store().put(*role));
    if (!TRY(put_new_object(mapping, context))) {
        TRY(context.skip_or_fail(
            statement.is_conditional,
            error(SqlState::kDuplicateObject,
                  "user mapping for \"{}\" already exists for server \"{}\"",
                  mapped_role_name(mapping.owner, context.catalog()), statement.server)));
        TRY(context.catalog_changed());
    }
    return std::string("CREATE USER MAPPING");
}

Result<std::string> execute_alter_user_mapping(const ast::AlterUserMappingStatement& statement,
                                               StatementContext& context) {
    UserMappingDescriptor mapping =
        TRY(named_user_mapping(statement.role, statement.server, context));
    if (mapping.oid == kInvalidOid)
        return missing_user_mapping(mapping.owner, statement.server, context.catalog());
    TRY(change_mapping_options(mapping, statement.options, context));
    TRY(context.save(mapping));
    return std::string("ALTER USER MAPPING");
}

Result<std::string> execute_drop_user_mapping(const ast::DropUserMappingStatement& statement,
                                              StatementContext& context) {
    Result<UserMappingDescriptor> mapping =
        named_user_mapping(statement.role, statement.server, context);
    if (mapping.ok() && mapping->oid != kInvalidOid) {
        TRY(erase_object(object_of(*mapping, context), context.store()));
        TRY(context.catalog_changed());
    } else {
        Error missing =
            mapping.ok() ? missing_user_mapping(mapping->owner, statement.server, context.catalog())
                         : mapping.take_error();
        const bool skips =
            statement.is_conditional && missing.state() == SqlState::kUndefinedObject;
        TRY(context.skip_or_fail(skips, std::move(missing)));
    }
    return std::string("DROP USER MAPPING");
}

}  // namespace aerolith
