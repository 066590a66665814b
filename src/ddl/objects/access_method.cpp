#include "ddl/objects/access_method.h"

#include "ddl/access/authorize.h"
#include "ddl/handlers.h"
#include "ddl/objects/handler_objects.h"
#include "parser/ast/definition.h"

namespace aerolith {
namespace {

Error wrong_access_method(std::string_view name, bool exists, std::string_view wanted) {
    if (!exists) return undefined_object("access method", name);
    return error(SqlState::kObjectNotInPrerequisiteState, "access method \"{}\" is not of type {}",
                 name, wanted);
}

Result<Oid> access_method_handler(const ast::CreateAccessMethodStatement& statement,
                                  StatementContext& context) {
    constexpr Oid kArguments[] = {2281};  // internal
    const QualifiedName name(statement.handler);
    const TypeFunction* function = built_in_handler(name);
    if (!function || function->arguments != std::to_string(kArguments[0]))
        return no_such_function(name, kArguments, context);
    const std::string_view wanted =
        statement.is_for_tables ? "table_am_handler" : "index_am_handler";
    if (type_info(function->result).name != wanted)
        return error(SqlState::kWrongObjectType, "function {} must return type {}", name.name,
                     wanted);
    return function->oid;
}

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<AccessMethodDescriptor>) {
    return {{ast::ObjectType::kAccessMethod, "ACCESS METHOD", AccessMethodDescriptor::kWords,
             find_in_database<AccessMethodDescriptor>,
             missing_or_built_in<AccessMethodDescriptor>}};
}

Result<Oid> table_access_method(std::string_view name, StatementContext& context) {
    std::string chosen(name);
    if (chosen.empty()) chosen = TRY(context.eval().setting("default_table_access_method", false));
    if (chosen == "heap") return kInvalidOid;
    const auto method =
        context.catalog().objects<AccessMethodDescriptor>().find(kInvalidOid, chosen);
    if (method && method->is_for_tables) return method->oid;
    return wrong_access_method(chosen, method || AccessMethodDescriptor::is_built_in(chosen),
                               "TABLE");
}

Status check_default_access_method(std::string_view name, StatementContext& context) {
    if (!name.empty()) {
        Result<Oid> found = table_access_method(name, context);
        if (found.ok()) return {};
        if (found.error().state() != SqlState::kUndefinedObject) return found.take_error();
    }
    return error(SqlState::kInvalidParameterValue,
                 "invalid value for parameter \"default_table_access_method\": \"{}\"", name)
        .detail(name.empty() ? "default_table_access_method cannot be empty."
                             : fmt::format("Table access method \"{}\" does not exist.", name));
}

Error unusable_index_method(std::string_view name, const Catalog& catalog) {
    const auto method = catalog.objects<AccessMethodDescriptor>().find(kInvalidOid, name);
    return wrong_access_method(name, method || name == "heap", "INDEX");
}

Result<std::string> execute_create_access_method(const ast::CreateAccessMethodStatement& statement,
                                                 StatementContext& context) {
    TRY(require_superuser("create", "access method", statement.name, context));
    AccessMethodDescriptor method;
    method.name = statement.name;
    method.owner = kBootstrapRole;
    method.is_for_tables = statement.is_for_tables;
    method.handler = TRY(access_method_handler(statement, context));
    TRY(put_handler_object(method, context));
    return std::string("CREATE ACCESS METHOD");
}

}  // namespace aerolith
