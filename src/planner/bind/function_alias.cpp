#include "planner/bind/function_alias.h"
#include "functions/registry.h"
#include "planner/bind/aggregate_types.h"
#include "planner/bind/coerce.h"
#include "planner/bind/polymorphic.h"
#include "types/user_defined/alias_type.h"

namespace aerolith {
namespace {

const Signature* callable_signature(Oid function) {
    if (const ScalarFunction* scalar = Registry::instance().scalar(function))
        return &scalar->signature;
    const SetFunction* set = Registry::instance().set(function);
    return set ? &set->signature : nullptr;
}

Error alias_mismatch(const FunctionDescriptor& function) {
    return error(
        SqlState::kInvalidFunctionDefinition,
        "argument or result types of function \"{}\" do not match built-in function \"{}\"",
        function.name, function.body);
}

/// Returns nullopt if the types do not match. The binder checks pseudo-types when it binds the query.
std::optional<std::string> call_for_alias(const FunctionDescriptor& function,
                                          const Signature& target, const Catalog& catalog) {
    const auto is_open = [](Oid type) { return type_info(type).kind == 'p'; };
    const std::size_t count = function.input_types().size(),
                      fixed = target.arguments.size() - (target.variadic_element == type_oid::kAny);
    if (count < target.arguments.size() ||
        (count > fixed && target.variadic_element != type_oid::kAny) ||
        function.returns_set != target.returns_set ||
        !(is_open(target.result) ||
          is_binary_coercible(target.result, representation_of(function.result), catalog)))
        return std::nullopt;
    std::vector<std::string> arguments;
    for (const FunctionParameter& parameter : function.parameters) {
        if (!parameter.is_input()) continue;
        const std::size_t at = arguments.size();
        const bool is_spread =
            target.variadic_element && at + 1 == count && (parameter.mode == 'v' || at < fixed);
        arguments.push_back(fmt::format("{}${}", is_spread ? "VARIADIC " : "", at + 1));
        if (at >= fixed || is_open(target.arguments[at])) continue;
        if (!is_binary_coercible(representation_of(parameter.type), target.arguments[at], catalog))
            return std::nullopt;
        arguments.back() +=
            fmt::format("::pg_catalog.\"{}\"", type_info(target.arguments[at]).name);
    }
    return fmt::format("SELECT {}pg_catalog.\"{}\"({})", target.returns_set ? "* FROM " : "",
                       target.name, fmt::join(arguments, ", "));
}

}  // namespace

const TypeFunction* aliased_support_function(const FunctionDescriptor& function) {
    return is_function_alias(function) ? find_type_function(function.body) : nullptr;
}

const WindowFunction* aliased_window_function(const FunctionDescriptor& function) {
    if (function.kind != 'w' || !is_function_alias(function)) return nullptr;
    for (const Oid oid : functions_with_symbol(function.body))
        for (const WindowFunction& window : Registry::instance().all_windows())
            if (window.spec->oid == oid) return &window;
    return nullptr;
}

Result<std::string> query_of_alias(const FunctionDescriptor& function, const Catalog& catalog) {
    for (const Oid type : function.input_types())
        if (type_info(type).kind == 'p' && !is_polymorphic(type))
            return not_supported(
                fmt::format("calling a LANGUAGE internal function with an argument of type {}",
                            format_type({type})));
    if (const Oid result = function.result;
        type_info(result).kind == 'p' && !is_polymorphic(result) && result != type_oid::kRecord &&
        result != type_oid::kVoid)
        return not_supported(fmt::format("calling a LANGUAGE internal function that returns {}",
                                         format_type({result})));
    const std::vector<Oid> known = functions_with_symbol(function.body);
    bool is_callable = false;
    for (const Oid oid : known) {
        const Signature* target = callable_signature(oid);
        if (!target) continue;
        is_callable = true;
        if (std::optional<std::string> query = call_for_alias(function, *target, catalog))
            return std::move(*query);
    }
    if (is_callable) return alias_mismatch(function);
    if (!known.empty())
        return not_supported(fmt::format("calling the built-in function \"{}\"", function.body));
    return error(SqlState::kUndefinedFunction, "there is no built-in function named \"{}\"",
                 function.body);
}

Status check_function_alias(const FunctionDescriptor& function, const Catalog& catalog) {
    if (function.kind == 'p') return not_supported("a procedure in language \"internal\"");
    if (const WindowFunction* window = aliased_window_function(function)) {
        const Oid result = result_for_arguments(window->signature, function.input_types(), catalog);
        if (result != function.result || function.returns_set) return alias_mismatch(function);
        return {};
    }
    const TypeFunction* support = aliased_support_function(function);
    if (!support) {
        TRY(query_of_alias(function, catalog));
        return {};
    }
    // CREATE TYPE and CREATE OPERATOR check the arguments, and so does a call.
    const TypePtr result = catalog.types().find(function.result);
    if ((result && result->is_shell()) || representation_of(function.result) == support->result)
        return {};
    return alias_mismatch(function);
}

}  // namespace aerolith
