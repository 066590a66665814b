#pragma once

#include <cstdlib>
#include <random>

namespace aerolith::testing {

/// Returns the random seed: `given` (from the command line) if set, else AEROLITH_SEED, else a new one.
inline unsigned choose_seed(const char* given = nullptr) {
    if (!given) given = std::getenv("AEROLITH_SEED");
    return given ? static_cast<unsigned>(std::atol(given)) : std::random_device()() >> 2;
}

}  // namespace aerolith::testing
