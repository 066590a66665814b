#pragma once

#include <set>

#include "storage/segments/delta.h"
#include "storage/segments/segment_file.h"

namespace aerolith {

/// A columnar segment with its later changes and its files.
struct StoredSegment {
    SegmentPtr segment;
    std::shared_ptr<const SegmentExtents> extents;  ///< null if the segment is only in memory
    std::shared_ptr<Delta> delta;
};

/// Lists the columnar segments that are still valid after a restart. It has a record for each of them in the store's
/// `state` family.
///
/// The record must be removed before a row of the segment is written. The store becomes durable in the order of its writes,
/// so no crash then leaves a record of rows that have changed, or that the store has lost. Not thread-safe.
class SegmentManifest {
  public:
    SegmentManifest(OrderedStore& store, const SegmentOptions& options)
        : store_(store), options_(options) {}

    /// Returns the listed segments, without their keys and columns. Removes the records of another server binary. Adds the
    /// numbers of the files in use to `files`.
    Result<std::vector<StoredSegment>> load(std::set<std::uint64_t>& files);
    /// Adds a record. `changes` is the location of encode_fields(Delta::list()), unless the delta is empty.
    Status add(const StoredSegment& stored, const SegmentExtent& changes = {});
    Status remove(std::string_view start);
    /// Removes all records, including those that load() has not returned.
    Status clear();
    /// Makes the removals durable, as a write needs that bypasses the order of the store.
    Status flush_removals();

  private:
    OrderedStore& store_;
    const SegmentOptions& options_;
    bool has_unflushed_removals_ = false;
};

}  // namespace aerolith
