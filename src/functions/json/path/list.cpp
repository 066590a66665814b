#include <array>
#include <optional>

#include "common/stop_point.h"
#include "functions/families.h"
#include "functions/json/key_index.h"
#include "functions/json/path/compiled_path.h"
#include "functions/json/path/path_calls.h"
#include "functions/spec.h"
#include "functions/vectorise.h"

namespace aerolith {
namespace {

/// Fast path for a lax jsonpath that only tests whether a chain of keys leads to a given string or number, such as
/// `$.a[*] ? (@.b == 1)` or `$.a[*].b == 1`. Most indexable paths have this form. Each lax step unwraps one array
/// level, so arrays can be searched transparently unless they are directly nested. Several times faster than
/// PathEvaluator.
class PathEqualityMatcher {
  public:
    /// kFilter is a path of the form `$.a ? (@.b == 1)`; kCondition is one of the form `$.a.b == 1`.
    enum class Form : std::uint8_t { kFilter, kCondition };
    /// Whether the document has the value. kUnsure is returned for nested arrays and for values of another JSON type;
    /// the caller must then use PathEvaluator.
    enum class Answer : std::uint8_t { kAbsent, kThere, kUnsure };

    /// Returns a matcher for `path`, or nullopt if the path is not a lax equality test of the given form. `path` must
    /// outlive the result.
    static std::optional<PathEqualityMatcher> of(const CompiledPath& path, Form form);

    Answer look_in(JsonbView document) { return look_in(document, keys_.data()); }

  private:
    struct Key {
        std::string_view text;
        std::uint32_t last_place = 0;
    };
    static constexpr std::size_t kMaxKeys = 8;

    /// Collects the key steps starting at `step`. Returns the first step that is neither a key nor [*], or that exceeds
    /// kMaxKeys; returns 0 at the end of the path.
    std::uint32_t take_keys(const CompiledPath& path, std::uint32_t step);
    Answer look_in(JsonbView item, Key* key);
    Answer compare(JsonbView item) const;

