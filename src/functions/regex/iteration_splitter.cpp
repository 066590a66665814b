#include "functions/regex/iteration_splitter.h"

#include <algorithm>

namespace aerolith {
namespace {

constexpr std::uint8_t kAlive = 0xFF;

}  // namespace

bool RegexIterationSplitter::find(std::size_t begin, std::size_t end) {
    begin_ = begin;
    end_ = end;
    std::vector<std::size_t> starts{begin};  // start of each iteration so far
    for (std::size_t found = first_end(begin); !scanner_.stopped();) {
        std::size_t from = starts.back();
        if (found == RegexSpan::kNowhere) {  // backtrack to the previous iteration
            if (starts.size() == 1) return false;
            note_dead_end(from);
            starts.pop_back();
            --round_;
            found = next_end(starts.back(), from);
            continue;
        }
        bool enough = round_ >= least();
        bool good = found == end ? enough
                                 : round_ < rounds_.max && !is_dead_end(found) &&
                                       (found != from || may_be_empty(from));
        // Without back references an iteration cannot fail, so only the last one is divided.
        if (good && (found == end || body_.traits.has_references)) {
            divider_.discard(body_);
            good = divider_.divide(body_, from, found);
            if (good && found == end) return true;
        }
        if (good) {
            starts.push_back(found);
            ++round_;
            found = first_end(found);
        } else {
            found = next_end(from, found);
        }
    }
    return false;
}

std::size_t RegexIterationSplitter::first_end(std::size_t from) {
    RegexAutomaton& automaton = automata_.of(body_);
    if (!lazy_) return scanner_.longest(automaton, from, end_);
    std::size_t earliest = from;
    if (from != end_ && !may_be_empty(from)) earliest = scanner_.forward(from);
    if (round_ == rounds_.max) earliest = end_;
    return scanner_.shortest(automaton, from, earliest, end_);
}

std::size_t RegexIterationSplitter::next_end(std::size_t from, std::size_t last) {
    RegexAutomaton& automaton = automata_.of(body_);
    if (lazy_) {
        if (last == end_) return RegexSpan::kNowhere;
        return scanner_.shortest(automaton, from, scanner_.forward(last), end_);
    }
    if (last == from) return RegexSpan::kNowhere;
    std::size_t limit = scanner_.back(last);
    if (limit == from && !may_be_empty(from)) return RegexSpan::kNowhere;
    return scanner_.longest(automaton, from, limit);
}

/// An iteration may be empty only if fewer characters remain than required iterations.
bool RegexIterationSplitter::may_be_empty(std::size_t from) const {
    if (round_ >= rounds_.min) return false;
    int spare = rounds_.min - round_;
    for (std::size_t at = from; at < end_; at = scanner_.forward(at))
        if (spare-- == 0) return false;
    return true;
}

bool RegexIterationSplitter::is_dead_end(std::size_t at) const {
    if (dead_ends_.empty()) return false;
    std::uint8_t since = dead_ends_[at - begin_];
    return since != kAlive && round_ >= since;
}

void RegexIterationSplitter::note_dead_end(std::size_t at) {
    int done = round_ - 1;
    if (done < least()) return;  // the number of missing iterations still matters
    if (dead_ends_.empty()) dead_ends_.resize(end_ - begin_ + 1, kAlive);
    if (rounds_.max == RegexNode::kNoLimit) done = least();
    std::uint8_t& known = dead_ends_[at - begin_];
    known = std::min(known, static_cast<std::uint8_t>(std::min(done, kAlive - 1)));
}

}  // namespace aerolith
