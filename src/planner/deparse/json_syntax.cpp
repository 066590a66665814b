#include "planner/deparse/json_syntax.h"

#include "functions/json/query_options.h"
#include "planner/deparse/catalog_names.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

bool is_set(const ExprPtr& flag) {
    return flag->value().as<bool>();
}

JsonQueryOptions options_of(const Expr& query) {
    return JsonQueryOptions::parse(query.children[2]->value().as<std::string_view>());
}

}  // namespace

std::string_view JsonSyntax::function_of(const Expr& expr) {
    const Signature* function = nullptr;
    if (auto* call = std::get_if<FunctionCall>(&expr.payload); call && call->function)
        function = &call->function->signature;
    if (auto* call = std::get_if<AggregateCall>(&expr.payload))
        function = &call->function->signature;
    if (auto* call = std::get_if<WindowCall>(&expr.payload); call && call->aggregate)
        function = &call->aggregate->signature;
    if (!function || function->schema != "aerolith") return {};
    const std::string_view name = function->name;
    return name.starts_with("json_") || name.ends_with("json") ? name : std::string_view();
}

std::string JsonSyntax::call(const Expr& expr, std::string_view order) const {
    const std::string_view name = function_of(expr);
    const std::vector<ExprPtr>& arguments = expr.children;
    if (name == "json_text") return value(*arguments[0]) + " FORMAT JSON";
    if (name == "is_json") {
        const std::string kind = with_ascii_upper(arguments[1]->value().as<std::string_view>());
        return fmt::format("{} IS JSON{}{}", value(*arguments[0]),
                           kind == "VALUE" ? "" : ' ' + kind,
                           is_set(arguments[2]) ? " WITH UNIQUE KEYS" : "");
    }
    std::string inside;
    if (name == "json" || name == "json_scalar") {
        inside = value(*arguments[0]);
        if (name == "json" && is_set(arguments[1])) inside += " WITH UNIQUE KEYS";
    } else if (name == "json_exists" || name == "json_value" || name == "json_query") {
        inside = query(expr);
    } else {
        inside = name == "json_serialize" ? value(*arguments[0]) : parts(expr, order);
        inside += " RETURNING " + type(expr.type);
    }
    return fmt::format("{}({})", with_ascii_upper(name), inside);
}

std::string JsonSyntax::parts(const Expr& expr, std::string_view order) const {
    const std::vector<ExprPtr>& arguments = expr.children;
    const bool is_object = function_of(expr).starts_with("json_object");
    const std::size_t first = is_object ? 2 : 1;
    std::string text;
    for (std::size_t at = first; at < arguments.size(); ++at) {
        if (at > first) text += is_object && at % 2 ? " : " : ", ";
        std::string part = value(*arguments[at]);
        const bool is_key = is_object && at % 2 == 0;
        if (is_key && arguments[at]->is_constant() && part.ends_with("'::text"))
            part.erase(part.rfind("::"));
        text += part;
    }
    if (!order.empty()) (text += " ORDER BY ") += order;
    // By default, objects keep NULLs and arrays omit them.
    if (is_object == is_set(arguments[0])) text += is_object ? " ABSENT ON NULL" : " NULL ON NULL";
    if (is_object && is_set(arguments[1])) text += " WITH UNIQUE KEYS";
    return text;
}

std::string JsonSyntax::document(const Expr& expr) const {
    const bool is_formatted =
        expr.kind == ExprKind::kInOut && function_of(*expr.children[0]) == "json_text";
    return value(is_formatted ? *expr.children[0] : expr);
}

std::string JsonSyntax::path(const Expr& expr) const {
    const std::string text = value(expr);
    return expr.is_constant() ? text.substr(0, text.rfind("::")) : text;
}

std::string JsonSyntax::query(const Expr& expr) const {
    std::string text = document(*expr.children[0]) + ", " + path(*expr.children[1]);
    const JsonQueryOptions options = options_of(expr);
    for (std::size_t i = 0; i < options.names.size(); ++i)
        text += fmt::format("{} {} AS {}", i ? "," : " PASSING", value(*expr.children[3 + i]),
                            quoted_name(options.names[i]));
    if (function_of(expr) != "json_exists") text += " RETURNING " + type(expr.type);
    return text + clauses(expr);
}

std::string JsonSyntax::clauses(const Expr& query) const {
    using Behavior = JsonQueryOptions::Behavior;
    using Wrapper = JsonQueryOptions::Wrapper;
    const JsonQueryOptions options = options_of(query);
    const bool exists = function_of(query) == "json_exists";
    std::string text;
    if (function_of(query) == "json_query")
        text = fmt::format(" {} WRAPPER {} QUOTES",
                           options.wrapper == Wrapper::kNone     ? "WITHOUT"
                           : options.wrapper == Wrapper::kAlways ? "WITH UNCONDITIONAL"
                                                                 : "WITH CONDITIONAL",
                           options.omits_quotes ? "OMIT" : "KEEP");
    std::size_t at = 3 + options.names.size();
    auto add = [&](Behavior behavior, std::string_view when) {
        if (behavior == (exists ? Behavior::kFalse : Behavior::kNull)) return;
        (text += ' ') +=
            behavior == Behavior::kNull ? "UNKNOWN" : JsonQueryOptions::words(behavior);
        if (behavior == Behavior::kDefault) text += ' ' + value(*query.children[at++]);
        text += when;
    };
    if (!exists) add(options.on_empty, " ON EMPTY");
    add(options.on_error, " ON ERROR");
    return text;
}

}  // namespace aerolith
