#pragma once

#include <array>
#include <map>

#include "replication/stream/change.h"

namespace aerolith {

/// Reduces the changes of one transaction to their net effect. A row version that the transaction itself replaces or
/// deletes was never visible to another session, so a watch must not report it. The result depends only on the changes,
/// so it is the same on every node.
class NetChanges {
  public:
    /// The versions to report for a change. Either may be null.
    struct Rows {
        const ChangeRow *before, *after;
    };

    /// Adds an insert, update or delete. `sequence` is its number within the transaction.
    void add(std::uint64_t sequence, const StreamChange& change);
    /// Frees the memory that only add() needs.
    void finish() { written_.clear(); }
    /// Records that the effect cannot be reported row by row. add() does so if it would need too much memory.
    void require_reset();
    bool needs_reset() const { return needs_reset_; }
    bool has_rows() const { return !definitions_.empty(); }
    /// REQUIRES: all changes have been added, and has_rows().
    Rows rows_of(std::uint64_t sequence, const StreamChange& change) const;

  private:
    using Digest = std::array<std::uint64_t, 2>;
    struct Edit {
        bool hides_old = false, hides_new = false;
        std::optional<ChangeRow> final_row;  // reported in place of the hidden new row
    };

    static Digest digest_of(const ChangeRow& row, const RelationDescriptor& table);
    /// Hides the version that change `writer` would report. Returns the change that reports its successor.
    std::uint64_t supersede(std::uint64_t writer, std::uint64_t sequence,
                            const StreamChange& change);

    std::map<Oid, RelationPtr> definitions_;        // at the first change of each table
    std::multimap<Digest, std::uint64_t> written_;  // the change that reports each current version
    std::map<std::uint64_t, Edit> edits_;
    std::size_t final_row_bytes_ = 0;
    bool has_untracked_rows_ = false, needs_reset_ = false;
};

/// Returns the memory that the values of `row` occupy.
std::size_t changed_row_bytes(const ChangeRow& row);

}  // namespace aerolith
