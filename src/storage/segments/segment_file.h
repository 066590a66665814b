#pragma once

#include "runtime/disk.h"
#include "storage/segments/segment.h"

namespace aerolith {

/// The columns of a segment for which there is no memory, each compressed by LZ4. What says where they
/// lie, and their checksums, stay in memory: no other process can read the file. It goes with this.
/// Thread-safe.
class SegmentFile {
  public:
    static Result<std::shared_ptr<const SegmentFile>> write(const Segment& segment, Disk& disk,
                                                            std::string path);
    SegmentFile(Disk& disk, std::string path) : disk_(disk), path_(std::move(path)) {}
    ~SegmentFile();

    std::size_t bytes() const { return bytes_; }
    /// A copy of the segment with these columns. XX001: the file is damaged.
    Result<SegmentPtr> load(const Segment& segment, ColumnMask wanted) const;

  private:
    struct Extent {
        std::size_t offset, stored_bytes, bytes;
        std::uint32_t checksum;  // of the stored ones
    };
    Result<std::string> read(File& file, const Extent& extent) const;

    Disk& disk_;
    const std::string path_;
    std::vector<Extent> extents_;  // by column
    std::size_t bytes_ = 0;
};

}  // namespace aerolith
