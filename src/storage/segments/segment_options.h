#pragma once

#include <functional>

#include "runtime/disk.h"
#include "storage/segments/segment.h"

namespace aerolith {

/// Whether the scans of a table read segments.
enum class SegmentUse : std::uint8_t {
    kOff,
    kAuto,  // those that there are; what is scanned much is built in the background
    kOn,    // a scan builds what it misses
};

struct SegmentOptions {
    /// Of all segments; 0: there are none.
    std::size_t memory_bytes = 0;
    SegmentSizes sizes;
    /// What kAuto is; kOn for tests.
    SegmentUse automatic = SegmentUse::kAuto;

    /// Of the files of those for which there is no memory, and of checkpoints; 0: there are none.
    std::size_t disk_bytes = 0;
    Disk* disk = nullptr;
    std::string directory;  ///< it is there
    /// Tells this program from all others, whose columns may have other bytes.
    std::string program;
    /// One of so many goes to a file though there is memory, and the next has its texts compressed;
    /// 0: none. For tests.
    std::size_t files_every = 0;
    /// Told of a file that cannot be read.
    std::function<void(const Error&)> report = [](const Error&) {};
};

/// What a scan wants to read.
struct SegmentRequest {
    KeySpan table;  // all of its keys
    RowShapePtr shape;
    SegmentUse use = SegmentUse::kAuto;
    ColumnMask columns = ColumnMask::all();
    bool reads_files = true;  ///< false: it wants too few of the rows for that
    std::string name;         ///< of the table
};

}  // namespace aerolith
