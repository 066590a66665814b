#pragma once

#include <atomic>
#include <map>
#include "executor/rows/index_writer.h"
#include "executor/rows/opaque_key.h"

namespace aerolith {

/// Enforces a unique index with opaque columns, for one statement. Equal keys have different entries, so a writer locks
/// the entry's whole group (see OpaqueEntry) until its transaction ends, and compares its key with those of the group.
/// A group that the statement searches often is sorted in memory.
class OpaqueKeyChecker {
  public:
    OpaqueKeyChecker(const IndexedTable& table, const IndexDescriptor& index);

    struct Duplicate {
        std::string entry_key, row_key;
    };
    /// Locks the group of `entry`, and returns the entry of another row with an equal key, if there is one. Waits for a
    /// transaction that is writing that row.
    Result<std::optional<Duplicate>> find_duplicate(const TableFormat::Entry& entry);
    /// Records that `entry`, for which find_duplicate() has found nothing, is being written.
    Status note_written(const TableFormat::Entry& entry);
    /// Takes the lock of find_duplicate(). Returns false if `policy` forbids waiting for it.
    Result<bool> lock_group(const TableFormat::Entry& entry, WaitPolicy policy);
    /// Returns whether two entries have binary-equal opaque keys.
    Result<bool> have_same_key(const TableFormat::Entry& left,
                               const TableFormat::Entry& right) const;

  private:
    /// Maps opaque keys to the keys of their entries. May include entries that have been deleted or changed since.
    using SortedKeys = std::multimap<OpaqueKey, std::string, OpaqueKeyOrder>;
    struct Group {
        int scans = 0;
        std::optional<SortedKeys> sorted;
    };
    struct Match {
        OpaqueKey key;
        std::string entry_key;
    };

    /// Returns the entries that equal `wanted`, including stale ones. REQUIRES: the group is locked.
    Result<std::vector<Match>> search(const OpaqueEntry& wanted);
    Result<bool> is_current(const Match& match);
    /// Runs `work`, which calls the comparison functions.
    Status comparing(const std::function<Status()>& work);

    const IndexedTable table_;
    const IndexDescriptor& index_;
    std::optional<OpaqueKeyOrder> order_;
    std::map<std::string, Group, std::less<>> large_groups_;
    /// Advances with each key that the transaction writes to the index. Unless it equals `known_writes_`, another writer
    /// such as a trigger may have added keys that `large_groups_` lacks.
    std::atomic<std::uint64_t>& writes_;
    std::uint64_t known_writes_ = 0;
    RowBuffer buffer_;
};

/// Finds duplicates among the entries of a new unique index with opaque columns. Keeps one group in memory.
class OpaqueKeyVerifier {
  public:
    OpaqueKeyVerifier(const IndexDescriptor& index, ExecContext& context)
        : index_(index), context_(context) {}

    using StoredEntry = std::pair<std::string, std::string>;  ///< key and value
    /// Returns an earlier entry with an equal key, or empty strings. REQUIRES: entries arrive in key order.
    Result<StoredEntry> add(std::string_view key, std::string_view value);

  private:
    const IndexDescriptor& index_;
    ExecContext& context_;
    std::string group_;
    std::optional<std::map<OpaqueKey, StoredEntry, OpaqueKeyOrder>> seen_;
};

}  // namespace aerolith
