#include "extensions/support/definitions.h"

#include "catalog/operator_classes/term_hash.h"
#include "functions/json/populate.h"
#include "functions/registry.h"
#include "functions/typed_order.h"
#include "types/array/array.h"

namespace aerolith {

void add_comparisons(BuiltInExtension& extension, std::string_view type, std::string_view wrap) {
    constexpr struct {
        std::string_view suffix, name, commutator, negator, estimators;
    } kComparisons[] = {{"eq", "=", "=", "<>", "eq"},       {"ne", "<>", "<>", "=", "neq"},
                        {"lt", "<", ">", ">=", "scalarlt"}, {"le", "<=", ">=", ">", "scalarle"},
                        {"gt", ">", "<", "<=", "scalargt"}, {"ge", ">=", "<=", "<", "scalarge"}};
    const auto wrapped = [&](std::string_view name) {
        return fmt::format("{0}{1}{0}", name == "=" || name == "<>" ? "" : wrap, name);
    };
    for (const auto& each : kComparisons) {
        // The enum comparisons use the ordering of any type that they are given.
        const Oid built_in =
            Registry::instance().find_operator(each.name, kAnyEnum, kAnyEnum)->function;
        extension.functions.push_back({fmt::format("{0}_{1}({0}, {0}) -> bool", type, each.suffix),
                                       built_in_kernel(built_in),
                                       {{wrapped(each.name), wrapped(each.commutator),
                                         wrapped(each.negator), each.estimators, built_in}}});
    }
    extension.functions.push_back({fmt::format("{0}_cmp({0}, {0}) -> int4", type), compare_typed});
}

OperatorClass ordered_class(std::string_view name, std::string_view method, std::string_view type,
                            bool is_default) {
    return {.name = name, .is_default = is_default, .method = method, .native_type = type};
}

NativeFunction set_function(std::string declaration, decltype(SetFunctionSpec::open) open,
                            unsigned traits) {
    return {.declaration = std::move(declaration), .traits = traits, .open = open};
}

std::string sql_function(std::string_view head, std::string_view expression) {
    return fmt::format("CREATE FUNCTION {} IMMUTABLE PARALLEL SAFE RETURN {};", head, expression);
}

ScalarKernel built_in_kernel(Oid function) {
    return Registry::instance().scalar(function)->spec->kernel;
}

Status send_kernel(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                   Vector& out) {
    detail::propagate_nulls(arguments, count, out);
    for (std::size_t row = 0; row < count; ++row) {
        if (out.is_null(row)) continue;
        std::string bytes;
        type_info(arguments[0].type().oid).send(arguments[0].at(row), bytes);
        out.set(row, Datum::of<std::string_view>(bytes));
    }
    return {};
}

Status call_by_row(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                   Vector& out, RowFunction fn, Nulls nulls) {
    std::vector<Value> values(arguments.size());
    for (std::size_t row = 0; row < count; ++row) {
        for (std::size_t i = 0; i < values.size(); ++i) values[i] = arguments[i].value(row);
        if (nulls == Nulls::kReturnNull && std::ranges::any_of(values, &Value::is_null))
            out.set_null(row);
        else
            out.set_value(row, TRY(fn(context, values)));
    }
    return {};
}

std::optional<std::string> printed_value(const Value& value, EvalContext& context) {
    if (value.is_null()) return std::nullopt;
    return printed_text(value, context.format());
}

Result<Value> parsed_value(NullableBytes text, Type type, EvalContext& context) {
    Value value = Value::null(type);
    if (text) value = TRY(value_of_text(*text, type, context.format()));
    TRY(check_domains(value, context));
    return value;
}

std::string hashed_term(char kind, std::string_view text) {
    std::string term(1, kind);
    append_big(term, term_hash(text, 0));
    return term;
}

}  // namespace aerolith
