#include "catalog/foreign_key_triggers.h"
#include "catalog/internal_aggregates.h"
#include "catalog/languages.h"
#include "catalog/library_symbols.h"
#include "ddl/access/authorize.h"
#include "features/catalog_functions/built_in_objects.h"
#include "features/support/definitions.h"
#include "functions/text/text_functions.h"
#include "session/names.h"
#include "session/routines/routine_calls.h"
#include "session/session_function.h"
#include "session/state/stored_text.h"
#include "types/type_info.h"

/// Functions that reconstruct the SQL definitions of routines and triggers.
namespace aerolith {
namespace {

RoutinePtr routine_at(CatalogView& session, const std::vector<Value>& arguments) {
    return session.catalog().routines().find(oid_at(arguments, 0));
}

Result<std::string> parameter_text(CatalogView& session, const FunctionDescriptor& function,
                                   const FunctionParameter& parameter, bool defaults) {
    std::string text = parameter.mode == 'v'   ? "VARIADIC "
                       : parameter.mode == 'b' ? "INOUT "
                       : parameter.mode == 'o' ? "OUT "
                       : function.kind == 'p'  ? "IN "
                                               : "";
    if (!parameter.name.empty()) text += quoted_name(parameter.name) + " ";
    text += shown_type(session, {parameter.type});
    if (defaults && parameter.default_value)
        text += " DEFAULT " + TRY(shown_expression(session, parameter.default_value, nullptr));
    return text;
}

Result<std::string> parameter_list(CatalogView& session, const FunctionDescriptor& function,
                                   bool defaults) {
    std::string text;
    const char kind = function.aggregate ? aggregate_kind(*function.aggregate) : 'n';
    const int direct = kind == 'n' ? -1 : function.aggregate->plain.direct_count;
    for (const FunctionParameter& parameter : function.parameters) {
        if (parameter.mode == 't') continue;
        const std::string item = TRY(parameter_text(session, function, parameter, defaults));
        const std::ptrdiff_t position = &parameter - function.parameters.data();
        const bool is_first_sorted = position == direct;
        // If all parameters are direct, the last one is VARIADIC and also sorted.
        const bool is_both = position + 1 == direct && &parameter == &function.parameters.back();
        if (!is_first_sorted) text += (text.empty() ? "" : ", ") + item;
        if (is_first_sorted || is_both) text += (text.empty() ? "ORDER BY " : " ORDER BY ") + item;
    }
    return text;
}

std::string result_text(CatalogView& session, const FunctionDescriptor& function) {
    std::string columns;
    for (const FunctionParameter& parameter : function.parameters) {
        if (parameter.mode != 't') continue;
        columns += (columns.empty() ? "" : ", ") +
                   (parameter.name.empty() ? "" : quoted_name(parameter.name) + " ") +
                   shown_type(session, {parameter.type});
    }
    if (!columns.empty()) return "TABLE(" + columns + ")";
    return (function.returns_set ? "SETOF " : "") + shown_type(session, {function.result});
}

std::string transform_clause(CatalogView& session, const FunctionDescriptor& function) {
    std::string text;
    for (const Oid oid : function.transforms)
        if (const auto transform = session.catalog().objects<TransformDescriptor>().find(oid))
            text += (text.empty() ? " TRANSFORM FOR TYPE " : ", FOR TYPE ") +
                    shown_type(session, {transform->type});
    return text.empty() ? text : text + "\n";
}

std::string attributes(CatalogView& session, const FunctionDescriptor& function) {
    std::string text;
    if (function.kind == 'w') text += " WINDOW";
    if (function.volatility == 'i') text += " IMMUTABLE";
    if (function.volatility == 's') text += " STABLE";
    if (function.parallel == 's') text += " PARALLEL SAFE";
    if (function.parallel == 'r') text += " PARALLEL RESTRICTED";
    if (function.strict) text += " STRICT";
    if (function.security_definer) text += " SECURITY DEFINER";
    if (function.leakproof) text += " LEAKPROOF";
    const bool is_compiled = language_of(function).kind == Language::Kind::kLinked;
    if (function.cost != (is_compiled ? 1.0f : 100.0f))
        text += fmt::format(" COST {:g}", function.cost);
    if (function.rows > 0 && function.rows != 1000)
        text += fmt::format(" ROWS {:g}", function.rows);
    if (const RoutinePtr support = session.catalog().routines().find(function.support))
        text += " SUPPORT " + shown_routine(session, support->descriptor);
    else if (function.support != kInvalidOid)
        text += " SUPPORT " + function_name(function.support);
    return text;
}

std::string setting_text(const std::string& setting) {
    const std::size_t equals = setting.find('=');
    const std::string name = setting.substr(0, equals), value = setting.substr(equals + 1);
    std::string text = " SET " + name + " TO ";
    // Each element of a list setting is quoted separately.
    if (name == "search_path" || name == "temp_tablespaces" ||
        name.ends_with("_preload_libraries")) {
        std::size_t from = 0;
        while (from <= value.size()) {
            std::size_t comma = std::min(value.find(',', from), value.size());
            std::string part = value.substr(from, comma - from);
            while (part.starts_with(' ')) part.erase(0, 1);
            if (part.starts_with('"')) part = part.substr(1, part.size() - 2);
            if (from > 0) text += ", ";
            quote_literal(part, text);
            from = comma + 1;
        }
        return text + "\n";
    }
    quote_literal(value, text);
    return text + "\n";
}

std::string dollar_quoted(const std::string& body, std::string tag) {
    while (body.find("$" + tag + "$") != std::string::npos) tag += 'x';
    return "$" + tag + "$" + body + "$" + tag + "$";
}

Result<std::string> standard_body(CatalogView& session, const FunctionDescriptor& function) {
    return print_standard_body(function, {shown_names(session), session.eval()});
}

Result<Value> get_function_definition(CatalogView& session, const std::vector<Value>& arguments) {
    const RoutinePtr routine = routine_at(session, arguments);
    const std::optional<FunctionDescriptor> built_in = built_in_descriptor(oid_at(arguments, 0));
    if (!routine && !built_in) return no_text();
    const FunctionDescriptor& function = routine ? routine->descriptor : *built_in;
    if (function.kind == 'a')
        return error(SqlState::kWrongObjectType, "\"{}\" is an aggregate function", function.name);
    const std::string_view kind = function.kind == 'p' ? "PROCEDURE" : "FUNCTION";
    std::string text =
        fmt::format("CREATE OR REPLACE {} {}.{}({})\n", kind,
                    quoted_name(session.catalog().schema(function.schema)->name),
                    quoted_name(function.name), TRY(parameter_list(session, function, true)));
    if (function.kind != 'p') text += " RETURNS " + result_text(session, function) + "\n";
    text += transform_clause(session, function);
    const auto language =
        session.catalog().objects<LanguageDescriptor>().find(function.user_language);
    text += " LANGUAGE " + quoted_name(language ? language->name : function.language) + "\n";
    if (const std::string more = attributes(session, function); !more.empty()) text += more + "\n";
    for (const std::string& setting : function.settings) text += setting_text(setting);
    if (function.standard_body)
        return Value::text(text + TRY(standard_body(session, function)) + "\n");
    if (const LibrarySymbol* linked = library_symbol_of(function))
        return Value::text(fmt::format("{}AS '{}', $function${}$function$\n", text, linked->library,
                                       linked->symbol));
    const std::string body(shown_body(function, session.current_role(), authority_of(session)));
    return Value::text(text + "AS " +
                       dollar_quoted(body, function.kind == 'p' ? "procedure" : "function") + "\n");
}

template <bool defaults>
Result<Value> get_arguments(CatalogView& session, const std::vector<Value>& arguments) {
    if (const RoutinePtr routine = routine_at(session, arguments))
        return Value::text(TRY(parameter_list(session, routine->descriptor, defaults)));
    const std::optional<FunctionDescriptor> built_in = built_in_descriptor(oid_at(arguments, 0));
    if (!built_in) return no_text();
    return Value::text(TRY(parameter_list(session, *built_in, defaults)));
}

Result<Value> get_result(CatalogView& session, const std::vector<Value>& arguments) {
    if (const RoutinePtr routine = routine_at(session, arguments))
        return routine->is_procedure() ? no_text()
                                       : Value::text(result_text(session, routine->descriptor));
    const std::optional<FunctionDescriptor> built_in = built_in_descriptor(oid_at(arguments, 0));
    return built_in ? Value::text(result_text(session, *built_in)) : no_text();
}

Result<Value> get_argument_default(CatalogView& session, const std::vector<Value>& arguments) {
    const RoutinePtr routine = routine_at(session, arguments);
    const std::int32_t number = arguments[1].as<std::int32_t>();
    if (!routine || number < 1 ||
        number > static_cast<std::int32_t>(routine->descriptor.parameters.size()))
        return no_text();
    const StoredTree& value =
        routine->descriptor.parameters[static_cast<std::size_t>(number) - 1].default_value;
    return value ? Value::text(TRY(shown_expression(session, value, nullptr))) : no_text();
}

Result<Value> get_function_body(CatalogView& session, const std::vector<Value>& arguments) {
    const RoutinePtr routine = routine_at(session, arguments);
    if (!routine || !routine->descriptor.standard_body) return no_text();
    return Value::text(TRY(standard_body(session, routine->descriptor)));
}

Result<Value> get_trigger_definition(CatalogView& session, const std::vector<Value>& arguments) {
    const bool pretty = arguments.size() > 1 && arguments[1].as<bool>();
    for (const auto& [oid, table] : session.catalog().relations()) {
        for (const TriggerDescriptor& trigger : table->triggers)
            if (trigger.oid == oid_at(arguments, 0))
                return Value::text(TRY(trigger_definition(session, *table, trigger, pretty)));
        for (const ConstraintDescriptor& key : table->constraints) {
            if (key.oid != foreign_key_of_trigger(oid_at(arguments, 0))) continue;
            for (const auto& [on, trigger] : foreign_key_triggers(table, key, session.catalog()))
                if (trigger.oid == oid_at(arguments, 0))
                    return Value::text(TRY(trigger_definition(session, *on, trigger, pretty)));
        }
    }
    return no_text();
}

Result<Value> get_trigger_depth(RoutineCalls& routines) {
    return Value::int4(routines.trigger_depth());
}

constexpr FunctionSpec kProgramFunctions[] = {
    stable_call<get_trigger_depth>(3163, "pg_trigger_depth() -> integer",
                                   "Current nesting level of triggers, or 0 outside a trigger."),
    stable_call<get_arguments<true>>(2162, "pg_get_function_arguments(oid) -> text"),
    stable_call<get_arguments<false>>(2232, "pg_get_function_identity_arguments(oid) -> text"),
    stable_call<get_result>(2165, "pg_get_function_result(oid) -> text"),
    stable_call<get_function_definition>(2098, "pg_get_functiondef(oid) -> text"),
    stable_call<get_trigger_definition>(1662, "pg_get_triggerdef(oid) -> text"),
    stable_call<get_trigger_definition>(2730, "pg_get_triggerdef(oid, boolean) -> text"),
    stable_call<get_argument_default>(3808, "pg_get_function_arg_default(oid, integer) -> text"),
    stable_call<get_function_body>(6197, "pg_get_function_sqlbody(oid) -> text",
                                   "Body of a function that was defined with a SQL-standard body."),
};

}  // namespace

std::span<const FunctionSpec> routine_definition_functions() {
    return kProgramFunctions;
}

}  // namespace aerolith
