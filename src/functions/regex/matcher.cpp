#include "functions/regex/matcher.h"

namespace aerolith {
namespace {

// Amounts to a few seconds. Only back references can make a match take exponential time.
constexpr std::uint64_t kMaxStepsWithReferences = 2'000'000'000;

}  // namespace

RegexMatcher::RegexMatcher(const RegexSyntax& syntax)
    : syntax_(syntax),
      plan_(plan_division(syntax)),
      alphabet_(syntax.sets),
      automata_(plan_, alphabet_),
      search_(*syntax.root, alphabet_, true),
      scanner_(alphabet_),
      divider_(syntax, scanner_, automata_) {}

Result<std::vector<RegexSpan>> RegexMatcher::match(EvalContext& context, std::string_view text,
                                                   std::size_t from, RegexMatchDetail want) {
    if (alphabet_.size() > RegexAlphabet::kMaxLetters) {
        return Error(SqlState::kInvalidRegularExpression,
                     "regular expression failed: too many colors");
    }
    scanner_.start(text, context,
                   syntax_.has_references ? kMaxStepsWithReferences : RegexScanner::kNoLimit);
    std::vector<RegexSpan>& groups = divider_.groups();
    std::fill(groups.begin(), groups.end(), RegexSpan());
    RegexSpan whole = find(from, want);
    if (scanner_.stopped()) return scanner_.take_failure();
    if (!whole.matched()) return std::vector<RegexSpan>();
    if (want != RegexMatchDetail::kGroups) return std::vector<RegexSpan>{whole};
    groups[0] = whole;
    return groups;
}

RegexSpan RegexMatcher::find(std::size_t from, RegexMatchDetail want) {
    if (syntax_.has_references) return find_with_references(from);
    auto candidates = scanner_.search(search_, from);
    if (!candidates) return {};
    if (want == RegexMatchDetail::kExistsOnly) return {candidates->first, candidates->last};
    return find_among(*candidates, want);
}

/// REQUIRES: a match begins at one of the candidates.
RegexSpan RegexMatcher::find_among(Candidates candidates, RegexMatchDetail want) {
    const Division& whole = *plan_.root;
    std::size_t size = scanner_.text().size();
    for (std::size_t begin = candidates.first; !scanner_.stopped();
         begin = scanner_.forward(begin)) {
        std::size_t end = whole.traits.length_preference == Greediness::kShortest
                              ? scanner_.shortest(automata_.of(whole), begin, begin, size)
                              : scanner_.longest(automata_.of(whole), begin, size);
        if (end == RegexSpan::kNowhere) {
            if (begin >= candidates.last) break;
            continue;
        }
        if (want == RegexMatchDetail::kGroups) divider_.divide(whole, begin, end);
        return {begin, end};
    }
    return {};
}

/// The automata over-approximate back references, so each candidate has to be verified.
RegexSpan RegexMatcher::find_with_references(std::size_t from) {
    std::size_t size = scanner_.text().size();
    for (std::size_t searched = from; !scanner_.stopped();) {
        auto candidates = scanner_.search(search_, searched);
        if (!candidates) break;
        for (std::size_t begin = candidates->first;; begin = scanner_.forward(begin)) {
            if (RegexSpan found = find_divisible(begin); found.matched()) return found;
            if (begin >= candidates->last || scanner_.stopped()) break;
        }
        if (candidates->last >= size) break;
        searched = scanner_.forward(candidates->last);
        if (searched >= size) break;  // PostgreSQL does not try the very end either
    }
    return {};
}

RegexSpan RegexMatcher::find_divisible(std::size_t begin) {
    const Division& whole = *plan_.root;
    std::size_t size = scanner_.text().size();
    bool lazy = whole.traits.length_preference == Greediness::kShortest;
    std::size_t end = lazy ? scanner_.shortest(automata_.of(whole), begin, begin, size)
                           : scanner_.longest(automata_.of(whole), begin, size);
    while (end != RegexSpan::kNowhere && !scanner_.stopped()) {
        if (divider_.divide(whole, begin, end)) return {begin, end};
        if (end == (lazy ? size : begin)) break;
        end = lazy ? scanner_.shortest(automata_.of(whole), begin, scanner_.forward(end), size)
                   : scanner_.longest(automata_.of(whole), begin, scanner_.back(end));
    }
    return {};
}

}  // namespace aerolith
