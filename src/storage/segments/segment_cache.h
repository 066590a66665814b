#pragma once

#include <map>

#include "storage/segments/segment_manifest.h"

namespace aerolith {

/// The columnar segments of a node by their keys, within the budgets for memory and disk. Memory caches the parts of the
/// segments that have files. Not thread-safe.
class SegmentCache {
  public:
    struct Entry : StoredSegment {
        std::int64_t used_at = 0;  ///< monotonic nanoseconds
        std::size_t scans = 0;
        bool is_listed = false;  ///< the manifest has a record of it
    };
    using Entries = std::map<std::string, Entry, std::less<>>;  ///< by start key
    using Iterator = Entries::iterator;

    SegmentCache(OrderedStore& store, const SegmentOptions& options)
        : options_(options), manifest_(store, options) {}
    /// Keeps the files of the listed segments.
    ~SegmentCache();

    /// Loads the segments of an earlier process, and deletes its other files. Returns the highest file number.
    Result<std::uint64_t> open();
    SegmentManifest& manifest() { return manifest_; }
    Entries& entries() { return entries_; }
    const Entries& entries() const { return entries_; }
    std::size_t bytes() const { return bytes_; }

    /// Returns the first segment that ends after `key`.
    Iterator first_ending_after(std::string_view key);
    /// Returns the segment that contains `key`, or nullptr.
    Entry* find(std::string_view key);
    /// Adds a segment in place of those that overlap it.
    Entry& insert(Entry entry);
    Iterator drop(Iterator entry);
    void drop_overlapping(const KeySpan& span);
    /// Removes the entry's record from the manifest.
    Status unlist(Entry& entry);
    Status unlist_overlapping(const KeySpan& span);
    /// Replaces the entry's segment by a copy that has other parts in memory.
    void replace_parts(Entry& entry, SegmentPtr segment);

    /// Evicts segments that have not been used since `idle_since`, until `bytes` more fit. Returns whether they do.
    bool make_memory(std::size_t bytes, std::int64_t idle_since);
    bool make_disk_space(std::size_t bytes, std::int64_t idle_since);
    /// Evicts the least recently used segments until `bytes` of memory have been freed or none are left.
    void evict(std::size_t bytes);

  private:
    /// Frees the memory of the least recently used segment, unless it has been used since `idle_since`.
    bool evict_one(std::int64_t idle_since);
    Iterator oldest(std::int64_t idle_since, bool (*is_candidate)(const Entry&));

    const SegmentOptions& options_;
    SegmentManifest manifest_;
    Entries entries_;
    std::size_t bytes_ = 0, disk_bytes_ = 0;
};

/// Returns whether two spans share a key. An empty end of `right` is above all keys.
inline bool spans_overlap(const KeySpan& left, const KeySpan& right) {
    return (right.end.empty() || left.start < right.end) && right.start < left.end;
}

}  // namespace aerolith
