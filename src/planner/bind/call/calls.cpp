#include "planner/bind/call/calls.h"

#include "catalog/built_in_access.h"
#include "catalog/native_code.h"
#include "functions/registry.h"
#include "planner/bind/call/aggregates.h"
#include "planner/bind/call/arguments.h"
#include "planner/bind/call/inline_call.h"
#include "planner/bind/call/named_notation.h"
#include "planner/bind/call/user_ordered_set.h"
#include "planner/bind/call/windows.h"
#include "planner/bind/collations.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/let.h"
#include "planner/bind/expr/parts.h"
#include "planner/bind/expr/rows.h"
#include "planner/bind/json/user_casts.h"
#include "planner/bind/resolve.h"
#include "planner/bind/stored/embedded_expressions.h"
#include "planner/call_macro.h"
#include "planner/logical/make.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

bool allows_sets(ExprPlace place) {
    return place == ExprPlace::kSelect || place == ExprPlace::kOrderBy ||
           place == ExprPlace::kGroupBy || place == ExprPlace::kWindowDefinition ||
           place == ExprPlace::kInsertValues || place == ExprPlace::kOther;
}

Status check_set_place(int location, ExprPlace place) {
    if (place == ExprPlace::kFunctionInFrom) {
        return error(SqlState::kFeatureNotSupported,
                     "set-returning functions must appear at top level of FROM")
            .at(location);
    }
    if (!allows_sets(place)) {
        std::string_view name_of_place =
            place == ExprPlace::kWindowFrame ? "window definitions" : place_name(place);
        return error(SqlState::kFeatureNotSupported,
                     "set-returning functions are not allowed in {}", name_of_place)
            .at(location);
    }
    return {};
}

Status reject_aggregate_clauses(const ast::FunctionCall& call) {
    if (!call.distinct && !call.filter && call.order_by.empty()) return {};
    return error(SqlState::kWrongObjectType, "{} specified, but {} is not an aggregate function",
                 call.distinct ? "DISTINCT"
                 : call.filter ? "FILTER"
                               : "ORDER BY",
                 call.name.base())
        .at(call.location);
}

std::string written_call_text(const ast::FunctionCall& call, const ResolvedCall& resolved,
                              const std::vector<ExprPtr>& arguments) {
    return call_signature_text(call.name.qualified() ? call.name.parts[0] : std::string_view(),
                               call.name.base(), type_oids_of(arguments), resolved.names);
}

/// Returns the type with the name of the called function, or null. `is_used` records the
/// dependency on it.
const TypeInfo* type_named_like(BindContext& context, const ast::FunctionCall& call, bool is_used) {
    if (!call.name.qualified() || call.name.parts[0] == "pg_catalog") {
        if (const TypeInfo* built_in = find_type_by_name(call.name.base())) return built_in;
    }
    if (context.environment.catalog.types().empty()) return nullptr;
    // A type that is newer than a stored tree must not change its meaning.
    const Symbols& symbols = context.symbols;
    if (symbols.is_replaying() && !symbols.find(symbols.key(Symbols::Kind::kType, call.name.parts)))
        return nullptr;
    ast::TypeName written{};
    written.name = call.name;
    const Result<Type> type = context.names.bind_type_name(written, is_used);
    if (!type.ok()) return nullptr;
    const TypeInfo& info = type_info(type->oid);
    if (call.name.qualified()) return &info;
    // Any role can create a temporary domain, whose checks would run in place of the function.
    const Catalog& catalog = context.environment.catalog;
    const TypePtr defined = catalog.types().find(info.is_array() ? info.element : info.oid);
    const SchemaDescriptor* schema = defined ? catalog.schema(defined->schema) : nullptr;
    return schema && !schema->name.starts_with(kTemporarySchema) ? &info : nullptr;
}

