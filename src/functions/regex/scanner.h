#pragma once

#include "functions/eval_context.h"
#include "functions/regex/automaton.h"

namespace aerolith {

/// Runs automata over a text, evaluates their lookaround constraints and periodically checks for query cancellation.
/// After a cancellation, or once the step limit is exceeded, stopped() is true, searches find nothing and
/// take_failure() returns the error. All positions are byte offsets.
class RegexScanner final : public LookaroundEvaluator {
  public:
    static constexpr std::size_t kNowhere = std::string_view::npos;
    static constexpr std::uint64_t kNoLimit = ~std::uint64_t{0};

    explicit RegexScanner(RegexAlphabet& alphabet) : alphabet_(alphabet) {}

    void start(std::string_view text, EvalContext& context, std::uint64_t max_steps);
    bool stopped() const { return failure_.has_value(); }
    Error take_failure() { return *std::exchange(failure_, std::nullopt); }
    void fail(Error error);
    void fail_as_too_complex();

    std::string_view text() const { return text_; }
    std::size_t forward(std::size_t at) const { return at + utf8_length(text_[at]); }
    std::size_t back(std::size_t at) const {
        while (is_continuation(text_[--at])) {
        }
        return at;
    }

    /// Returns the end of the longest match that begins at `begin` and ends at or before `limit`, or kNowhere.
    std::size_t longest(RegexAutomaton& automaton, std::size_t begin, std::size_t limit);
    /// Returns the earliest end in [from, limit] of a match that begins at `begin`, or kNowhere.
    std::size_t shortest(RegexAutomaton& automaton, std::size_t begin, std::size_t from,
                         std::size_t limit);
    /// Returns whether the automaton matches exactly [begin, end).
    bool fits(RegexAutomaton& automaton, std::size_t begin, std::size_t end);
    /// Returns, in ascending order, all ends up to `limit` of the matches that begin at `begin`.
    std::vector<std::size_t> ends(RegexAutomaton& automaton, std::size_t begin, std::size_t limit);

    /// The result of an unanchored search. No match ends before `last`, and the match that ends there begins at or
    /// after `first`.
    struct Candidates {
        std::size_t first, last;
    };
    /// Runs an unanchored automaton from `from` until a match ends. Returns `nullopt` if there is no match.
    std::optional<Candidates> search(RegexAutomaton& automaton, std::size_t from);

  private:
    /// The automaton of a lookaround and, for a lookbehind, the position that it has reached.
    struct Look {
        std::unique_ptr<RegexAutomaton> automaton;
        RegexAutomaton::State state = RegexAutomaton::kDead;
        std::size_t at = kNowhere;
        std::uint64_t generation = 0;
    };

    static constexpr auto kIgnore = [](std::size_t) {};
    template <class OnEnd, class OnFresh = decltype(kIgnore)>
    void scan(RegexAutomaton& automaton, std::size_t begin, std::size_t limit, OnEnd&& on_end,
              OnFresh&& on_fresh = {});
    RegexAutomaton::Move move(RegexAutomaton& automaton, RegexAutomaton::State state,
                              std::size_t at, std::size_t& next);
    RegexAlphabet::Letter letter_before(std::size_t at);
    bool holds(const RegexNode& look, std::size_t at) override;
    bool ends_at(Look& look, std::size_t at);
    void spend(std::uint64_t steps);

    RegexAlphabet& alphabet_;
    std::string_view text_;
    EvalContext* context_ = nullptr;
    std::optional<Error> failure_;
    std::uint64_t steps_until_check_ = 0, steps_left_ = 0;
    std::unordered_map<const RegexNode*, Look> looks_;
};

}  // namespace aerolith
