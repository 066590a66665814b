#include "functions/regex/automata.h"

namespace aerolith {
namespace {

constexpr std::size_t kMaxMemoryOfAll = 8 << 20;

}  // namespace

std::size_t RegexAutomata::memory() const {
    const Made& last = automata_[last_];
    return last.automaton ? memory_ + last.automaton->memory() - last.counted : memory_;
}

RegexAutomaton& RegexAutomata::of(const Division& part) {
    Made& made = automata_[part.id];
    if (part.id == last_ && made.automaton) return *made.automaton;
    memory_ = memory();
    if (Made& last = automata_[last_]; last.automaton) last.counted = last.automaton->memory();
    if (memory_ > kMaxMemoryOfAll) {
        for (Made& each : automata_) each = {};
        memory_ = 0;
    }
    if (!made.automaton) {
        made.automaton = std::make_unique<RegexAutomaton>(*part.language, alphabet_, false);
        made.counted = made.automaton->memory();
        memory_ += made.counted;
    }
    last_ = part.id;
    return *made.automaton;
}

}  // namespace aerolith
