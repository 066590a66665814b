#include "catalog/languages.h"
#include "ddl/objects/base_type.h"
#include "ddl/objects/built_in_objects.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/object_kind.h"
#include "ddl/utility_binder.h"
#include "planner/bind/resolve.h"
#include "types/type_info.h"

// Lookup of the functions, procedures, aggregates and models that DDL statements name.
namespace aerolith {
namespace {

std::vector<RoutinePtr> routines_named(const ast::ObjectName& name, StatementContext& context) {
    const Catalog& catalog = context.catalog();
    const RoutineScope scope{catalog, context.search_path()};
    return scope.named(name.qualified() ? name.parts[name.parts.size() - 2] : std::string_view(),
                       name.base());
}

FoundObject find_routine_object(const ObjectLookup& lookup) {
    const auto& [kind, reference, context] = lookup;
    const std::vector<RoutinePtr> named = routines_named(reference.name, context);
    if (named.empty()) return std::optional<SchemaObject>();
    std::vector<RoutinePtr> fitting;
    std::vector<Oid> types;
    for (const ast::TypeName* name : reference.argument_types) {
        const Oid shell = TRY(find_shell_type(*name, context));
        types.push_back(shell ? shell : TRY(types_named({&name, 1}, context)).front());
    }
    for (const RoutinePtr& routine : named) {
        const FunctionDescriptor& function = routine->descriptor;
        const char wrong_kind = kind.type == ast::ObjectType::kProcedure  ? 'f'
                                : kind.type == ast::ObjectType::kFunction ? 'p'
                                                                          : 0;
        if (!reference.arguments_given && function.kind == wrong_kind) continue;
        if (kind.type == ast::ObjectType::kModel && function.language != kModelLanguage) continue;
        std::vector<Oid> all;
        all.reserve(function.parameters.size());
        for (const FunctionParameter& parameter : function.parameters)
            all.push_back(parameter.type);
        if (!reference.arguments_given || function.input_types() == types ||
            (all == types && !reference.has_modes))
            fitting.push_back(routine);
    }
    if (fitting.size() > 1)
        return error(SqlState::kAmbiguousFunction, "{} name \"{}\" is not unique", kind.words,
                     written_name(reference.name))
            .hint(reference.arguments_given
                      ? ""
                      : fmt::format("Specify the argument list to select the {} unambiguously.",
                                    kind.words));
    if (fitting.empty()) return std::optional<SchemaObject>();
    const FunctionDescriptor& function = fitting[0]->descriptor;
    const bool is_procedure = function.kind == 'p';
    if ((kind.type == ast::ObjectType::kProcedure && !is_procedure) ||
        (kind.type == ast::ObjectType::kFunction && is_procedure))
        return error(SqlState::kWrongObjectType, "{} is not a {}", describe_routine(function),
                     is_procedure ? "function" : "procedure");
    if (kind.type == ast::ObjectType::kAggregate && !function.aggregate)
        return error(SqlState::kWrongObjectType, "function {} is not an aggregate",
                     describe_routine(function));
    return std::optional(object_of(function, context));
}

std::optional<BuiltInObject> built_in_routine(const ObjectLookup& lookup) {
    const auto found =
        find_built_in(lookup.kind.type == ast::ObjectType::kAggregate ? ast::ObjectType::kFunction
                                                                      : lookup.kind.type,
                      lookup.reference, lookup.context);
    return found.ok() ? *found : std::nullopt;
}

Error missing_routine(const ObjectLookup& lookup) {
    const auto& [kind, reference, context] = lookup;
    if (const auto built_in = built_in_routine(lookup))
        return not_supported(fmt::format("changing the built-in function {}", built_in->name));
    const std::string name = written_name(reference.name);
    if (!reference.arguments_given)
        return error(SqlState::kUndefinedFunction, "could not find a {} named \"{}\"", kind.words,
                     name);
    Result<std::vector<std::string>> types = display_argument_types(reference, context);
    if (!types.ok()) return types.take_error();
    if (kind.type == ast::ObjectType::kAggregate && types->empty()) types->emplace_back("*");
    return error(SqlState::kUndefinedFunction, "{} {}({}) does not exist", kind.words, name,
                 fmt::join(*types, ", "));
}

Status drop_missing_routine(const ObjectLookup& lookup, bool if_exists) {
    const auto& [kind, reference, context] = lookup;
    // A script for PostgreSQL 15 may drop its own version of a function that only later versions have built in.
    if (const auto built_in = built_in_routine(lookup);
        built_in && (!if_exists || is_postgresql_15_function(built_in->oid)))
        return required_by_system(
            fmt::format("function {}({})", built_in->name,
                        fmt::join(TRY(display_argument_types(reference, context)), ",")));
    if (!reference.arguments_given && !if_exists) {
        return error(SqlState::kUndefinedFunction, "could not find a {} named \"{}\"", kind.words,
                     written_name(reference.name));
    }
    std::string types;
    UtilityBinder binder(context.bind_environment());
    for (const ast::TypeName* name : reference.argument_types) {
        Result<Type> type = binder.bind_type_name(*name);
        if (!type.ok()) {
            if (!if_exists) return type.take_error();
            return report_missing(SqlState::kUndefinedObject,
                                  fmt::format("type \"{}\"", written_name(name->name)), true,
                                  context);
        }
        if (!types.empty()) types += if_exists ? "," : ", ";
        types += if_exists ? written_name(name->name) : format_type({type->oid});
        for (std::size_t i = 0; if_exists && i < name->array_bounds.size(); ++i) types += "[]";
    }
    if (types.empty() && kind.type == ast::ObjectType::kAggregate && !if_exists) types = "*";
    return report_missing(SqlState::kUndefinedFunction,
                          fmt::format("{} {}({})", kind.words, written_name(reference.name), types),
                          if_exists, context);
}

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<FunctionDescriptor>) {
    const auto kind = [](ast::ObjectType type, std::string_view keywords, std::string_view words) {
        return ObjectKind{
            type, keywords, words, find_routine_object, missing_routine, drop_missing_routine};
    };
    return {kind(ast::ObjectType::kFunction, "FUNCTION", "function"),
            kind(ast::ObjectType::kProcedure, "PROCEDURE", "procedure"),
            kind(ast::ObjectType::kRoutine, "ROUTINE", "routine"),
            kind(ast::ObjectType::kAggregate, "AGGREGATE", "aggregate"),
            {ast::ObjectType::kModel, "MODEL", "model", find_routine_object}};
}

}  // namespace aerolith
