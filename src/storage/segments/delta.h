#pragma once

#include <mutex>

#include "storage/segments/row_change.h"
#include "storage/segments/segment.h"

namespace aerolith {

/// All versions that were applied to the span of one segment since its build began. Thread-safe.
/// Who applies only appends; who reads finds out where in the segment they belong.
class Delta {
  public:
    struct Change : RowChange {
        Segment::Place place;
    };
    /// By key, then by commit. Their bytes live as long as the delta.
    using Changes = std::shared_ptr<const std::vector<Change>>;

    struct Size {
        std::size_t changes = 0, bytes = 0;
    };
    /// Copies it.
    Size add(const RowChange& change);
    Size size() const;
    /// All that were added before. REQUIRES: always the same segment.
    Changes changes(const Segment& segment);

  private:
    mutable std::mutex mutex_;
    Arena arena_{4096};
    std::vector<RowChange> unplaced_;
    Size size_;

    std::mutex placing_;  // before mutex_
    Changes placed_ = std::make_shared<const std::vector<Change>>();
};

}  // namespace aerolith
