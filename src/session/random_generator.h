#pragma once

#include <array>
#include <bit>
#include <cstdint>

namespace aerolith {

/// Generates the values of random() with xoroshiro128**, seeded by SplitMix64 (Blackman and Vigna, "Scrambled Linear
/// Pseudorandom Number Generators", 2018). After setseed() the sequence equals PostgreSQL's. Not cryptographic.
class RandomGenerator {
  public:
    explicit RandomGenerator(std::uint64_t seed) {
        for (std::uint64_t& word : state_) {
            word = seed += 0x9E3779B97F4A7C15;
            word = (word ^ word >> 30) * 0xBF58476D1CE4E5B9;
            word = (word ^ word >> 27) * 0x94D049BB133111EB;
            word ^= word >> 31;
        }
    }

    /// Returns a multiple of 2^-52 in [0, 1).
    double next() {
        const std::uint64_t first = state_[0], mixed = first ^ state_[1];
        state_ = {std::rotl(first, 24) ^ mixed ^ mixed << 16, std::rotl(mixed, 37)};
        return static_cast<double>(std::rotl(first * 5, 7) * 9 >> 12) * 0x1p-52;
    }

  private:
    std::array<std::uint64_t, 2> state_;
};

}  // namespace aerolith
