#include "ddl/objects/built_in_objects.h"

#include "catalog/languages.h"
#include "ddl/access/authorize.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/objects.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

using MaybeBuiltIn = std::optional<BuiltInObject>;

BuiltInObject as_object(const BuiltInFunction& function) {
    return {AclKind::kFunction, function.oid, "function", std::string(function.signature->name)};
}

Result<MaybeBuiltIn> built_in_function_named(const ast::ObjectReference& reference,
                                             StatementContext& context) {
    const QualifiedName name(reference.name);
    std::vector<Oid> schemas = context.search_path();
    if (!name.schema.empty()) {
        const SchemaDescriptor* schema = context.catalog().find_schema(name.schema);
        schemas = {schema ? schema->oid : kInvalidOid};
    }
    MaybeBuiltIn found;
    for (const BuiltInFunction& function : built_in_functions()) {
        if (function.signature->name != name.name || is_internal_function(function.oid) ||
            std::ranges::count(schemas, function.schema()) == 0)
            continue;
        if (reference.arguments_given &&
            function.signature->arguments != TRY(types_named(reference.argument_types, context)))
            continue;
        if (found && found->oid != function.oid)
            return error(SqlState::kAmbiguousFunction, "function name \"{}\" is not unique",
                         name.text())
                .hint("Specify the argument list to select the function unambiguously.");
        found = as_object(function);
    }
    return found;
}

Result<MaybeBuiltIn> referenced_built_in_type(const ast::ObjectReference& reference) {
    const QualifiedName name(reference.name);
    const TypeInfo* type =
        name.schema.empty() || name.schema == "pg_catalog" ? find_type_by_name(name.name) : nullptr;
    if (!type) return MaybeBuiltIn();
    if (type->is_array())
        return Error(SqlState::kInvalidGrantOperation, "cannot set privileges of array types")
            .hint("Set the privileges of the element type instead.");
    return MaybeBuiltIn({AclKind::kType, type->oid, "type", format_type({type->oid})});
}

Result<MaybeBuiltIn> language_named(std::string_view name, const Catalog& catalog) {
    const Language* language = find_language(name);
    const auto defined = catalog.objects<LanguageDescriptor>().find(kInvalidOid, name);
    if (defined && defined->is_trusted) return MaybeBuiltIn();
    if (!language && !defined) return undefined_object("language", name);
    if (!language || !language->is_trusted)
        return error(SqlState::kWrongObjectType, "language \"{}\" is not trusted", name)
            .detail(
                "GRANT and REVOKE are not allowed on untrusted languages, because only superusers "
                "can use untrusted languages.");
    return MaybeBuiltIn({AclKind::kLanguage, language->oid, "language", std::string(name)});
}

}  // namespace

Result<MaybeBuiltIn> find_built_in(ast::ObjectType type, const ast::ObjectReference& reference,
                                   StatementContext& context) {
    if (type == ast::ObjectType::kLanguage)
        return language_named(reference.name.base(), context.catalog());
    if (type == ast::ObjectType::kType) return referenced_built_in_type(reference);
    if (type != ast::ObjectType::kFunction && type != ast::ObjectType::kRoutine)
        return MaybeBuiltIn();
    TRY(require_schema_usage(QualifiedName(reference.name).schema, context));
    return built_in_function_named(reference, context);
}

std::vector<BuiltInObject> built_in_functions_of(Oid schema) {
    std::vector<BuiltInObject> all;
    for (const BuiltInFunction& function : built_in_functions())
        if (function.schema() == schema && !is_internal_function(function.oid))
            all.push_back(as_object(function));
    return all;
}

Result<const VirtualTable*> find_system_table(const ast::RelationName& name,
                                              StatementContext& context) {
    if (!name.schema.empty()) {
        TRY(require_schema_usage(name.schema, context));
        return VirtualTables::find(name.schema, name.name);
    }
    const VirtualTable* table = nullptr;
    for (Oid schema : context.search_path()) {
        table = VirtualTables::find(context.catalog().schema(schema)->name, name.name);
        if (table || context.catalog().find_relation(schema, name.name)) break;
    }
    return table;
}

}  // namespace aerolith
