#include "catalog/authority.h"
#include "functions/registry.h"
#include "parser/ast/select.h"
#include "planner/bind/binder.h"
#include "planner/bind/sort_items.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

std::string_view place_name(ExprPlace place) {
    switch (place) {
        case ExprPlace::kWhere:
            return "WHERE";
        case ExprPlace::kJoinOn:
            return "JOIN conditions";
        case ExprPlace::kGroupBy:
            return "GROUP BY";
        case ExprPlace::kLimit:
            return "LIMIT";
        case ExprPlace::kOffset:
            return "OFFSET";
        case ExprPlace::kValues:
        case ExprPlace::kInsertValues:
            return "VALUES";
        case ExprPlace::kUpdateSource:
            return "UPDATE";
        case ExprPlace::kReturning:
            return "RETURNING";
        case ExprPlace::kFromSubquery:
            return "FROM clause of their own query level";
        case ExprPlace::kFunctionInFrom:
            return "functions in FROM";
        case ExprPlace::kCheck:
            return "check constraints";
        case ExprPlace::kDefault:
            return "DEFAULT expressions";
        case ExprPlace::kIndex:
            return "index expressions";
        case ExprPlace::kIndexPredicate:
            return "index predicates";
        case ExprPlace::kGenerated:
            return "column generation expressions";
        case ExprPlace::kFilter:
            return "FILTER";
        case ExprPlace::kMergeWhen:
            return "MERGE WHEN conditions";
        case ExprPlace::kTriggerWhen:
            return "trigger WHEN conditions";
        case ExprPlace::kCopyWhere:
            return "COPY FROM WHERE conditions";
        case ExprPlace::kPolicy:
            return "policy expressions";
        case ExprPlace::kParameterValue:
            return "EXECUTE parameters";
        case ExprPlace::kHaving:
            return "HAVING";
        case ExprPlace::kWindowDefinition:
            return "window definitions";
        case ExprPlace::kWindowFrame:
            return "window frames";
        default:
            return "";
    }
}

bool allows_aggregates(ExprPlace place) {
    return place == ExprPlace::kSelect || place == ExprPlace::kHaving ||
           place == ExprPlace::kOrderBy || place == ExprPlace::kWindowDefinition;
}

/// Where a window function is called in an expression; -2: nowhere.
int window_location(const Expr& expr) {
    int location = -2;
    walk(expr, [&](const Expr& node) {
        if (node.kind == ExprKind::kWindow && location == -2) location = node.location;
    });
    return location;
}

bool allows_sets(ExprPlace place) {
    return place == ExprPlace::kSelect || place == ExprPlace::kOrderBy ||
           place == ExprPlace::kGroupBy || place == ExprPlace::kWindowDefinition ||
           place == ExprPlace::kInsertValues || place == ExprPlace::kOther;
}

}  // namespace

Result<ResolvedCall> Binder::resolve_call(const ast::ObjectName& name,
                                          std::span<const ExprPtr> arguments, bool variadic_call,
                                          int location) {
    const RoutineScope routines{environment_.catalog, environment_.search_path};
    const std::string_view schema = name.qualified() ? name.parts[0] : std::string_view{};
    ResolvedCall resolved = TRY(resolve_function(schema, name.base(), arguments, variadic_call,
                                                 coercer_, location, &routines));
    const Routine* routine = resolved.scalar ? resolved.scalar->routine
                             : resolved.set  ? resolved.set->routine
                                             : nullptr;
    if (resolved.aggregate)
        routine = environment_.catalog.routines().find(resolved.aggregate->spec->oid).get();
    if (!routine) return resolved;
    TRY(use_routine(*routine));
    note_name(routine->descriptor, name.qualified(), name.location);
    return resolved;
}

Status Binder::use_routine(const Routine& routine) {
    const FunctionDescriptor& function = routine.descriptor;
    const Authority authority(environment_.catalog, environment_.database_oid);
    const Oid role = reader();
    const Acl acl = effective_acl(function.acl, AclKind::kFunction, function.owner);
    if (role != kInvalidOid &&
        !(authority.granted(role, acl, AclKind::kFunction) & privilege::kExecute)) {
        return error(SqlState::kInsufficientPrivilege, "permission denied for {} {}",
                     function.aggregate       ? "aggregate"
                     : routine.is_procedure() ? "procedure"
                                              : "function",
                     function.name);
    }
    if (std::ranges::none_of(routines_, [&](const auto& known) { return known.get() == &routine; }))
        routines_.push_back(routine.shared_from_this());
    return {};
}