/// Binds field(row) as row.field, or type(value) as a cast, if no function of that name accepts the argument. Returns
/// null and leaves `arguments` intact if neither applies.
Result<ExprPtr> bind_field_or_cast(BindContext& context, const ast::FunctionCall& call,
                                   std::vector<ExprPtr>& arguments) {
    const std::string_view name = call.name.base();
    const TypeInfo* type = type_named_like(context, call, false);
    const std::vector<RowField> fields = context.row_types.fields_of_row(*arguments.front());
    if (!fields.empty() && !call.name.qualified() && !resolve_call(context, call, arguments).ok() &&
        std::ranges::count(fields, context.symbols.field_name(arguments.front()->type.oid, name),
                           &RowField::name) > 0)
        return select_field(context, std::move(arguments.front()), name, call.location);
    if (type && type->kind != 'c' && type->kind != 'p' && fields.empty()) {
        Result<ResolvedCall> as_function = resolve_call(context, call, arguments);
        const bool literal = type->kind == 'b' && !type->is_array() &&
                             arguments.front()->type.oid == type_oid::kUnknown;
        if (literal ||
            (!as_function.ok() && context.coercer.can_coerce(arguments.front()->type.oid, type->oid,
                                                             CastContext::kExplicit))) {
            type_named_like(context, call, true);
            return context.coercer.coerce(std::move(arguments.front()), {type->oid},
                                          CastContext::kExplicit, call.location);
        }
    }
    return ExprPtr{};
}

/// Binds MERGE_ACTION(). Outside of MERGE, returns null if a user-defined function may be meant.
Result<ExprPtr> bind_merge_action(BindContext& context, const Scope& scope, int location) {
    for (const Scope* level = &scope; level; level = level->parent)
        if (level->merge_action)
            return context.recorder.verbatim(
                make_column(level->merge_action, {type_oid::kText}, location), "MERGE_ACTION()");
    const RoutineScope routines{context.environment.catalog, context.environment.search_path};
    if (context.symbols.is_replaying() || !routines.named("", "merge_action").empty())
        return ExprPtr();
    return Error(SqlState::kSyntaxError,
                 "MERGE_ACTION() can only be used in the RETURNING list of a MERGE command")
        .at(location);
}

/// Builds the call of a scalar or set-returning function. For `known_routines`, see inline_call().
Result<ExprPtr> make_call(BindContext& context, const ast::FunctionCall& call,
                          ResolvedCall& resolved, std::vector<ExprPtr> arguments,
                          std::size_t known_routines) {
    arguments = TRY(convert_arguments(context, resolved, std::move(arguments)));
    bool any = resolved.scalar && resolved.scalar->signature.variadic_element == type_oid::kAny;
    if (any && call.variadic && !type_info(base_type(arguments.back()->type).oid).is_array()) {
        return error(SqlState::kDatatypeMismatch, "VARIADIC argument must be an array")
            .at(arguments.back()->location);
    }
    if (resolved.kind == CallKind::kSet) {
        context.set_calls.note(call.location);
        return make_expr(ExprKind::kSetFunction, {resolved.result}, std::move(arguments),
                         call.location, resolved.set);
    }
    if (const Routine* routine = resolved.scalar->routine) {
        if (ExprPtr inlined =
                inline_call(context, *routine, known_routines, arguments, call.location))
            return inlined;
    }
    ExprPtr bound =
        make_function_call({resolved.scalar, nullptr, false, false,
                            call.variadic || resolved.variadic_from >= 0, call.sql_syntax},
                           {resolved.result}, std::move(arguments), call.location);
    TRY(apply_json_casts(context, resolved.oid(), *bound));
    TRY(bind_native_call(context, *bound));
    return bound;
}

/// Gives each parameter that is passed as $1::void its type, so that the call ignores it like a declared one.
Status deduce_void_parameters(BindContext& context, const ast::FunctionCall& call,
                              const Scope& scope, ExprPlace place) {
    for (const ast::FunctionArgument& argument : call.arguments) {
        const auto* cast = argument.value->try_as<ast::TypeCast>();
        if (cast && cast->operand->try_as<ast::Param>() && cast->type->name.base() == "void")
            TRY(bind_expr(context, *cast, scope, place));
    }
    return {};
}

}  // namespace

Status bind_native_call(BindContext& context, Expr& call) {
    const NativeFunction* native = called_native(call);
    return native && native->bind ? native->bind(context, call) : Status();
}

std::vector<CallMacro>& call_macros() {
    static auto* const all = new std::vector<CallMacro>;
    return *all;
}

