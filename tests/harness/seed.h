#pragma once

#include <cstdlib>
#include <random>

namespace aerolith::testing {

/// The one that is `given` on the command line, else AEROLITH_SEED, else a new one in each run.
inline unsigned choose_seed(const char* given = nullptr) {
    if (!given) given = std::getenv("AEROLITH_SEED");
    return given ? static_cast<unsigned>(std::atol(given)) : std::random_device()() >> 2;
}

}  // namespace aerolith::testing
