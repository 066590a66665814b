#pragma once

#include "functions/regex/automaton.h"
#include "functions/regex/division.h"

namespace aerolith {

/// A cache of the DFAs for the subexpressions of one pattern (the nodes of a DivisionPlan). They are built on demand,
/// and all are dropped when they use too much memory.
class RegexAutomata {
  public:
    RegexAutomata(const DivisionPlan& plan, RegexAlphabet& alphabet)
        : alphabet_(alphabet), automata_(plan.divisions.size()) {}

    /// Returns the DFA for the subexpression `part`. The reference is valid until the next call.
    RegexAutomaton& of(const Division& part);
    /// Returns the memory usage of the cached automata in bytes.
    std::size_t memory() const;

  private:
    struct Made {
        std::unique_ptr<RegexAutomaton> automaton;
        std::size_t counted = 0;  // bytes included in `memory_`
    };
    RegexAlphabet& alphabet_;
    std::vector<Made> automata_;  // indexed by Division::id
    std::size_t memory_ = 0, last_ = 0;
};

}  // namespace aerolith
