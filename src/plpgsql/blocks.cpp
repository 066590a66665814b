#include "common/scoped_value.h"
#include "planner/bind/binder.h"
#include "planner/bind/polymorphic.h"
#include "plpgsql/compiler.h"
#include "types/type_info.h"

/// BEGIN ... EXCEPTION ... END, IF and CASE.
namespace aerolith::plpgsql {
namespace {

const Collation* declared_collation(const Declaration& declared, Compiler& compiler) {
    if (declared.collation.empty()) return nullptr;
    const std::vector<std::string_view> parts(declared.collation.begin(), declared.collation.end());
    ast::ObjectName name;
    name.parts = parts;
    BindEnvironment environment = compiler.sql().bind_environment();
    ParameterTypes parameters;
    auto found = Binder(environment, parameters).bind_collation(name, {type_oid::kText});
    if (!found.ok()) compiler.fail(found.take_error(), declared.position);
    return *found;
}

/// Applies the check shadowed_variables, which only CREATE FUNCTION and CREATE PROCEDURE make.
void check_shadowing(const std::string& name, int position, Compiler& compiler) {
    FunctionSql& sql = compiler.sql();
    if (!compiler.checks || compiler.program().routine == kInvalidOid ||
        !sql.extra_checks().has(kShadowedVariables) || !compiler.find({name}))
        return;
    Status reported = sql.report(
        kShadowedVariables, error(SqlState::kDuplicateAlias,
                                  "variable \"{}\" shadows a previously defined variable", name));
    if (!reported.ok()) compiler.fail(reported.take_error(), position);
}

struct Initial {
    std::uint32_t variable = 0;
    SqlPtr value;  // nullptr: the initial value is NULL
};

struct HandlerSteps {
    std::vector<std::string> conditions;
    std::uint32_t state = 0, message = 0;  // the variables sqlstate and sqlerrm
    Steps body;
};

class BlockStep final : public Step {
  public:
    using Step::Step;
    std::string_view name() const override { return "statement block"; }

    Result<Flow> run(Activation& function) override {
        function.doing = "during statement block local variable initialization";
        for (const Initial& initial : initials) TRY(initialise(function, initial));
        function.doing = {};
        Result<Flow> flow = handlers.empty() ? function.run(body) : run_guarded(function);
        if (!flow.ok() || *flow != Flow::kExit || label.empty() || function.exit_label != label)
            return flow;
        function.exit_label.clear();  // EXIT of a labelled block
        return Flow::kNext;
    }

    bool is_plain_function() const override {
        return handlers.empty() && initials.empty() && body.size() == 2 &&
               body[0]->is_plain_statement() && body[1]->is_plain_return();
    }

    std::string label;
    std::vector<Initial> initials;
    Steps body;
    std::vector<HandlerSteps> handlers;

  private:
    Status initialise(Activation& function, const Initial& initial) const {
        const Variable& variable = function.program.variables[initial.variable];
        if (variable.is_record && !initial.value) {
            function.shapes[initial.variable] = nullptr;
            if (variable.type.oid != type_oid::kRecord)
                return function.assign(initial.variable, Value::null(variable.type));
            return {};
        }
        if (initial.value)
            return function.assign(initial.variable, TRY(initial.value->evaluate(function)));
        const TypeInfo& type = type_info(variable.type.oid);
        if (type.kind == 'd')  // a domain may reject NULL
            return function.assign(initial.variable, Value::null(base_type(variable.type)));
        function.values[variable.slot] = Value::null(variable.type);
        return {};
    }

