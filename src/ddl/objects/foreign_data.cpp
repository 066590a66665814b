#include "ddl/objects/foreign_data.h"

#include "ddl/access/authorize.h"
#include "ddl/handlers.h"
#include "ddl/objects/object_kind.h"
#include "ddl/objects/objects.h"
#include "parser/ast/foreign.h"

namespace aerolith {
namespace {

Result<std::vector<std::string>> foreign_options(ast::List<ast::Option> options) {
    std::vector<std::string> stored;
    for (const ast::Option& option : options) {
        if (std::ranges::count(options, option.name, &ast::Option::name) > 1)
            return error(SqlState::kDuplicateObject, "option \"{}\" provided more than once",
                         option.name);
        if (option.name.find('=') != option.name.npos)
            return error(SqlState::kInvalidParameterValue,
                         "invalid option name \"{}\": must not contain \"=\"", option.name);
        stored.push_back(fmt::format("{}={}", option.name, option.text));
    }
    return stored;
}

/// Returns the OID of a server or wrapper. Fails with 42501 unless the current role may use it.
Result<Oid> usable(ast::ObjectType type, std::string_view name, StatementContext& context) {
    ast::ObjectReference reference;
    reference.name.parts = {&name, 1};
    const SchemaObject object = TRY(get_object(type, reference, context));
    const AclKind kind = type == ast::ObjectType::kForeignServer ? AclKind::kForeignServer
                                                                 : AclKind::kForeignDataWrapper;
    if (authority_of(context).granted(
            context.current_role(), effective_acl(object.head.acl, kind, object.head.owner), kind))
        return object.head.oid;
    return error(SqlState::kInsufficientPrivilege, "permission denied for {} {}",
                 type == ast::ObjectType::kForeignServer ? "foreign server" : object.kind, name);
}

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<ForeignWrapperDescriptor>) {
    return {{ast::ObjectType::kForeignDataWrapper, "FOREIGN DATA WRAPPER",
             ForeignWrapperDescriptor::kWords, find_in_database<ForeignWrapperDescriptor>}};
}

std::vector<ObjectKind> kinds_of(std::type_identity<ForeignServerDescriptor>) {
    return {{ast::ObjectType::kForeignServer, "SERVER", ForeignServerDescriptor::kWords,
             find_in_database<ForeignServerDescriptor>}};
}

Result<std::string> execute_create_foreign_wrapper(const ast::Statement& syntax,
                                                   StatementContext& context) {
    const auto& statement = syntax.as<ast::CreateForeignWrapperStatement>();
    if (!authority_of(context).is_superuser(context.current_role()))
        return error(SqlState::kInsufficientPrivilege,
                     "permission denied to create foreign-data wrapper \"{}\"", statement.name)
            .hint("Must be superuser to create a foreign-data wrapper.");
    ForeignWrapperDescriptor wrapper;
    wrapper.name = statement.name;
    wrapper.owner = context.current_role();
    wrapper.options = TRY(foreign_options(statement.options));
    if (!TRY(put_new_object(wrapper, context)))
        return error(SqlState::kDuplicateObject, "foreign-data wrapper \"{}\" already exists",
                     wrapper.name);
    return std::string("CREATE FOREIGN DATA WRAPPER");
}

Result<std::string> execute_create_foreign_server(const ast::Statement& syntax,
                                                  StatementContext& context) {
    const auto& statement = syntax.as<ast::CreateForeignServerStatement>();
    ForeignServerDescriptor server;
    server.name = statement.name;
    server.owner = context.current_role();
    server.wrapper = TRY(usable(ast::ObjectType::kForeignDataWrapper, statement.wrapper, context));
    server.type = statement.type;
    server.version = statement.version;
    server.options = TRY(foreign_options(statement.options));
    if (!TRY(put_new_object(server, context))) {
        const std::string taken = fmt::format("server \"{}\" already exists", server.name);
        if (!statement.if_not_exists) return Error(SqlState::kDuplicateObject, taken);
        context.notice(Severity::kNotice, taken + ", skipping");
    }
    return std::string("CREATE SERVER");
}

Status make_foreign_table(RelationDescriptor& table, const ast::CreateTableStatement& statement,
                          StatementContext& context) {
    for (const ConstraintDescriptor& constraint : table.constraints) {
        if (constraint.kind == 'c') continue;
        return error(SqlState::kFeatureNotSupported,
                     "{} constraints are not supported on foreign tables",
                     constraint.kind == 'p'   ? "primary key"
                     : constraint.kind == 'u' ? "unique"
                     : constraint.kind == 'f' ? "foreign key"
                                              : "exclusion");
    }
    table.kind = RelationKind::kForeignTable;
    table.server = TRY(usable(ast::ObjectType::kForeignServer, statement.server, context));
    table.options = TRY(foreign_options(statement.server_options));
    table.storage = 0;
    table.sharding = {};
    table.replicas = 0;
    table.placement.clear();
    // Rewrite the server's descriptor so that a concurrent DROP SERVER conflicts with this statement.
    return context.store().put(
        *context.catalog().objects<ForeignServerDescriptor>().find(table.server));
}

}  // namespace aerolith
