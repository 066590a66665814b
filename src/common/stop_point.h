#pragma once

#include <cstddef>

namespace aerolith {

/// A cancellation point for long loops that neither allocate nor have an EvalContext. Throws StatementFailure if the
/// running statement must be aborted. Costs a few nanoseconds; one call per 100 us of work is enough. The caller must
/// not hold a std::mutex, because the scheduler may pause it here.
void stop_point();
/// Like stop_point(), for steps of well under a microsecond. Reads the clock only in some calls.
void frequent_stop_point();

/// Places stop points by the work that a loop has done, which its position in the input may not reflect. A step is
/// about one byte, element or comparison. An iteration that searches or copies must add the length that it covers.
class WorkCounter {
  public:
    /// Counts `steps`, and calls stop_point() once enough have accumulated.
    void add(std::size_t steps = 1) {
        steps_ += steps;
        if (steps_ < kStepsBetweenStops) [[likely]]
            return;
        steps_ = 0;
        stop_point();
    }
    /// Returns a comparator that calls `compare` and adds `steps` for each call. It must not outlive this counter.
    template <class Compare>
    auto counting(Compare compare, std::size_t steps = 1) {
        return [this, compare, steps](const auto& left, const auto& right) {
            add(steps);
            return compare(left, right);
        };
    }

  private:
    static constexpr std::size_t kStepsBetweenStops = 16 * 1024;

    std::size_t steps_ = 0;
};

}  // namespace aerolith
