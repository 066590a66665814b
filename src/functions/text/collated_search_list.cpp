// LIKE and substring searches under a nondeterministic collation, as in PostgreSQL 18. Equal strings can differ in
// length, so a search compares the sort keys of substrings. The last argument of each function is the collation's key.
#include <unicode/uchar.h>

#include "functions/families.h"
#include "functions/spec.h"
#include "functions/text/collation_list.h"
#include "functions/vectorise.h"
#include "types/array/array.h"
#include "types/text/collation.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

/// Finds the substrings of a text that are equal to a given string.
class CollatedSearch {
  public:
    static Result<CollatedSearch> make(EvalContext& context, std::string_view text,
                                       std::string_view wanted, std::string_view collation_key) {
        const Collation* collation = find_collation(collation_key);
        if (!collation)
            return Error(SqlState::kUndefinedObject,
                         "this server's ICU version lacks the collation");
        CollatedSearch search(context, text, *collation);
        TRY(append_binary_sort_key(*collation, wanted, search.wanted_));
        search.wanted_primaries_ = primary_length(search.wanted_);
        return search;
    }

    /// Calls `found(end)` for each match that begins at byte `start`, shortest first. A match can be empty.
    Status each_end(std::size_t start, auto found) const {
        const std::optional<std::size_t> first = TRY(first_possible_end(start));
        if (!first) return {};
        const std::size_t limit = wanted_primaries_ + kSlack;
        std::string key;
        for (std::size_t end = *first;; end += utf8_length(text_[end])) {
            TRY(context_->check_interrupts());
            key.clear();
            TRY(append_binary_sort_key(*collation_, text_.substr(start, end - start), key));
            if (key == wanted_) found(end);
            if (end >= text_.size() || primary_length(key) > limit) return {};
        }
    }

    struct Match {
        std::size_t start, end;
    };
    /// Returns the longest non-empty match among those that begin first at or after byte `from`.
    Result<std::optional<Match>> next(std::size_t from) const {
        for (; from < text_.size(); from += utf8_length(text_[from])) {
            Match match{from, from};
            TRY(each_end(from, [&](std::size_t end) { match.end = end; }));
            if (match.end > from) return std::optional(match);
        }
        return std::optional<Match>();
    }

  private:
    CollatedSearch(EvalContext& context, std::string_view text, const Collation& collation)
        : context_(&context), text_(text), collation_(&collation) {}

    /// A further character can change only so many bytes at the end of the primary weights, by completing a contraction.
    static constexpr std::size_t kSlack = 8;

    /// Skips the substrings at `start` that have too few primary weights, by galloping search. Returns nullopt if the
    /// text ends first, or if the weights already differ.
    Result<std::optional<std::size_t>> first_possible_end(std::size_t start) const {
        const std::size_t needed = wanted_primaries_;
        std::size_t low = start;
        std::string key;
        bool grows = true;
        for (std::size_t step = kSlack + 4; needed > 2 * kSlack && step > 2;
             step = grows ? step * 2 : step / 2) {
            TRY(context_->check_interrupts());
            std::size_t end = std::min(low + step, text_.size());
            while (end < text_.size() && (text_[end] & 0xC0) == 0x80) ++end;
            key.clear();
            TRY(append_binary_sort_key(*collation_, text_.substr(start, end - start), key));
            const std::size_t length = primary_length(key);
            const std::size_t settled = std::max(std::min(length, needed), kSlack) - kSlack;
            if (has_stable_prefixes() && key.compare(0, settled, wanted_, 0, settled) != 0 &&
                !has_adjacent_marks(start, end))
                return std::optional<std::size_t>();
            if (length + kSlack >= needed)
                grows = false;
            else if (end == text_.size())
                return std::optional<std::size_t>();
            else
                low = end;
        }
        return std::optional(low);
    }

    /// Numeric ordering puts the length of a number before its digits, and custom rules can have long contractions.
    bool has_stable_prefixes() const {
        return collation_->tailoring.empty() && collation_->locale.find("-kn") == std::string::npos;
    }

