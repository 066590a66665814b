#include "functions/json/path/evaluator.h"
#include "functions/json/path/method_families.h"
#include "functions/registry.h"
#include "types/numeric/numeric.h"

namespace aerolith {

namespace {

using Path = PathEvaluator;

/// Implements a string method, such as .lower(), by calling the SQL function with the OID `function`.
PathOutcome call(Path& path, const PathStep& step, const PathItem& item, PathSequence* found,
                 Oid function, std::span<const Value> more = {}) {
    std::vector<Vector> arguments{Vector::constant(Value::text(item.json().text()))};
    for (const Value& value : more) arguments.push_back(Vector::constant(value));
    Vector out(Type{type_oid::kText});
    Status status =
        Registry::instance().scalar(function)->spec->kernel(path.context(), arguments, 1, out);
    if (!status.ok()) return path.report_error(status.take_error());
    return path.continue_with_scalar(step, JsonKind::kString, out.at(0).as<std::string_view>(),
                                     found);
}

PathOutcome wants_text(Path& path, const PathStep& step) {
    return path.report_error(error(SqlState::kInvalidParameterValue,
                                   "jsonpath item method .{}() can only be applied to a string",
                                   step.method->name));
}

template <Oid alone, Oid with_argument = kInvalidOid>
PathOutcome change(Path& path, const PathStep& step, const PathItem& item, PathSequence* found) {
    if (!item.is(JsonKind::kString)) return wants_text(path, step);
    if (!step.left) return call(path, step, item, found, alone);
    Value characters = Value::text(path.step(step.left).text);
    return call(path, step, item, found, with_argument, {&characters, 1});
}

PathOutcome replace_texts(Path& path, const PathStep& step, const PathItem& item,
                          PathSequence* found) {
    if (!item.is(JsonKind::kString)) return wants_text(path, step);
    constexpr Oid kReplace = 2087;
    Value texts[] = {Value::text(path.step(step.left).text),
                     Value::text(path.step(step.right).text)};
    return call(path, step, item, found, kReplace, texts);
}

PathOutcome one_part(Path& path, const PathStep& step, const PathItem& item, PathSequence* found) {
    if (!item.is(JsonKind::kString)) return wants_text(path, step);
    constexpr Oid kSplitPart = 2088;
    auto bad_position = [&](std::string_view why) {
        return path.report_error(error(SqlState::kInvalidParameterValue,
                                       "field position of jsonpath item method .split_part() {}",
                                       why));
    };
    auto position = numeric_to_int64(parse_numeric(path.step(step.right).text).value());
    if (!position || *position != static_cast<std::int32_t>(*position))
        return bad_position("is out of range for type integer");
    if (*position == 0) return bad_position("must not be zero");
    Value more[] = {Value::text(path.step(step.left).text),
                    Value::int4(static_cast<std::int32_t>(*position))};
    return call(path, step, item, found, kSplitPart, more);
}

constexpr PathMethod kTextMethods[] = {
    {"lower", true, change<870>},      {"upper", true, change<871>},
    {"initcap", true, change<872>},    {"btrim", true, change<885, 884>},
    {"ltrim", true, change<881, 875>}, {"rtrim", true, change<882, 876>},
    {"replace", true, replace_texts},  {"split_part", true, one_part},
};

}  // namespace

std::span<const PathMethod> path_text_methods() {
    return kTextMethods;
}

}  // namespace aerolith
