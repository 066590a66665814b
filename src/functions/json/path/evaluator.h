#pragma once

#include <array>
#include <optional>

#include "common/arena.h"
#include "functions/eval_context.h"
#include "functions/json/key_index.h"
#include "functions/json/path/compiled_path.h"
#include "functions/json/path/item.h"
#include "parser/stack_guard.h"

namespace aerolith {

/// The outcome of evaluating a path or one of its steps.
enum class PathOutcome : std::uint8_t {
    kFound,
    kNothing,
    kError,  // an error caused by the document, which was suppressed
    kFailed,  // an error that must be reported to the client
};
/// The three-valued result of a predicate. kBroken means that an error must be reported.
enum class PathTruth : std::uint8_t { kFalse, kTrue, kUnknown, kBroken };

struct PathOptions {
    bool silent = false;                        ///< suppress errors caused by the document
    bool with_zones = false;                    ///< allow conversions that need a time zone
    std::optional<std::string_view> variables;  // variables as a jsonb object
    std::optional<std::span<const PathVariable>> passed;  // variables from PASSING
};

/// Evaluates one SQL/JSON path against documents, following PostgreSQL's interpretation of the SQL standard. In lax
/// mode, arrays are unwrapped and scalars wrapped as each step requires, and a missing element yields no item. In
/// strict mode it is an error.
class PathEvaluator {
  public:
    PathEvaluator(EvalContext& context, const CompiledPath& path, const PathOptions& options);

    /// Stores all matching items in `found`. They remain valid until the next document is evaluated, and only as long
    /// as `document` does.
    Result<PathOutcome> query(JsonbView document, PathSequence& found);
    /// Returns kFound if the path yields at least one item.
    Result<PathOutcome> exists(JsonbView document);

    // The following are used by the item methods in methods.cpp.
    EvalContext& context() { return context_; }
    bool lax() const { return path_.lax; }
    /// Returns the settings whose time zone converts dates and times to types with a time zone, or nullptr if such
    /// conversions are not allowed.
    const FormatSettings* zones() const {
        return options_.with_zones ? &context_.format() : nullptr;
    }
    /// Records `error` and returns kFailed, or returns kError if errors are currently suppressed.
    PathOutcome report_error(Error error);
    /// Returns true if structural errors, such as a missing key, currently yield no item instead of an error.
    bool ignores_structure() const { return ignores_structure_; }
    /// Records an error that cannot be suppressed and returns kFailed.
    PathOutcome fail(Error error);
    /// Evaluates the steps after `step` on `item`. If `found` is null, only tests whether there is a result.
    PathOutcome continue_after(const PathStep& step, const PathItem& item, PathSequence* found) {
        return walk(step.next, item, found, path_.lax);
    }
    /// Creates a JSON scalar of the given kind and text, and evaluates the steps after `step` on it.
    PathOutcome continue_with_scalar(const PathStep& step, JsonKind kind, std::string_view text,
                                     PathSequence* found);
    const PathStep& step(std::uint32_t number) const { return path_.steps[number]; }
    PathOutcome key_values(const PathStep& step, const PathItem& item, PathSequence* found);

  private:
    using Kind = JsonPathKind;
    using enum PathOutcome;
    using enum PathTruth;
    static bool is_bad(PathOutcome outcome) { return outcome >= PathOutcome::kError; }

    Result<PathOutcome> run(JsonbView document, PathSequence* found);
    PathOutcome walk(std::uint32_t number, const PathItem& start, PathSequence* found, bool unwrap);
    /// Like walk() in lax mode, but faster for the most common steps: keys, [*] and simple filters.
    PathOutcome walk_lax(std::uint32_t number, JsonbView item, PathSequence* found);
    PathOutcome walk_elements(std::uint32_t number, JsonbView array, PathSequence* found,
                              bool unwrap);
    PathOutcome elements(const PathStep& step, const PathItem& item, PathSequence* found);
    PathOutcome array_index(std::uint32_t number, const PathItem& item, std::int64_t& index);
    PathOutcome levels(const PathStep& step, const PathItem& item, PathSequence* found);
    PathOutcome levels_below(const PathStep& step, JsonbView container, PathSequence* found,
                             std::uint32_t level);
    PathOutcome variable(const PathStep& step, PathSequence* found);
    PathOutcome binary(const PathStep& step, const PathItem& item, PathSequence* found);
    PathOutcome unary(const PathStep& step, const PathItem& item, PathSequence* found);

    /// Evaluates the operand that starts at step `number` and stores its results in `items`. In lax mode, arrays among
    /// them are unwrapped if `unwrap` is true.
    PathOutcome operand(std::uint32_t number, const PathItem& item, bool unwrap,
                        PathSequence& items);
    /// Fast path that returns the single item of a plain step (see PathStep::is_plain). Returns an empty view if the
    /// caller must use walk() instead.
    std::string_view plain_item(const PathStep& first, std::string_view current) {
        if (!first.is_plain) return {};
        if (!first.literal.empty()) return first.literal;
        std::string_view item = first.kind == Kind::kRoot ? document_.bytes() : current;
        for (std::uint32_t at = first.next; at && !item.empty(); at = path_.steps[at].next)
            item = member(JsonbView(item), at);
        return item;
    }
    /// Returns the member of `value` named by the step at index `key`, or an empty view if there is none.
    [[gnu::flatten]] std::string_view member(JsonbView value, std::uint32_t key) {
        std::uint32_t& place = last_places_[key % last_places_.size()];
        if (!value.is_object() || !find_key_index(value, path_.steps[key].text, place)) return {};
        return value.member(place).bytes();
    }
    /// Evaluates the filter predicate at step `number`, with `item` as the current item (@).
    PathTruth filter(std::uint32_t number, JsonbView item);
    PathTruth test(const PathStep& step, const PathItem& left, const PathItem& right);
    PathTruth condition(std::uint32_t number, const PathItem& item);
    PathTruth exists_condition(const PathStep& step, const PathItem& item);
    PathTruth any_pair(const PathStep& step, const PathItem& item);
    PathTruth compare(Kind kind, const PathItem& left, const PathItem& right);
    PathTruth truth_of(PathOutcome outcome) const {
        return outcome == kFailed ? kBroken : kUnknown;
    }

    bool must_stop() {
        constexpr unsigned kStepsBetweenChecks = 64;
        return ++steps_ % kStepsBetweenChecks == 0 && check_limits();
    }
    bool check_limits();

    EvalContext& context_;
    const CompiledPath& path_;
    JsonbView document_{{}};
    PathOptions options_;
    StackGuard guard_ = StackGuard::here();

    PathItem current_{document_};
    std::int64_t array_size_ = -1;  // size of the innermost subscripted array, for `last`
    bool reports_errors_;
    bool ignores_structure_;
    unsigned steps_ = 0;
    std::array<std::uint32_t, 32> last_places_{};  // key position hints, by step
    std::optional<Error> error_;
    Arena made_{1024};  // holds computed items

    /// The base object for .keyvalue() ids: the container that offsets are relative to, and its id.
    struct Base {
        JsonbView container;
        std::int64_t id;
    } base_{document_, 0};
    std::int64_t next_base_id_ = 0;
};

}  // namespace aerolith
