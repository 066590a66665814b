#include "functions/json/path/equality_matcher.h"

#include "common/stop_point.h"

namespace aerolith {

std::optional<PathEqualityMatcher> PathEqualityMatcher::of(const CompiledPath& path, Form form) {
    using enum JsonPathKind;
    if (!path.lax) return std::nullopt;
    PathEqualityMatcher sought;
    const PathStep* test = &path.steps[path.root];
    if (form == Form::kFilter) {
        const std::uint32_t last = test->kind == kRoot ? sought.take_keys(path, test->next) : 0;
        if (!last || path.steps[last].kind != kFilter || path.steps[last].next) return std::nullopt;
        test = &path.steps[path.steps[last].left];
    }
    if (test->kind != kEqual || test->next) return std::nullopt;
    const PathStep &items = path.steps[test->left], &constant = path.steps[test->right];
    if ((constant.kind != kString && constant.kind != kNumber) || constant.next ||
        items.kind != (form == Form::kFilter ? kCurrent : kRoot) ||
        sought.take_keys(path, items.next) != 0)
        return std::nullopt;
    sought.value_ = JsonbView(constant.literal);
    return sought;
}

std::uint32_t PathEqualityMatcher::take_keys(const CompiledPath& path, std::uint32_t step) {
    for (; step; step = path.steps[step].next) {
        const JsonPathKind kind = path.steps[step].kind;
        if (kind == JsonPathKind::kKey && key_count_ < kMaxKeys)
            keys_[key_count_++].text = path.steps[step].text;
        else if (kind != JsonPathKind::kAnyElement)
            break;
    }
    return step;
}

[[gnu::always_inline]] inline PathEqualityMatcher::Answer PathEqualityMatcher::compare(
    JsonbView item) const {
    if (item.kind() != value_.kind()) return Answer::kUnsure;
    const bool is_equal =
        equal_short(item.bytes(), value_.bytes()) ||
        (item.kind() == JsonKind::kNumber && compare_json_numbers(item, value_) == 0);
    return is_equal ? Answer::kThere : Answer::kAbsent;
}

[[gnu::flatten]] PathEqualityMatcher::Answer PathEqualityMatcher::look_in(JsonbView item,
                                                                          Key* key) {
    Key* const end = keys_.data() + key_count_;
    for (; key != end && item.is_object(); ++key) {
        if (!find_key_index(item, key->text, key->last_place)) return Answer::kAbsent;
        item = item.member(key->last_place);
    }
    if (!item.is_array()) return key == end ? compare(item) : Answer::kAbsent;
    constexpr std::size_t kElementsBetweenStops = 1024;
    for (std::size_t at = 0, size = item.size(); at < size; ++at) {
        if ((at + 1) % kElementsBetweenStops == 0) stop_point();
        const JsonbView element = item.item(at);
        if (element.is_array()) return Answer::kUnsure;
        const Answer answer = key == end ? compare(element) : look_in(element, key);
        if (answer != Answer::kAbsent) return answer;
    }
    return Answer::kAbsent;
}

}  // namespace aerolith
