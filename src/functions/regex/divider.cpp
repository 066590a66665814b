#include "functions/regex/divider.h"

#include <unicode/uchar.h>

#include <algorithm>

#include "common/stop_point.h"
#include "functions/regex/iteration_splitter.h"

namespace aerolith {
namespace {

constexpr int kDeepest = 400;  // a statement has 256 kB of stack

}  // namespace

bool RegexDivider::divide(const Division& part, std::size_t begin, std::size_t end) {
    if (part.traits.plain()) return true;
    if (depth_ == kDeepest) scanner_.fail_as_too_complex();
    if (scanner_.stopped()) return false;
    ++depth_;
    bool divided = divide_by_kind(part, begin, end);
    --depth_;
    if (!divided) discard(part);
    return divided;
}

bool RegexDivider::divide_by_kind(const Division& part, std::size_t begin, std::size_t end) {
    switch (part.kind) {
        case Division::Kind::kPlain:
            return true;
        case Division::Kind::kGroup:
            if (!divide(*part.parts[0], begin, end)) return false;
            groups_[static_cast<std::size_t>(part.number)] = {begin, end};
            return true;
        case Division::Kind::kChoice:
            return divide_choice(part, begin, end);
        case Division::Kind::kRow:
            return divide_row(&part, begin, end);
        case Division::Kind::kRounds:
            return divide_rounds(part, begin, end);
        case Division::Kind::kReference: {
            std::vector<std::size_t> ends = ends_of_copies(part, begin, end);
            return std::find(ends.begin(), ends.end(), end) != ends.end();
        }
    }
    return false;
}

void RegexDivider::discard(const Division& part) {
    if (!part.traits.has_groups) return;
    const Division* last = &part;
    for (; last->kind == Division::Kind::kRow; last = last->parts[1]) discard(*last->parts[0]);
    if (last->kind == Division::Kind::kGroup) groups_[static_cast<std::size_t>(last->number)] = {};
    for (const Division* inner : last->parts) discard(*inner);
}

bool RegexDivider::divide_choice(const Division& choice, std::size_t begin, std::size_t end) {
    for (const Division* branch : choice.parts) {
        if (scanner_.fits(automata_.of(*branch), begin, end) && divide(*branch, begin, end))
            return true;
    }
    return false;
}

/// Without back references the first split point that fits is correct, so a long concatenation is handled in a loop.
bool RegexDivider::divide_row(const Division* row, std::size_t begin, std::size_t end) {
    while (row->kind == Division::Kind::kRow && !row->traits.has_references) {
        std::size_t middle = first_middle(*row, begin, end);
        if (middle == RegexSpan::kNowhere || !divide(*row->parts[0], begin, middle)) return false;
        begin = middle;
        row = row->parts[1];
    }
    if (row->kind != Division::Kind::kRow) return divide(*row, begin, end);
    return divide_row_with_references(*row, begin, end);
}

std::size_t RegexDivider::first_middle(const Division& row, std::size_t begin, std::size_t end) {
    for (std::size_t middle : ends(*row.parts[0], begin, end))
        if (scanner_.fits(automata_.of(*row.parts[1]), middle, end)) return middle;
    return RegexSpan::kNowhere;
}

bool RegexDivider::divide_row_with_references(const Division& row, std::size_t begin,
                                              std::size_t end) {
    const Division &left = *row.parts[0], &right = *row.parts[1];
    for (std::size_t middle : ends(left, begin, end)) {
        if (scanner_.stopped()) return false;
        if (!scanner_.fits(automata_.of(right), middle, end)) continue;
        if (!divide(left, begin, middle)) continue;
        if (divide(right, middle, end)) return true;
        discard(left);
    }
    return false;
}

bool RegexDivider::divide_rounds(const Division& rounds, std::size_t begin, std::size_t end) {
    // Zero iterations are the first choice for a non-greedy body, and the last choice for a greedy one.
    bool none_will_do = begin == end && rounds.min == 0;
    if (none_will_do && rounds.parts[0]->traits.length_preference == Greediness::kShortest)
        return true;
    if (RegexIterationSplitter(rounds, scanner_, automata_, *this).find(begin, end)) return true;
    return none_will_do;
}

std::vector<std::size_t> RegexDivider::ends(const Division& part, std::size_t begin,
                                            std::size_t limit) {
    std::vector<std::size_t> ends = part.kind == Division::Kind::kReference
                                        ? ends_of_copies(part, begin, limit)
                                        : scanner_.ends(automata_.of(part), begin, limit);
    if (part.traits.length_preference != Greediness::kShortest)
        std::reverse(ends.begin(), ends.end());
    return ends;
}

std::vector<std::size_t> RegexDivider::ends_of_copies(const Division& reference, std::size_t begin,
                                                      std::size_t limit) const {
    RegexSpan original = groups_[static_cast<std::size_t>(reference.number)];
    if (!original.matched()) return {};
    // An empty group can repeat any number of times
    if (original.start == original.end) return {begin};
    std::vector<std::size_t> ends;
    std::size_t at = begin;
    for (int copies = 0; copies <= reference.max && at != RegexSpan::kNowhere; ++copies) {
        if (copies >= reference.min) ends.push_back(at);
        at = behind_copy(original, at, limit);
    }
    return ends;
}

std::size_t RegexDivider::behind_copy(RegexSpan original, std::size_t at, std::size_t limit) const {
    stop_point();
    std::string_view text = scanner_.text();
    if (!ignore_case_) {
        std::size_t length = original.end - original.start;
        bool same =
            limit - at >= length && text.substr(at, length) == text.substr(original.start, length);
        return same ? at + length : RegexSpan::kNowhere;
    }
    while (original.start < original.end) {
        if (at >= limit) return RegexSpan::kNowhere;
        auto lower = [&](std::size_t& place) {
            return u_tolower(static_cast<UChar32>(next_character(text, place)));
        };
        if (lower(original.start) != lower(at)) return RegexSpan::kNowhere;
    }
    return at;
}

}  // namespace aerolith