Result<ExprPtr> Binder::bind_function(const ast::FunctionCall& call, const Scope& scope,
                                      ExprPlace place) {
    if (call.name.parts.size() > 2)
        return not_supported("a function name of three parts", call.location);
    std::string_view schema = call.name.qualified() ? call.name.parts[0] : std::string_view{};
    std::string_view name = call.name.base();
    if (name == "aerolith_assign_part") return bind_part_assignment(call, scope, place);
    if (const auto kept = parameters_.without_void(call.arguments);
        kept.size() < call.arguments.size()) {
        ast::FunctionCall shorter = call;
        shorter.arguments = kept;
        return bind_function(shorter, scope, place);
    }
    std::vector<ExprPtr> arguments;
    for (const ast::FunctionArgument& argument : call.arguments) {
        ExprPtr row = TRY(bind_row_star(*argument.value, scope, place, true));
        if (!row) row = TRY(bind_expr(*argument.value, scope, place));
        arguments.push_back(std::move(row));
    }
    TRY(order_named_arguments(call, arguments));
    bool plain = !call.over && !call.within_group && !call.star && !call.distinct && !call.filter &&
                 call.order_by.empty();
    // type(expression) is a cast where no function of that name takes the argument.
    if (plain && arguments.size() == 1 && schema.empty()) {
        const TypeInfo* type = find_type_by_name(name);
        const std::vector<RowField> fields = fields_of_row(*arguments.front());
        // field(row) is row.field.
        if (std::ranges::count(fields, name, &RowField::name) > 0 &&
            !resolve_call(call.name, arguments, false, call.location).ok())
            return select_field(std::move(arguments.front()), name, call.location);
        if (type && type->kind == 'b' && fields.empty()) {
            Result<ResolvedCall> as_function =
                resolve_call(call.name, arguments, false, call.location);
            bool literal = arguments.front()->type.oid == type_oid::kUnknown;
            if (literal ||
                (!as_function.ok() && coercer_.can_coerce(arguments.front()->type.oid, type->oid,
                                                          CastContext::kExplicit))) {
                return coercer_.coerce(std::move(arguments.front()), {type->oid},
                                       CastContext::kExplicit, call.location);
            }
        }
    }
    if (call.star &&
        TRY(resolve_call(call.name, arguments, false, call.location)).kind != CallKind::kAggregate)
        return error(SqlState::kWrongObjectType,
                     "{0}(*) specified, but {0} is not an aggregate function", name)
            .at(call.location);
    if (name == "overlaps" && arguments.size() == 4) {
        // A length instead of an end.
        for (std::size_t i : {std::size_t{1}, std::size_t{3}}) {
            if (arguments[i]->type.oid != type_oid::kInterval) continue;
            arguments[i] = TRY(make_operator("+", arguments[i - 1]->clone(),
                                             std::move(arguments[i]), coercer_, call.location));
        }
    }
    if (call.within_group) return bind_ordered_set(call, std::move(arguments), scope, place);
    const std::size_t known_routines = routines_.size();
    ResolvedCall resolved = TRY(resolve_call(call.name, arguments, call.variadic, call.location));
    const bool is_first_call = routines_.size() > known_routines;
    if (call.over || resolved.kind == CallKind::kWindow)
        return bind_window_call(call, resolved, std::move(arguments), scope, place);
    if (resolved.scalar && resolved.scalar->routine && resolved.scalar->routine->is_procedure()) {
        std::string types;
        for (const ExprPtr& argument : arguments)
            types += (types.empty() ? "" : ", ") + format_type({argument->type.oid});
        return error(SqlState::kWrongObjectType, "{}({}) is a procedure", name, types)
            .hint("To call a procedure, use CALL.")
            .at(call.location);
    }
    if (resolved.kind == CallKind::kAggregate) {
        if (resolved.aggregate->spec->ordered_set) {
            return error(SqlState::kWrongObjectType,
                         "WITHIN GROUP is required for ordered-set aggregate {}", name)
                .at(call.location);
        }
        if (arguments.empty() && !call.star) {
            return error(SqlState::kWrongObjectType,
                         "{}(*) must be used to call a parameterless aggregate function", name)
                .at(call.location);
        }
        return bind_aggregate(call, resolved, std::move(arguments), scope, place);
    }
    if (call.distinct)
        return error(SqlState::kWrongObjectType,
                     "DISTINCT specified, but {} is not an aggregate function", name)
            .at(call.location);
    if (call.filter)
        return error(SqlState::kWrongObjectType,
                     "FILTER specified, but {} is not an aggregate function", name)
            .at(call.location);
    if (!call.order_by.empty())
        return error(SqlState::kWrongObjectType,
                     "ORDER BY specified, but {} is not an aggregate function", name)
            .at(call.location);
    if (resolved.kind == CallKind::kSet && place == ExprPlace::kFunctionInFrom) {
        return error(SqlState::kFeatureNotSupported,
                     "set-returning functions must appear at top level of FROM")
            .at(call.location);
    }
    if (resolved.kind == CallKind::kSet && !allows_sets(place)) {
        std::string_view name_of_place =
            place == ExprPlace::kWindowFrame ? "window definitions" : place_name(place);
        return error(SqlState::kFeatureNotSupported,
                     "set-returning functions are not allowed in {}", name_of_place)
            .at(call.location);
    }
    arguments = TRY(convert_arguments(resolved, std::move(arguments)));
    bool any = resolved.scalar && resolved.scalar->signature.variadic_element == type_oid::kAny;
    if (any && call.variadic && type_info(arguments.back()->type.oid).element == kInvalidOid) {
        return error(SqlState::kDatatypeMismatch, "VARIADIC argument must be an array")
            .at(arguments.back()->location);
    }
    if (resolved.kind == CallKind::kSet) {
        ExprPtr bound = make_expr(ExprKind::kSetFunction, {resolved.result}, std::move(arguments),
                                  call.location);
        bound->payload = resolved.set;
        ++set_calls_.count;
        set_calls_.last = call.location;
        return bound;
    }
    if (const Routine* routine = resolved.scalar->routine) {
        if (ExprPtr inlined = inline_call(*routine, arguments, call.location)) {
            // Nothing is left that calls it.
            if (is_first_call)
                routines_.erase(routines_.begin() + static_cast<std::ptrdiff_t>(known_routines));
            return inlined;
        }
    }
    ExprPtr bound =
        make_expr(ExprKind::kFunction, {resolved.result}, std::move(arguments), call.location);
    bound->payload = FunctionCall{
        resolved.scalar, nullptr, false, false, call.variadic || resolved.variadic_from >= 0,
        call.sql_syntax};
    return bound;
}

