#pragma once

#include <boost/container_hash/hash.hpp>
#include <unordered_map>

#include "functions/regex/alphabet.h"

namespace aerolith {

/// Evaluates lookahead and lookbehind constraints for an automaton that is scanning a text.
class LookaroundEvaluator {
  public:
    virtual ~LookaroundEvaluator() = default;
    /// Returns whether the constraint `look` holds at byte offset `at`.
    virtual bool holds(const RegexNode& look, std::size_t at) = 0;
};

/// A lazy DFA that reads a text as letters (the character classes of a RegexAlphabet) and reports where a subpattern
/// can end. States are built when the text first reaches them, and are all discarded when they use too much memory.
///
/// Assertions such as word boundaries depend on the characters on both sides, so a match that ends at a position is
/// only detected when the next letter is read.
class RegexAutomaton {
  public:
    /// A State is the offset of its row in the transition table. A Move (a transition) is the next state times four,
    /// plus the flags kEndsHere and kFresh.
    using State = std::int32_t;
    using Move = std::int32_t;
    static constexpr State kDead = 0;
    static constexpr Move kUnknown = -1;
    static constexpr Move kEndsHere = 1;  // flag: a match ends just before the character read
    // Flag: no match that began at or before the character read can continue.
    static constexpr Move kFresh = 2;
    static State after(Move move) { return move >> 2; }

    /// If `anywhere` is set, the search is unanchored: a match may begin at any position.
    RegexAutomaton(const RegexNode& pattern, RegexAlphabet& alphabet, bool anywhere);

    /// Returns the start state for a position whose preceding character is in the class `behind`.
    State begin(RegexAlphabet::Letter behind);
    const Move* moves() const { return moves_.data(); }
    /// Returns the transition from `state` on the character class `next` at byte offset `at`, computing it if it is not
    /// cached. `looks` evaluates any lookaround constraints.
    Move move(State state, RegexAlphabet::Letter next, std::size_t at, LookaroundEvaluator& looks) {
        Move known = moves_[static_cast<std::size_t>(state) + next];
        return known != kUnknown ? known : find_move(state, next, at, looks);
    }
    /// Returns a counter that changes whenever the states are discarded, which invalidates all State values that the
    /// caller holds.
    std::uint64_t generation() const { return generation_; }
    std::size_t memory() const { return memory_; }
    /// Returns the number of NFA states visited so far to build DFA states.
    std::uint64_t work() const { return work_; }

  private:
    static constexpr int kNone = -1;
    struct Step {
        enum class Kind : std::uint8_t { kRead, kSplit, kEdge, kLook, kEnd } kind;
        int next = -1, other = -1;        // successor steps; only kSplit uses `other`
        int set = -1;                     // for kRead: index of the character set to match
        const RegexNode* node = nullptr;  // for kEdge and kLook: the assertion
    };
    /// The key of a DFA state: the sorted NFA states that are waiting for the next character. Element 0 is instead the
    /// class of the preceding character if an assertion needs it, and kNoPrecedingLetter otherwise.
    using Steps = std::vector<std::int32_t>;
    static constexpr std::int32_t kNoPrecedingLetter = -1;

    int add(Step step);
    int build(const RegexNode& node, int next, bool text_only);
    int build_sequence(const RegexNode& node, int next, bool text_only);
    int build_repeat(const RegexNode& node, int next, bool text_only);

    Move find_move(State state, RegexAlphabet::Letter next, std::size_t at,
                   LookaroundEvaluator& looks);
    Steps settle(RegexAlphabet::Letter behind);
    bool admits(const RegexAssertion& edge, RegexAlphabet::Letter behind) const;
    bool admits(const RegexAssertion& edge, RegexAlphabet::Letter behind,
                RegexAlphabet::Letter ahead) const;
    State state_of(Steps steps);
    void discard();

    bool first_visit(int step);
    void start_visits();

    RegexAlphabet& alphabet_;
    bool anywhere_;
    std::vector<Step> steps_;
    int start_ = 0;

    std::vector<Move> moves_;
    std::unordered_map<Steps, State, boost::hash<Steps>> states_;
    std::vector<const Steps*> steps_of_;  // the key of each DFA state, by its row in `moves_`
    std::vector<State> begins_;           // start states, indexed by the preceding letter
    std::size_t memory_ = 0;
    std::uint64_t generation_ = 0, work_ = 0;

    std::vector<std::uint32_t> visits_;
    std::uint32_t visit_ = 0;
    std::vector<int> todo_;
};

}  // namespace aerolith
