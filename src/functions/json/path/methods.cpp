#include "functions/json/path/methods.h"

#include "functions/json/path/evaluator.h"
#include "functions/json/path/method_families.h"
#include "functions/json/populate.h"
#include "types/numeric/numeric_math.h"
#include "types/type_info.h"

namespace aerolith {

namespace {

using Path = PathEvaluator;

PathOutcome wants(Path& path, const PathStep& step, std::string_view what) {
    return path.report_error(error(SqlState::kNonNumericSqlJsonItem,
                                   "jsonpath item method .{}() can only be applied to a {} value",
                                   step.method->name, what));
}

Numeric absolute_value(const Numeric& value) {
    return value.negative ? negate_numeric(value) : value;
}
template <Numeric (*fn)(const Numeric&)>
PathOutcome on_number(Path& path, const PathStep& step, const PathItem& item, PathSequence* found) {
    if (!item.is(JsonKind::kNumber)) return wants(path, step, "numeric");
    return path.continue_with_scalar(step, JsonKind::kNumber,
                                     numeric_text(fn(jsonb_number(item.json()))), found);
}

PathOutcome type(Path& path, const PathStep& step, const PathItem& item, PathSequence* found) {
    return path.continue_with_scalar(step, JsonKind::kString, path_type_name(item), found);
}

PathOutcome size(Path& path, const PathStep& step, const PathItem& item, PathSequence* found) {
    bool is_array = item.is(JsonKind::kArray);
    if (!is_array && !path.lax()) {
        if (path.ignores_structure()) return PathOutcome::kNothing;
        return path.report_error(
            Error(SqlState::kSqlJsonArrayNotFound,
                  "jsonpath item method .size() can only be applied to an array"));
    }
    return path.continue_with_scalar(step, JsonKind::kNumber,
                                     std::to_string(is_array ? item.json().size() : 1), found);
}

/// Parses the text of a JSON string or number with the input function of `type`.
Result<Value> read_as(Oid type, std::string_view text) {
    return value_of_text(text, {type}, FormatSettings());
}

PathOutcome to_double(Path& path, const PathStep& step, const PathItem& item, PathSequence* found) {
    bool is_number = item.is(JsonKind::kNumber);
    if (!is_number && !item.is(JsonKind::kString)) return wants(path, step, "string or numeric");
    Result<Value> value = read_as(type_oid::kFloat8, item.json().text());
    if (!value.ok())
        return path.report_error(error(SqlState::kNonNumericSqlJsonItem,
                                       "argument \"{}\" of jsonpath item method .double() is "
                                       "invalid for type double precision",
                                       item.json().text()));
    if (!std::isfinite(value->as<double>()))
        return path.report_error(
            Error(SqlState::kNonNumericSqlJsonItem,
                  "NaN or Infinity is not allowed for jsonpath item method .double()"));
    if (is_number) return path.continue_after(step, item, found);
    constexpr int kDigits = 15;
    return path.continue_with_scalar(step, JsonKind::kNumber,
                                     numeric_text(double_to_numeric(value->as<double>(), kDigits)),
                                     found);
}

PathOutcome invalid_argument(Path& path, const PathStep& step, const PathItem& item,
                             std::string_view type_name) {
    return path.report_error(
        error(SqlState::kNonNumericSqlJsonItem,
              "argument \"{}\" of jsonpath item method .{}() is invalid for type {}",
              item.json().text(), step.method->name, type_name));
}

template <class T>
PathOutcome to_integer(Path& path, const PathStep& step, const PathItem& item,
                       PathSequence* found) {
    constexpr bool kIsBig = sizeof(T) == 8;
    std::string_view type_name = kIsBig ? "bigint" : "integer";
    std::optional<std::int64_t> number;
    if (item.is(JsonKind::kNumber)) {
        number = numeric_to_int64(jsonb_number(item.json()));
    } else if (item.is(JsonKind::kString)) {
        Result<Value> value = read_as(type_oid::kInt8, item.json().text());
        if (value.ok()) number = value->as<std::int64_t>();
    } else {
        return wants(path, step, "string or numeric");
    }
    if (!number || *number != static_cast<T>(*number))
        return invalid_argument(path, step, item, type_name);
    return path.continue_with_scalar(step, JsonKind::kNumber, std::to_string(*number), found);
}

PathOutcome to_boolean(Path& path, const PathStep& step, const PathItem& item,
                       PathSequence* found) {
    std::optional<bool> truth;
    if (item.is(JsonKind::kTrue) || item.is(JsonKind::kFalse))
        return path.continue_after(step, item, found);
    if (item.is(JsonKind::kNumber)) {
        Result<Value> value = read_as(type_oid::kInt4, item.json().text());
        if (value.ok()) truth = value->as<std::int32_t>() != 0;
    } else if (item.is(JsonKind::kString)) {
        Result<Value> value = read_as(type_oid::kBool, item.json().text());
        if (value.ok()) truth = value->as<bool>();
    } else {
        return wants(path, step, "boolean, string, or numeric");
    }
    if (!truth) return invalid_argument(path, step, item, "boolean");
    return path.continue_with_scalar(step, *truth ? JsonKind::kTrue : JsonKind::kFalse, {}, found);
}

PathOutcome to_numeric(Path& path, const PathStep& step, const PathItem& item,
                       PathSequence* found) {
    if (!item.is(JsonKind::kNumber) && !item.is(JsonKind::kString))
        return wants(path, step, "string or numeric");
    Result<Numeric> value = parse_numeric(item.json().text());
    if (value.ok() && !value->finite()) {
        return path.report_error(error(
            SqlState::kNonNumericSqlJsonItem,
            "NaN or Infinity is not allowed for jsonpath item method .{}()", step.method->name));
    }
    if (value.ok() && step.left) {
        std::array<std::int32_t, 2> numbers{};
        std::string_view names[] = {"precision", "scale"};
        std::uint32_t arguments[] = {step.left, step.right};
        for (std::size_t i = 0; i < 2 && arguments[i]; ++i) {
            Result<Value> number = read_as(type_oid::kInt4, path.step(arguments[i]).text);
            if (!number.ok()) {
                return path.report_error(
                    error(SqlState::kNonNumericSqlJsonItem,
                          "{} of jsonpath item method .decimal() is out of range for type integer",
                          names[i]));
            }
            numbers[i] = number->as<std::int32_t>();
        }
        Result<std::int32_t> typmod = type_info(type_oid::kNumeric).parse_typmod(numbers);
        if (!typmod.ok()) return path.report_error(typmod.take_error());
        value = fit_numeric(*value, *typmod);
    }
    if (!value.ok()) return invalid_argument(path, step, item, "numeric");
    return path.continue_with_scalar(step, JsonKind::kNumber, numeric_text(*value), found);
}

PathOutcome to_string(Path& path, const PathStep& step, const PathItem& item, PathSequence* found) {
    if (!item.is_datetime() && (!item.json().is_scalar() || item.is(JsonKind::kNull)))
        return wants(path, step, "boolean, string, numeric, or datetime");
    std::string text =
        item.is_datetime() ? path_datetime_text(item.moment) : *jsonb_as_text(item.json());
    return path.continue_with_scalar(step, JsonKind::kString, text, found);
}

PathOutcome key_value(Path& path, const PathStep& step, const PathItem& item, PathSequence* found) {
    return path.key_values(step, item, found);
}

constexpr PathMethod kMethods[] = {
    {"abs", true, on_number<absolute_value>},
    {"ceiling", true, on_number<ceil_numeric>},
    {"floor", true, on_number<floor_numeric>},
    {"double", true, to_double},
    {"size", false, size},
    {"type", false, type},
    {"keyvalue", true, key_value},
    {"bigint", true, to_integer<std::int64_t>},
    {"integer", true, to_integer<std::int32_t>},
    {"boolean", true, to_boolean},
    {"number", true, to_numeric},
    {"decimal", true, to_numeric},
    {"string", true, to_string},
};

}  // namespace

const PathMethod& path_method(std::string_view name) {
    const std::span<const PathMethod> families[] = {kMethods, path_text_methods(),
                                                    path_datetime_methods()};
    for (std::span<const PathMethod> family : families) {
        for (const PathMethod& method : family)
            if (method.name == name) return method;
    }
    ASSERT(false);
    std::abort();
}

}  // namespace aerolith
