#include "ddl/objects/transform.h"

#include "catalog/languages.h"
#include "ddl/access/authorize.h"
#include "ddl/handlers.h"
#include "ddl/objects/handler_objects.h"
#include "parser/ast/definition.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

std::shared_ptr<const TransformDescriptor> find_transform(Oid type, std::string_view language,
                                                          const Catalog& catalog) {
    return catalog.objects<TransformDescriptor>().find(
        kInvalidOid, cast_name(type, language_oid(language, catalog)));
}

Error no_such_transform(Oid type, std::string_view language, StatementContext& context) {
    if (!language_oid(language, context.catalog())) return undefined_object("language", language);
    return error(SqlState::kUndefinedObject, "transform for type {} language \"{}\" does not exist",
                 display_type_name(type, context), language);
}

FoundObject find_transform_object(const ObjectLookup& lookup) {
    const auto& [kind, reference, context] = lookup;
    const std::vector<Oid> types = TRY(types_named(reference.argument_types, context));
    const auto found = find_transform(types[0], reference.name.base(), context.catalog());
    return found ? std::optional(object_of(*found, context)) : std::nullopt;
}

Error missing_transform(const ObjectLookup& lookup) {
    Result<std::vector<Oid>> types = types_named(lookup.reference.argument_types, lookup.context);
    if (!types.ok()) return types.take_error();
    return no_such_transform(types->front(), lookup.reference.name.base(), lookup.context);
}

/// Resolves a function from `internal` to `result`. Returns kInvalidOid if `reference` is null.
Result<Oid> transform_function(const ast::ObjectReference* reference, Oid result,
                               StatementContext& context) {
    if (!reference) return kInvalidOid;
    const std::vector<Oid> internal{kInternalPseudoType};
    FunctionDescriptor function;
    bool takes_internal = !reference->arguments_given ||
                          TRY(types_named(reference->argument_types, context)) == internal;
    if (const TypeFunction* built_in = built_in_handler(QualifiedName(reference->name))) {
        function.oid = built_in->oid;
        function.name = built_in->name;
        function.owner = kBootstrapRole;
        function.result = built_in->result;
        function.volatility = static_cast<char>(built_in->volatility);
        takes_internal &= built_in->arguments == std::to_string(kInternalPseudoType);
    } else {
        function = TRY(find_routine(*reference, ast::ObjectType::kFunction, context))->descriptor;
        takes_internal = function.input_types() == internal;
    }
    TRY(require_owner_of(function, "function", context));
    constexpr SqlState kInvalid = SqlState::kInvalidObjectDefinition;
    if (function.result != result)
        return Error(kInvalid,
                     result == kInternalPseudoType
                         ? "return data type of FROM SQL function must be internal"
                         : "return data type of TO SQL function must be the transform data type");
    if (function.volatility == 'v')
        return Error(kInvalid, "transform function must not be volatile");
    if (function.returns_set) return Error(kInvalid, "transform function must not return a set");
    if (!takes_internal)
        return Error(kInvalid, "first argument of transform function must be type internal");
    return function.oid;
}

}  // namespace

SchemaObject object_of(const TransformDescriptor& transform, StatementContext& context) {
    return {class_of(transform), transform, "transform",
            fmt::format("for {} language {}", display_type_name(transform.type, context),
                        language_name(transform.language, context.catalog())),
            transform.name};
}

std::vector<ObjectKind> kinds_of(std::type_identity<TransformDescriptor>) {
    return {{ast::ObjectType::kTransform, "TRANSFORM", "transform", find_transform_object,
             missing_transform}};
}

Result<std::vector<Oid>> transforms_for(ast::List<const ast::TypeName*> types,
                                        std::string_view language, StatementContext& context) {
    const std::vector<Oid> named = TRY(types_named(types, context));
    std::vector<Oid> transforms;
    for (Oid type : named) {
        if (type_info(type).is_array()) type = type_info(type).element;
        const auto found = find_transform(type, language, context.catalog());
        if (!found) return no_such_transform(type, language, context);
        transforms.push_back(found->oid);
    }
    return transforms;
}

Status require_owner_of_transform(const TransformDescriptor& transform, StatementContext& context) {
    if (acts_as_owner(owner_of_type(transform.type, context.catalog()), context)) return {};
    return error(SqlState::kInsufficientPrivilege, "must be owner of type {}",
                 display_type_name(transform.type, context));
}

Result<std::string> execute_create_transform(const ast::CreateTransformStatement& statement,
                                             StatementContext& context) {
    const std::string_view language = statement.object.name.base();
    const std::vector<Oid> types = TRY(types_named(statement.object.argument_types, context));
    TransformDescriptor transform;
    transform.type = types[0];
    const std::string type_name = display_type_name(transform.type, context);
    if (const char kind = type_info(transform.type).kind; kind == 'p' || kind == 'd')
        return error(SqlState::kWrongObjectType, "data type {} is a {}", type_name,
                     kind == 'p' ? "pseudo-type" : "domain");
    TRY(require_owner_of_transform(transform, context));
    TRY(require_usage(transform.type, context));
    transform.language = language_oid(language, context.catalog());
    if (!transform.language) return no_such_transform(transform.type, language, context);
    TRY(require_language(language, context));
    transform.name = cast_name(transform.type, transform.language);
    transform.from_sql = TRY(transform_function(statement.from_sql, kInternalPseudoType, context));
    transform.to_sql = TRY(transform_function(statement.to_sql, transform.type, context));
    if (const auto before = find_transform(transform.type, language, context.catalog());
        before && statement.replace) {
        static_cast<ObjectHead&>(transform) = static_cast<const ObjectHead&>(*before);
        TRY(context.save(transform));
    } else if (!TRY(put_new_object(transform, context))) {
        return error(SqlState::kDuplicateObject,
                     "transform for type {} language \"{}\" already exists", type_name, language);
    }
    return std::string("CREATE TRANSFORM");
}

}  // namespace aerolith
