#include "functions/json/path/evaluator.h"

namespace aerolith {

namespace {

bool fits(JsonPathKind comparison, int order) {
    switch (comparison) {
        case JsonPathKind::kEqual:
            return order == 0;
        case JsonPathKind::kNotEqual:
            return order != 0;
        case JsonPathKind::kLess:
            return order < 0;
        case JsonPathKind::kLessEqual:
            return order <= 0;
        case JsonPathKind::kGreater:
            return order > 0;
        default:
            return order >= 0;
    }
}

PathTruth to_truth(bool value) {
    return value ? PathTruth::kTrue : PathTruth::kFalse;
}

}  // namespace

PathTruth PathEvaluator::filter(std::uint32_t number, JsonbView item) {
    const PathStep& step = path_.steps[number];
    if (step.is_test) {
        const JsonbView left(plain_item(path_.steps[step.left], item.bytes()));
        if (!left.bytes().empty() && !left.is_array()) {
            if (step.kind == Kind::kLikeRegex) return test(step, left, left);
            const JsonbView right(path_.steps[step.right].literal);
            if (left.kind() == JsonKind::kNumber && right.kind() == JsonKind::kNumber)
                return to_truth(fits(step.kind, compare_json_numbers(left, right)));
            if (step.kind == Kind::kEqual && left.kind() == JsonKind::kString &&
                right.kind() == JsonKind::kString)
                return to_truth(equal_short(left.bytes(), right.bytes()));
            return test(step, left, right);
        }
    } else if (step.kind == Kind::kAnd && path_.steps[step.left].is_test) {
        const PathTruth left = filter(step.left, item);
        if (left == kFalse || left == kBroken) return left;
        const PathTruth right = must_stop() ? kBroken : filter(step.right, item);
        return right == kTrue ? left : right;
    }
    const PathItem outer = std::exchange(current_, item);
    const PathTruth truth = condition(number, item);
    current_ = outer;
    return truth;
}

PathTruth PathEvaluator::condition(std::uint32_t number, const PathItem& item) {
    if (must_stop()) return kBroken;
    const PathStep& step = path_.steps[number];
    switch (step.kind) {
        case Kind::kAnd: {
            PathTruth left = condition(step.left, item);
            if (left == kFalse || left == kBroken) return left;
            PathTruth right = condition(step.right, item);
            return right == kTrue ? left : right;
        }
        case Kind::kOr: {
            PathTruth left = condition(step.left, item);
            if (left == kTrue || left == kBroken) return left;
            PathTruth right = condition(step.right, item);
            return right == kFalse ? left : right;
        }
        case Kind::kNot: {
            PathTruth truth = condition(step.left, item);
            return truth == kTrue ? kFalse : truth == kFalse ? kTrue : truth;
        }
        case Kind::kIsUnknown: {
            PathTruth truth = condition(step.left, item);
            return truth == kBroken ? truth : to_truth(truth == kUnknown);
        }
        case Kind::kExists:
            return exists_condition(step, item);
        default:
            break;
    }
    const JsonbView left(plain_item(path_.steps[step.left], current_.bytes));
    const JsonbView right(step.kind == Kind::kLikeRegex
                              ? left.bytes()
                              : plain_item(path_.steps[step.right], current_.bytes));
    auto is_one = [](JsonbView value) { return !value.bytes().empty() && !value.is_array(); };
    return is_one(left) && is_one(right) ? test(step, left, right) : any_pair(step, item);
}

PathTruth PathEvaluator::test(const PathStep& step, const PathItem& left, const PathItem& right) {
    if (step.kind == Kind::kStartsWith) {
        if (!left.is(JsonKind::kString) || !right.is(JsonKind::kString)) return kUnknown;
        return to_truth(left.json().text().starts_with(right.json().text()));
    }
    if (step.kind != Kind::kLikeRegex) return compare(step.kind, left, right);
    if (!left.is(JsonKind::kString)) return kUnknown;
    Result<bool> matches = step.regex->matches(context_, left.json().text());
    if (matches.ok()) return to_truth(*matches);
    fail(matches.take_error());
    return kBroken;
}

PathTruth PathEvaluator::exists_condition(const PathStep& step, const PathItem& item) {
    bool outer = std::exchange(reports_errors_, false);
    PathSequence found;
    PathOutcome outcome = walk(step.left, item, path_.lax ? nullptr : &found, path_.lax);
    reports_errors_ = outer;
    if (is_bad(outcome)) return truth_of(outcome);
    return to_truth(path_.lax ? outcome == kFound : !found.empty());
}

PathOutcome PathEvaluator::operand(std::uint32_t number, const PathItem& item, bool unwrap,
                                   PathSequence& items) {
    PathOutcome outcome = walk(number, item, &items, path_.lax);
    auto is_array = [](const PathItem& found) { return found.is(JsonKind::kArray); };
    if (is_bad(outcome) || !unwrap || !path_.lax || std::ranges::none_of(items, is_array))
        return outcome;
    PathSequence wrapped = std::exchange(items, {});
    for (const PathItem& found : wrapped) {
        if (!is_array(found)) {
            items.push_back(found);
            continue;
        }
        for (std::size_t at = 0; at < found.json().size(); ++at)
            items.push_back(found.json().item(at));
    }
    return outcome;
}

/// Returns true if the test holds for some pair of a left and a right item (like_regex has no right operand). An error
/// makes the result unknown: always in strict mode, and in lax mode only if no pair matches.
[[gnu::noinline]] PathTruth PathEvaluator::any_pair(const PathStep& step, const PathItem& item) {
    bool outer = std::exchange(reports_errors_, false);
    PathSequence lefts, rights;
    PathOutcome outcome = operand(step.left, item, true, lefts);
    if (step.kind == Kind::kLikeRegex)
        rights.push_back(item);
    else if (!is_bad(outcome))
        outcome = operand(step.right, item, step.kind != Kind::kStartsWith, rights);
    reports_errors_ = outer;
    if (is_bad(outcome)) return truth_of(outcome);
    bool found = false, unknown = false;
    for (const PathItem& left : lefts) {
        for (const PathItem& right : rights) {
            if (must_stop()) return PathTruth::kBroken;
            PathTruth truth = test(step, left, right);
            if (truth == PathTruth::kBroken) return truth;
            if (path_.lax ? truth == PathTruth::kTrue : truth == PathTruth::kUnknown) return truth;
            found |= truth == PathTruth::kTrue;
            unknown |= truth == PathTruth::kUnknown;
        }
    }
    return found ? PathTruth::kTrue : unknown ? PathTruth::kUnknown : PathTruth::kFalse;
}

PathTruth PathEvaluator::compare(Kind kind, const PathItem& left, const PathItem& right) {
    if (left.is_datetime() && right.is_datetime()) {
        auto order = compare_path_datetimes(left.moment, right.moment, zones());
        if (!order.ok()) {
            fail(order.take_error());
            return kBroken;
        }
        return *order ? to_truth(fits(kind, **order)) : kUnknown;
    }
    if (left.is(JsonKind::kNull) || right.is(JsonKind::kNull)) {
        bool both = left.is(JsonKind::kNull) && right.is(JsonKind::kNull);
        return to_truth(both ? fits(kind, 0) : kind == Kind::kNotEqual);
    }
    if (left.is_datetime() || right.is_datetime()) return kUnknown;
    JsonbView l = left.json(), r = right.json();
    auto is_boolean = [](JsonbView value) {
        return value.kind() == JsonKind::kTrue || value.kind() == JsonKind::kFalse;
    };
    if (is_boolean(l) && is_boolean(r))
        return to_truth(fits(kind, static_cast<int>(l.kind()) - static_cast<int>(r.kind())));
    if (l.kind() != r.kind() || !l.is_scalar()) return kUnknown;
    int order =
        l.kind() == JsonKind::kNumber ? compare_json_numbers(l, r) : l.text().compare(r.text());
    return to_truth(fits(kind, order));
}

}  // namespace aerolith
