#include "ddl/access/authorize.h"
#include "ddl/handlers.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/object_kind.h"
#include "parser/ast/definition.h"
#include "planner/bind/coerce.h"
#include "types/type_info.h"
#include "types/user_defined/alias_type.h"

/// CREATE CAST.
namespace aerolith {
namespace {

Error wrong_cast(std::string message) {
    return Error(SqlState::kInvalidObjectDefinition, std::move(message));
}

Result<Oid> cast_function(const ast::ObjectReference& reference, const CastSpec& cast,
                          StatementContext& context) {
    const QualifiedName name(reference.name);
    const std::vector<const ScalarFunction*> named = functions_named(name, context);
    if (!reference.arguments_given && named.size() > 1)
        return error(SqlState::kAmbiguousFunction, "function name \"{}\" is not unique",
                     name.text())
            .hint("Specify the argument list to select the function unambiguously.");
    if (!reference.arguments_given && named.empty())
        return missing_object(ast::ObjectType::kFunction, reference, context);
    const std::vector<Oid> arguments = reference.arguments_given
                                           ? TRY(types_named(reference.argument_types, context))
                                           : named[0]->signature.arguments;
    const ScalarFunction& function = *TRY(exact_function(name, arguments, context));
    if (arguments.empty() || arguments.size() > 3)
        return wrong_cast("cast function must take one to three arguments");
    if (!is_binary_coercible(cast.source, arguments[0], context.catalog()))
        return wrong_cast(
            "argument of cast function must match or be binary-coercible from source data type");
    if (arguments.size() > 1 && arguments[1] != type_oid::kInt4)
        return wrong_cast("second argument of cast function must be type integer");
    if (arguments.size() > 2 && arguments[2] != type_oid::kBool)
        return wrong_cast("third argument of cast function must be type boolean");
    if (!is_binary_coercible(function.signature.result, cast.target, context.catalog()))
        return wrong_cast(
            "return data type of cast function must match or be binary-coercible to target data "
            "type");
    if (function.signature.returns_set) return wrong_cast("cast function must not return a set");
    // A cast from a type to itself applies a type modifier, so it never runs for a type without modifiers.
    const TypeInfo& target = type_info(cast.target);
    if (cast.source == cast.target && arguments.size() > 1 &&
        type_info(target.is_array() ? target.element : target.oid).apply_typmod &&
        !context.catalog().cast(cast.source, cast.target))
        return not_supported("a cast that replaces the built-in handling of a type modifier");
    return function.spec->oid;
}

Status check_without_function(const CastSpec& cast, StatementContext& context) {
    const TypeInfo& source = type_info(representation_of(cast.source));
    const TypeInfo& target = type_info(representation_of(cast.target));
    TRY(require_superuser("create a cast WITHOUT FUNCTION", context));
    if (source.length != target.length || source.by_value != target.by_value ||
        source.alignment != target.alignment)
        return wrong_cast("source and target data types are not physically compatible");
    for (const auto& [kind, word] : {std::pair('c', "composite"), std::pair('e', "enum")})
        if (source.kind == kind || target.kind == kind)
            return wrong_cast(fmt::format("{} data types are not binary-compatible", word));
    if (source.element != kInvalidOid || target.element != kInvalidOid)
        return wrong_cast("array data types are not binary-compatible");
    if (source.kind == 'd' || target.kind == 'd')
        return wrong_cast("domain data types must not be marked binary-compatible");
    if (is_json_string_cast(cast.source, cast.target)) return {};
    // Our value layouts differ from PostgreSQL's, and values are not validated after input.
    const bool takes_any =
        source.oid == target.oid || target.physical != Physical::kBytes ||
        (source.category == 'S' && (target.category == 'S' || target.oid == type_oid::kBytea));
    if (source.physical == target.physical && takes_any) return {};
    return not_supported("a cast WITHOUT FUNCTION between these types");
}

FoundObject find_cast_object(const ObjectLookup& lookup) {
    const auto& [kind, reference, context] = lookup;
    const std::vector<Oid> types = TRY(types_named(reference.argument_types, context));
    if (const auto own = context.catalog().objects<CastDescriptor>().find(
            kInvalidOid, cast_name(types[0], types[1])))
        return std::optional(object_of(*own, context));
    if (context.catalog().cast(types[0], types[1]))
        return not_supported("changing a built-in cast");
    return std::optional<SchemaObject>();
}

Error missing_cast(const ObjectLookup& lookup) {
    Result<std::vector<std::string>> types =
        display_argument_types(lookup.reference, lookup.context);
    if (!types.ok()) return types.take_error();
    return error(SqlState::kUndefinedObject, "cast from type {} to type {} does not exist",
                 types->front(), types->back());
}

}  // namespace

Oid owner_of_type(Oid type, const Catalog& catalog) {
    if (const TypeInfo& info = type_info(type); info.is_array()) type = info.element;
    if (const TypePtr own = catalog.types().find(type)) return own->owner;
    const RelationPtr table = catalog.relation_of_type(type);
    return table ? table->owner : kBootstrapRole;
}

SchemaObject object_of(const CastDescriptor& cast, StatementContext& context) {
    return {class_of(cast), cast, "cast",
            fmt::format("from {} to {}", display_type_name(cast.spec.source, context),
                        display_type_name(cast.spec.target, context)),
            cast.name};
}

std::vector<ObjectKind> kinds_of(std::type_identity<CastDescriptor>) {
    return {{ast::ObjectType::kCast, "CAST", "cast", find_cast_object, missing_cast}};
}

Status require_owner_of_cast(const CastSpec& cast, StatementContext& context) {
    for (Oid type : {cast.source, cast.target})
        if (acts_as_owner(owner_of_type(type, context.catalog()), context)) return {};
    return error(SqlState::kInsufficientPrivilege, "must be owner of type {} or type {}",
                 display_type_name(cast.source, context), display_type_name(cast.target, context));
}

Result<std::string> execute_create_cast(const ast::CreateCastStatement& statement,
                                        StatementContext& context) {
    const std::vector<Oid> types = TRY(types_named(statement.types.argument_types, context));
    for (Oid type : types) TRY(require_usage(type, context));
    const TypeInfo &source = type_info(types[0]), &target = type_info(types[1]);
    for (const auto& [type, word] : {std::pair(&source, "source"), std::pair(&target, "target")})
        if (type->kind == 'p')
            return error(SqlState::kWrongObjectType, "{} data type {} is a pseudo-type", word,
                         type->sql_name);
    CastDescriptor cast;
    cast.name = cast_name(source.oid, target.oid);
    cast.spec = {source.oid, target.oid, static_cast<CastContext>(statement.context),
                 static_cast<CastMethod>(statement.method)};
    TRY(require_owner_of_cast(cast.spec, context));
    if (source.kind == 'd' || target.kind == 'd')
        context.notice(Severity::kWarning,
                       "cast will be ignored because the {} data type is a domain",
                       source.kind == 'd' ? "source" : "target");
    if (cast.spec.method == CastMethod::kFunction)
        cast.spec.function = TRY(cast_function(statement.function, cast.spec, context));
    if (cast.spec.method == CastMethod::kBinary) TRY(check_without_function(cast.spec, context));
    if (cast.spec.method == CastMethod::kInOut && (!source.print || !target.parse))
        return not_supported("a cast WITH INOUT between these types");
    const ScalarFunction* function = context.catalog().function(cast.spec.function);
    if (source.oid == target.oid && (!function || function->signature.arguments.size() < 2))
        return wrong_cast("source data type and target data type are the same");
    if (context.catalog().cast(source.oid, target.oid) || !TRY(put_new_object(cast, context)))
        return error(SqlState::kDuplicateObject, "cast from type {} to type {} already exists",
                     display_type_name(source.oid, context),
                     display_type_name(target.oid, context));
    return std::string("CREATE CAST");
}

}  // namespace aerolith