Result<Binder::BoundCall> Binder::bind_call(const ast::FunctionCall& call) {
    const Scope scope;
    std::vector<ExprPtr> arguments;
    for (const ast::FunctionArgument& argument : call.arguments)
        arguments.push_back(TRY(bind_expr(*argument.value, scope, ExprPlace::kParameterValue)));
    TRY(order_named_arguments(call, arguments));
    Result<ResolvedCall> found = resolve_call(call.name, arguments, call.variadic, call.location);
    if (!found.ok()) {
        Error failure = found.take_error();
        std::string& message = failure.diagnostic().message;
        if (message.starts_with("function ")) message.replace(0, 8, "procedure");
        if (failure.diagnostic().hint.starts_with("No function"))
            failure.diagnostic().hint.replace(3, 8, "procedure");
        return failure;
    }
    ResolvedCall resolved = std::move(*found);
    const Routine* routine = resolved.scalar ? resolved.scalar->routine : nullptr;
    if (!routine || !routine->is_procedure()) {
        std::string types;
        for (const ExprPtr& argument : arguments)
            types += (types.empty() ? "" : ", ") + format_type({argument->type.oid});
        return error(SqlState::kWrongObjectType, "{}({}) is not a procedure", call.name.base(),
                     types)
            .hint("To call a function, use SELECT.")
            .at(call.location);
    }
    BoundCall bound{routine->shared_from_this(), {}};
    bound.arguments = TRY(convert_arguments(resolved, std::move(arguments)));
    return bound;
}

