#pragma once

#include <map>
#include <set>

#include "runtime/disk.h"
#include "storage/segments/segment.h"

namespace aerolith {

/// The file in which a build keeps the columns that it has made, for who goes on with it. They are found by a digest of their
/// rows, so those of rows that have changed since, in whatever way, are not. Writes are not synced: what is torn or damaged
/// is made anew. One thread at a time.
class SegmentCheckpoint {
  public:
    /// Makes the file if there is none.
    static Result<SegmentCheckpoint> open(Disk& disk, const std::string& path);

    /// What the build is to do: the last that was set before it was opened.
    const std::string& plan() const { return plan_; }
    Status set_plan(std::string_view plan);
    /// Ends the span where one of its segments begins or ends: a row more or less shall not shift all that follow.
    void align(KeySpan& span) const;
    /// The bytes of each column. None: it does not have them.
    std::vector<std::string> find(std::uint64_t digest);
    /// REQUIRES: it comes from Segment::build().
    Status add(const Segment& segment);
    std::size_t bytes() const { return end_; }

  private:
    /// Moves `offset` behind the record.
    Result<std::string> read(std::uint64_t& offset);
    Status write(std::string_view record, std::uint64_t& offset);

    std::unique_ptr<File> file_;
    std::uint64_t end_ = 0;
    std::string plan_;
    std::set<std::string> bounds_;
    std::map<std::uint64_t, std::pair<std::uint64_t, std::uint64_t>>
        extents_;  // by digest: from, to
};

}  // namespace aerolith