Result<ResolvedCall> resolve_call(BindContext& context, const ast::FunctionCall& call,
                                  std::span<const ExprPtr> arguments, std::string_view noun) {
    const ast::ObjectName& name = call.name;
    std::vector<std::string_view> names = TRY(written_argument_names(call));
    // WITHIN GROUP adds arguments.
    if (!names.empty()) names.resize(arguments.size());
    const RoutineScope routines{context.environment.catalog, context.environment.search_path, noun};
    const std::string_view schema = name.qualified() ? name.parts[0] : std::string_view{};
    if (!call.sql_syntax) TRY(context.names.use_schema_of(name));
    ResolvedCall resolved = TRY(resolve_function(schema, name.base(), arguments, call.variadic,
                                                 context.coercer, call.location, &routines, names));
    if (!call.sql_syntax && !context.names_internal_functions &&
        is_internal_function(resolved.oid()))
        return error(SqlState::kInsufficientPrivilege, "permission denied for function {}",
                     name.base())
            .detail("The function is internal and cannot be called from SQL.")
            .at(call.location);
    if (resolved.aggregate && !call.over && !names.empty())
        return Error(SqlState::kFeatureNotSupported, "aggregates cannot use named arguments")
            .at(call.location);
    const Routine* routine = resolved.routine();
    if (resolved.aggregate)
        routine = context.environment.catalog.routines().find(resolved.aggregate->spec->oid).get();
    if (!routine) {
        TRY(context.uses.use_function(resolved.oid()));
        return resolved;
    }
    TRY(context.uses.use_routine(*routine));
    context.symbols.note_use({routine->descriptor.oid});
    return resolved;
}

Result<ExprPtr> bind_function(BindContext& context, const ast::FunctionCall& call,
                              const Scope& scope, ExprPlace place) {
    if (call.name.parts.size() > 2)
        return not_supported("a database-qualified function name", call.location);
    if (const EmbeddedExpressions* embedded = context.environment.embedded) {
        if (ExprPtr stored = TRY(embedded->bind(context, call, scope))) return stored;
    }
    if (scope.bind_own_call) {
        if (ExprPtr own = TRY(scope.bind_own_call(call))) return own;
    }
    std::string_view name = call.name.base();
    for (const CallMacro& macro : call_macros()) {
        if (macro.name != name) continue;
        if (ExprPtr bound = TRY(macro.bind(context, call, scope, place))) return bound;
    }
    if (name == "merge_action" && call.arguments.empty() && !call.name.qualified() && !call.over &&
        !call.filter && !call.star) {
        if (ExprPtr action = TRY(bind_merge_action(context, scope, call.location))) return action;
    }
    if (name == "aerolith_assign_part" && context.environment.variables &&
        call.arguments.size() == 2 && call.arguments[0].value->kind == ast::ExprKind::kIndirection)
        return bind_part_assignment(context, call, scope, place);
    TRY(deduce_void_parameters(context, call, scope, place));
    if (const auto kept = context.parameters.without_void(call.arguments);
        kept.size() < call.arguments.size()) {
        ast::FunctionCall shorter = call;
        shorter.arguments = kept;
        return bind_function(context, shorter, scope, place);
    }
    std::vector<ExprPtr> arguments;
    for (const ast::FunctionArgument& argument : call.arguments) {
        ExprPtr row = TRY(bind_row_star(context, *argument.value, scope, place, true));
        if (!row) row = TRY(bind_expr(context, *argument.value, scope, place));
        arguments.push_back(std::move(row));
    }
    bool plain = !call.over && !call.within_group && !call.star && !call.distinct && !call.filter &&
                 call.order_by.empty() && !has_named_arguments(call);
    if (plain && arguments.size() == 1 && !(call.sql_syntax && call.name.qualified())) {
        if (ExprPtr other = TRY(bind_field_or_cast(context, call, arguments))) return other;
    }
    if (call.star && TRY(resolve_call(context, call, arguments)).kind != CallKind::kAggregate)
        return error(SqlState::kWrongObjectType,
                     "{0}(*) specified, but {0} is not an aggregate function", name)
            .at(call.location);
    Let let;
    if (name == "overlaps" && arguments.size() == 4 && !has_named_arguments(call)) {
        // Convert (start, interval) to (start, end).
        for (std::size_t i : {std::size_t{1}, std::size_t{3}}) {
            if (arguments[i]->type.oid != type_oid::kInterval) continue;
            if (!context.recorder.is_on())
                arguments[i - 1] = let.share(std::move(arguments[i - 1]));
            arguments[i] =
                TRY(make_operator("+", arguments[i - 1]->clone(), std::move(arguments[i]),
                                  context.coercer, call.location));
        }
    }
    if (call.within_group)
        return bind_ordered_set(context, call, std::move(arguments), scope, place);
    const std::size_t known_routines = context.uses.routines().size();
    ResolvedCall resolved = TRY(resolve_call(context, call, arguments));
    if (resolved.kind == CallKind::kAggregate &&
        (resolved.aggregate->spec->ordered_set ||
         user_ordered_set(*resolved.aggregate, context.environment.catalog)))
        return error(SqlState::kWrongObjectType,
                     "WITHIN GROUP is required for ordered-set aggregate {}", call.name.base())
            .at(call.location);
    if (call.over || resolved.kind == CallKind::kWindow ||
        (resolved.aggregate && is_native_window_function(*resolved.aggregate->spec)))
        return bind_window_call(context, call, resolved, std::move(arguments), scope, place);
    if (resolved.scalar && resolved.scalar->routine && resolved.scalar->routine->is_procedure()) {
        return error(SqlState::kWrongObjectType, "{} is a procedure",
                     written_call_text(call, resolved, arguments))
            .hint("To call a procedure, use CALL.")
            .at(call.location);
    }
    if (resolved.kind == CallKind::kAggregate)
        return bind_aggregate(context, call, resolved, std::move(arguments), scope, place);
    TRY(reject_aggregate_clauses(call));
    if (resolved.kind == CallKind::kSet) TRY(check_set_place(call.location, place));
    return std::move(let).around(
        TRY(make_call(context, call, resolved, std::move(arguments), known_routines)));
}

