#pragma once

#include <cstdint>

namespace aerolith {

/// Source of random 64-bit words. Thread-safe in the real implementation.
class Random {
  public:
    virtual ~Random() = default;
    virtual std::uint64_t next() = 0;
    /// Returns a uniformly distributed number in [0, bound). REQUIRES: bound > 0.
    std::uint64_t below(std::uint64_t bound);
};

/// Returns the generator backed by the operating system. Suitable for salts, but not for cryptographic keys.
Random& system_random();

/// A deterministic generator (SplitMix64): equal seeds produce equal sequences. Not thread-safe.
class SeededRandom final : public Random {
  public:
    explicit SeededRandom(std::uint64_t seed) : state_(seed) {}
    std::uint64_t next() override;

  private:
    std::uint64_t state_;
};

}  // namespace aerolith
