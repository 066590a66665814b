#pragma once

#include "functions/regex/divider.h"

namespace aerolith {

/// Splits a text into the iterations of a quantified subexpression. Each iteration takes the length that the
/// subexpression prefers, provided later iterations can match the rest. The search backtracks in a loop rather than
/// recursively, because there can be many iterations.
class RegexIterationSplitter {
  public:
    RegexIterationSplitter(const Division& rounds, RegexScanner& scanner, RegexAutomata& automata,
                           RegexDivider& divider)
        : rounds_(rounds),
          body_(*rounds.parts[0]),
          lazy_(body_.traits.length_preference == Greediness::kShortest),
          scanner_(scanner),
          automata_(automata),
          divider_(divider) {}

    /// Returns whether [begin, end) can be split into iterations, and assigns the groups of the last one. Uses at least
    /// one iteration even if the quantifier allows zero.
    bool find(std::size_t begin, std::size_t end);

  private:
    std::size_t first_end(std::size_t from);
    std::size_t next_end(std::size_t from, std::size_t last);
    bool may_be_empty(std::size_t from) const;
    bool is_dead_end(std::size_t at) const;
    void note_dead_end(std::size_t at);

    int least() const { return std::max(rounds_.min, 1); }

    const Division &rounds_, &body_;
    bool lazy_;
    RegexScanner& scanner_;
    RegexAutomata& automata_;
    RegexDivider& divider_;

    std::size_t begin_ = 0, end_ = 0;
    int round_ = 1;  // the iteration whose end is being searched
    /// Memoizes failed searches. For each offset, holds the lowest iteration number for which the rest of the text is
    /// known not to match from there.
    std::vector<std::uint8_t> dead_ends_;
};

}  // namespace aerolith
