#pragma once

#include <cstddef>

#include "common/result.h"

namespace aerolith::api::graphql {

inline constexpr std::size_t kMaxTokens = 100'000;
/// Applies to brackets, to the values of variables, and to selections with their fragments expanded.
inline constexpr int kMaxNesting = 64;

/// Returns 54001 if `depth` exceeds kMaxNesting.
inline Status check_nesting(int depth, int position) {
    if (depth <= kMaxNesting) return {};
    return error(SqlState::kStatementTooComplex, "The request is nested more than {} levels deep.",
                 kMaxNesting)
        .at(position);
}

/// Bounds the time and memory of one pass over a request. Fragments and variables can be used many times, so the size
/// of the request is no bound.
class WorkBudget {
  public:
    /// Charges for a selection or a value that has `bytes` of text. Returns 54001 when the budget is exhausted.
    Status charge_selection(std::size_t bytes) { return charge(2048 + 16 * bytes); }
    Status charge_value(std::size_t bytes) { return charge(128 + bytes); }
    /// Returns the units charged so far, which approximate bytes of memory.
    std::size_t used() const { return used_; }

  private:
    Status charge(std::size_t units) {
        used_ += units;
        if (used_ <= kUnits) return {};
        return Error(SqlState::kStatementTooComplex,
                     "The request is too large after expanding its fragments and variables.");
    }

    static constexpr std::size_t kUnits = 32 << 20;
    std::size_t used_ = 0;
};

}  // namespace aerolith::api::graphql
