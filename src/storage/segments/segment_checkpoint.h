#pragma once

#include <map>
#include <set>

#include "runtime/disk.h"
#include "storage/segments/segment.h"

namespace aerolith {

/// A file in which the build of columnar segments saves its finished columns, so that it can resume after a restart.
/// Columns are looked up by a digest of their rows, so those whose rows have changed in any way are not found. Writes
/// are not synced; torn or corrupt columns are rebuilt. Not thread-safe.
class SegmentCheckpoint {
  public:
    /// Opens the file, creating it if necessary, and truncates any torn tail.
    static Result<SegmentCheckpoint> open(Disk& disk, const std::string& path);

    /// Returns the serialized SegmentJob::Plan: the last one that set_plan() stored before the file was opened.
    const std::string& plan() const { return plan_; }
    Status set_plan(std::string_view plan);
    /// Shortens `span` to the next boundary of a saved segment, so that one added or removed row does not shift all
    /// following segments.
    void align(KeySpan& span) const;
    /// Returns the encoded columns saved under `digest`, or an empty vector if they are missing or unreadable.
    std::vector<std::string> find(std::uint64_t digest);
    /// Saves the columns of `segment`. REQUIRES: it was made by Segment::build().
    Status add(const Segment& segment);
    std::size_t bytes() const { return end_; }

  private:
    /// Reads the record at `offset` and advances `offset` past it.
    Result<std::string> read(std::uint64_t& offset);
    Status write(std::string_view record, std::uint64_t& offset);

    std::unique_ptr<File> file_;
    std::uint64_t end_ = 0;
    std::string plan_;
    std::set<std::string> bounds_;
    std::map<std::uint64_t, std::pair<std::uint64_t, std::uint64_t>> extents_;  // digest -> file range
};

}  // namespace aerolith