    std::array<Key, kMaxKeys> keys_;
    std::size_t key_count_ = 0;
    JsonbView value_{{}};
};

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
    WorkCounter work;
    for (std::size_t at = 0, size = item.size(); at < size; ++at) {
        work.add();
        const JsonbView element = item.item(at);
        if (element.is_array()) return Answer::kUnsure;
        const Answer answer = key == end ? compare(element) : look_in(element, key);
        if (answer != Answer::kAbsent) return answer;
    }
    return Answer::kAbsent;
}

using Bytes = std::string_view;

enum class Wanted { kExists, kMatch, kFirst, kArray };

template <Wanted wanted, bool with_zones = false>
Status follow_path(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                   Vector& out) {
    const bool has_nulls = detail::propagate_nulls(arguments, count, out);
    if (wanted == Wanted::kFirst) out.keep_alive(arguments[0]);
    const VectorView documents = arguments[0].view();
    auto* results = out.data<std::conditional_t<wanted <= Wanted::kMatch, bool, Bytes>>();
    PathCalls calls(context, arguments, with_zones);
    PathSequence found;
    std::string bytes;
    std::shared_ptr<const CompiledPath> constant;
    std::optional<PathEqualityMatcher> sought;
    // The fast path is only for the operators, because the functions must validate their variables.
    if (arguments.size() == 2 && arguments[1].is_constant() && !arguments[1].is_null(0)) {
        using enum PathEqualityMatcher::Form;
        constant = TRY(CompiledPath::of(arguments[1].at(0).as<Bytes>()));
        sought =
            PathEqualityMatcher::of(*constant, wanted == Wanted::kExists ? kFilter : kCondition);
    }
    for (std::size_t row = 0; row < count; ++row) {
        prefetch_document(documents, row, count);
        if (has_nulls && out.is_null(row)) continue;
        const JsonbView document(documents.get<Bytes>(row));
        if constexpr (wanted <= Wanted::kMatch) {
            using enum PathEqualityMatcher::Answer;
            const PathEqualityMatcher::Answer answer = sought ? sought->look_in(document) : kUnsure;
            results[row] = answer == kThere;
            if (answer != kUnsure) continue;
        }
        PathEvaluator& path = *TRY(calls.of_row(row));
        const PathOutcome outcome =
            TRY(wanted == Wanted::kExists ? path.exists(document) : path.query(document, found));
        auto is_only = [&](JsonKind kind) { return found.size() == 1 && found[0].is(kind); };
        if constexpr (wanted == Wanted::kExists) {
            results[row] = outcome == PathOutcome::kFound;
            if (outcome == PathOutcome::kError) out.set_null(row);
        } else if constexpr (wanted == Wanted::kMatch) {
            results[row] = is_only(JsonKind::kTrue);
            if (results[row] || is_only(JsonKind::kFalse)) continue;
            if (!is_only(JsonKind::kNull) && !calls.is_silent())
                return Error(SqlState::kSingletonSqlJsonItemRequired,
                             "single boolean result is expected");
            out.set_null(row);
        } else if constexpr (wanted == Wanted::kFirst) {
            if (found.empty())
                out.set_null(row);
            else
                results[row] = keep_item(found[0], document, out);
        } else {
            bytes.clear();
            append_items(found, bytes);
            results[row] = out.copy_bytes(bytes);
            if (bytes.size() >= detail::kLargeValue) TRY(detail::check_vector_memory(out, count));
        }
    }
    return {};
}

constexpr FunctionSpec kJsonPathFunctions[] = {
    internal(4010, "jsonb_path_exists_opr(jsonb, jsonpath) -> boolean",
             follow_path<Wanted::kExists>),
    internal(4011, "jsonb_path_match_opr(jsonb, jsonpath) -> boolean", follow_path<Wanted::kMatch>),
    function(4005, "jsonb_path_exists(jsonb, jsonpath, jsonb = {}, boolean = false) -> boolean",
             follow_path<Wanted::kExists>, "Tests whether a JSON path returns any item.",
             {"SELECT jsonb_path_exists('{\"a\": [1, 5]}', '$.a[*] ? (@ > 4)')", "t"}),
    format_dependent(function(
        1177, "jsonb_path_exists_tz(jsonb, jsonpath, jsonb = {}, boolean = false) -> boolean",
        follow_path<Wanted::kExists, true>,
        "Like jsonb_path_exists, but allows date/time comparisons that need the session's time "
        "zone.")),
    function(4009, "jsonb_path_match(jsonb, jsonpath, jsonb = {}, boolean = false) -> boolean",
             follow_path<Wanted::kMatch>, "Result of a JSON path predicate for a JSON value.",
             {"SELECT jsonb_path_match('{\"a\": [1, 5]}', 'exists($.a[*] ? (@ > 4))')", "t"}),
    format_dependent(function(
        2030, "jsonb_path_match_tz(jsonb, jsonpath, jsonb = {}, boolean = false) -> boolean",
        follow_path<Wanted::kMatch, true>,
        "Like jsonb_path_match, but allows date/time comparisons that need the session's time "
        "zone.")),
    function(4007, "jsonb_path_query_array(jsonb, jsonpath, jsonb = {}, boolean = false) -> jsonb",
             follow_path<Wanted::kArray>, "All items returned by a JSON path, as a JSON array.",
             {"SELECT jsonb_path_query_array('{\"a\": [1, 5, 7]}', '$.a[*] ? (@ > 4)')", "[5, 7]"}),
    format_dependent(function(
        1180, "jsonb_path_query_array_tz(jsonb, jsonpath, jsonb = {}, boolean = false) -> jsonb",
        follow_path<Wanted::kArray, true>,
        "Like jsonb_path_query_array, but allows date/time comparisons that need the session's "
        "time zone.")),
    function(4008, "jsonb_path_query_first(jsonb, jsonpath, jsonb = {}, boolean = false) -> jsonb",
             follow_path<Wanted::kFirst>,
             "First item returned by a JSON path, or null if there is none.",
             {"SELECT jsonb_path_query_first('{\"a\": [1, 5, 7]}', '$.a[*] ? (@ > 4)')", "5"}),
    format_dependent(function(
        2023, "jsonb_path_query_first_tz(jsonb, jsonpath, jsonb = {}, boolean = false) -> jsonb",
        follow_path<Wanted::kFirst, true>,
        "Like jsonb_path_query_first, but allows date/time comparisons that need the session's "
        "time zone.")),
};

}  // namespace

std::span<const FunctionSpec> json_path_functions() {
    return kJsonPathFunctions;
}

}  // namespace aerolith
