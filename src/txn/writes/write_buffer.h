#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string_view>
#include <vector>

#include "common/arena.h"
#include "storage/encoding/key_value.h"
#include "txn/writes/sorted_run.h"

namespace aerolith {

/// The kind of a buffered write. For kInsertNew see PutKind; for kReplaceKeepingKeys see WriteEffect.
enum class WriteKind : std::uint8_t { kErase, kInsertNew, kReplace, kReplaceKeepingKeys };

/// Uncommitted writes in memory: for each key a chain of versions, the newest first. Keys and versions
/// keep their addresses until the buffer is destroyed. Not thread-safe for writing.
class WriteBuffer {
  public:
    static constexpr std::size_t kMaxRowBytes = (std::size_t{1} << 30) - 1;

    /// The position of a write in its transaction: its sequence number and its command id.
    struct Moment {
        std::uint64_t position;
        std::uint32_t command;
    };
    /// One version of a key. The row bytes are stored directly after the struct.
    struct Version {
        Version* older;
        std::uint64_t position;
        std::uint32_t command;
        std::uint32_t row_size : 30;
        std::uint32_t kind_bits : 2;

        WriteKind kind() const { return static_cast<WriteKind>(kind_bits); }
        /// Returns the row. For a deletion, returns the key to which the row has moved, or an empty string.
        std::string_view row() const { return {reinterpret_cast<const char*>(this + 1), row_size}; }
    };
    /// Receives a key and its newest version, which is nullptr if all versions were undone. Returns false to stop the
    /// scan.
    using Visitor = std::function<bool(std::string_view key, const Version* newest)>;

    WriteBuffer();
    ~WriteBuffer();

    /// Adds a version of `key`. REQUIRES: `moment.position` is above the positions of all versions that have not been
    /// undone.
    void add(std::string_view key, std::string_view row, WriteKind kind, Moment moment);
    /// Adopts a sorted batch of new rows within `span` without copying them. For the preconditions, see
    /// Transaction::put_run().
    void add_run(KeySpan span, std::unique_ptr<SortedRun> rows, Moment moment);
    /// Undoes the writes whose sequence number (Moment::position) is `position` or higher.
    void undo_from(std::uint64_t position);

    /// Returns the newest version of the key, or nullptr.
    const Version* find(std::string_view key) const;
    /// Visits the keys of `span` in the given direction. An empty `span.end` means no upper bound.
    void scan(const KeySpan& span, Direction direction, const Visitor& visit) const;
    /// Returns whether a key in `span` was written (even if the write was undone), or a batch from add_run() overlaps
    /// `span`.
    bool has_key_in(const KeySpan& span) const;

    struct Write {
        std::string_view key, row;
        WriteKind kind;
        Moment moment;
    };
    /// Visits every version in key order, newest first for each key, and stops at the first error. Unlike scan(), it
    /// reads the batches from add_run() without copying them, so their bytes are valid only during the callback.
    Status for_each(const std::function<Status(const Write&)>& visit) const;
    bool has_runs() const { return !runs_.empty(); }

    /// Returns an upper bound for the number of keys.
    std::size_t count() const;
    /// Returns an upper bound for the total size of the keys and rows.
    std::size_t content_bytes() const { return content_bytes_; }
    /// Returns the memory in use.
    std::size_t bytes() const {
        return arena_.bytes_reserved() + nodes_.bytes_reserved() +
               undo_.size() * sizeof(Version**) + run_bytes_;
    }

  private:
    struct Keys;
    class Run;

    /// Returns the batch from add_run() whose span contains `key`, or nullptr if there is none.
    Run* run_of(std::string_view key) const;
    /// Like scan(), but skips the batches from add_run(). Returns false if `visit` stopped the scan.
    bool scan_tree(const KeySpan& span, Direction direction, const Visitor& visit) const;

    Arena arena_{2048}, nodes_{2048};
    Keys& keys_;  // allocated in nodes_, and never destroyed
    std::size_t content_bytes_ = 0, run_bytes_ = 0;
    std::deque<Version**> undo_;  // a deque, so that it grows without copying
    std::vector<std::unique_ptr<Run>> runs_, undone_runs_;  // runs_ is sorted by span
};

}  // namespace aerolith
