#pragma once

#include <fmt/format.h>

#include "cluster/signing/signing_guards.h"

namespace aerolith::sim {

/// Returns whether the attack does harm without the guard and none with it, and prints the result. Each run has its own
/// `Attacks`, which is constructed from the guards, and whose failure() is empty unless the script itself has failed.
template <class Attacks>
bool is_guard_needed(std::string_view name, SigningGuards::Guard guard, bool (Attacks::*attack)()) {
    for (const bool is_guarded : {false, true}) {
        Attacks attacks(is_guarded ? SigningGuards() : SigningGuards::without(guard));
        const bool does_harm = (attacks.*attack)();
        if (attacks.failure().empty() && does_harm != is_guarded) continue;
        fmt::print("{}: FAILS {} the guard: {}\n", name, is_guarded ? "with" : "without",
                   !attacks.failure().empty() ? attacks.failure()
                   : does_harm                ? "the attack succeeds"
                                              : "the attack does no harm");
        return false;
    }
    fmt::print("{}: does harm only without the guard\n", name);
    return true;
}

}  // namespace aerolith::sim