    /// Returns whether two combining marks follow each other between the characters at `start` and `last`, inclusive. A
    /// mark can be reordered, or complete a contraction, across any number of other marks.
    bool has_adjacent_marks(std::size_t start, std::size_t last) const {
        constexpr UChar32 kFirstMark = 0x300;
        bool follows_mark = false;
        for (std::size_t at = start; at <= last && at < text_.size();) {
            const auto code = static_cast<UChar32>(next_character(text_, at));
            const bool is_mark =
                code >= kFirstMark &&
                u_getIntPropertyValue(code, UCHAR_LEAD_CANONICAL_COMBINING_CLASS) != 0;
            if (is_mark && follows_mark) return true;
            follows_mark = is_mark;
        }
        return false;
    }

    /// The byte 1 separates the levels of an ICU sort key.
    static std::size_t primary_length(std::string_view key) {
        return std::min(key.find('\1'), key.size());
    }

    EvalContext* context_;
    std::string_view text_;
    const Collation* collation_;
    std::string wanted_;
    std::size_t wanted_primaries_ = 0;  // in bytes
};

/// Removes the characters before the first wildcard from `pattern`, and returns them without escapes.
Result<std::string> take_like_literal(std::string_view& pattern) {
    std::string literal;
    for (; !pattern.empty() && pattern[0] != '%' && pattern[0] != '_'; pattern.remove_prefix(1)) {
        if (pattern[0] == '\\') pattern.remove_prefix(1);
        if (pattern.empty())
            return Error(SqlState::kInvalidEscapeSequence,
                         "LIKE pattern must not end with escape character");
        literal += pattern[0];
    }
    return literal;
}

Result<bool> collated_like(EvalContext& context, std::string_view text, std::string_view pattern,
                           std::string_view collation) {
    // Marks each byte offset at which the pattern so far can end. This avoids backtracking.
    std::vector<bool> reached(text.size() + 1);
    reached[0] = true;
    while (!pattern.empty()) {
        TRY(context.check_interrupts());
        const char first = pattern[0];
        std::optional<CollatedSearch> literal;
        if (first == '%' || first == '_')
            pattern.remove_prefix(1);
        else
            literal = TRY(
                CollatedSearch::make(context, text, TRY(take_like_literal(pattern)), collation));
        std::vector<bool> next = first == '%' ? reached : std::vector<bool>(reached.size());
        for (std::size_t at = 0; at < text.size(); at += utf8_length(text[at])) {
            if (next[at] && literal && pattern.starts_with('%'))
                break;  // the earliest end is enough
            if (!(first == '%' ? next : reached)[at]) continue;
            if (literal)
                TRY(literal->each_end(at, [&](std::size_t end) { next[end] = true; }));
            else
                next[at + utf8_length(text[at])] = true;
        }
        reached = std::move(next);
    }
    return static_cast<bool>(reached.back());
}

Result<std::optional<bool>> collated_like_any(EvalContext& context,
                                              std::span<const Vector> arguments, std::size_t row) {
    if (arguments[1].is_null(row)) return std::optional<bool>();
    const bool is_negated = arguments[2].at(row).as<bool>(), all = arguments[3].at(row).as<bool>();
    std::optional<bool> result = all;
    const ArrayView patterns(arguments[1].at(row).as<std::string_view>());
    for (ArrayView::Cursor pattern = patterns.elements(); pattern.next();) {
        if (pattern.is_null() || arguments[0].is_null(row)) {
            result.reset();
            continue;
        }
        const bool matches = TRY(collated_like(context, arguments[0].at(row).as<std::string_view>(),
                                               pattern.datum().as<std::string_view>(),
                                               arguments[4].at(row).as<std::string_view>()));
        if ((matches != is_negated) != all) return std::optional(!all);
    }
    return result;
}

Status collated_like_any_kernel(EvalContext& context, std::span<const Vector> arguments,
                                std::size_t count, Vector& out) {
    for (std::size_t row = 0; row < count; ++row) {
        const std::optional<bool> result = TRY(collated_like_any(context, arguments, row));
        out.set_value(row, result ? Value::boolean(*result) : Value::null(out.type()));
    }
    return {};
}

Result<std::int32_t> collated_strpos(EvalContext& context, std::string_view text,
                                     std::string_view wanted, std::string_view collation) {
    if (wanted.empty()) return 1;
    const CollatedSearch search = TRY(CollatedSearch::make(context, text, wanted, collation));
    const auto match = TRY(search.next(0));
    return match ? static_cast<std::int32_t>(count_characters(text.substr(0, match->start))) + 1
                 : 0;
}

