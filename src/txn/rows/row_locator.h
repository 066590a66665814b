#pragma once

#include <set>

#include "cluster/shards/group_directory.h"
#include "txn/rows/committed_rows.h"

namespace aerolith {

/// Finds the nodes that store rows, so that work can be sent to them. The answers may be outdated and must affect only
/// speed. Create one for each operation.
class RowLocator {
  public:
    explicit RowLocator(CommittedRows& rows);

    /// A key range that is stored in one Raft group.
    struct Range {
        KeySpan span;
        bool is_local = true;
        std::set<RaftNode> nodes{};  ///< empty: all nodes
        RaftNode leader = 0;         ///< 0 if unknown

        bool is_at(RaftNode node) const { return nodes.empty() || nodes.contains(node); }
    };
    /// Returns the longest such range at the start of `span`.
    Range first_range(const KeySpan& span) const;

  private:
    CommitGroups* const groups_;
    std::shared_ptr<const GroupDirectory> directory_;
};

/// Estimates the fraction of the rows in `span` that this node does not store. Performs no I/O.
double remote_fraction(CommittedRows& rows, const KeySpan& span);

/// Returns whether the leader of a commit group has already collected row versions that were visible at `since`.
bool has_group_lost_history(CommittedRows& rows, Timestamp since, CancelToken& cancel);

/// Guards a read of the local store, or of a cache derived from it, that bypasses CommittedRows.
class LocalRead {
  public:
    /// Waits briefly until this node has applied the commits of `span` up to `at`. REQUIRES: `at` is visible.
    LocalRead(CommittedRows& rows, const KeySpan& span, Timestamp at, CancelToken& cancel);

    /// Returns whether the store has had all rows of the snapshot since construction. Check it before and after reading.
    bool is_valid() const;

  private:
    CommittedRows& rows_;
    const RowReadRequest scan_;
    GroupId group_ = kSystemGroup;
    std::optional<std::uint64_t> version_;
};

}  // namespace aerolith
