#pragma once

namespace aerolith {

struct LogicalOp;

/// How a statement depends on its snapshot, which decides whether a cluster must ask the timestamp oracle for one.
struct SnapshotUse {
    /// A function, trigger, constraint or system view may read at the snapshot. The other fields are then incomplete.
    bool is_unknown = true;
    int scans = 0;  ///< of tables, also in subqueries
    /// The statement can have effects that a rollback does not undo, such as advancing a sequence.
    bool has_lasting_effects = false;
};

SnapshotUse find_snapshot_use(const LogicalOp& plan);

}  // namespace aerolith
