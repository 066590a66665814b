#pragma once

#include <optional>

#include "storage/mvcc/mvcc_store.h"
#include "storage/spill/spill_set.h"
#include "txn/writes/row_moves.h"
#include "txn/writes/write_buffer.h"
#include "txn/writes/write_types.h"

namespace aerolith {

/// The uncommitted writes of a transaction, with all their versions. Recent writes are in memory; spill()
/// moves them to temporary files. Writes to the catalog always stay in memory.
///
/// One fiber at a time may call the non-const methods. Several threads may call the const ones while
/// nothing is written. A method that returns a status fails if a spill file cannot be read or written.
class WriteSet {
  public:
    /// Selects the catalog writes (which replicas handle one by one), the other writes, or both.
    enum class Part : std::uint8_t { kCatalog, kRows, kAll };
    struct Found {
        CommandId command;
        bool deleted;
    };

    /// Adds a write. For a deletion, `row` is the key to which the row has moved, or empty.
    void add(std::string_view key, std::string_view row, WriteKind kind, CommandId command);
    /// Adopts a sorted batch of new rows within `span` without copying them. For the preconditions, see
    /// Transaction::put_run().
    void add_run(KeySpan span, std::unique_ptr<SortedRun> rows, CommandId command);

    /// Returns the value to pass to undo_after() in order to undo all later writes.
    std::uint64_t position() const { return position_; }
    void undo_after(std::uint64_t position);

    /// Moves the writes that are in memory to disk. After an error nothing has changed.
    Status spill(SpillSpace& space, const Pause& pause);
    bool has_spilled() const { return spilled_ != nullptr; }
    /// Merges the sorted runs on disk if a merge is due; see SpillSet. REQUIRES: has_spilled()
    Status merge_if_due(const Pause& pause) {
        DEBUG_ASSERT(has_spilled());
        return spilled_->merge_if_due(pause);
    }

    /// Finds the newest version written by a command before `visible_before`, and copies its row to `out`. Returns
    /// nullopt if there is none.
    Result<std::optional<Found>> find(std::string_view key, CommandId visible_before,
                                      RowBuffer& out) const;
    /// Receives a key and its row, which is nullopt for a deletion. Both are valid only during the call. Returns false
    /// to stop the scan.
    using Visitor = std::function<bool(std::string_view key, std::optional<std::string_view> row)>;
    /// Visits the keys of `span` that were written by a command before `visible_before`. An empty `span.end` means no
    /// upper bound.
    Status scan(const KeySpan& span, Direction direction, CommandId visible_before,
                const Visitor& visit) const;
    /// Returns false only if no key of the span has a version.
    bool has_key_in(const KeySpan& span) const;
    /// Returns the keys of the catalog that were written, including undone ones.
    std::vector<std::string> catalog_keys() const;

    using Final = std::function<Status(WriteEffect, std::string_view key, std::string_view row)>;
    /// Visits the writes to commit, in key order: for each key, the net effect of all its versions. A tombstone or a
    /// key reuse note names the last key of the row that had the key before the transaction.
    /// REQUIRES: has_spilled() is false, or nothing was added since the last spill().
    Status for_each_final(Part part, const Final& each) const;

    /// Returns an upper bound for the number of keys.
    std::uint64_t count() const;
    /// Returns an upper bound for the bytes of the keys and rows, in memory and on disk.
    std::uint64_t content_bytes(Part part) const;
    /// Returns the memory in use.
    std::size_t bytes() const { return spillable_bytes() + (catalog_ ? catalog_->bytes() : 0); }
    /// Returns the part of bytes() that spill() frees.
    std::size_t spillable_bytes() const { return rows_->bytes(); }
    std::uint64_t spilled_bytes() const { return spilled_bytes_; }

  private:
    /// Returns a position at or after every spilled write by a command before `visible_before`.
    std::uint64_t spilled_bound(CommandId visible_before) const;
    Result<std::vector<RowMoves::Removal>> removals_from(std::string_view key) const;
    Result<bool> scan_rows(const KeySpan& span, Direction direction, CommandId visible_before,
                           const Visitor& visit) const;

    std::uint64_t position_ = 0;
    std::optional<WriteBuffer> rows_{std::in_place};
    std::unique_ptr<WriteBuffer> catalog_;
    std::unique_ptr<SpillSet> spilled_;
    std::uint64_t spilled_count_ = 0, spilled_bytes_ = 0;
    /// The first write of each spill(). Both positions and commands ascend.
    std::vector<WriteBuffer::Moment> spill_starts_;
    /// The first write in rows_, or nullopt if it has none.
    std::optional<WriteBuffer::Moment> buffer_start_;
    std::uint64_t spilled_below_ = 0;  // writes before this position have been spilled
};

}  // namespace aerolith