namespace {

/// "x integer = 1" of a signature's parameter list: what stands behind the `=` of parameter
/// `position`.
std::string_view default_text(std::string_view signature, std::size_t position) {
    std::size_t open = signature.find('('), close = signature.rfind(')');
    std::string_view list = signature.substr(open + 1, close - open - 1);
    for (; position > 0; --position) list.remove_prefix(list.find(',') + 1);
    list = list.substr(0, list.find(','));
    std::string_view text = list.substr(list.find('=') + 1);
    while (text.starts_with(' ') || text.starts_with('\'')) text.remove_prefix(1);
    while (text.ends_with(' ') || text.ends_with('\'')) text.remove_suffix(1);
    return text;
}

}  // namespace

/// f(a => 1, c => 2): the arguments where the function has them, defaults between.
Status Binder::order_named_arguments(const ast::FunctionCall& call,
                                     std::vector<ExprPtr>& arguments) {
    std::size_t positional = 0;
    for (const ast::FunctionArgument& argument : call.arguments) {
        if (argument.name.empty() && &argument != &call.arguments[positional++])
            return Error(SqlState::kSyntaxError, "positional argument cannot follow named argument")
                .at(argument.value->location);
        for (const ast::FunctionArgument& other : call.arguments) {
            if (&other < &argument && !argument.name.empty() && other.name == argument.name) {
                return error(SqlState::kSyntaxError, "argument name \"{}\" used more than once",
                             argument.name)
                    .at(argument.location);
            }
        }
    }
    if (positional == arguments.size()) return {};
    // Whether the names are one function's; then the arguments stand where it has them.
    auto order_as =
        [&](const std::vector<std::string_view>& names, const Signature& function,
            const std::function<Result<ExprPtr>(std::size_t)>& default_of) -> Result<bool> {
        std::vector<const ExprPtr*> places(names.size(), nullptr);
        bool fits = positional <= names.size();
        for (std::size_t i = 0; i < call.arguments.size() && fits; ++i) {
            auto at = i < positional
                          ? i
                          : static_cast<std::size_t>(
                                std::ranges::find(names, call.arguments[i].name) - names.begin());
            fits = at < names.size() && !places[at] &&
                   coercer_.can_coerce(base_type(arguments[i]->type).oid, function.arguments[at],
                                       CastContext::kImplicit);
            if (fits) places[at] = &arguments[i];
        }
        std::vector<ExprPtr> ordered;
        for (std::size_t i = 0; i < places.size() && fits; ++i) {
            fits = places[i] || i + function.defaults >= names.size();
            if (!fits) break;
            ordered.push_back(places[i] ? (*places[i])->clone() : TRY(default_of(i)));
        }
        if (fits) arguments = std::move(ordered);
        return fits;
    };
    auto order_for = [&](const auto& function) -> Result<bool> {
        std::vector<std::string_view> names;
        std::string_view rest = Registry::instance().argument_names(function.spec->oid);
        while (!rest.empty()) {
            names.push_back(rest.substr(0, rest.find(',')));
            rest.remove_prefix(std::min(rest.size(), names.back().size() + 1));
        }
        if (names.size() != function.signature.arguments.size()) return false;
        return order_as(names, function.signature, [&](std::size_t i) -> Result<ExprPtr> {
            return make_constant(Value::of<std::string_view>(
                {type_oid::kUnknown}, default_text(function.spec->signature, i)));
        });
    };
    const Registry& registry = Registry::instance();
    for (const ScalarFunction* function : registry.scalars(call.name.base()))
        if (TRY(order_for(*function))) return {};
    for (const SetFunction* function : registry.sets(call.name.base()))
        if (TRY(order_for(*function))) return {};
    const RoutineScope routines{environment_.catalog, environment_.search_path};
    const std::string_view schema = call.name.qualified() ? call.name.parts[0] : std::string_view{};
    for (const RoutinePtr& routine : routines.named(schema, call.name.base())) {
        std::vector<const FunctionParameter*> inputs;
        std::vector<std::string_view> names;
        for (const FunctionParameter& parameter : routine->descriptor.parameters) {
            if (!parameter.is_input() && !routine->is_procedure()) continue;
            inputs.push_back(&parameter);
            names.push_back(parameter.name);
        }
        if (TRY(order_as(names, routine->scalar.signature,
                         [&](std::size_t i) { return bind_stored_default(*inputs[i]); })))
            return {};
    }
    std::string signature;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        Oid type = arguments[i]->type.oid;
        signature += fmt::format("{}{}{}{}", i ? ", " : "", call.arguments[i].name,
                                 call.arguments[i].name.empty() ? "" : " => ",
                                 type == type_oid::kUnknown ? "unknown" : format_type({type}));
    }
    return error(SqlState::kUndefinedFunction, "function {}({}) does not exist", call.name.base(),
                 signature)
        .hint(
            "No function matches the given name and argument types. You might need to add explicit "
            "type casts.")
        .at(call.location);
}

