#pragma once

#include <array>
#include <optional>

#include "common/arena.h"
#include "functions/eval_context.h"
#include "functions/json/key_place.h"
#include "functions/json/path/compiled_path.h"
#include "functions/json/path/item.h"
#include "parser/stack_guard.h"

namespace aerolith {

/// How following a path ended.
enum class PathOutcome : std::uint8_t {
    kFound,
    kNothing,
    kError,   // something in the document did not fit, and nobody wants to hear what
    kFailed,  // for everybody to hear
};
enum class PathTruth : std::uint8_t { kFalse, kTrue, kUnknown, kBroken };

struct PathOptions {
    bool silent = false;
    bool with_zones = false;
    std::optional<std::string_view> variables;            // a jsonb object
    std::optional<std::span<const PathVariable>> passed;  // or one by one
};

/// Follows one path through documents, by the standard's rules as PostgreSQL reads them. In lax
/// mode arrays are unwrapped and wrapped as steps need it, and what is missing is nothing; in
/// strict mode it is an error.
class PathEvaluator {
  public:
    PathEvaluator(EvalContext& context, const CompiledPath& path, const PathOptions& options);

    /// All items; they live until the next document is asked, and as long as theirs does.
    Result<PathOutcome> query(JsonbView document, PathSequence& found);
    /// Whether there is any.
    Result<PathOutcome> exists(JsonbView document);

    // For the methods (methods.cpp).
    EvalContext& context() { return context_; }
    bool lax() const { return path_.lax; }
    /// What dates and times become zoned ones by; null: they must not.
    const FormatSettings* zones() const {
        return options_.with_zones ? &context_.format() : nullptr;
    }
    /// The error, or kError where it is not wanted.
    PathOutcome complain(Error error);
    /// Whether what does not fit the path's shape is as if it were not there.
    bool ignores_structure() const { return ignores_structure_; }
    PathOutcome fail(Error error);
    /// Goes on behind a step with what it made; without `found` only whether there is something.
    PathOutcome go_on(const PathStep& step, const PathItem& item, PathSequence* found) {
        return walk(step.next, item, found, path_.lax);
    }
    PathOutcome go_on_with_text(const PathStep& step, JsonKind kind, std::string_view text,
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
    /// As walk() in lax mode, and faster for what most paths are: keys, [*] and filters of tests.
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

    /// The items of an operand; arrays among them unwrapped in lax mode if `unwrap`.
    PathOutcome operand(std::uint32_t number, const PathItem& item, bool unwrap,
                        PathSequence& items);
    /// The one item of a plain step, which most operands are. Empty: it is not as simple as that,
    /// and walk() has to say.
    std::string_view plain_item(const PathStep& first, std::string_view current) {
        if (!first.is_plain) return {};
        if (!first.literal.empty()) return first.literal;
        std::string_view item = first.kind == Kind::kRoot ? document_.bytes() : current;
        for (std::uint32_t at = first.next; at && !item.empty(); at = path_.steps[at].next)
            item = member(JsonbView(item), at);
        return item;
    }
    /// What a step that is a key finds; empty: nothing.
    [[gnu::flatten]] std::string_view member(JsonbView value, std::uint32_t key) {
        std::uint32_t& place = last_places_[key % last_places_.size()];
        if (!value.is_object() || !find_key_place(value, path_.steps[key].text, place)) return {};
        return value.member(place).bytes();
    }
    /// As condition(), with the item as the current one.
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
    std::int64_t array_size_ = -1;  // of the innermost array, for `last`
    bool reports_errors_;
    bool ignores_structure_;
    unsigned steps_ = 0;
    std::array<std::uint32_t, 32> last_places_{};  // by step
    std::optional<Error> error_;
    Arena made_{1024};  // what was computed on the way

    /// Where the ids of .keyvalue() count from: a container, and which one it is.
    struct Base {
        JsonbView container;
        std::int64_t id;
    } base_{document_, 0};
    std::int64_t next_base_id_ = 0;
};

}  // namespace aerolith
