#pragma once

#include <deque>

#include "functions/regex/syntax.h"

namespace aerolith {

/// A node of the plan for dividing a matched text among the subexpressions of a pattern. The rules are those of Henry
/// Spencer's engine, which PostgreSQL and Tcl use (the design is his, the code is not):
/// - A subexpression is greedy or non-greedy like its first quantifier that has a preference. Alternation is greedy.
/// - The whole match is the longest or shortest one at the first position where any match begins.
/// - In a concatenation, the first part gets its preferred length, provided the second part matches the rest.
/// - In an alternation, the first branch that matches is taken.
/// Only subexpressions with capture groups, back references or mixed greediness need to be divided. Anything else is
/// matched by a single automaton.
struct Division {
    enum class Kind : std::uint8_t {
        kPlain,  // a subexpression that one automaton matches as a whole
        kRow,  // concatenation: parts[0], then parts[1]
        kChoice,  // alternation: one of `parts`
        kRounds,  // repetition: parts[0], `min` to `max` times
        kGroup,      // parts[0], captured as group `number`
        kReference,  // back reference: the text of group `number`, `min` to `max` times
    };
    /// The greediness of a subexpression and the features that it contains.
    struct Traits {
        Greediness length_preference = Greediness::kNone;
        bool mixed_greediness = false;  // mixes greedy and non-greedy parts
        bool has_groups = false, has_references = false;

        bool plain() const { return !mixed_greediness && !has_groups && !has_references; }
        /// Returns the traits of this subexpression followed by `other`.
        Traits then(Traits other) const;
    };

    Kind kind = Kind::kPlain;
    Traits traits;
    // The subexpression from which this node's automaton is built. With back references, it matches a superset of the
    // real matches.
    const RegexNode* language = nullptr;
    int number = 0;
    int min = 1, max = 1;
    std::size_t id = 0;  // unique within the plan, counting from 0
    std::vector<const Division*> parts = {};
};

/// The plan for dividing a match among the subexpressions of one pattern. Owns the Division nodes.
struct DivisionPlan {
    RegexNodes nodes;
    std::deque<Division> divisions;
    const Division* root = nullptr;
};
/// Builds the Division tree for `syntax`, which must outlive the result.
DivisionPlan plan_division(const RegexSyntax& syntax);

}  // namespace aerolith
