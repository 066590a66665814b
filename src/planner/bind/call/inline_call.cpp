#include "planner/bind/call/inline_call.h"

#include "catalog/languages.h"
#include "catalog/tree_codec.h"
#include "planner/bind/argument_names.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/query/query.h"
#include "planner/logical/make.h"
#include "planner/logical/parameters.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr std::size_t kMaxInlineDepth = 8;

bool is_plain(Oid oid) {
    const TypeInfo* type = find_type(oid);
    return type && (type->kind == 'b' || type->kind == 'e') && oid != type_oid::kUnknown;
}

/// Returns the expression if `statement` is `SELECT expression` with no other clause; otherwise null.
const ast::Expr* only_expression(const ast::Statement& statement) {
    const auto* select = statement.try_as<ast::SelectStatement>();
    const bool is_more =
        !select || select->set_operation != ast::SetOperation::kNone || !select->values.empty() ||
        select->distinct || !select->distinct_on.empty() || select->into ||
        select->targets.size() != 1 || !select->from.empty() || select->as_of || select->where ||
        !select->group_by.empty() || select->having || !select->windows.empty() || select->with ||
        !select->order_by.empty() || select->limit || select->offset || !select->locking.empty();
    return is_more ? nullptr : select->targets[0].expr;
}

/// Returns null unless the body is one valid statement.
std::shared_ptr<const ast::Statement> only_statement(const FunctionDescriptor& function) {
    if (function.standard_body) {
        if (function.statements.size() != 1) return nullptr;
        const auto decoded = decode_statement(function.statements[0]->nodes);
        return decoded.ok() ? *decoded : nullptr;
    }
    const Result<std::vector<RawStatement>> parsed = Parser().parse(function.body);
    return parsed.ok() && parsed->size() == 1 ? parsed->front().statement : nullptr;
}

bool can_inline(const BindContext& context, const FunctionDescriptor& function,
                const std::vector<ExprPtr>& arguments) {
    const BindEnvironment& environment = context.environment;
    // Generated SQL is bound without the session's search path, which the body may need.
    if (!environment.constrained_tables.empty() || context.recorder.is_on() ||
        context.symbols.is_recording() || environment.inlined.size() >= kMaxInlineDepth ||
        std::ranges::count(environment.inlined, function.oid) > 0)
        return false;
    const std::vector<Oid> inputs = function.input_types();
    // The parameters of a BEGIN ATOMIC body do not inherit the collation of the arguments.
    if (function.standard_body && std::ranges::any_of(inputs, has_collatable_values) &&
        (context.uses.has_collations() ||
         (environment.variables && environment.variables->call_collation())))
        return false;
    return language_of(function).kind == Language::Kind::kSql && function.kind == 'f' &&
           !function.strict && !function.security_definer && function.settings.empty() &&
           arguments.size() == inputs.size() && std::ranges::all_of(inputs, is_plain);
}

/// Returns whether the argument can be evaluated any number of times.
bool can_repeat(const ExprPtr& argument) {
    return !is_volatile(*argument) && !contains_kind(*argument, ExprKind::kSubquery);
}

/// Binds the body with the rights of the current user, also inside a view.
Result<SelectOutput> bind_body(BindContext& context, const FunctionDescriptor& function,
                               const ast::SelectStatement& select) {
    BindEnvironment& environment = context.environment;
    const BoundTree* stored = function.standard_body ? function.statements[0].get() : nullptr;
    ArgumentNames names(stored ? stored->label : function.name, input_parameters(function));
    const ScopedValue<Variables*> variables(environment.variables, &names);
    const ScopedValue parameters(context.parameters, ParameterTypes(function.input_types(), false));
    const ScopedValue as_of_mode(environment.as_of_mode, AsOfMode::kNone);
    const ScopedValue callers(environment.inlined);
    environment.inlined.push_back(function.oid);
    const InsideDefinition definition(context);
    const auto reader = context.uses.read_as(kInvalidOid);
    std::optional<InsideTree> inside;
    if (stored) inside.emplace(context, *stored, &names);
    return bind_select(context, select, nullptr, true);
}

}  // namespace

