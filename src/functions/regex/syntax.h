#pragma once

#include <deque>
#include <limits>
#include <vector>

#include "functions/regex/character_set.h"

namespace aerolith {

/// The flags that control how a pattern is parsed and matched.
struct RegexOptions {
    enum class Dialect : std::uint8_t { kBasic, kExtended, kAdvanced, kLiteral };
    Dialect dialect = Dialect::kAdvanced;
    bool ignore_case = false;
    bool expanded = false;           // ignore white space and comments in the pattern
    bool stop_at_newline = false;    // . and [^x] do not match a newline
    bool anchor_at_newline = false;  // ^ and $ also match after and before a newline
    bool is_ascii_ctype = false;     // only ASCII characters have a class or another case
    bool operator==(const RegexOptions&) const = default;
};

/// A prefix of a pattern that sets RegexOptions::is_ascii_ctype. The binder adds it under the collation "C".
inline constexpr std::string_view kAsciiCtypeDirector = "***<C>";

/// A zero-width assertion about the characters on both sides of a position. `behind` and `ahead` are indexes into
/// RegexSyntax::sets. kAnything accepts any character, and also the start or end of the text.
struct RegexAssertion {
    static constexpr int kAnything = -1;
    int behind = kAnything, ahead = kAnything;
    // Whether the start or end of the text satisfies the assertion
    bool at_start = true, at_end = true;
};

/// Whether a quantifier prefers the longest match, prefers the shortest, or has no preference.
enum class Greediness : signed char { kShortest = -1, kNone = 0, kLongest = 1 };

/// A node of a parsed regular expression.
struct RegexNode {
    enum class Kind : std::uint8_t {
        kSet,        // one character from RegexSyntax::sets[set]
        kSequence,   // concatenation of `parts`
        kChoice,     // alternation: one of `parts`
        kRepeat,     // parts[0], min to max times
        kGroup,      // parts[0], captured as group `number` unless that is 0
        kReference,  // back reference to group `number`; parts[0] is that group's body
        kEdge,       // zero-width: one of `edges` must hold
        kLook,       // zero-width: lookahead or lookbehind for parts[0]
    };
    static constexpr int kNoLimit = std::numeric_limits<int>::max();

    Kind kind = Kind::kSequence;
    Greediness length_preference = Greediness::kNone;  // for kRepeat
    bool ahead = true, negated = false;                // for kLook
    int set = 0, number = 0;
    int min = 1, max = 1;
    std::uint64_t size = 0;  // approximate number of NFA states
    std::vector<const RegexNode*> parts = {};
    std::vector<RegexAssertion> edges = {};
};

/// An arena that owns RegexNodes and computes their `size`. Node addresses are stable.
class RegexNodes {
  public:
    RegexNodes() = default;
    // NOLINTNEXTLINE(performance-noexcept-move-constructor): moving a std::deque allocates
    RegexNodes(RegexNodes&&) = default;  // not copyable: copies would point to the original nodes

    const RegexNode* add(RegexNode node);
    const RegexNode* sequence(std::vector<const RegexNode*> parts);
    const RegexNode* repeat(const RegexNode* part, int min, int max,
                            Greediness length_preference = Greediness::kNone);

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
