#include "functions/json/path/evaluator.h"

#include <algorithm>

#include "common/stack_depth.h"
#include "common/stop_point.h"
#include "types/numeric/numeric.h"

namespace aerolith {

PathEvaluator::PathEvaluator(EvalContext& context, const CompiledPath& path,
                             const PathOptions& options)
    : context_(context),
      path_(path),

      options_(options),

      reports_errors_(!options.silent),
      ignores_structure_(path.lax) {}

Result<PathOutcome> PathEvaluator::run(JsonbView document, PathSequence* found) {
    if (options_.variables && !JsonbView(*options_.variables).is_object()) {
        return Error(SqlState::kInvalidParameterValue, "\"vars\" argument is not an object")
            .detail("Jsonpath parameters should be encoded as key-value pairs of \"vars\" object.");
    }
    document_ = document;
    if (const std::string_view item = plain_item(step(path_.root), {}); !item.empty()) {
        if (found) found->emplace_back(JsonbView(item));
        return kFound;
    }
    base_ = {document, 0};
    next_base_id_ = options_.variables ? 2 : 1;
    made_.clear();
    PathOutcome outcome = path_.lax ? walk_lax(path_.root, document, found)
                                    : walk(path_.root, document, found, false);
    if (outcome == kFailed) return std::move(*error_);
    return outcome;
}

Result<PathOutcome> PathEvaluator::query(JsonbView document, PathSequence& found) {
    found.clear();
    return run(document, &found);
}

Result<PathOutcome> PathEvaluator::exists(JsonbView document) {
    if (path_.lax) return run(document, nullptr);
    // In strict mode an error anywhere affects the result, so all items must be evaluated.
    PathSequence found;
    PathOutcome outcome = TRY(run(document, &found));
    return is_bad(outcome) ? outcome : found.empty() ? kNothing : kFound;
}

PathOutcome PathEvaluator::fail(Error error) {
    error_ = std::move(error);
    return kFailed;
}
PathOutcome PathEvaluator::report_error(Error error) {
    return reports_errors_ ? fail(std::move(error)) : kError;
}

bool PathEvaluator::check_limits() {
    stop_point();
    if (!guard_.exceeded()) return false;
    fail(stack_depth_exceeded());
    return true;
}

PathOutcome PathEvaluator::continue_with_scalar(const PathStep& step, JsonKind kind,
                                                std::string_view text, PathSequence* found) {
    if (!step.next && !found) return kFound;
    char* bytes = static_cast<char*>(made_.allocate(text.size() + 1, 1));
    bytes[0] = static_cast<char>(kind);
    std::ranges::copy(text, bytes + 1);
    return continue_after(step, JsonbView({bytes, text.size() + 1}), found);
}

PathOutcome PathEvaluator::walk(std::uint32_t number, const PathItem& start, PathSequence* found,
                                bool unwrap) {
    PathItem item = start;
    for (; number; unwrap = path_.lax) {
        if (must_stop()) return kFailed;
        const PathStep& step = path_.steps[number];
        auto misfit = [&](SqlState state, std::string_view message) {
            return ignores_structure_ ? kNothing : report_error(Error(state, std::string(message)));
        };
        bool is_array = item.is(JsonKind::kArray);
        switch (step.kind) {
            case Kind::kKey: {
                if (unwrap && is_array) return walk_elements(number, item.json(), found, false);
                if (!item.is(JsonKind::kObject)) {
                    return misfit(SqlState::kSqlJsonMemberNotFound,
                                  "jsonpath member accessor can only be applied to an object");
                }
                std::optional<JsonbView> member = item.json().find(std::string_view(step.text));
                if (!member) {
                    if (ignores_structure_) return kNothing;
                    return report_error(error(SqlState::kSqlJsonMemberNotFound,
                                              "JSON object does not contain key \"{}\"",
                                              step.text));
                }
                item = *member;
                break;
            }
            case Kind::kRoot: {
                Base base = std::exchange(base_, {document_, 0});
                PathOutcome outcome = walk(step.next, document_, found, path_.lax);
                base_ = base;
                return outcome;
            }
            case Kind::kCurrent:
                item = current_;
                break;
            case Kind::kAnyElement:
                if (is_array) return walk_elements(step.next, item.json(), found, path_.lax);
                if (path_.lax) break;
                return misfit(SqlState::kSqlJsonArrayNotFound,
                              "jsonpath wildcard array accessor can only be applied to an array");
            case Kind::kElements:
                if (is_array || path_.lax) return elements(step, item, found);
                return misfit(SqlState::kSqlJsonArrayNotFound,
                              "jsonpath array accessor can only be applied to an array");
            case Kind::kAnyKey:
                if (unwrap && is_array) return walk_elements(number, item.json(), found, false);
                if (item.is(JsonKind::kObject))
                    return walk_elements(step.next, item.json(), found, path_.lax);
                return misfit(SqlState::kSqlJsonObjectNotFound,
                              "jsonpath wildcard member accessor can only be applied to an object");
            case Kind::kFilter: {
                if (unwrap && is_array) return walk_elements(number, item.json(), found, false);
                PathItem outer = std::exchange(current_, item);
                PathTruth truth = condition(step.left, item);
                current_ = outer;
                if (truth == kBroken) return kFailed;
                if (truth != kTrue) return kNothing;
                break;
            }
            case Kind::kLevels:
                return levels(step, item, found);
            case Kind::kMethod:
                if (step.method->unwraps && unwrap && is_array)
                    return walk_elements(number, item.json(), found, false);
                return step.method->apply(*this, step, item, found);
            case Kind::kLast:
                return continue_with_scalar(step, JsonKind::kNumber,
                                            std::to_string(array_size_ - 1), found);
            case Kind::kNull:
            case Kind::kTrue:
            case Kind::kFalse:
            case Kind::kNumber:
            case Kind::kString:
                item = JsonbView(step.literal);
                break;
            case Kind::kVariable:
                return variable(step, found);
            case Kind::kPlus:
            case Kind::kMinus:
                return unary(step, item, found);
            case Kind::kAdd:
            case Kind::kSubtract:
            case Kind::kMultiply:
            case Kind::kDivide:
            case Kind::kModulo:
                return binary(step, item, found);
            default: {
                PathTruth truth = condition(number, item);
                if (truth == kBroken) return kFailed;
                JsonKind kind = truth == kTrue    ? JsonKind::kTrue
                                : truth == kFalse ? JsonKind::kFalse
                                                  : JsonKind::kNull;
                return continue_with_scalar(step, kind, {}, found);
            }
        }
        number = step.next;
    }
    if (found) found->push_back(item);
    return kFound;
}

PathOutcome PathEvaluator::walk_lax(std::uint32_t number, JsonbView item, PathSequence* found) {
    for (; number; number = path_.steps[number].next) {
        const PathStep& step = path_.steps[number];
        if (step.kind == Kind::kRoot && number == path_.root) continue;
        if (step.kind == Kind::kKey && !item.is_array()) {
            item = JsonbView(member(item, number));
            if (item.bytes().empty()) return kNothing;
        } else if (step.kind == Kind::kFilter && !item.is_array()) {
            const PathTruth truth = filter(step.left, item);
            if (truth != kTrue) return truth == kBroken ? kFailed : kNothing;
        } else if (step.kind == Kind::kAnyElement && item.is_array()) {
            PathOutcome result = kNothing;
            for (std::size_t at = 0, size = item.size(); at < size; ++at) {
                const PathOutcome outcome =
                    must_stop() ? kFailed : walk_lax(step.next, item.item(at), found);
                if (outcome == kNothing) continue;
                if (is_bad(outcome) || !found) return outcome;
                result = kFound;
            }
            return result;
        } else {
            return walk(number, item, found, true);
        }
    }
    if (found) found->emplace_back(item);
    return kFound;
}

/// Evaluates step `number` on each element of an array or each member of an object.
PathOutcome PathEvaluator::walk_elements(std::uint32_t number, JsonbView container,
                                         PathSequence* found, bool unwrap) {
    PathOutcome result = kNothing;
    for (std::size_t at = 0; at < container.size(); ++at) {
        JsonbView item = container.is_array() ? container.item(at) : container.member(at);
        PathOutcome outcome = walk(number, item, found, unwrap);
        if (is_bad(outcome)) return outcome;
        if (outcome == kFound) result = kFound;
        if (result == kFound && !found) return kFound;
    }
    return result;
}

PathOutcome PathEvaluator::elements(const PathStep& step, const PathItem& item,
                                    PathSequence* found) {
    bool is_array = item.is(JsonKind::kArray);
    auto size = is_array ? static_cast<std::int64_t>(item.json().size()) : 1;
    std::int64_t outer_size = std::exchange(array_size_, size);
    PathOutcome result = kNothing;
    auto each = [&](const PathStep& subscript) {
        std::int64_t from = 0, to = 0;
        if (PathOutcome outcome = array_index(subscript.left, item, from); is_bad(outcome))
            return outcome;
        to = from;
        if (subscript.right) {
            if (PathOutcome outcome = array_index(subscript.right, item, to); is_bad(outcome))
                return outcome;
        }
        if (!ignores_structure_ && (from < 0 || from > to || to >= size)) {
            return report_error(Error(SqlState::kInvalidSqlJsonSubscript,
                                      "jsonpath array subscript is out of bounds"));
        }
        for (std::int64_t at = std::max<std::int64_t>(from, 0); at <= std::min(to, size - 1);
             ++at) {
            PathItem element =
                is_array ? PathItem(item.json().item(static_cast<std::size_t>(at))) : item;
            PathOutcome outcome = continue_after(step, element, found);
            if (is_bad(outcome)) return outcome;
            if (outcome == kFound) result = kFound;
            if (result == kFound && !found) return kFound;
        }
        return kNothing;
    };
    for (std::uint32_t at = step.left; at; at = path_.steps[at].next) {
        PathOutcome outcome = each(path_.steps[at]);
        if (outcome == kNothing) continue;
        result = outcome;
        break;
    }
    array_size_ = outer_size;
    return result;
}

PathOutcome PathEvaluator::array_index(std::uint32_t number, const PathItem& item,
                                       std::int64_t& index) {
    PathSequence found;
    if (PathOutcome outcome = walk(number, item, &found, path_.lax); is_bad(outcome))
        return outcome;
    if (found.size() != 1 || !found[0].is(JsonKind::kNumber)) {
        return report_error(Error(SqlState::kInvalidSqlJsonSubscript,
                                  "jsonpath array subscript is not a single numeric value"));
    }
    auto whole = jsonb_integer(found[0].json());
    if (!whole) whole = numeric_to_int64(truncate_numeric(jsonb_number(found[0].json()), 0));
    if (!whole || *whole != static_cast<std::int32_t>(*whole)) {
        return report_error(Error(SqlState::kInvalidSqlJsonSubscript,
                                  "jsonpath array subscript is out of integer range"));
    }
    index = *whole;
    return kFound;
}

PathOutcome PathEvaluator::levels(const PathStep& step, const PathItem& item, PathSequence* found) {
    bool outer = std::exchange(ignores_structure_, true);
    PathOutcome result = kNothing;
    if (step.left == 0) result = continue_after(step, item, found);
    bool is_container = !item.is_datetime() && !item.json().is_scalar();
    bool is_done = result == kFailed || (result == kFound && !found);
    if (is_container && !is_done) {
        PathOutcome below = levels_below(step, item.json(), found, 1);
        if (result != kFound || is_bad(below)) result = below;
    }
    ignores_structure_ = outer;
    return result;
}

PathOutcome PathEvaluator::levels_below(const PathStep& step, JsonbView container,
                                        PathSequence* found, std::uint32_t level) {
    if (level > step.right) return kNothing;
    if (must_stop()) return kFailed;
    bool only_leaves = step.left == kLastLevel && step.right == kLastLevel;
    PathOutcome result = kNothing;
    for (std::size_t at = 0; at < container.size(); ++at) {
        JsonbView item = container.is_array() ? container.item(at) : container.member(at);
        auto take = [&](PathOutcome outcome) {
            if (outcome != kNothing) result = outcome;
            return is_bad(outcome) || (outcome == kFound && !found);
        };
        if (level >= step.left || (only_leaves && item.is_scalar()))
            if (take(continue_after(step, item, found))) return result;
        if (level < step.right && !item.is_scalar())
            if (take(levels_below(step, item, found, level + 1))) return result;
    }
    return result;
}

PathOutcome PathEvaluator::variable(const PathStep& step, PathSequence* found) {
    auto unknown = [&] {
        return fail(error(SqlState::kUndefinedObject, "could not find jsonpath variable \"{}\"",
                          step.text));
    };
    if (options_.passed) {
        for (const PathVariable& passed : *options_.passed)
            if (passed.name == step.text) return continue_after(step, passed.item, found);
        return unknown();
    }
    if (!options_.variables) return unknown();
    JsonbView variables(*options_.variables);
    std::optional<JsonbView> value = variables.find(std::string_view(step.text));
    if (!value) return unknown();
    Base base = std::exchange(base_, {variables, 1});
    PathOutcome outcome = continue_after(step, *value, found);
    base_ = base;
    return outcome;
}

}  // namespace aerolith
