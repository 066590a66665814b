#pragma once

#include <atomic>

#include "storage/segments/segment_options.h"

namespace aerolith {

/// An immutable file with parts of one columnar segment. The destructor deletes it, unless it is kept. Thread-safe.
class SegmentFile {
  public:
    SegmentFile(const SegmentOptions& options, std::uint64_t number);
    ~SegmentFile();

    void keep() { is_kept_ = true; }
    Result<std::unique_ptr<File>> open(OpenMode mode) const { return disk_.open(path_, mode); }
    const std::string& path() const { return path_; }

  private:
    Disk& disk_;
    const std::string path_;
    std::atomic<bool> is_kept_ = false;
};

/// The location of one part of a segment: a column, the keys, or the delta. It is compressed with LZ4 if that pays.
struct SegmentExtent {
    std::uint64_t file_number = 0;  ///< 0 if the part is not stored
    std::uint64_t offset = 0, stored_bytes = 0, bytes = 0;
    std::uint32_t checksum = 0;  ///< CRC-32C of the stored bytes
    std::shared_ptr<SegmentFile> file;

    /// Fails with XX001 if the file is corrupt.
    Result<std::string> read() const;
    void fields(auto& archive) { archive(file_number, offset, stored_bytes, bytes, checksum); }
};

/// Writes the parts of a segment to a new file, which it creates with the first of them. The file is not synced: after a
/// crash, the checksums reveal what is missing.
class SegmentFileWriter {
  public:
    SegmentFileWriter(const SegmentOptions& options, std::uint64_t number)
        : options_(options), number_(number) {}
    Result<SegmentExtent> add(std::string_view bytes);

  private:
    const SegmentOptions& options_;
    const std::uint64_t number_;
    std::shared_ptr<SegmentFile> file_;
    std::unique_ptr<File> open_;
    std::uint64_t end_ = 0;
};

/// The locations of the keys and of all built columns of a segment.
struct SegmentExtents {
    SegmentExtent keys;
    std::vector<SegmentExtent> columns;

    /// Writes the parts of `segment` that have no location yet. REQUIRES: these are in memory.
    Status store(const Segment& segment, SegmentFileWriter& writer);
    /// Returns a copy of `segment` in which the `wanted` columns, and the keys if `with_keys`, are in memory. Fails with
    /// XX001 if a file is corrupt.
    Result<SegmentPtr> load(const Segment& segment, ColumnMask wanted, bool with_keys) const;
    /// Returns about how much memory load() adds.
    std::size_t missing_bytes(const Segment& segment, ColumnMask wanted, bool with_keys) const;
    std::size_t stored_bytes() const;
    void fields(auto& archive) { archive(keys, columns); }
};

}  // namespace aerolith
