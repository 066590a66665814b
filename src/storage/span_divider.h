#pragma once

#include <functional>
#include <string>
#include <vector>

#include "storage/ordered_store.h"

namespace aerolith {

/// Finds keys that split a span of a store into ranges of about equal size. It repeatedly bisects the largest range at
/// its middle key and measures both halves. If one half holds nearly all the data, it is first narrowed to the keys
/// that exist, so that bisection converges for any key distribution.
class SpanDivider {
  public:
    /// Returns the approximate number of bytes between two keys.
    using Measure = std::function<std::uint64_t(std::string_view lower, std::string_view upper)>;

    SpanDivider(StoreIterator& keys, std::string_view lower, std::string_view upper,
                Measure measure)
        : keys_(keys), lower_(lower), upper_(upper), measure_(std::move(measure)) {}

    /// Returns at most `parts` - 1 split keys in ascending order, all strictly between `lower` and `upper`.
    Result<std::vector<std::string>> divide(std::size_t parts);

  private:
    /// A key range that extends from `start` to the start of the next Range. All its existing keys are in [low, high].
    struct Range {
        std::string start, low, high;
        std::uint64_t bytes = 0;
    };
    Result<std::vector<std::string>> divide_few(std::size_t parts);
    Status split_heaviest(std::size_t parts);
    Result<Range> split(Range& range);
    std::vector<std::string> join(std::size_t parts);

    StoreIterator& keys_;
    std::string lower_, upper_;
    Measure measure_;
    std::uint64_t bytes_ = 0;
    std::vector<Range> ranges_;
};

/// Returns a key in (low, high] that is about halfway between them in byte order. REQUIRES: low < high.
std::string key_between(std::string_view low, std::string_view high);

}  // namespace aerolith
