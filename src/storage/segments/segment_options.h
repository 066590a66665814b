#pragma once

#include <functional>

#include "runtime/disk.h"
#include "storage/segments/segment.h"

namespace aerolith {

/// Whether scans of a table use columnar segments.
enum class SegmentUse : std::uint8_t {
    kOff,
    kAuto,  // Use existing segments, and build them in the background for frequently scanned spans.
    kOn,  // a scan builds missing segments itself
};

/// Configuration of a SegmentStore.
struct SegmentOptions {
    /// Memory budget for all columnar segments; 0 disables them.
    std::size_t memory_bytes = 0;
    SegmentSizes sizes;
    /// The mode that applies when a SegmentRequest specifies kAuto. Tests set it to kOn.
    SegmentUse automatic = SegmentUse::kAuto;

    /// Disk budget for build checkpoints (SegmentCheckpoint) and for columnar segments that do not fit in memory; 0
    /// disables both.
    std::size_t disk_bytes = 0;
    Disk* disk = nullptr;
    std::string directory;  ///< for segment and checkpoint files; must already exist
    /// Identifies the server binary. Build checkpoints written by another binary are discarded, because its column
    /// encoding may differ.
    std::string program;
    /// For tests: every n-th segment is written to a file even if it fits in memory, and the one after it has its
    /// strings compressed. 0 disables this.
    std::size_t files_every = 0;
    /// Called with the error when a segment file cannot be read.
    std::function<void(const Error&)> report = [](const Error&) {};
};

/// Describes the table and columns that a scan reads.
struct SegmentRequest {
    KeySpan table;  // all keys of the table
    RowShapePtr shape;
    SegmentUse use = SegmentUse::kAuto;
    ColumnMask columns = ColumnMask::all();
    /// False if the scan reads too few rows to justify loading a segment file.
    bool reads_files = true;
    std::string name;  ///< the table's name
};

}  // namespace aerolith
