#include "planner/bind/call/inline_call.h"

#include "catalog/tree_codec.h"
#include "planner/bind/argument_names.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/table_exprs.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr std::size_t kDeepest = 8;

bool is_plain(Oid oid) {
    const TypeInfo* type = find_type(oid);
    return type && (type->kind == 'b' || type->kind == 'e') && oid != type_oid::kUnknown;
}

/// SELECT expression, and nothing more; null: something else.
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

bool can_inline(const Routine& routine) {
    const FunctionDescriptor& function = routine.descriptor;
    return function.language == "sql" && function.kind == 'f' && !function.returns_set &&
           !function.strict && !function.security_definer && function.settings.empty() &&
           function.outputs().empty() && is_plain(function.result) &&
           std::ranges::all_of(function.parameters, [](const FunctionParameter& parameter) {
               return parameter.mode == 'i' && is_plain(parameter.type);
           });
}

}  // namespace

ExprPtr inline_call(BindContext& context, const Routine& routine, std::size_t known_routines,
                    const std::vector<ExprPtr>& arguments, int location) {
    const FunctionDescriptor& function = routine.descriptor;
    // Generated SQL is bound without the session's search path, which the body may need.
    if (!context.environment.constrained_tables.empty()) return nullptr;
    if (context.recorder.is_on() || context.symbols.is_recording() ||
        context.environment.inlined.size() >= kDeepest || !can_inline(routine) ||
        arguments.size() != function.parameters.size() ||
        std::ranges::find(context.environment.inlined, function.oid) !=
            context.environment.inlined.end())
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
    Result<ExprPtr> bound =
        bind_table_expression(body, *syntax, nullptr, {}, ExprPlace::kParameterValue);
    if (bound.ok())
        bound = body.coercer.coerce(std::move(*bound), {function.result}, CastContext::kAssignment);
    // What is wrong with it is said when it is called.
    if (!bound.ok()) return nullptr;
    ExprPtr value = std::move(*bound);
    if (static_cast<char>(volatility_of(*value)) > function.volatility) return nullptr;
    std::vector<int> uses(arguments.size());
    bool is_simple = true;
    walk(*value, [&](const Expr& node) {
        is_simple = is_simple && node.kind != ExprKind::kSubquery &&
                    node.kind != ExprKind::kAggregate && node.kind != ExprKind::kWindow &&
                    node.kind != ExprKind::kSetFunction;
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

}  // namespace aerolith
