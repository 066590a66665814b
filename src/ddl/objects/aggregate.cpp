#include "catalog/internal_aggregates.h"
#include "ddl/access/authorize.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/objects/definitions.h"
#include "functions/type_functions.h"
#include "parser/ast/definition.h"
#include "planner/bind/aggregate_types.h"
#include "planner/bind/coerce.h"
#include "planner/bind/polymorphic.h"
#include "types/type_info.h"

/// CREATE AGGREGATE. An aggregate is stored as a function, and is dropped and altered like one.
namespace aerolith {
namespace {

constexpr std::string_view kAggregateOptions[] = {"basetype",
                                                  "sfunc",
                                                  "stype",
                                                  "sspace",
                                                  "initcond",
                                                  "finalfunc",
                                                  "finalfunc_extra",
                                                  "finalfunc_modify",
                                                  "msfunc",
                                                  "minvfunc",
                                                  "mstype",
                                                  "msspace",
                                                  "minitcond",
                                                  "mfinalfunc",
                                                  "mfinalfunc_extra",
                                                  "combinefunc",
                                                  "serialfunc",
                                                  "deserialfunc",
                                                  "mfinalfunc_modify",
                                                  "sortop",
                                                  "parallel",
                                                  "hypothetical"};

class AggregateMaker {
  public:
    AggregateMaker(const ast::CreateAggregateStatement& statement, StatementContext& context)
        : statement_(statement), context_(context) {}

    Result<FunctionDescriptor> make() {
        read_options();
        TRY(check_options());
        function_.name = statement_.name.base();
        TRY(read_parameters());
        AggregateDefinition& aggregate = function_.make_aggregate();
        if (is_ordered_set()) TRY(read_ordered_set(aggregate.plain));
        function_.result = TRY(read_method("", aggregate.plain));
        if (option("mstype")) TRY(read_moving(aggregate.moving));
        if (option("combinefunc")) {
            const Oid state = aggregate.plain.state;
            aggregate.combine = TRY(step("combinefunc", "combine", {state, state}))->spec->oid;
        }
        TRY(check_serialization(aggregate.plain.state));
        if (function_.result == kInternalStateType)
            return wrong("unsafe use of pseudo-type \"internal\"")
                .detail("A result of type internal requires at least one input of type internal.");
        TRY(check_implemented(aggregate));
        if (option("sortop")) aggregate.sort_operator = TRY(sort_operator());
        if (const ast::Option* parallel = option("parallel")) {
            const std::string safety = TRY(option_value(*parallel));
            ast::RoutineOption as_option{ast::RoutineOptionKind::kParallel, safety, {}};
            TRY(apply_routine_option(as_option, function_, false, context_));
        }
        return std::move(function_);
    }

  private:
    template <class... Args>
    static Error wrong(fmt::format_string<Args...> text, Args&&... arguments) {
        return Error(SqlState::kInvalidFunctionDefinition,
                     fmt::format(text, std::forward<Args>(arguments)...));
    }

    const ast::Option* option(const std::string& name) const {
        const auto found = options_.find(name);
        return found == options_.end() ? nullptr : found->second;
    }

    void read_options() {
        for (const ast::Option& each : statement_.options) {
            std::string_view name = each.name;
            if (name == "sfunc1" || name == "stype1" || name == "initcond1") name.remove_suffix(1);
            if (std::ranges::count(kAggregateOptions, name) > 0)
                options_[std::string(name)] = &each;
            else
                warn_unknown_option("aggregate", each, context_);
        }
    }

    Status check_options() const {
        for (const char* name : {"stype", "sfunc"})
            if (!option(name)) return wrong("aggregate {} must be specified", name);
        for (const char* name : {"msfunc", "minvfunc"})
            if (option("mstype") && !option(name))
                return wrong("aggregate {} must be specified when mstype is specified", name);
        for (const char* name : {"msfunc", "minvfunc", "mfinalfunc", "msspace", "minitcond"})
            if (!option("mstype") && option(name))
                return wrong("aggregate {} must not be specified without mstype", name);
        if (option("hypothetical") && !is_ordered_set())
            return wrong("only ordered-set aggregates can be hypothetical");
        if (!option("serialfunc") != !option("deserialfunc"))
            return wrong(
                "must specify both or neither of serialization and deserialization functions");
        return {};
    }

