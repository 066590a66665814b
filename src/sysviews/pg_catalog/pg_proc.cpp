#include "catalog/built_in_access.h"
#include "catalog/languages.h"
#include "catalog/library_symbols.h"
#include "catalog/native_code.h"
#include "catalog/object_parts.h"
#include "catalog/tree_owners.h"
#include "ddl/access/authorize.h"
#include "functions/registry.h"
#include "functions/type_functions.h"
#include "session/names.h"
#include "session/system_view_context.h"
#include "sysviews/acl_text.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {
namespace {

struct ProcedureFacts {
    Oid oid;
    const Signature* signature;
    char kind;  // pg_proc.prokind
    Volatility volatility;
    bool strict;
};

Status emit_procedure(RowBuilder& row, CatalogView& session, const ObjectFilter& filter,
                      const ProcedureFacts& facts) {
    if (!filter.accepts(facts.oid, facts.signature->name)) return {};
    show_built_in_acl(row, "proacl", session, AclKind::kFunction, facts.oid);
    const Signature& signature = *facts.signature;
    row.set("oid", facts.oid)
        .set("proname", signature.name)
        .set("pronamespace", find_built_in_function(facts.oid)->schema())
        .set("proowner", built_in_owner(session.catalog(), AclKind::kFunction, facts.oid));
    row.set("prolang", kInternalLanguage)
        .set("procost", 1)
        .set("prorows", signature.returns_set ? 1000 : 0);
    row.set("provariadic", signature.variadic_element)
        .set("prokind", facts.kind)
        .set("proisstrict", facts.strict);
    row.set("proretset", signature.returns_set)
        .set("provolatile", static_cast<char>(facts.volatility))
        .set("proparallel", 's');
    row.set("pronargs", signature.arguments.size())
        .set("pronargdefaults", signature.defaults)
        .set("prorettype", signature.result);
    return row.set("proargtypes", vector_text(signature.arguments))
        .set("prosrc", signature.name)
        .emit();
}

/// Sets the names, modes and types of all parameters, but only where they add information to the input types.
void set_parameters(RowBuilder& row, const FunctionDescriptor& function) {
    std::vector<std::string> names, modes, types;
    for (const FunctionParameter& parameter : function.parameters) {
        names.push_back(parameter.name);
        modes.emplace_back(1, parameter.mode);
        types.push_back(std::to_string(parameter.type));
    }
    const auto is_plain = [](const FunctionParameter& parameter) { return parameter.mode == 'i'; };
    if (!std::ranges::all_of(function.parameters, is_plain))
        row.set("proargmodes", array_text(modes)).set("proallargtypes", array_text(types));
    if (!std::ranges::all_of(names, &std::string::empty)) row.set("proargnames", array_text(names));
}

Status emit_routine(RowBuilder& row, CatalogView& session, const Routine& routine) {
    const FunctionDescriptor& function = routine.descriptor;
    const std::vector<Oid> inputs = function.input_types();
    row.set("oid", function.oid)
        .set("proname", function.name)
        .set("pronamespace", function.schema)
        .set("proowner", function.owner)
        .set("prolang", creating_type(function.oid, session.catalog()) ? kInternalLanguage
                        : function.user_language                       ? function.user_language
                                                                       : language_of(function).oid)
        .set("procost", function.cost);
    row.set("prorows", function.rows)
        .set("provariadic", routine.scalar.signature.variadic_element)
        .set("prokind", function.kind)
        .set("prosecdef", function.security_definer)
        .set("proleakproof", function.leakproof)
        .set("proisstrict", function.strict);
    row.set("proretset", function.returns_set)
        .set("provolatile", function.volatility)
        .set("proparallel", function.parallel)
        .set("pronargs", inputs.size())
        .set("pronargdefaults", routine.scalar.signature.defaults);
    row.set("prorettype", function.result).set("proargtypes", vector_text(inputs));
    set_parameters(row, function);
    row.set("prosupport", function.support);
    std::vector<std::string> transformed;
    for (Oid oid : function.transforms)
        if (const auto transform = session.catalog().objects<TransformDescriptor>().find(oid))
            transformed.push_back(std::to_string(transform->type));
    if (!transformed.empty()) row.set("protrftypes", array_text(transformed));
    if (routine.scalar.signature.defaults > 0)
        row.set("proargdefaults", TreeAddress{function.oid}.text());
    if (function.standard_body)
        row.set("prosqlbody", TreeAddress{function.oid, kInvalidOid, true}.text());
    else if (const LibrarySymbol* linked = library_symbol_of(function))
        row.set("prosrc", linked->symbol).set("probin", linked->library);
    else
        row.set("prosrc", shown_body(function, session.current_role(), authority_of(session)));
    if (!function.settings.empty()) row.set("proconfig", array_text(function.settings));
    if (function.acl) row.set("proacl", acl_array(session, *function.acl));
    return row.emit();
}

Status emit_type_function(RowBuilder& row, const TypeFunction& function) {
    if (function_signature_of(function.oid)) return {};
    row.set("oid", function.oid)
        .set("proname", function.name)
        .set("pronamespace", kPgCatalogSchema)
        .set("proowner", kBootstrapRole);
    row.set("prolang", kInternalLanguage)
        .set("procost", 1)
        .set("prokind", 'f')
        .set("proisstrict", function.strict);
    row.set("provolatile", static_cast<char>(function.volatility))
        .set("proparallel", 's')
        .set("pronargs", std::ranges::count(function.arguments, ' ') + !function.arguments.empty());
    return row.set("prorettype", function.result)
        .set("proargtypes", function.arguments)
        .set("prosrc", function.name)
        .emit();
}

}  // namespace

Status produce_pg_proc(SystemViewContext& context, const ObjectFilter& filter, RowBuilder& row) {
    const Registry& registry = Registry::instance();
    const auto emit_function = [&](const auto& function) {
        const auto& spec = *function.spec;
        return emit_procedure(row, context.session, filter,
                              {spec.oid, &function.signature, 'f', spec.volatility,
                               spec.nulls == Nulls::kReturnNull});
    };
    const auto emit_aggregate = [&](const auto& function, char kind) {
        return emit_procedure(
            row, context.session, filter,
            {function.spec->oid, &function.signature, kind, Volatility::kImmutable, false});
    };
    for (const ScalarFunction& function : registry.all_scalars()) TRY(emit_function(function));
    for (const AggregateFunction& function : registry.all_aggregates())
        TRY(emit_aggregate(function, 'a'));
    for (const WindowFunction& function : registry.all_windows())
        TRY(emit_aggregate(function, 'w'));
    for (const SetFunction& function : registry.all_sets()) TRY(emit_function(function));
    for (const TypeFunction& function : type_functions())
        if (filter.accepts(function.oid, function.name)) TRY(emit_type_function(row, function));
    for (const auto& [oid, routine] : context.session.catalog().routines())
        if (filter.accepts(oid, routine->descriptor.name))
            TRY(emit_routine(row, context.session, *routine));
    return {};
}

}  // namespace aerolith
