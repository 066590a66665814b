#pragma once

#include "cluster/history/graph.h"
#include "cluster/history/versions.h"

namespace aerolith::history {

/// The dependency graph of a history, with the edges that each transaction's isolation level requires.
///
/// A transaction has a node for its snapshot and a later node for its commit. If B reads or overwrites a
/// write of A, then A's commit precedes B's snapshot (in READ COMMITTED, B's commit). If B overwrites a
/// version that A read, then A's snapshot precedes B's commit (READ COMMITTED has no such edge). A history
/// satisfies snapshot isolation if the graph has no cycle. For a SERIALIZABLE transaction, the two nodes are
/// the same.
class Dependencies {
  public:
    enum Kind : unsigned {
        kWriteWrite = 1,
        kWriteRead = 2,
        kReadWrite = 4,
        kRealTime = 8,
        kWithin = 16,  ///< from a transaction's snapshot to its commit
    };

    /// The guarantee to check for SERIALIZABLE transactions.
    enum class Serial {
        kTowardsAll,
        kAmongThemselves,  ///< ignores the anti-dependencies from and to lower levels
        kSnapshotOnly,     ///< treats them as REPEATABLE READ
    };

    Dependencies(const History& history, const Versions& versions, Serial serial);

    /// Returns a few of the cycles, the simplest ones first.
    std::vector<Anomaly> cycles() const;

  private:
    using Index = Versions::Index;

    Graph::Node snapshot(Index transaction) const {
        return static_cast<Graph::Node>(2 * transaction + (is_instant(transaction) ? 1 : 0));
    }
    Graph::Node commit(Index transaction) const {
        return static_cast<Graph::Node>(2 * transaction + 1);
    }
    bool is_instant(Index transaction) const;
    void add_after(Index before, Index after, Kind kind);
    void add_writes();
    void add_reads();
    /// Adds the anti-dependency of a read that saw the first `size` values of the list.
    void add_overwrite(Index reader, Key key, std::size_t size);
    void add_real_time();
    Anomaly explain(const Graph::Cycle& cycle) const;
    bool is_lost_update(const Graph::Cycle& cycle) const;

    const History& history_;
    const Versions& versions_;
    const Serial serial_;
    Graph graph_;
};

}  // namespace aerolith::history
