#include "ddl/objects/definitions.h"

#include "catalog/built_in_access.h"
#include "ddl/access/authorize.h"
#include "functions/registry.h"
#include "planner/bind/resolve.h"
#include "planner/deparse/catalog_names.h"

namespace aerolith {

QualifiedName::QualifiedName(const ast::ObjectName& written)
    : schema(written.qualified() ? written.parts[written.parts.size() - 2] : ""),
      name(written.base()) {}

Result<std::string> option_value(const ast::Option& option) {
    switch (option.type) {
        case ast::Option::Type::kNone:
            return error(SqlState::kSyntaxError, "{} requires a parameter", option.name);
        case ast::Option::Type::kInteger:
            return std::to_string(option.integer);
        case ast::Option::Type::kType:
        case ast::Option::Type::kName:
            return TRY(option_name(option)).text();
        default:
            return std::string(option.text);
    }
}

Result<bool> option_boolean(const ast::Option& option) {
    const std::string text =
        option.type == ast::Option::Type::kNone ? "1" : TRY(option_value(option));
    if (text == "true" || text == "on" || text == "1") return true;
    if (text == "false" || text == "off" || text == "0") return false;
    return error(SqlState::kSyntaxError, "{} requires a Boolean value", option.name);
}

Result<QualifiedName> option_name(const ast::Option& option) {
    if (option.type == ast::Option::Type::kType) return QualifiedName(option.type_name->name);
    if (option.type != ast::Option::Type::kName)
        return QualifiedName("", TRY(option_value(option)));
    const std::size_t last = option.names.size() - 1;
    return QualifiedName(std::string(last > 0 ? option.names[last - 1].name : ""),
                         std::string(option.names[last].name));
}

Result<Oid> option_type(const ast::Option& option, StatementContext& context) {
    const std::string text = TRY(option_value(option));
    const std::string_view part = text;
    ast::TypeName as_text;
    as_text.name.parts = {&part, 1};
    const ast::TypeName* name = option.type_name ? option.type_name : &as_text;
    return TRY(types_named({&name, 1}, context)).front();
}

void warn_unknown_option(std::string_view object, const ast::Option& unknown,
                         StatementContext& context) {
    context.notice(
        {.severity = Severity::kWarning,
         .state = SqlState::kSyntaxError,
         .message = fmt::format("{} attribute \"{}\" not recognized", object, unknown.name)});
}

std::string display_type_name(Oid type, StatementContext& context) {
    return CatalogNames{context.catalog(), context.search_path()}.type({type});
}

std::vector<const ScalarFunction*> functions_named(const QualifiedName& name,
                                                   StatementContext& context) {
    std::vector<const ScalarFunction*> found;
    for (const ScalarFunction* function : Registry::instance().scalars(name.name))
        if (function->signature.schema == (name.schema == "pg_catalog" ? "" : name.schema) &&
            !is_internal_function(function->spec->oid))
            found.push_back(function);
    const RoutineScope scope{context.catalog(), context.search_path()};
    for (const RoutinePtr& routine : scope.named(name.schema, name.name))
        if (routine->descriptor.kind == 'f') found.push_back(&routine->scalar);
    return found;
}

Error no_such_function(const QualifiedName& name, std::span<const Oid> arguments,
                       StatementContext& context) {
    std::vector<std::string> types;
    for (Oid type : arguments) types.push_back(display_type_name(type, context));
    return error(SqlState::kUndefinedFunction, "function {}({}) does not exist", name.text(),
                 fmt::join(types, ", "));
}

Result<const ScalarFunction*> exact_function(const QualifiedName& name,
                                             const std::vector<Oid>& arguments,
                                             StatementContext& context) {
    TRY(require_schema_usage(name.schema, context));
    for (const ScalarFunction* function : functions_named(name, context))
        if (function->signature.arguments == arguments) return function;
    return no_such_function(name, arguments, context);
}

Status check_usable(const ScalarFunction& function, StatementContext& context) {
    if (function.signature.returns_set)
        return error(SqlState::kDatatypeMismatch, "function {} returns a set",
                     describe_routine(function.routine->descriptor));
    return authority_of(context).require(context.current_role(), AclKind::kFunction,
                                         function.spec->oid);
}

Result<std::vector<std::string>> display_argument_types(const ast::ObjectReference& reference,
                                                        StatementContext& context) {
    std::vector<std::string> names;
    for (const Oid type : TRY(types_named(reference.argument_types, context)))
        names.push_back(type == kInvalidOid ? "" : display_type_name(type, context));
    return names;
}

}  // namespace aerolith
