#pragma once

#include "functions/regex/divider.h"

namespace aerolith {

/// The information that the caller needs: only whether there is a match, its position, or also its capture groups.
enum class RegexMatchDetail : std::uint8_t { kExistsOnly, kWhere, kGroups };

/// Matches a pattern with PostgreSQL's semantics, using lazy DFAs. Without back references, the time grows only with
/// the length of the text. Not thread-safe, because it caches DFA states between matches.
class RegexMatcher {
  public:
    /// `syntax` must outlive the matcher.
    explicit RegexMatcher(const RegexSyntax& syntax);
    RegexMatcher(const RegexMatcher&) = delete;

    /// Finds the first match that begins at or after byte offset `from`. Returns the span of the whole match and, for
    /// kGroups, the span of each group. Returns an empty vector if there is no match.
    Result<std::vector<RegexSpan>> match(EvalContext& context, std::string_view text,
                                         std::size_t from, RegexMatchDetail want);
    std::size_t memory() const { return automata_.memory() + search_.memory(); }

  private:
    using Candidates = RegexScanner::Candidates;

    RegexSpan find(std::size_t from, RegexMatchDetail want);
    RegexSpan find_among(Candidates candidates, RegexMatchDetail want);
    RegexSpan find_with_references(std::size_t from);
    RegexSpan find_divisible(std::size_t begin);

    const RegexSyntax& syntax_;
    DivisionPlan plan_;
    RegexAlphabet alphabet_;
    RegexAutomata automata_;
    RegexAutomaton search_;  // the whole pattern, unanchored
    RegexScanner scanner_;
    RegexDivider divider_;
};

}  // namespace aerolith