    bool is_ordered_set() const { return statement_.direct_count >= 0; }

    Status read_ordered_set(AggregateMethod& method) const {
        constexpr std::size_t kMaxArguments = 99;
        const std::vector<Oid> types = function_.input_types();
        if (types.size() > kMaxArguments)
            return error(SqlState::kTooManyArguments,
                         "aggregates cannot have more than {} arguments", kMaxArguments);
        const bool is_hypothetical =
            option("hypothetical") && TRY(option_boolean(*option("hypothetical")));
        method.ordered_kind = is_hypothetical ? 'h' : 'o';
        method.direct_count = static_cast<std::uint8_t>(statement_.direct_count);
        if (is_variadic() && types.back() != type_oid::kAny)
            return wrong("a variadic ordered-set aggregate must use VARIADIC type ANY");
        const auto direct = std::span(types).first(method.direct_count);
        const auto sorted = std::span(types).subspan(method.direct_count);
        if (is_hypothetical && (direct.size() < sorted.size() ||
                                !std::ranges::equal(direct.last(sorted.size()), sorted)))
            return wrong(
                "a hypothetical-set aggregate must have direct arguments matching its aggregated "
                "arguments");
        return {};
    }

    bool is_variadic() const { return function_.parameters.back().mode == 'v'; }

    /// The functions are not stored, because the combine function determines them.
    Status check_serialization(Oid state) {
        if (!option("serialfunc")) return {};
        if (state != kInternalStateType)
            return wrong(
                "serialization functions may be specified only when the aggregate transition data "
                "type is internal");
        TRY(find("serialfunc", {state}));
        TRY(find("deserialfunc", {type_oid::kBytea, state}));
        return {};
    }

    /// Fails with 0A000 if the aggregate needs a built-in equivalent, and none has its functions and its form.
    Status check_implemented(const AggregateDefinition& aggregate) const {
        if (aggregate.plain.state != kInternalStateType && !(is_ordered_set() && is_variadic()))
            return {};
        const char kind = aggregate_kind(aggregate);
        const AggregateFunction* built_in = equivalent_aggregate(aggregate.plain);
        const std::vector<FunctionParameter>& all = function_.parameters;
        if (built_in && aggregate_kind(*built_in) == kind && !aggregate.plain.initial &&
            built_in->signature.arguments.size() == all.size()) {
            const bool takes_any = all.back().mode == 'v' && all.back().type == type_oid::kAny;
            const bool has_one_sort_key =
                statement_.direct_count + 1 == std::ssize(statement_.parameters);
            if (kind == 'n' || (has_one_sort_key && takes_any == (kind == 'h'))) return {};
        }
        return not_supported(
            fmt::format("{} whose functions and arguments are not those of a built-in aggregate",
                        is_ordered_set() ? "an ordered-set aggregate"
                                         : "an aggregate with state type internal"));
    }

    /// A VARIADIC direct parameter is repeated after ORDER BY, but stored once.
    Result<std::vector<FunctionParameter>> declared_parameters() {
        if (statement_.direct_count <= 0) return make_parameters(statement_.parameters, context_);
        const auto count = static_cast<std::size_t>(statement_.direct_count);
        auto direct = TRY(make_parameters(statement_.parameters.first(count), context_));
        if (direct.back().mode != 'v') return make_parameters(statement_.parameters, context_);
        const auto sorted = TRY(make_parameters(statement_.parameters.subspan(count), context_));
        if (sorted.size() == 1 && sorted[0].mode == 'v' && sorted[0].type == direct.back().type)
            return direct;
        return Error(SqlState::kFeatureNotSupported,
                     "an ordered-set aggregate with a VARIADIC direct argument must have one "
                     "VARIADIC aggregated argument of the same data type");
    }

