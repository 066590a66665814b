#pragma once

#include <algorithm>
#include <array>

#include "types/full_text/tsvector.h"

namespace aerolith::fts {

/// What a lexeme's positions in one document can give to its rank at most, in one byte. Lists of
/// rows by it make an impact-ordered index (Anh and Moffat, "Pruned query evaluation using
/// pre-computed impacts", 2006). Stored: never change.
class Impact {
  public:
    /// The least: one position of weight D, or none.
    Impact() = default;
    explicit Impact(std::uint8_t byte) : byte_(byte) {}
    explicit Impact(const Lexeme& lexeme) {
        int heaviest = 0, heavy = 0;
        for (const Position& position : lexeme.positions) {
            heaviest = std::max(heaviest, position.weight);
            heavy += position.weight > 0;
        }
        const int all = static_cast<int>(lexeme.positions.size());
        byte_ = static_cast<std::uint8_t>(heaviest << 6 | step_of(heavy) << 3 | step_of(all));
    }

    std::uint8_t byte() const { return byte_; }
    bool is_least() const { return byte_ == 0; }
    /// As Position::weight.
    int heaviest() const { return byte_ >> 6; }
    /// At most so many positions, and so many of them of a weight above D.
    int positions() const { return kSteps[byte_ & 7]; }
    int heavy_positions() const { return heaviest() > 0 ? kSteps[byte_ >> 3 & 7] : 0; }

  private:
    static constexpr std::array<int, 8> kSteps = {1, 2, 3, 4, 6, 10, 20, kLastPosition + 1};
    static int step_of(int count) {
        return static_cast<int>(std::lower_bound(kSteps.begin(), kSteps.end() - 1, count) -
                                kSteps.begin());
    }

    std::uint8_t byte_ = 0;
};

}  // namespace aerolith::fts
