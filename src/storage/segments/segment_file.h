#pragma once

#include "runtime/disk.h"
#include "storage/segments/segment.h"

namespace aerolith {

/// A file with the LZ4-compressed columns of a columnar segment that does not fit in memory. Offsets and checksums are
/// kept only in memory, so no other process can read the file. The destructor deletes it. Thread-safe.
class SegmentFile {
  public:
    static Result<std::shared_ptr<const SegmentFile>> write(const Segment& segment, Disk& disk,
                                                            std::string path);
    SegmentFile(Disk& disk, std::string path) : disk_(disk), path_(std::move(path)) {}
    ~SegmentFile();

    std::size_t bytes() const { return bytes_; }
    /// Returns a copy of `segment` with the `wanted` columns loaded. Fails with XX001 if the file is corrupt.
    Result<SegmentPtr> load(const Segment& segment, ColumnMask wanted) const;

  private:
    struct Extent {
        std::size_t offset, stored_bytes, bytes;
        std::uint32_t checksum;  // of the compressed bytes
    };
    Result<std::string> read(File& file, const Extent& extent) const;

    Disk& disk_;
    const std::string path_;
    std::vector<Extent> extents_;  // by column
    std::size_t bytes_ = 0;
};

}  // namespace aerolith