Result<ExprPtr> bind_field_or_call(BindContext& context, ExprPtr value, std::string_view name,
                                   ExprPlace place, int location) {
    if (std::ranges::count(context.row_types.fields_of_row(*value),
                           context.symbols.field_name(value->type.oid, name), &RowField::name) > 0)
        return select_field(context, std::move(value), name, location);
    ast::FunctionCall call;
    call.location = location;
    call.name.parts = {&name, 1};
    const std::size_t known_routines = context.uses.routines().size();
    Result<ResolvedCall> resolved = resolve_call(context, call, {&value, 1});
    if (!resolved.ok() && resolved.error().state() == SqlState::kInsufficientPrivilege)
        return resolved.take_error();
    const bool is_function =
        resolved.ok() &&
        (resolved->kind == CallKind::kSet ||
         (resolved->kind == CallKind::kScalar &&
          !(resolved->scalar->routine && resolved->scalar->routine->is_procedure())));
    if (!is_function) return select_field(context, std::move(value), name, location);
    if (resolved->kind == CallKind::kSet) TRY(check_set_place(call.location, place));
    return make_call(context, call, *resolved, expr_list(std::move(value)), known_routines);
}

Status use_set_operator(BindContext& context, const Expr& call, ExprPlace place) {
    TRY(check_set_place(call.location, place));
    context.set_calls.note(call.location);
    const SetFunction& function = *call.get<const SetFunction*>();
    return function.routine ? context.uses.use_routine(*function.routine)
                            : context.uses.use_function(function.spec->oid);
}

Result<BoundCall> bind_call(BindContext& context, const ast::FunctionCall& call) {
    const Scope scope;
    std::vector<ExprPtr> arguments;
    for (const ast::FunctionArgument& argument : call.arguments)
        arguments.push_back(
            TRY(bind_expr(context, *argument.value, scope, ExprPlace::kCallArgument)));
    ResolvedCall resolved = TRY(resolve_call(context, call, arguments, "procedure"));
    const Routine* routine = resolved.scalar ? resolved.scalar->routine : nullptr;
    if (!routine || !routine->is_procedure()) {
        return error(SqlState::kWrongObjectType, "{} is not a procedure",
                     written_call_text(call, resolved, arguments))
            .hint("To call a function, use SELECT.")
            .at(call.location);
    }
    BoundCall bound{routine->shared_from_this(), {}};
    bound.arguments = TRY(convert_arguments(context, resolved, std::move(arguments)));
    TRY(Collations(context).apply(bound.routine, bound.arguments));
    return bound;
}

Result<ExprPtr> call_builtin(BindContext& context, std::string_view name,
                             std::vector<ExprPtr> arguments, int location) {
    ResolvedCall resolved =
        TRY(resolve_function("pg_catalog", name, arguments, false, context.coercer, location));
    TRY(context.uses.use_function(resolved.oid()));
    arguments = TRY(convert_arguments(context, resolved, std::move(arguments)));
    return make_function_call({resolved.scalar}, {resolved.result}, std::move(arguments), location);
}

}  // namespace aerolith
