#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "common/result.h"
#include "runtime/scheduler.h"

namespace aerolith {

/// The kind of a write-ahead log record. kEntry, kBarrier and kConfiguration are entries of a Raft group's log. kVote
/// stores a group's term and vote (index unused), so that the same sync covers them. kSnapshot restarts the group's log
/// after its index; the state up to that index is in the store.
enum class LogRecordKind : std::uint32_t {
    kEntry = 1,
    kVote = 2,
    kBarrier = 3,
    kConfiguration = 4,
    kSnapshot = 5
};

inline bool is_entry(LogRecordKind kind) {
    return kind != LogRecordKind::kVote && kind != LogRecordKind::kSnapshot;
}

struct LogRecord {
    LogRecordKind kind = LogRecordKind::kEntry;
    std::uint64_t group = 0;
    std::uint64_t index = 0;
    std::uint64_t term = 0;
    std::string_view data;
};

struct LogStatistics {
    std::uint64_t segments = 0;
    std::uint64_t bytes = 0;           ///< total size of the retained log segments
    std::uint64_t appended_bytes = 0;  ///< bytes appended since the log was opened
    std::uint64_t syncs = 0;
};

/// The node's write-ahead log, shared by all its Raft groups. Concurrent callers share one sync (group commit).
/// Thread-safe.
class LogStore {
  public:
    virtual ~LogStore() = default;
    /// Appends `records` with one write and, if `sync` is set, one sync. A record supersedes all earlier records of its
    /// group with the same or a higher index. Fails with kDiskFull without changing the log. Any other failure stops
    /// the node, because the on-disk state is then unknown.
    virtual Status append(std::span<const LogRecord> records, bool sync) = 0;
    /// Makes all appended records durable.
    virtual Status sync() = 0;
    /// Calls `each` for every record in append order. REQUIRES: called once, before the first append().
    virtual Status replay(const std::function<Status(const LogRecord&)>& each) = 0;
    /// Declares that each Raft group's entries at or below the given index are no longer needed. Recycles the oldest
    /// segments that contain only such entries, stopping at one that holds a group's latest vote.
    virtual Status drop_below(const std::map<std::uint64_t, std::uint64_t>& index_by_group) = 0;
    /// Preallocates the next segment so that append() does not have to. Call it periodically from a thread that may
    /// block.
    virtual Status prepare() = 0;
    virtual LogStatistics statistics() = 0;
};

struct SegmentLogOptions {
    std::size_t segment_bytes = 16u << 20;
    /// Called when the log on disk is in an unknown state; must not return.
    std::function<void(const Error&)> on_fatal;
    /// Returns whether the disk encrypts. Appending to a reopened segment would then copy it, so the log keeps a spare
    /// segment at all times and continues in that after a restart.
    std::function<bool()> is_encrypted = [] { return false; };
};

/// Opens or creates a log made of segment files in `directory`. See log_segment.h for the format.
Result<std::unique_ptr<LogStore>> open_segment_log(const std::string& directory,
                                                   SegmentLogOptions options, Runtime& runtime);

/// Prints "PANIC: ..." with the error and terminates the process.
[[noreturn]] void stop_node(const Error& error);

}  // namespace aerolith