    Status read_parameters() {
        const ast::Option* base = option("basetype");
        if (statement_.has_parameters) {
            if (base) return wrong("basetype is redundant with aggregate input type specification");
            function_.parameters = TRY(declared_parameters());
            if (!function_.outputs().empty())
                return Error(SqlState::kFeatureNotSupported,
                             "aggregates cannot have output arguments");
            return {};
        }
        if (!base) return wrong("aggregate input type must be specified");
        if (const std::string text = TRY(option_value(*base)); text != "any" && text != "ANY")
            function_.parameters.push_back({"", TRY(option_type(*base, context_)), 'i'});
        return {};
    }

    /// Resolves the function named by an option. Returns it with its result type for `arguments`.
    Result<std::pair<const ScalarFunction*, Oid>> find(const std::string& option_key,
                                                       const std::vector<Oid>& arguments) {
        const QualifiedName name = TRY(option_name(*option(option_key)));
        TRY(require_schema_usage(name.schema, context_));
        std::pair<const ScalarFunction*, Oid> best{nullptr, kInvalidOid};
        std::size_t max_exact = 0;
        std::vector<const ScalarFunction*> candidates = functions_named(name, context_);
        const ScalarFunction* listed = aggregate_support_function(name.name);
        if (listed && (name.schema.empty() || name.schema == "pg_catalog") &&
            (arguments.front() == kInternalStateType || option_key == "deserialfunc"))
            candidates.insert(candidates.begin(), listed);
        for (const ScalarFunction* candidate : candidates) {
            const Oid result =
                result_for_arguments(candidate->signature, arguments, context_.catalog());
            if (result == kInvalidOid) continue;
            std::size_t exact = 1;
            for (std::size_t i = 0; i < arguments.size(); ++i)
                exact += candidate->signature.arguments[i] == arguments[i];
            if (exact <= max_exact) continue;
            max_exact = exact;
            best = {candidate, result};
        }
        if (candidates.empty() && !listed && name.schema.empty() &&
            !functions_with_symbol(name.name).empty())
            return not_supported(
                fmt::format("the built-in function \"{}\" in an aggregate", name.name));
        if (!best.first) return no_such_function(name, arguments, context_);
        TRY(check_usable(*best.first, context_));
        return best;
    }

    /// Resolves a function that must return the state type, which is also its first argument.
    Result<const ScalarFunction*> step(const std::string& option_key, std::string_view word,
                                       const std::vector<Oid>& arguments) {
        const auto [function, result] = TRY(find(option_key, arguments));
        if (result == arguments.front()) return function;
        return error(SqlState::kDatatypeMismatch, "return type of {} function {} is not {}", word,
                     function->signature.name, display_type_name(arguments.front(), context_));
    }

    std::vector<Oid> with_inputs(Oid state) const {
        std::vector<Oid> types = function_.input_types();
        types.insert(types.begin(), state);
        return types;
    }

    /// The direct arguments of an ordered-set aggregate go to the final function instead.
    std::vector<Oid> transition_arguments(Oid state) const {
        std::vector<Oid> types = with_inputs(state);
        if (is_ordered_set())
            types.erase(types.begin() + 1, types.end() - (std::ssize(statement_.parameters) -
                                                          statement_.direct_count));
        return types;
    }

    std::vector<Oid> final_arguments(const AggregateMethod& method) const {
        std::vector<Oid> types = with_inputs(method.state);
        if (!method.final_extra)
            types.resize(1 + static_cast<std::size_t>(std::max(statement_.direct_count, 0)));
        return types;
    }

    Status check_determined(Oid type, std::string message) const {
        Status follows = check_polymorphic_result(type, function_.input_types());
        if (follows.ok()) return {};
        Error failure = follows.take_error();
        failure.diagnostic().message = std::move(message);
        return failure;
    }

    Status read_state(const std::string& prefix, AggregateMethod& method) {
        method.state = TRY(option_type(*option(prefix + "stype"), context_));
        TRY(require_usage(method.state, context_));
        const TypeInfo& type = type_info(method.state);
        const bool is_permitted_internal = type.oid == kInternalStateType && is_superuser(context_);
        if (type.kind == 'p' && !is_permitted_internal && !is_polymorphic(type.oid))
            return wrong("aggregate transition data type cannot be {}", type.sql_name);
        TRY(check_determined(method.state, "cannot determine transition data type"));
        if (const ast::Option* space = option(prefix + "sspace"))
            method.space = static_cast<std::int32_t>(space->integer);
        const ast::Option* initial = option(prefix + "initcond");
        if (!initial) return {};
        method.initial = TRY(option_value(*initial));
        std::string bytes;
        if (type.parse && type.kind != 'p')
            TRY(type.parse(*method.initial, -1, context_.eval().format(), bytes));
        return {};
    }

