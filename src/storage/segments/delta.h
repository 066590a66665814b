#pragma once

#include <mutex>

#include "storage/segments/segment.h"

namespace aerolith {

/// The row versions applied to the span of one columnar segment since its build began. Writers only append; readers
/// compute each change's position in the segment on demand. Thread-safe.
class Delta {
  public:
    struct Changes {
        /// The row changes, sorted by key and then by commit timestamp. Their bytes are owned by the Delta.
        std::vector<PlacedChange> all;
        ColumnMask differ;        ///< columns in which any change differs from the segment's row
        bool are_updates = true;  ///< true if no change inserts or deletes a row
    };
    using ChangesPtr = std::shared_ptr<const Changes>;

    struct Size {
        std::size_t changes = 0, bytes = 0;
    };
    /// Appends a copy of `change` and returns the new size.
    Size add(const RowChange& change);
    Size size() const;
    /// Returns all changes added so far, in no particular order. Their bytes are owned by the Delta.
    std::vector<RowChange> list();
    /// Returns all changes added so far, positioned in `segment`.
    /// REQUIRES: every call passes the same segment, although different columns may be loaded.
    ChangesPtr changes(const Segment& segment);

  private:
    mutable std::mutex mutex_;
    Arena arena_{4096};
    std::vector<RowChange> unplaced_;
    Size size_;

    std::mutex placing_;  // acquired before mutex_
    ChangesPtr placed_ = std::make_shared<const Changes>();
};

}  // namespace aerolith