ExprPtr inline_call(BindContext& context, const Routine& routine, std::size_t known_routines,
                    const std::vector<ExprPtr>& arguments, int location) {
    const FunctionDescriptor& function = routine.descriptor;
    if (function.returns_set || !function.outputs().empty() || !is_plain(function.result) ||
        !can_inline(context, function, arguments) ||
        std::ranges::count(function.parameters, 'v', &FunctionParameter::mode) > 0)
        return nullptr;
    const std::shared_ptr<const ast::Statement> statement = only_statement(function);
    const ast::Expr* syntax = statement ? only_expression(*statement) : nullptr;
    if (!syntax) return nullptr;
    const BoundTree* stored = function.standard_body ? function.statements[0].get() : nullptr;
    ArgumentNames names(stored ? stored->label : function.name, input_parameters(function));
    BindEnvironment environment = context.environment;
    environment.variables = &names;
    environment.inlined.push_back(function.oid);
    ParameterTypes parameters(function.input_types(), false);
    BindContext body(environment, parameters);
    std::optional<InsideTree> inside;
    if (stored) inside.emplace(body, *stored, &names);
    Result<ExprPtr> bound = bind_expr(body, *syntax, body.new_scope(), ExprPlace::kParameterValue);
    if (bound.ok())
        bound = body.coercer.coerce(std::move(*bound), {function.result}, CastContext::kAssignment);
    // An error in the body is reported when the function is called.
    if (!bound.ok()) return nullptr;
    // A COLLATE clause in the body must not affect the caller's expression.
    if (body.uses.has_collations()) return nullptr;
    ExprPtr value = std::move(*bound);
    if (static_cast<char>(volatility_of(*value)) > function.volatility) return nullptr;
    std::vector<int> uses(arguments.size());
    using enum ExprKind;
    bool is_simple = !find_kind(*value, {kSubquery, kAggregate, kWindow, kSetFunction});
    walk(*value, [&](const Expr& node) {
        if (node.kind == ExprKind::kParameter) ++uses[node.get<ParameterRef>().index];
    });
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        const bool once = uses[i] == 1 || arguments[i]->kind == ExprKind::kColumn ||
                          arguments[i]->kind == ExprKind::kConstant ||
                          arguments[i]->kind == ExprKind::kParameter;
        is_simple = is_simple && (once || volatility_of(*arguments[i]) == Volatility::kImmutable);
        if (contains_kind(*arguments[i], ExprKind::kSubquery) && uses[i] != 1) is_simple = false;
    }
    if (!is_simple) return nullptr;
    rewrite(value, [&](ExprPtr& node) {
        node->location = location;
        if (node->kind == ExprKind::kParameter)
            node = arguments[node->get<ParameterRef>().index]->clone();
    });
    context.uses.note_inlined(routine, known_routines, body.uses);
    return value;
}

LogicalPtr inline_set_call(BindContext& context, const SetFunctionItem& call, int location) {
    if (!call.function || !call.function->routine) return nullptr;
    const FunctionDescriptor& function = call.function->routine->descriptor;
    if (!function.returns_set || function.volatility == static_cast<char>(Volatility::kVolatile) ||
        !can_inline(context, function, call.arguments) || !context.uses.is_executable() ||
        type_info(function.result).kind == 'd' || !std::ranges::all_of(call.arguments, can_repeat))
        return nullptr;
    // The names in a text body are looked up by the search path, which a stored tree does not use.
    if (context.symbols.is_active() && !function.standard_body) return nullptr;
    const std::shared_ptr<const ast::Statement> statement = only_statement(function);
    const auto* select = statement ? statement->try_as<ast::SelectStatement>() : nullptr;
    if (!select || select->into) return nullptr;
    // Fall back to a real call, which reports errors in the body and converts column types and collations.
    Result<SelectOutput> body = bind_body(context, function, *select);
    if (!body.ok() || context.uses.has_collations() || !is_repeatable(*body->plan) ||
        !std::ranges::equal(body->columns, call.columns, [](const auto& has, const auto& needs) {
            return has.type.oid == needs.type.oid &&
                   (needs.type.typmod < 0 || has.type.typmod == needs.type.typmod);
        }))
        return nullptr;
    std::vector<bool> is_used(call.arguments.size());
    replace_parameters(*body->plan, [&](ExprPtr& node) {
        const std::uint32_t index = node->get<ParameterRef>().index;
        is_used[index] = true;
        node = call.arguments[index]->clone();
    });
    // An unused argument still has to be checked and evaluated.
    for (std::size_t i = 0; i < is_used.size(); ++i)
        if (!is_used[i] && !call.arguments[i]->is_constant()) return nullptr;
    auto project = make_above<LogicalProject>(std::move(body->plan));
    for (std::size_t i = 0; i < call.columns.size(); ++i)
        project->items.push_back(
            {call.columns[i], make_column(body->columns[i].id, call.columns[i].type, location)});
    return project;
}

}  // namespace aerolith
