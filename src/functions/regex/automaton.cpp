#include "functions/regex/automaton.h"

#include <algorithm>

namespace aerolith {
namespace {

constexpr std::size_t kMaxMemoryOfOne = 256 * 1024;
constexpr std::size_t kStateOverhead = 128;
constexpr RegexAutomaton::State kNotMade = -1;

}  // namespace

RegexAutomaton::RegexAutomaton(const RegexNode& pattern, RegexAlphabet& alphabet, bool anywhere)
    : alphabet_(alphabet), anywhere_(anywhere) {
    start_ = build(pattern, add({.kind = Step::Kind::kEnd}), false);
    if (anywhere) {
        int loop = add({.kind = Step::Kind::kSplit, .other = start_});
        int any = add({.kind = Step::Kind::kRead, .next = loop});
        steps_[static_cast<std::size_t>(loop)].next = any;
        start_ = loop;
    }
    visits_.resize(steps_.size());
    discard();
}

int RegexAutomaton::add(Step step) {
    steps_.push_back(step);
    return static_cast<int>(steps_.size()) - 1;
}

/// Builds the NFA for `node`, continuing at `next`, and returns its first step. `text_only` omits assertions. It is for
/// back references, which repeat a group's text but not its context.
int RegexAutomaton::build(const RegexNode& node, int next, bool text_only) {
    switch (node.kind) {
        case RegexNode::Kind::kSet:
            return add({.kind = Step::Kind::kRead, .next = next, .set = node.set});
        case RegexNode::Kind::kSequence:
            return build_sequence(node, next, text_only);
        case RegexNode::Kind::kChoice: {
            int first = build(*node.parts.back(), next, text_only);
            for (std::size_t i = node.parts.size() - 1; i-- > 0;) {
                int branch = build(*node.parts[i], next, text_only);
                first = add({.kind = Step::Kind::kSplit, .next = branch, .other = first});
            }
            return first;
        }
        case RegexNode::Kind::kRepeat:
            return build_repeat(node, next, text_only);
        case RegexNode::Kind::kGroup:
            return build(*node.parts[0], next, text_only);
        case RegexNode::Kind::kReference:
            return build(*node.parts[0], next, true);
        case RegexNode::Kind::kEdge:
            return text_only ? next : add({.kind = Step::Kind::kEdge, .next = next, .node = &node});
        case RegexNode::Kind::kLook:
            return text_only ? next : add({.kind = Step::Kind::kLook, .next = next, .node = &node});
    }
    return next;
}

/// The sequences of a Division are nested very deeply, so they are flattened without recursion.
int RegexAutomaton::build_sequence(const RegexNode& node, int next, bool text_only) {
    std::vector<const RegexNode*> parts = node.parts;
    while (!parts.empty() && parts.back()->kind == RegexNode::Kind::kSequence) {
        const std::vector<const RegexNode*>& inner = parts.back()->parts;
        parts.pop_back();
        parts.insert(parts.end(), inner.begin(), inner.end());
    }
    for (std::size_t i = parts.size(); i-- > 0;) next = build(*parts[i], next, text_only);
    return next;
}

int RegexAutomaton::build_repeat(const RegexNode& node, int next, bool text_only) {
    const RegexNode& part = *node.parts[0];
    int end = next;
    if (node.max == RegexNode::kNoLimit) {
        int loop = add({.kind = Step::Kind::kSplit, .other = end});
        int round = build(part, loop, text_only);
        steps_[static_cast<std::size_t>(loop)].next = round;
        next = loop;
    } else {
        for (int i = node.min; i < node.max; ++i) {
            int round = build(part, next, text_only);
            next = add({.kind = Step::Kind::kSplit, .next = round, .other = end});
        }
    }
    for (int i = 0; i < node.min; ++i) next = build(part, next, text_only);
    return next;
}

void RegexAutomaton::start_visits() {
    if (++visit_ != 0) return;
    std::fill(visits_.begin(), visits_.end(), 0);
    visit_ = 1;
}

bool RegexAutomaton::first_visit(int step) {
    std::uint32_t& visit = visits_[static_cast<std::size_t>(step)];
    if (visit == visit_) return false;
    visit = visit_;
    ++work_;
    return true;
}

bool RegexAutomaton::admits(const RegexAssertion& edge, RegexAlphabet::Letter behind) const {
    if (edge.behind == RegexAssertion::kAnything) return true;
    return behind == alphabet_.outside() ? edge.at_start : alphabet_.has(edge.behind, behind);
}
bool RegexAutomaton::admits(const RegexAssertion& edge, RegexAlphabet::Letter behind,
                            RegexAlphabet::Letter ahead) const {
    if (!admits(edge, behind)) return false;
    if (edge.ahead == RegexAssertion::kAnything) return true;
    return ahead == alphabet_.outside() ? edge.at_end : alphabet_.has(edge.ahead, ahead);
}

/// Computes the epsilon closure of the steps in `todo_`, as far as is possible without the next letter.
RegexAutomaton::Steps RegexAutomaton::settle(RegexAlphabet::Letter behind) {
    Steps waiting{kNoPrecedingLetter};
    start_visits();
    while (!todo_.empty()) {
        int at = todo_.back();
        todo_.pop_back();
        if (!first_visit(at)) continue;
        const Step& step = steps_[static_cast<std::size_t>(at)];
        if (step.kind == Step::Kind::kSplit) {
            todo_.push_back(step.other);
            todo_.push_back(step.next);
            continue;
        }
        if (step.kind == Step::Kind::kEdge) {
            bool passes = false, may_pass = false;
            for (const RegexAssertion& edge : step.node->edges) {
                if (!admits(edge, behind)) continue;
                (edge.ahead == RegexAssertion::kAnything ? passes : may_pass) = true;
            }
            if (passes) todo_.push_back(step.next);
            if (passes || !may_pass) continue;
        }
        if (step.kind == Step::Kind::kEdge || step.kind == Step::Kind::kLook) waiting[0] = behind;
        waiting.push_back(at);
    }
    std::sort(waiting.begin() + 1, waiting.end());
    return waiting;
}

RegexAutomaton::State RegexAutomaton::begin(RegexAlphabet::Letter behind) {
    State& known = begins_[behind];
    if (known != kNotMade) return known;
    todo_.assign(1, start_);
    Steps steps = settle(behind);
    State made = state_of(std::move(steps));  // may discard all states
    return begins_[behind] = made;
}

RegexAutomaton::State RegexAutomaton::state_of(Steps steps) {
    if (steps.size() == 1) return kDead;
    if (auto found = states_.find(steps); found != states_.end()) return found->second;
    std::size_t more =
        alphabet_.size() * sizeof(Move) + steps.size() * sizeof(steps[0]) + kStateOverhead;
    if (memory_ + more > kMaxMemoryOfOne && states_.size() > 2) discard();
    memory_ += more;
    auto state = static_cast<State>(moves_.size());
    moves_.resize(moves_.size() + alphabet_.size(), kUnknown);
    auto [made, fresh] = states_.emplace(std::move(steps), state);
    steps_of_.push_back(&made->first);
    return state;
}

void RegexAutomaton::discard() {
    ++generation_;
    memory_ = 0;
    states_.clear();
    moves_.assign(alphabet_.size(), kDead);  // the dead state has no way out
    steps_of_.assign(1, nullptr);
    begins_.assign(alphabet_.size(), kNotMade);
}

RegexAutomaton::Move RegexAutomaton::find_move(State state, RegexAlphabet::Letter next,
                                               std::size_t at, LookaroundEvaluator& looks) {
    const Steps& from = *steps_of_[static_cast<std::size_t>(state) / alphabet_.size()];
    auto behind = static_cast<RegexAlphabet::Letter>(from[0]);
    bool ends = false, looked = false;
    Steps reached;
    todo_.assign(from.begin() + 1, from.end());
    start_visits();
    while (!todo_.empty()) {
        int current = todo_.back();
        todo_.pop_back();
        if (!first_visit(current)) continue;
        const Step& step = steps_[static_cast<std::size_t>(current)];
        switch (step.kind) {
            case Step::Kind::kEnd:
                ends = true;
                break;
            case Step::Kind::kRead:
                if (next != alphabet_.outside() &&
                    (step.set == kNone || alphabet_.has(step.set, next)))
                    reached.push_back(step.next);
                break;
            case Step::Kind::kSplit:
                todo_.push_back(step.other);
                todo_.push_back(step.next);
                break;
            case Step::Kind::kEdge:
                if (std::any_of(step.node->edges.begin(), step.node->edges.end(),
                                [&](const RegexAssertion& e) { return admits(e, behind, next); }))
                    todo_.push_back(step.next);
                break;
            case Step::Kind::kLook:
                looked = true;
                if (looks.holds(*step.node, at)) todo_.push_back(step.next);
                break;
        }
    }
    Move move = ends ? kEndsHere : 0;
    // One step is the unanchored prefix loop. If only that step consumed the letter, no match is in progress.
    if (anywhere_ && reached.size() == 1) move |= kFresh;
    todo_.swap(reached);
    std::uint64_t before = generation_;
    move |= state_of(settle(next)) << 2;
    // Lookarounds depend on more than the next letter.
    if (!looked && generation_ == before) moves_[static_cast<std::size_t>(state) + next] = move;
    return move;
}

}  // namespace aerolith
