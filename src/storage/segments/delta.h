#pragma once

#include <mutex>

#include "storage/segments/segment.h"

namespace aerolith {

/// All versions that were applied to the span of one segment since its build began. Thread-safe.
/// Who applies only appends; who reads finds out where in the segment they belong.
class Delta {
  public:
    struct Changes {
        /// By key, then by commit. Their bytes live as long as the delta.
        std::vector<PlacedChange> all;
        ColumnMask differ;  ///< in any of them
        bool are_updates = true;
    };
    using ChangesPtr = std::shared_ptr<const Changes>;

    struct Size {
        std::size_t changes = 0, bytes = 0;
    };
    /// Copies it.
    Size add(const RowChange& change);
    Size size() const;
    /// All that were added before. REQUIRES: always the same segment, with whichever of its columns.
    ChangesPtr changes(const Segment& segment);

  private:
    mutable std::mutex mutex_;
    Arena arena_{4096};
    std::vector<RowChange> unplaced_;
    Size size_;

    std::mutex placing_;  // before mutex_
    ChangesPtr placed_ = std::make_shared<const Changes>();
};

}  // namespace aerolith
