#include "extensions/ltree/patterns.h"

#include "common/stop_point.h"
#include "extensions/support/definitions.h"
#include "functions/text/text_functions.h"
#include "types/array/array.h"

namespace aerolith::ltree {
namespace {

constexpr char kLabelTerm = 'l', kAncestorTerm = 'a', kPathTerm = 'p';

Labels split_at(char separator, std::string_view text) {
    Labels parts;
    while (!text.empty()) {
        const std::string_view part = text.substr(0, text.find(separator));
        if (!part.empty()) parts.push_back(part);
        text.remove_prefix(std::min(text.size(), part.size() + 1));
    }
    return parts;
}

/// Returns the empty path, the other ancestors and the path itself. Indexes ignore the deeper levels of a long path.
Labels indexed_ancestors(std::string_view path) {
    constexpr std::size_t kIndexedLevels = 32;
    Labels ancestors{""};
    for (std::size_t end = 0; end < path.size() && ancestors.size() <= kIndexedLevels;) {
        end = path.find('.', end + 1);
        ancestors.push_back(path.substr(0, end));
    }
    return ancestors;
}

bool word_matches(std::string_view word, std::string_view label) {
    stop_point();
    const auto take_modifier = [&](char modifier) {
        const bool has = word.ends_with(modifier);
        word.remove_suffix(has);
        return has;
    };
    const bool is_prefix = take_modifier('*'), ignores_case = take_modifier('@'),
               by_parts = take_modifier('%');
    std::string lower_word, lower_label;
    if (ignores_case) {
        lower_text(word, lower_word);
        lower_text(label, lower_label);
        word = lower_word;
        label = lower_label;
    }
    const auto same = [&](std::string_view wanted, std::string_view found) {
        return is_prefix ? found.starts_with(wanted) : found == wanted;
    };
    if (!by_parts) return same(word, label);
    const Labels parts = split_at('_', label);
    return std::ranges::all_of(split_at('_', word), [&](std::string_view wanted) {
        return std::ranges::any_of(parts,
                                   [&](std::string_view found) { return same(wanted, found); });
    });
}

TermQuery word_terms(const std::string& word) {
    if (word.find_first_of("%@*") != word.npos) return TermQuery::all_rows();
    return TermQuery::of(hashed_term(kLabelTerm, word));
}

bool level_matches(const Pattern::Level& level, std::string_view label) {
    return level.words.empty() ||
           level.negated != std::ranges::any_of(level.words, [&](const std::string& word) {
               return word_matches(word, label);
           });
}

}  // namespace

Labels labels_of(std::string_view path) {
    return split_at('.', path);
}

Result<Labels> elements_of(std::string_view array) {
    if (ArrayView(array).dimension_count() > 1)
        return Error(SqlState::kArraySubscriptError, "array must be one-dimensional");
    Labels elements;
    for (const NullableBytes& element : byte_elements(array)) {
        if (!element) return Error(SqlState::kNullValueNotAllowed, "array must not contain nulls");
        elements.push_back(*element);
    }
    return elements;
}

Status path_terms(std::string_view path, TermList& out) {
    for (std::string_view label : labels_of(path)) out.add(hashed_term(kLabelTerm, label));
    const Labels ancestors = indexed_ancestors(path);
    for (std::string_view ancestor : std::span(ancestors).subspan(1))
        out.add(hashed_term(kAncestorTerm, ancestor));
    out.add(hashed_term(kPathTerm, ancestors.back()));
    return {};
}

TermQuery Path::terms() const {
    return TermQuery::of(hashed_term(kPathTerm, indexed_ancestors(path).back()));
}

bool AncestorOf::matches(std::string_view path) const {
    return path.empty() || (descendant.starts_with(path) &&
                            (descendant.size() == path.size() || descendant[path.size()] == '.'));
}

TermQuery AncestorOf::terms() const {
    TermQuery query = TermQuery::no_rows();
    for (std::string_view ancestor : indexed_ancestors(descendant))
        query.allow(Path{ancestor}.terms());
    return query;
}

TermQuery DescendantOf::terms() const {
    if (ancestor.empty()) return TermQuery::all_rows();
    return TermQuery::of(hashed_term(kAncestorTerm, indexed_ancestors(ancestor).back()));
}

/// Takes O(levels * labels) steps, without backtracking.
bool Pattern::matches(std::string_view path) const {
    const Labels labels = labels_of(path);
    // before[i]: the number of prefixes shorter than i labels that the levels so far match.
    std::vector<std::size_t> before(labels.size() + 2, 1), next(before.size());
    before[0] = 0;
    for (const Level& level : levels) {
        stop_point();
        std::size_t run = 0;  // consecutive labels before `end` that the level matches
        for (std::size_t end = 0; end <= labels.size(); ++end) {
            if (end > 0) run = level_matches(level, labels[end - 1]) ? run + 1 : 0;
            next[end + 1] =
                next[end] + (run >= level.low &&
                             before[end - level.low + 1] > before[end - std::min(run, level.high)]);
        }
        if (next.back() == 0) return false;
        before.swap(next);
    }
    return before.back() > before[labels.size()];
}

TermQuery Pattern::terms() const {
    TermQuery query = TermQuery::all_rows();
    for (const Level& level : levels) {
        if (level.words.empty() || level.negated || level.low == 0) continue;
        TermQuery any = TermQuery::no_rows();
        for (const std::string& word : level.words) any.allow(word_terms(word));
        query.require(std::move(any));
    }
    return query;
}

bool AnyPattern::matches(std::string_view path) const {
    return std::ranges::any_of(patterns,
                               [&](const Pattern& pattern) { return pattern.matches(path); });
}

TermQuery AnyPattern::terms() const {
    TermQuery query = TermQuery::no_rows();
    for (const Pattern& pattern : patterns) query.allow(pattern.terms());
    return query;
}

bool WordQuery::matches(std::string_view path) const {
    const Labels labels = labels_of(path);
    return query.matches([&](const std::string& word) {
        return std::ranges::any_of(
            labels, [&](std::string_view label) { return word_matches(word, label); });
    });
}

TermQuery WordQuery::terms() const {
    return query.terms(word_terms);
}

}  // namespace aerolith::ltree
