#include "functions/regex/scanner.h"

#include <algorithm>

namespace aerolith {
namespace {

constexpr std::uint64_t kStepsBetweenInterruptChecks = 64 * 1024;  // a fraction of a millisecond

}  // namespace

void RegexScanner::start(std::string_view text, EvalContext& context, std::uint64_t max_steps) {
    text_ = text;
    context_ = &context;
    failure_.reset();
    steps_until_check_ = kStepsBetweenInterruptChecks;
    steps_left_ = max_steps;
    for (auto& [node, look] : looks_) look.at = kNowhere;
}

void RegexScanner::fail(Error error) {
    if (!failure_) failure_ = std::move(error);
}

void RegexScanner::fail_as_too_complex() {
    fail(Error(SqlState::kInvalidRegularExpression,
               "regular expression failed: regular expression is too complex"));
}

void RegexScanner::spend(std::uint64_t steps) {
    if (steps < steps_until_check_) {
        steps_until_check_ -= steps;
        return;
    }
    std::uint64_t spent = kStepsBetweenInterruptChecks + steps - steps_until_check_;
    steps_until_check_ = kStepsBetweenInterruptChecks;
    if (auto status = context_->check_interrupts(); !status.ok()) fail(status.take_error());
    if (steps_left_ == kNoLimit) return;
    steps_left_ -= std::min(steps_left_, spent);
    if (steps_left_ > 0) return;
    fail_as_too_complex();
}

RegexAlphabet::Letter RegexScanner::letter_before(std::size_t at) {
    if (at == 0) return alphabet_.outside();
    std::size_t before = back(at);
    return alphabet_.next(text_, before);
}

/// Takes the transition for the letter at `at`, and sets `next` to the offset after it.
RegexAutomaton::Move RegexScanner::move(RegexAutomaton& automaton, RegexAutomaton::State state,
                                        std::size_t at, std::size_t& next) {
    next = at;
    auto letter = at < text_.size() ? alphabet_.next(text_, next) : alphabet_.outside();
    std::uint64_t before = automaton.work();
    RegexAutomaton::Move move = automaton.move(state, letter, at, *this);
    spend(1 + automaton.work() - before);
    return move;
}

/// Calls `on_end` at every offset where a match can end, until it returns true. Calls `on_fresh` at every offset where
/// no match is in progress.
template <class OnEnd, class OnFresh>
void RegexScanner::scan(RegexAutomaton& automaton, std::size_t begin, std::size_t limit,
                        OnEnd&& on_end, OnFresh&& on_fresh) {
    const auto& ascii = alphabet_.ascii();
    const char* text = text_.data();
    RegexAutomaton::State state = automaton.begin(letter_before(begin));
    for (std::size_t at = begin; state != RegexAutomaton::kDead && !stopped();) {
        // Fast path for ASCII characters with cached transitions.
        const std::size_t start = at, pause = std::min(limit, at + kStepsBetweenInterruptChecks);
        const RegexAutomaton::Move* moves = automaton.moves();
        while (at < pause) {
            auto byte = static_cast<unsigned char>(text[at]);
            if (byte >= 0x80) break;
            RegexAutomaton::Move move = moves[state + ascii[byte]];
            if (RegexAutomaton::after(move) <= RegexAutomaton::kDead) break;
            if ((move & RegexAutomaton::kEndsHere) && on_end(at)) return;
            ++at;
            if (move & RegexAutomaton::kFresh) on_fresh(at);
            state = RegexAutomaton::after(move);
        }
        spend(at - start);
        std::size_t next = at;
        RegexAutomaton::Move move = this->move(automaton, state, at, next);
        if (stopped()) return;
        if ((move & RegexAutomaton::kEndsHere) && on_end(at)) return;
        if (at >= limit) return;
        if (move & RegexAutomaton::kFresh) on_fresh(next);
        state = RegexAutomaton::after(move);
        at = next;
    }
}

std::size_t RegexScanner::longest(RegexAutomaton& automaton, std::size_t begin, std::size_t limit) {
    std::size_t found = kNowhere;
    scan(automaton, begin, limit, [&](std::size_t at) {
        found = at;
        return false;
    });
    return stopped() ? kNowhere : found;
}

std::size_t RegexScanner::shortest(RegexAutomaton& automaton, std::size_t begin, std::size_t from,
                                   std::size_t limit) {
    std::size_t found = kNowhere;
    scan(automaton, begin, limit, [&](std::size_t at) {
        if (at >= from) found = at;
        return at >= from;
    });
    return found;
}

bool RegexScanner::fits(RegexAutomaton& automaton, std::size_t begin, std::size_t end) {
    return shortest(automaton, begin, end, end) != kNowhere;
}

std::vector<std::size_t> RegexScanner::ends(RegexAutomaton& automaton, std::size_t begin,
                                            std::size_t limit) {
    std::vector<std::size_t> found;
    scan(automaton, begin, limit, [&](std::size_t at) {
        found.push_back(at);
        return false;
    });
    return found;
}

std::optional<RegexScanner::Candidates> RegexScanner::search(RegexAutomaton& automaton,
                                                             std::size_t from) {
    std::optional<Candidates> found;
    std::size_t first = from;
    scan(
        automaton, from, text_.size(),
        [&](std::size_t at) {
            found = {first, at};
            return true;
        },
        [&](std::size_t at) { first = at; });
    return found;
}

bool RegexScanner::holds(const RegexNode& node, std::size_t at) {
    Look& look = looks_[&node];
    if (!look.automaton)
        look.automaton = std::make_unique<RegexAutomaton>(*node.parts[0], alphabet_, !node.ahead);
    bool found = node.ahead ? shortest(*look.automaton, at, at, text_.size()) != kNowhere
                            : ends_at(look, at);
    return found != node.negated;
}

/// Evaluates a lookbehind. Resumes from the previous position unless that is past `at`.
bool RegexScanner::ends_at(Look& look, std::size_t at) {
    RegexAutomaton& automaton = *look.automaton;
    if (look.at > at || look.generation != automaton.generation()) {
        look.state = automaton.begin(alphabet_.outside());
        look.at = 0;
    }
    std::size_t next = 0;
    while (look.at < at && !stopped()) {
        look.state = RegexAutomaton::after(move(automaton, look.state, look.at, next));
        look.at = next;
    }
    look.generation = automaton.generation();
    // Peek at the next letter without consuming it.
    std::uint64_t before = look.generation;
    bool ends = move(automaton, look.state, at, next) & RegexAutomaton::kEndsHere;
    if (automaton.generation() != before) look.at = kNowhere;
    return ends;
}

}  // namespace aerolith
