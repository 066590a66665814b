#include "functions/families.h"
#include "functions/json/path/equality_matcher.h"
#include "functions/json/path/path_calls.h"
#include "functions/spec.h"
#include "functions/vectorise.h"

namespace aerolith {
namespace {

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