/// Calls `visit(field)` for each part of `text` between occurrences of `separator`, and stops at its first error.
Status each_collated_field(EvalContext& context, std::string_view text, std::string_view separator,
                           std::string_view collation, auto visit) {
    if (separator.empty()) return visit(text);
    const CollatedSearch search = TRY(CollatedSearch::make(context, text, separator, collation));
    for (std::size_t from = 0;;) {
        const auto match = TRY(search.next(from));
        if (!match) return visit(text.substr(from));
        TRY(visit(text.substr(from, match->start - from)));
        from = match->end;
    }
}

constexpr std::size_t kMaxReplacedBytes = 0x3FFFFFFF;

Status collated_replace(EvalContext& context, std::string_view text, std::string_view from,
                        std::string_view to, std::string_view collation, std::string& out) {
    bool is_first = true;
    return each_collated_field(
        context, text, from, collation, [&](std::string_view field) -> Status {
            if (out.size() + to.size() + field.size() >= kMaxReplacedBytes)
                return Error(SqlState::kProgramLimitExceeded, "out of memory");
            if (!std::exchange(is_first, false)) out += to;
            out += field;
            return {};
        });
}

Status collated_split_part(EvalContext& context, std::string_view text, std::string_view separator,
                           std::int32_t number, std::string_view collation, std::string& out) {
    if (number == 0)
        return Error(SqlState::kInvalidParameterValue, "field position must not be zero");
    std::int64_t remaining = number;
    if (number < 0) {
        ++remaining;
        TRY(each_collated_field(context, text, separator, collation, [&](std::string_view) {
            ++remaining;
            return Status();
        }));
    }
    return each_collated_field(context, text, separator, collation, [&](std::string_view field) {
        if (--remaining == 0) out += field;
        return Status();
    });
}

Status collated_string_to_array(EvalContext& context, std::span<const Vector> arguments,
                                std::size_t count, Vector& out) {
    for (std::size_t row = 0; row < count; ++row) {
        const auto text_at = [&](std::size_t i) {
            return arguments[i].at(row).as<std::string_view>();
        };
        if (arguments[0].is_null(row)) {
            out.set_value(row, Value::null(out.type()));
            continue;
        }
        ArrayBuilder builder(type_oid::kText);
        const auto add = [&](std::string_view field) -> Status {
            bool is_null = false;
            if (!arguments[2].is_null(row)) {
                const CollatedSearch search =
                    TRY(CollatedSearch::make(context, field, text_at(2), text_at(3)));
                TRY(search.each_end(0, [&](std::size_t end) { is_null |= end == field.size(); }));
                is_null |= field == text_at(2);
            }
            is_null ? builder.add_null() : builder.add(Datum::of(field));
            return context.check_interrupts();
        };
        const std::string_view text = text_at(0);
        if (arguments[1].is_null(row))
            for (std::size_t at = 0; at < text.size(); at += utf8_length(text[at]))
                TRY(add(text.substr(at, utf8_length(text[at]))));
        else if (!text.empty())
            TRY(each_collated_field(context, text, text_at(1), text_at(3), add));
        std::string array;
        builder.finish(array);
        out.set_value(row, Value::of<std::string_view>(out.type(), array));
    }
    return {};
}

constexpr FunctionSpec kCollatedSearches[] = {
    on_null(internal(collation_function::kStringToArray,
                     "aerolith.collated_string_to_array(text, text, text, text) -> text[]",
                     collated_string_to_array)),
    internal(collation_function::kLike, "aerolith.collated_like(text, text, text) -> boolean",
             vectorise<collated_like>),
    on_null(internal(collation_function::kLikeAny,
                     "aerolith.collated_like_any(text, text[], boolean, boolean, text) -> boolean",
                     collated_like_any_kernel)),
    internal(collation_function::kStrpos, "aerolith.collated_strpos(text, text, text) -> integer",
             vectorise<collated_strpos>),
    internal(collation_function::kReplace,
             "aerolith.collated_replace(text, text, text, text) -> text",
             vectorise<collated_replace>),
    internal(collation_function::kSplitPart,
             "aerolith.collated_split_part(text, text, integer, text) -> text",
             vectorise<collated_split_part>),
};

}  // namespace

std::span<const FunctionSpec> collated_search_functions() {
    return kCollatedSearches;
}

}  // namespace aerolith
