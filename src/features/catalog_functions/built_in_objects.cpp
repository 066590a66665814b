#include "features/catalog_functions/built_in_objects.h"

#include "catalog/built_in_access.h"
#include "catalog/index_methods.h"
#include "catalog/virtual_table.h"
#include "ddl/catalog/comments.h"
#include "functions/registry.h"
#include "functions/type_functions.h"
#include "session/names.h"

namespace aerolith {
namespace {

FunctionDescriptor internal_descriptor(const Signature& signature) {
    FunctionDescriptor function;
    function.schema = kPgCatalogSchema;
    function.name = function.body = signature.name;
    function.language = "internal";
    function.result = signature.result;
    function.returns_set = signature.returns_set;
    function.volatility = 'i';
    function.parallel = 's';
    function.cost = 1;
    for (Oid type : signature.arguments) function.parameters.emplace_back().type = type;
    if (signature.variadic_element != kInvalidOid) function.parameters.back().mode = 'v';
    return function;
}

std::string describe_system_table(const VirtualTable& table, std::int32_t column,
                                  CatalogView& session) {
    const std::string whole = fmt::format("{} {}", table.is_view ? "view" : "table",
                                          session.eval().relation_name(table.oid));
    if (column == 0) return whole;
    if (column < 0 || column > std::ssize(table.columns)) return {};
    return fmt::format("column {} of {}", table.columns.begin()[column - 1].name, whole);
}

}  // namespace

std::optional<FunctionDescriptor> built_in_descriptor(Oid oid) {
    if (const BuiltInFunction* callable = find_built_in_function(oid)) {
        FunctionDescriptor function = internal_descriptor(*callable->signature);
        function.schema = callable->schema();
        function.kind = callable->kind;
        const auto copy_properties = [&](const auto* found) {
            if (!found) return;
            function.volatility = static_cast<char>(found->spec->volatility);
            function.strict = found->spec->nulls == Nulls::kReturnNull;
        };
        copy_properties(Registry::instance().set(oid));
        copy_properties(Registry::instance().scalar(oid));
        return function;
    }
    const TypeFunction* support = find_type_function(oid);
    if (!support) return std::nullopt;
    FunctionDescriptor function = internal_descriptor({.name = support->name,
                                                       .arguments = argument_types_of(*support),
                                                       .result = support->result});
    function.volatility = static_cast<char>(support->volatility);
    function.strict = support->strict;
    return function;
}

std::string describe_built_in(const ObjectAddress& address, CatalogView& session) {
    constexpr Oid kPgAm = 2601;
    if (address.catalog == kRelationClass) {
        const VirtualTable* table = VirtualTables::find(address.oid);
        return table ? describe_system_table(*table, address.column, session) : "";
    }
    if (address.catalog == FunctionDescriptor::kCatalog) {
        const std::string text = function_signature(address.oid);
        const Signature* signature = function_signature_of(address.oid);
        if (signature && !signature->schema.empty())
            return fmt::format("function {}.{}", signature->schema, text);
        return text.empty() ? text : "function " + text;
    }
    for (const IndexMethod& method : index_methods())
        if (address.catalog == kPgAm && !method.extension.empty() && address.oid == method.oid)
            return fmt::format("access method {}", method.name);
    return {};
}

}  // namespace aerolith
