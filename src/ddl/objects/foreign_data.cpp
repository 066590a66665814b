#include "ddl/objects/foreign_data.h"

#include "catalog/foreign_tables.h"
#include "ddl/access/authorize.h"
#include "ddl/handlers.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/object_kind.h"
#include "ddl/objects/objects.h"
#include "parser/ast/foreign.h"
#include "types/array/array.h"
#include "types/type_info.h"

namespace aerolith {

Status change_foreign_options(std::vector<std::string>& stored, ast::List<ast::Option> options) {
    for (const ast::Option& option : options) {
        if (option.name.find('=') != option.name.npos)
            return error(SqlState::kInvalidParameterValue,
                         "invalid option name \"{}\": must not contain \"=\"", option.name);
        const std::string prefix = fmt::format("{}=", option.name);
        const auto found = std::ranges::find_if(
            stored, [&](const std::string& each) { return each.starts_with(prefix); });
        const bool adds = option.name_space.empty() || option.name_space == "add";
        if (adds && found != stored.end())
            return error(SqlState::kDuplicateObject, "option \"{}\" provided more than once",
                         option.name);
        if (!adds && found == stored.end())
            return error(SqlState::kUndefinedObject, "option \"{}\" not found", option.name);
        if (option.name_space == "drop")
            stored.erase(found);
        else
            (adds ? stored.emplace_back() : *found) = prefix + std::string(option.text);
    }
    return {};
}

Result<Oid> usable_foreign_object(ast::ObjectType type, std::string_view name,
                                  StatementContext& context) {
    ast::ObjectReference reference;
    reference.name.parts = {&name, 1};
    const SchemaObject object = TRY(get_object(type, reference, context));
    const AclKind kind = type == ast::ObjectType::kForeignServer ? AclKind::kForeignServer
                                                                 : AclKind::kForeignDataWrapper;
    if (authority_of(context).granted(
            context.current_role(), effective_acl(object.head.acl, kind, object.head.owner), kind))
        return object.head.oid;
    return permission_denied(
        type == ast::ObjectType::kForeignServer ? "foreign server" : object.kind, name);
}

namespace {

/// The new owner of a server must be allowed to use its wrapper.
Status check_server_owner(const SchemaObject& object, Oid owner, StatementContext& context) {
    constexpr AclKind kKind = AclKind::kForeignDataWrapper;
    const Catalog& catalog = context.catalog();
    const auto wrapper = catalog.objects<ForeignWrapperDescriptor>().find(
        catalog.objects<ForeignServerDescriptor>().find(object.head.oid)->wrapper);
    const AccessChecker authority = authority_of(context);
    if (authority.is_superuser(context.current_role()) ||
        authority.granted(owner, effective_acl(wrapper->acl, kKind, wrapper->owner), kKind))
        return {};
    return permission_denied("foreign-data wrapper", wrapper->name);
}

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<ForeignWrapperDescriptor>) {
    return {{ast::ObjectType::kForeignDataWrapper, "FOREIGN DATA WRAPPER",
             ForeignWrapperDescriptor::kWords, find_in_database<ForeignWrapperDescriptor>}};
}

std::vector<ObjectKind> kinds_of(std::type_identity<ForeignServerDescriptor>) {
    return {{.type = ast::ObjectType::kForeignServer,
             .keywords = "SERVER",
             .words = ForeignServerDescriptor::kWords,
             .find = find_in_database<ForeignServerDescriptor>,
             .check_new_owner = check_server_owner}};
}

Result<std::string> execute_create_foreign_wrapper(
    const ast::CreateForeignWrapperStatement& statement, StatementContext& context) {
    TRY(require_superuser("create", "foreign-data wrapper", statement.name, context));
    ForeignWrapperDescriptor wrapper;
    wrapper.name = statement.name;
    wrapper.owner = context.current_role();
    TRY(set_wrapper_functions(wrapper, statement.functions, context));
    TRY(change_foreign_options(wrapper.options, statement.options));
    TRY(validate_foreign_options(wrapper.validator, wrapper.options, wrapper.kCatalog, context));
    if (!TRY(put_new_object(wrapper, context)))
        return duplicate_object("foreign-data wrapper", wrapper.name);
    return std::string("CREATE FOREIGN DATA WRAPPER");
}

Result<std::string> execute_create_foreign_server(
    const ast::CreateForeignServerStatement& statement, StatementContext& context) {
    ForeignServerDescriptor server;
    server.name = statement.name;
    server.owner = context.current_role();
    server.wrapper = TRY(
        usable_foreign_object(ast::ObjectType::kForeignDataWrapper, statement.wrapper, context));
    server.type = statement.type;
    server.version = statement.version;
    TRY(change_foreign_options(server.options, statement.options));
    const auto wrapper = context.catalog().objects<ForeignWrapperDescriptor>().find(server.wrapper);
    TRY(validate_foreign_options(wrapper->validator, server.options, server.kCatalog, context));
    if (!TRY(put_new_object(server, context)))
        TRY(context.skip_or_fail(statement.if_not_exists, duplicate_object("server", server.name)));
    return std::string("CREATE SERVER");
}

Result<std::string> execute_alter_foreign_wrapper(
    const ast::AlterForeignDataWrapperStatement& statement, StatementContext& context) {
    constexpr auto kType = ast::ObjectType::kForeignDataWrapper;
    TRY(require_superuser("alter", "foreign-data wrapper", statement.wrapper.name.base(), context));
    const Oid oid = TRY(get_object(kType, statement.wrapper, context)).head.oid;
    ForeignWrapperDescriptor changed =
        *context.catalog().objects<ForeignWrapperDescriptor>().find(oid);
    TRY(set_wrapper_functions(changed, statement.functions, context));
    if (std::ranges::any_of(statement.functions, &ast::WrapperFunction::is_handler))
        context.notice(Severity::kWarning,
                       "changing the foreign-data wrapper handler can change behavior of existing "
                       "foreign tables");
    if (changed.validator &&
        !std::ranges::all_of(statement.functions, &ast::WrapperFunction::is_handler))
        context.notice(Severity::kWarning,
                       "changing the foreign-data wrapper validator can cause the options for "
                       "dependent objects to become invalid");
    TRY(change_foreign_options(changed.options, statement.options));
    if (!statement.options.empty())
        TRY(validate_foreign_options(changed.validator, changed.options, changed.kCatalog,
                                     context));
    TRY(context.save(changed));
    return alter_tag(kType);
}

Result<std::string> execute_alter_server(const ast::AlterServerStatement& statement,
                                         StatementContext& context) {
    constexpr auto kType = ast::ObjectType::kForeignServer;
    auto changed = TRY(get_owned<ForeignServerDescriptor>(kType, statement.server, context));
    if (statement.sets_version) changed.version = statement.version;
    TRY(change_foreign_options(changed.options, statement.options));
    if (!statement.options.empty())
        TRY(validate_foreign_options(wrapper_of_server(changed.oid, context.catalog()).validator,
                                     changed.options, changed.kCatalog, context));
    TRY(context.save(changed));
    return alter_tag(kType);
}

Status make_foreign_table(RelationDescriptor& table, const ast::CreateTableStatement& statement,
                          StatementContext& context) {
    for (const ConstraintDescriptor& constraint : table.constraints) {
        if (constraint.kind == 'c' || constraint.kind == 'n') continue;
        return error(SqlState::kFeatureNotSupported,
                     "{} constraints are not supported on foreign tables",
                     constraint.kind == 'p'   ? "primary key"
                     : constraint.kind == 'u' ? "unique"
                     : constraint.kind == 'f' ? "foreign key"
                                              : "exclusion");
    }
    table.server =
        TRY(usable_foreign_object(ast::ObjectType::kForeignServer, statement.server, context));
    TRY(change_foreign_options(table.options, statement.server_options));
    table.storage = 0;
    table.tablespace = kInvalidOid;
    table.sharding = {};
    table.replicas = 0;
    table.placement.clear();
    // Rewrite the server's descriptor so that a concurrent DROP SERVER conflicts with this statement.
    TRY(context.store().put(
        *context.catalog().objects<ForeignServerDescriptor>().find(table.server)));
    return validate_foreign_options(table, context);
}

Status check_foreign_partition(const RelationDescriptor& partition,
                               const RelationDescriptor& parent, const RelationDescriptor* before) {
    constexpr SqlState kWrong = SqlState::kWrongObjectType;
    if (std::ranges::count(parent.constraints, 'f', &ConstraintDescriptor::kind) > 0)
        return Error(kWrong, "foreign key constraints are not supported on foreign tables");
    if (std::ranges::none_of(parent.indexes, [](const IndexDescriptor& index) {
            return index.unique || index.constraint;
        }))
        return {};
    if (!before)
        return error(kWrong, "cannot create foreign partition of partitioned table \"{}\"",
                     parent.name)
            .detail(fmt::format("Table \"{}\" contains indexes that are unique.", parent.name));
    if (!before->partition_bound)
        return error(kWrong,
                     "cannot attach foreign table \"{}\" as partition of partitioned table \"{}\"",
                     partition.name, parent.name)
            .detail(fmt::format("Partitioned table \"{}\" contains unique indexes.", parent.name));
    return error(kWrong, "cannot create unique index on partitioned table \"{}\"", parent.name)
        .detail(
            fmt::format("Table \"{}\" contains partitions that are foreign tables.", parent.name));
}

Status set_wrapper_functions(ForeignWrapperDescriptor& wrapper,
                             ast::List<ast::WrapperFunction> clauses, StatementContext& context) {
    std::array<bool, 2> is_given{};
    for (const ast::WrapperFunction& clause : clauses) {
        if (std::exchange(is_given[clause.is_handler], true)) return conflicting_options();
        (clause.is_handler ? wrapper.handler : wrapper.validator) = kInvalidOid;
        if (clause.name.empty()) continue;
        const QualifiedName name(clause.name);
        if (clause.is_handler) {
            const ScalarFunction* handler = TRY(exact_function(name, {}, context));
            if (type_info(handler->signature.result).name != "fdw_handler")
                return error(SqlState::kWrongObjectType, "function {} must return type fdw_handler",
                             name.text());
            wrapper.handler = handler->spec->oid;
            continue;
        }
        const ScalarFunction* validator =
            TRY(exact_function(name, {type_oid::kTextArray, type_oid::kOid}, context));
        TRY(check_usable(*validator, context));
        wrapper.validator = validator->spec->oid;
    }
    return {};
}

Status validate_foreign_options(Oid validator, const std::vector<std::string>& options, Oid catalog,
                                StatementContext& context) {
    if (validator == kInvalidOid) return {};
    const Vector arguments[] = {
        Vector::constant(text_array(options)),
        Vector::constant(Value::of({type_oid::kOid}, static_cast<std::int32_t>(catalog)))};
    // The call may reload the catalog.
    const RoutinePtr retained = context.catalog().routines().find(validator);
    const ScalarFunction& function = *context.catalog().function(validator);
    Vector ignored({function.signature.result}, 1);
    return call_function(function, context.eval(), arguments, 1, ignored);
}

Status validate_foreign_options(const RelationDescriptor& table, StatementContext& context) {
    constexpr Oid kPgForeignTable = 3118, kPgAttribute = 1249;
    const Oid validator = wrapper_of_server(table.server, context.catalog()).validator;
    for (const ColumnDescriptor& column : table.columns)
        if (!column.dropped && !column.foreign_options.empty())
            TRY(validate_foreign_options(validator, column.foreign_options, kPgAttribute, context));
    return validate_foreign_options(validator, table.options, kPgForeignTable, context);
}

}  // namespace aerolith
