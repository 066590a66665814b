#pragma once

#include <functional>

#include "runtime/disk.h"
#include "storage/segments/segment.h"

namespace aerolith {

/// Whether scans of a table use columnar segments.
enum class SegmentUse : std::uint8_t {
    kOff,
    kAuto,  // Use existing segments, and build them in the background for frequently scanned spans.
    kOn,    // a scan builds missing segments itself
};

/// Configuration of a SegmentStore.
struct SegmentOptions {
    /// Memory budget for all columnar segments; 0 disables them.
    std::size_t memory_bytes = 0;
    SegmentSizes sizes;
    /// The mode that applies when a SegmentRequest specifies kAuto. Tests set it to kOn.
    SegmentUse automatic = SegmentUse::kAuto;

    /// Disk budget for columnar segments; with 0 they are only in memory.
    std::size_t disk_bytes = 0;
    Disk* disk = nullptr;
    std::string directory;  ///< for the files of segments and build jobs; must already exist
    /// Identifies the server binary. The files of another binary are discarded, because its encoding may differ.
    std::string program;
    /// For tests: only every n-th segment is written to a file, and is never cached. The one after it has its strings
    /// compressed. 0 disables this.
    std::size_t files_every = 0;
    /// Called with the error when a segment file cannot be read.
    std::function<void(const Error&)> report = [](const Error&) {};

    bool uses_files() const { return memory_bytes > 0 && disk_bytes > 0; }
};

/// Describes the table and columns that a scan reads.
struct SegmentRequest {
    KeySpan table;  // all keys of the table
    RowShapePtr shape;
    SegmentUse use = SegmentUse::kAuto;
    ColumnMask columns = ColumnMask::all();
    /// False if the scan reads too few rows to justify loading a segment file.
    bool reads_files = true;
    /// False if the scan calls neither SegmentCursor::pick() nor SegmentBatch::keys().
    bool reads_keys = true;
    std::string name;  ///< the table's name
};

}  // namespace aerolith