    /// Returns the aggregate's result type. `prefix` is "m" for the moving-aggregate options.
    Result<Oid> read_method(const std::string& prefix, AggregateMethod& method) {
        TRY(read_state(prefix, method));
        const std::vector<Oid> arguments = transition_arguments(method.state);
        const ScalarFunction* transition = TRY(step(prefix + "sfunc", "transition", arguments));
        method.transition = transition->spec->oid;
        if (transition->spec->nulls == Nulls::kReturnNull && !method.initial &&
            (arguments.size() < 2 ||
             !is_binary_coercible(arguments[1], method.state, context_.catalog())))
            return wrong(
                "must not omit initial value when transition function is strict and transition "
                "type is not compatible with input type");
        return read_final(prefix, method);
    }

    Result<Oid> read_final(const std::string& prefix, AggregateMethod& method) {
        if (const ast::Option* extra = option(prefix + "finalfunc_extra"))
            method.final_extra = TRY(option_boolean(*extra));
        if (is_ordered_set()) method.final_modify = 'w';
        if (const ast::Option* modify = option(prefix + "finalfunc_modify")) {
            const std::string text = TRY(option_value(*modify));
            if (text != "read_only" && text != "shareable" && text != "read_write")
                return error(SqlState::kSyntaxError,
                             "parameter \"{}\" must be READ_ONLY, SHAREABLE, or READ_WRITE",
                             modify->name);
            method.final_modify = text == "read_write" ? 'w' : text[0];
        }
        if (!option(prefix + "finalfunc")) return method.state;
        const auto [final, result] = TRY(find(prefix + "finalfunc", final_arguments(method)));
        if (method.final_extra && final->spec->nulls == Nulls::kReturnNull)
            return wrong("final function with extra arguments must not be declared STRICT");
        method.final = final->spec->oid;
        TRY(check_determined(result, "cannot determine result data type"));
        return result;
    }

    Status read_moving(AggregateMethod& moving) {
        const Oid result = TRY(read_method("m", moving));
        const ScalarFunction* inverse =
            TRY(step("minvfunc", "inverse transition", transition_arguments(moving.state)));
        moving.inverse = inverse->spec->oid;
        const ScalarFunction* forward =
            TRY(find("msfunc", transition_arguments(moving.state))).first;
        if (inverse->spec->nulls != forward->spec->nulls)
            return wrong(
                "strictness of aggregate's forward and inverse transition functions must match");
        if (result == function_.result) return {};
        return wrong(
            "moving-aggregate implementation returns type {}, but plain implementation returns "
            "type {}",
            display_type_name(result, context_), display_type_name(function_.result, context_));
    }

    Result<Oid> sort_operator() {
        const std::vector<Oid> inputs = function_.input_types();
        if (inputs.size() != 1)
            return wrong("sort operator can only be specified for single-argument aggregates");
        const QualifiedName name = TRY(option_name(*option("sortop")));
        if (const OperatorSpec* found = exact_operator(name, inputs[0], inputs[0], context_))
            return found->oid;
        return error(SqlState::kUndefinedFunction, "operator does not exist: {0} {1} {0}",
                     display_type_name(inputs[0], context_), name.text());
    }

    const ast::CreateAggregateStatement& statement_;
    StatementContext& context_;
    std::map<std::string, const ast::Option*> options_;
    FunctionDescriptor function_;
};

}  // namespace

Result<std::string> execute_create_aggregate(const ast::CreateAggregateStatement& statement,
                                             StatementContext& context) {
    const Oid schema = TRY(creation_schema(relation_name(statement.name), context));
    FunctionDescriptor function = TRY(AggregateMaker(statement, context).make());
    function.schema = schema;
    TRY(put_routine(function, statement.replace, context));
    return std::string("CREATE AGGREGATE");
}

}  // namespace aerolith