Result<ExprPtr> Binder::bind_stored_default(const FunctionParameter& parameter) {
    Parser parser;
    const std::shared_ptr<const ast::Expr> syntax =
        TRY(parser.parse_expression(parameter.default_sql));
    ExprPtr value = TRY(bind_table_expression(*syntax, nullptr, {}, ExprPlace::kDefault));
    return find_type(parameter.type)->kind == 'p'
               ? std::move(value)
               : coercer_.coerce(std::move(value), {parameter.type}, CastContext::kAssignment);
}

/// Arguments left out take the defaults of the signature.
Status Binder::add_default_arguments(const ResolvedCall& resolved,
                                     std::vector<ExprPtr>& arguments) {
    const Signature* signature = resolved.scalar ? &resolved.scalar->signature
                                 : resolved.set  ? &resolved.set->signature
                                                 : nullptr;
    if (!signature || signature->defaults == 0 || resolved.variadic_from >= 0 || recording_)
        return {};
    if (const Routine* routine =
            resolved.scalar ? resolved.scalar->routine : resolved.set->routine) {
        std::size_t position = 0;
        for (const FunctionParameter& parameter : routine->descriptor.parameters) {
            if ((!parameter.is_input() && !routine->is_procedure()) ||
                position++ < arguments.size())
                continue;
            arguments.push_back(TRY(bind_stored_default(parameter)));
        }
        return {};
    }
    std::string_view text =
        resolved.scalar ? resolved.scalar->spec->signature : resolved.set->spec->signature;
    while (arguments.size() < signature->arguments.size()) {
        std::size_t position = arguments.size();
        ExprPtr value = make_constant(
            Value::of<std::string_view>({type_oid::kUnknown}, default_text(text, position)));
        arguments.push_back(TRY(coercer_.coerce(std::move(value), {signature->arguments[position]},
                                                CastContext::kImplicit)));
    }
    return {};
}

Result<std::vector<ExprPtr>> Binder::convert_arguments(ResolvedCall& resolved,
                                                       std::vector<ExprPtr> arguments) {
    std::vector<ExprPtr> converted, gathered;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        ExprPtr argument = std::move(arguments[i]);
        Oid wanted = resolved.argument_types[i];
        // pg_typeof('a') is to say that it is unknown.
        const bool stays = wanted == type_oid::kAny && argument->is_constant() && resolved.scalar &&
                           resolved.scalar->signature.variadic_element == kInvalidOid;
        argument = stays ? std::move(argument)
                   : wanted == type_oid::kAny
                       ? TRY(coercer_.resolve_unknown_literal(std::move(argument)))
                       : TRY(coercer_.coerce_argument(std::move(argument), wanted));
        bool variadic =
            resolved.variadic_from >= 0 && i >= static_cast<std::size_t>(resolved.variadic_from);
        (variadic ? gathered : converted).push_back(std::move(argument));
    }
    if (resolved.variadic_from >= 0) {
        Oid array = type_info(resolved.variadic_element).array;
        if (array == kInvalidOid)
            return error(SqlState::kUndefinedObject, "could not find array type for data type {}",
                         format_type({resolved.variadic_element}));
        converted.push_back(make_expr(ExprKind::kArray, {array}, std::move(gathered)));
    }
    TRY(add_default_arguments(resolved, converted));
    return converted;
}

Status Binder::check_aggregate_place(int location, ExprPlace place) {
    if (allows_aggregates(place)) return {};
    return error(SqlState::kGroupingError, "aggregate functions are not allowed in {}",
                 place_name(place))
        .at(location);
}

