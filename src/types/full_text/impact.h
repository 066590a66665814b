#pragma once

#include <algorithm>
#include <array>

#include "types/full_text/tsvector.h"

namespace aerolith::fts {

/// A one-byte upper bound on how much one lexeme's positions in a document can contribute to the document's rank.
/// Posting lists grouped by this value form an impact-ordered index (Anh and Moffat, "Pruned query evaluation using
/// pre-computed impacts", 2006). The encoding is stored on disk and must never change.
class Impact {
  public:
    /// Constructs the lowest impact, which stands for no position or a single position of weight D.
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
    /// Returns the highest weight of any position, from 3 (A) to 0 (D).
    int heaviest() const { return byte_ >> 6; }
    /// Returns an upper bound on the number of times that the lexeme occurs in the document.
    int positions() const { return kSteps[byte_ & 7]; }
    /// Returns an upper bound on the number of the lexeme's occurrences that have weight A, B or C.
    int heavy_positions() const { return heaviest() > 0 ? kSteps[byte_ >> 3 & 7] : 0; }

  private:
    static constexpr std::array<int, 8> kSteps = {1, 2, 3, 4, 6, 10, 20, kMaxPosition + 1};
    static int step_of(int count) {
        return static_cast<int>(std::lower_bound(kSteps.begin(), kSteps.end() - 1, count) -
                                kSteps.begin());
    }

    std::uint8_t byte_ = 0;
};

}  // namespace aerolith::fts
