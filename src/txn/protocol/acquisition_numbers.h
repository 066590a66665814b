#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "common/assert.h"

namespace aerolith {

/// The request numbers of a transaction's lock acquisitions, in the order of acquisition (see LockOwner::position()). A
/// transaction may have millions. The numbers ascend and are mostly consecutive, so they are run-length encoded.
class AcquisitionNumbers {
  public:
    std::uint64_t size() const { return size_; }
    bool empty() const { return size_ == 0; }
    /// Returns the request number of the acquisition at `position`. REQUIRES: position < size()
    std::uint64_t at(std::uint64_t position) const {
        DEBUG_ASSERT(position < size_);
        const Run& run = *std::prev(std::ranges::upper_bound(runs_, position, {}, &Run::position));
        return run.number + (position - run.position);
    }
    /// Returns the request number of the last acquisition. REQUIRES: !empty()
    std::uint64_t back() const {
        DEBUG_ASSERT(!empty());
        return runs_.back().number + (size_ - 1 - runs_.back().position);
    }
    /// Returns the first position whose number is not below `number`, or size().
    std::uint64_t lower_bound(std::uint64_t number) const {
        const auto next = std::ranges::upper_bound(runs_, number, {}, &Run::number);
        if (next == runs_.begin()) return 0;
        const Run& run = *std::prev(next);
        const std::uint64_t length = (next == runs_.end() ? size_ : next->position) - run.position;
        return run.position + std::min(length, number - run.number);
    }

    /// Appends the request number of a new acquisition. REQUIRES: `number` is above back().
    void push_back(std::uint64_t number) {
        if (empty() || number != back() + 1) runs_.push_back({size_, number});
        ++size_;
    }
    /// Removes the numbers from the position on.
    void truncate(std::uint64_t position) {
        while (!runs_.empty() && runs_.back().position >= position) runs_.pop_back();
        size_ = std::min(size_, position);
    }

  private:
    struct Run {
        std::uint64_t position, number;  // of the run's first acquisition
    };
    std::vector<Run> runs_;
    std::uint64_t size_ = 0;
};

}  // namespace aerolith