    Result<Flow> run_guarded(Activation& function) {
        TRY(function.sql.check_not_speculative());
        const std::size_t subtransaction = function.sql.begin_subtransaction();
        Result<Flow> flow = function.run(body);
        if (flow.ok()) {
            TRY(function.sql.end_subtransaction(subtransaction, false));
            return flow;
        }
        Error failure = flow.take_error();
        function.sql.note_caught(failure);
        TRY(function.sql.end_subtransaction(subtransaction, true));
        for (const HandlerSteps& handler : handlers) {
            const Diagnostic& diagnostic = failure.diagnostic();
            const bool fits = std::ranges::any_of(handler.conditions, [&](const auto& condition) {
                return matches(condition, diagnostic);
            });
            if (!fits) continue;
            if (failure.state() == SqlState::kQueryCanceled) function.sql.dismiss_timeout();
            auto set = [&](std::uint32_t variable, std::string_view text) {
                function.values[function.program.variables[variable].slot] = Value::text(text);
            };
            set(handler.state, code_of(diagnostic));
            set(handler.message, diagnostic.message);
            function.doing = {};
            const ScopedValue<const Error*> handled(function.handled, &failure);
            const ScopedValue failed(function.failed, function.current);
            return function.run(handler.body);
        }
        return failure;
    }
};

class IfStep final : public Step {
  public:
    using Step::Step;
    std::string_view name() const override { return "IF"; }
    Result<Flow> run(Activation& function) override {
        for (const auto& [condition, body] : branches) {
            if (TRY(condition->is_true(function))) return function.run(body);
            function.current = this;
        }
        return function.run(otherwise);
    }
    std::vector<std::pair<SqlPtr, Steps>> branches;
    Steps otherwise;
};

class CaseStep final : public Step {
  public:
    using Step::Step;
    std::string_view name() const override { return "CASE"; }
    Result<Flow> run(Activation& function) override {
        if (operand) {
            Value tested = TRY(operand->evaluate(function));
            const Type type = tested.type();
            TRY(function.assign_row(value, {{"v", type}}, {std::move(tested)}));
        }
        for (const auto& [condition, body] : branches)
            if (TRY(condition->is_true(function))) return function.run(body);
        if (otherwise) return function.run(*otherwise);
        return Error(SqlState::kCaseNotFound, "case not found")
            .hint("CASE statement is missing ELSE part.");
    }
    SqlPtr operand;
    std::uint32_t value = 0;
    std::vector<std::pair<SqlPtr, Steps>> branches;
    std::optional<Steps> otherwise;
};

const Type kBoolean{type_oid::kBool};

}  // namespace

StepPtr make_step(const Statement& statement, const Block& block, Compiler& compiler) {
    auto step = std::make_unique<BlockStep>(statement.line);
    step->label = statement.label;
    const Scope& scope = compiler.open_scope(statement.label);
    for (const Declaration& declared : block.declarations) {
        if (scope.variables.contains(declared.name))
            compiler.fail(error(SqlState::kSyntaxError, "duplicate declaration at or near \"{}\"",
                                declared.name),
                          declared.position);
        check_shadowing(declared.name, declared.position, compiler);
        for (const CursorArgument& argument : declared.arguments)
            check_shadowing(argument.name, declared.position, compiler);
        if (!declared.alias_of.empty()) {
            const std::uint32_t* found = compiler.find_parameter(declared.alias_of[0]);
            if (!found) found = compiler.find(declared.alias_of);
            if (!found)
                compiler.fail(error(SqlState::kUndefinedObject, "variable \"{}\" does not exist",
                                    declared.alias_of[0]),
                              declared.position);
            const_cast<Scope&>(scope).variables[declared.name] = *found;
            continue;
        }
        Initial initial;
        if (declared.is_cursor) {
            constexpr Oid kRefCursor = 1790;
            initial.variable = compiler.declare(declared.name, {kRefCursor});
            compiler.program().variables[initial.variable].cursor = &declared;
        } else {
            Result<Type> type = compiler.type(declared.type);
            if (!type.ok()) {
                Error failure = type.take_error();
                failure.diagnostic().position = -1;
                compiler.fail(std::move(failure), declared.type.position);
            }
            // `$1%TYPE` is polymorphic while CREATE FUNCTION checks the body.
            const bool is_open =
                declared.type.text.find('%') != std::string::npos &&
                std::ranges::any_of(compiler.program().argument_types, is_polymorphic);
            if (type_info(type->oid).kind == 'p' && type->oid != type_oid::kRecord && !is_open)
                compiler.fail(
                    error(SqlState::kFeatureNotSupported, "variable \"{}\" has pseudo-type {}",
                          declared.name, format_type(*type)),
                    -1);
            // The initializer may use earlier variables, but not the variable itself.
            const bool is_record =
                type_info(base_type(*type).oid).kind == 'c' || type->oid == type_oid::kRecord;
            initial.value = compiler.expression(declared.value, is_record ? Type{} : *type);
            initial.variable = compiler.declare(declared.name, *type);
            if (initial.value) initial.value->hide_variables(initial.variable, UINT32_MAX);
            Variable& variable = compiler.program().variables[initial.variable];
            variable.is_constant = declared.is_constant;
            variable.not_null = declared.not_null;
            variable.collation = declared_collation(declared, compiler);
            if (declared.not_null && declared.value.empty())
                compiler.fail(error(SqlState::kNullValueNotAllowed,
                                    "variable \"{}\" must have a default value, since it's "
                                    "declared NOT NULL",
                                    declared.name),
                              declared.position);
        }
        step->initials.push_back(std::move(initial));
    }
    compiler.loops.push_back(statement.label);
    const bool was_guarded = compiler.is_guarded;
    compiler.is_guarded |= !block.handlers.empty();
    step->body = compiler.steps(block.body);
    compiler.is_guarded = was_guarded;
    for (const Handler& handler : block.handlers) {
        HandlerSteps& made = step->handlers.emplace_back();
        made.conditions = handler.conditions;
        for (const std::string& condition : handler.conditions) {
            if (condition != "others" && code_of_condition(condition).empty())
                compiler.fail(error(SqlState::kUndefinedObject,
                                    "unrecognized exception condition \"{}\"", condition),
                              -1);
        }
        compiler.open_scope("");
        made.state = compiler.declare("sqlstate", {type_oid::kText});
        made.message = compiler.declare("sqlerrm", {type_oid::kText});
        made.body = compiler.steps(handler.body);
        compiler.close_scope();
    }
    compiler.loops.pop_back();
    compiler.close_scope();
    return step;
}

StepPtr make_step(const Statement& statement, const If& branches, Compiler& compiler) {
    auto step = std::make_unique<IfStep>(statement.line);
    for (const If::Branch& branch : branches.branches)
        step->branches.emplace_back(compiler.expression(branch.condition, kBoolean),
                                    compiler.steps(branch.body));
    step->otherwise = compiler.steps(branches.otherwise);
    return step;
}

StepPtr make_step(const Statement& statement, const Case& branches, Compiler& compiler) {
    auto step = std::make_unique<CaseStep>(statement.line);
    compiler.open_scope("");
    if (!branches.operand.empty()) {
        // Store the operand in a record field, which takes on its type at run time.
        step->operand = compiler.expression(branches.operand);
        step->value = compiler.declare("__case__", {type_oid::kRecord});
    }
    for (const Case::Branch& branch : branches.branches) {
        Sql condition = branch.values;
        if (step->operand) {
            compiler.expression(branch.values);  // only to check its syntax
            condition.text = "\"__case__\".v IN (" + branch.values.text + ")";
        }
        step->branches.emplace_back(compiler.expression(condition, kBoolean),
                                    compiler.steps(branch.body));
    }
    if (branches.otherwise) step->otherwise = compiler.steps(*branches.otherwise);
    compiler.close_scope();
    return step;
}

}  // namespace aerolith::plpgsql
