#pragma once

#include "functions/regex/automata.h"
#include "functions/regex/scanner.h"
#include "functions/regex/span.h"

namespace aerolith {

/// Determines the capture groups of a match, following the rules described at Division.
class RegexDivider {
  public:
    RegexDivider(const RegexSyntax& syntax, RegexScanner& scanner, RegexAutomata& automata)
        : scanner_(scanner),
          automata_(automata),
          ignore_case_(syntax.ignore_case),
          groups_(static_cast<std::size_t>(syntax.groups) + 1) {}

    /// Assigns the capture groups within the subexpression `part`, whose DFA has matched the text in [begin, end). The
    /// DFA only approximates back references, so they may turn out not to match; the function then clears these groups
    /// and returns false. Also returns false if the scanner has stopped.
    bool divide(const Division& part, std::size_t begin, std::size_t end);
    /// Clears the captures of all groups within the subexpression `part`.
    void discard(const Division& part);
    /// Returns the captures, indexed by group number. Element 0 is unused.
    std::vector<RegexSpan>& groups() { return groups_; }

  private:
    bool divide_by_kind(const Division& part, std::size_t begin, std::size_t end);
    bool divide_row(const Division* row, std::size_t begin, std::size_t end);
    bool divide_row_with_references(const Division& row, std::size_t begin, std::size_t end);
    bool divide_choice(const Division& choice, std::size_t begin, std::size_t end);
    bool divide_rounds(const Division& rounds, std::size_t begin, std::size_t end);
    std::size_t first_middle(const Division& row, std::size_t begin, std::size_t end);
    /// Returns the offsets up to `limit` at which a match of the subexpression `part` from `begin` can end, in the
    /// order that its greediness prefers.
    std::vector<std::size_t> ends(const Division& part, std::size_t begin, std::size_t limit);
    std::vector<std::size_t> ends_of_copies(const Division& reference, std::size_t begin,
                                            std::size_t limit) const;
    std::size_t behind_copy(RegexSpan original, std::size_t at, std::size_t limit) const;

    RegexScanner& scanner_;
    RegexAutomata& automata_;
    bool ignore_case_;
    std::vector<RegexSpan> groups_;
    int depth_ = 0;
};

}  // namespace aerolith