Status Binder::check_grouping_place(int location, ExprPlace place) {
    if (allows_aggregates(place)) return {};
    return error(SqlState::kGroupingError, "grouping operations are not allowed in {}",
                 place_name(place))
        .at(location);
}

Status Binder::check_window_place(const ast::FunctionCall& call, ExprPlace place) {
    if (place == ExprPlace::kSelect || place == ExprPlace::kOrderBy) return {};
    return error(SqlState::kWindowingError, "window functions are not allowed in {}",
                 place_name(place))
        .at(call.location);
}

Result<ExprPtr> Binder::bind_aggregate(const ast::FunctionCall& call, ResolvedCall& resolved,
                                       std::vector<ExprPtr> arguments, const Scope& scope,
                                       ExprPlace place) {
    AggregateCall aggregate;
    aggregate.function = resolved.aggregate;
    aggregate.distinct = call.distinct;
    aggregate.star = call.star;
    arguments = TRY(convert_arguments(resolved, std::move(arguments)));
    for (const ExprPtr& argument : arguments) {
        int inner = -2;
        walk(*argument, [&](const Expr& node) {
            if (node.kind == ExprKind::kAggregate && inner == -2) inner = node.location;
        });
        if (inner != -2) {
            return error(SqlState::kGroupingError, "aggregate function calls cannot be nested")
                .at(inner);
        }
        int window = window_location(*argument);
        if (window != -2)
            return error(SqlState::kGroupingError,
                         "aggregate function calls cannot contain window function calls")
                .at(window);
    }
    TRY(refuse_set_calls_in(arguments, "aggregate"));
    for (const ast::SortItem& item : call.order_by) {
        ExprPtr expr =
            TRY(coercer_.resolve_unknown(TRY(bind_expr(*item.expr, scope, ExprPlace::kOther))));
        TRY(refuse_set_calls_in({&expr, 1}, "aggregate"));
        // An argument may have been relabelled: varchar as text.
        const auto argument = std::ranges::find_if(arguments, [&](const ExprPtr& given) {
            return same_expr(*given, *expr) ||
                   (given->kind == ExprKind::kRelabel && same_expr(*given->children[0], *expr));
        });
        if (call.distinct && argument != arguments.end()) expr = (*argument)->clone();
        if (call.distinct && argument == arguments.end()) {
            return error(SqlState::kInvalidColumnReference,
                         "in an aggregate with DISTINCT, ORDER BY expressions must appear in "
                         "argument list")
                .at(item.expr->location);
        }
        TRY(check_ordered_type(*expr, item.expr->location));
        aggregate.order.push_back(make_sort_key(item, std::move(expr)));
    }
    for (const ExprPtr& argument : arguments)
        if (call.distinct) TRY(check_comparable_type(argument->type.oid, argument->location));
    return make_aggregate(call, resolved.result, std::move(aggregate), std::move(arguments), scope,
                          place);
}

Result<ExprPtr> Binder::make_aggregate(const ast::FunctionCall& call, Oid result,
                                       AggregateCall aggregate, std::vector<ExprPtr> arguments,
                                       const Scope& scope, ExprPlace place) {
    if (call.filter) {
        aggregate.filter = TRY(coercer_.coerce_to_boolean(
            TRY(bind_expr(*call.filter, scope, ExprPlace::kFilter)), "FILTER"));
    }
    ExprPtr bound = make_expr(ExprKind::kAggregate, {result}, std::move(arguments), call.location);
    bound->payload = std::move(aggregate);
    return place_aggregate(std::move(bound), scope, place);
}

Result<ExprPtr> Binder::call_builtin(std::string_view name, std::vector<ExprPtr> arguments,
                                     int location) {
    ResolvedCall resolved =
        TRY(resolve_function("pg_catalog", name, arguments, false, coercer_, location));
    arguments = TRY(convert_arguments(resolved, std::move(arguments)));
    ExprPtr bound =
        make_expr(ExprKind::kFunction, {resolved.result}, std::move(arguments), location);
    bound->payload = FunctionCall{resolved.scalar, nullptr, false, false, false};
    return bound;
}

}  // namespace aerolith
