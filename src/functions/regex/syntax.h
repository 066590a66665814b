#pragma once

#include <deque>
#include <limits>
#include <vector>

#include "functions/regex/character_set.h"

namespace aerolith {

/// How a pattern is to be read.
struct RegexOptions {
    enum class Dialect : std::uint8_t { kBasic, kExtended, kAdvanced, kLiteral };
    Dialect dialect = Dialect::kAdvanced;
    bool ignore_case = false;
    bool expanded = false;           // white space and comments do not count
    bool stop_at_newline = false;    // . and [^x] match none
    bool anchor_at_newline = false;  // ^ and $ match behind and before one too
    bool operator==(const RegexOptions&) const = default;
};

/// A place between two characters. Sets are named by their number, kAnything admits any neighbour
/// or none.
struct RegexEdge {
    static constexpr int kAnything = -1;
    int behind = kAnything, ahead = kAnything;
    bool at_start = true, at_end = true;  // whether the ends of the text will do for a neighbour
};

/// What a quantifier wants: the longest text, the shortest, or nothing in particular.
enum class Wish : signed char { kShortest = -1, kNone = 0, kLongest = 1 };

/// A part of a parsed regular expression.
struct RegexNode {
    enum class Kind : std::uint8_t {
        kSet,        // one character out of `set`
        kSequence,   // all parts, one after the other
        kChoice,     // one of the parts
        kRepeat,     // its part min to max times
        kGroup,      // its part; remembered as `number` unless that is 0
        kReference,  // the text of group `number`; its part is that group's
        kEdge,       // no text: one of `edges`
        kLook,       // no text: whether its part matches before or behind here
    };
    static constexpr int kNoLimit = std::numeric_limits<int>::max();

    Kind kind = Kind::kSequence;
    Wish wish = Wish::kNone;             // kRepeat
    bool ahead = true, negated = false;  // kLook
    int set = 0, number = 0;
    int min = 1, max = 1;
    std::uint64_t size = 0;  // of an automaton for it
    std::vector<const RegexNode*> parts = {};
    std::vector<RegexEdge> edges = {};
};

/// Owns nodes, and tells each its size.
class RegexNodes {
  public:
    RegexNodes() = default;
    // NOLINTNEXTLINE(performance-noexcept-move-constructor): moving a std::deque allocates
    RegexNodes(RegexNodes&&) = default;  // nodes stay where they are, a copy's would refer to them

    const RegexNode* add(RegexNode node);
    const RegexNode* sequence(std::vector<const RegexNode*> parts);
    const RegexNode* repeat(const RegexNode* part, int min, int max, Wish wish = Wish::kNone);

  private:
    std::deque<RegexNode> nodes_;
};

/// A parsed regular expression.
struct RegexSyntax {
    RegexNodes nodes;
    std::vector<CharacterSet> sets;
    const RegexNode* root = nullptr;
    int groups = 0;
    bool has_references = false;
    bool ignore_case = false;
};

}  // namespace aerolith
