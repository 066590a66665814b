#pragma once

#include "executor/joins/hash_join_table.h"

namespace aerolith {

/// State shared by all phases of one hash join.
struct HashJoinPlan {
    HashJoinPlan(const PhysicalHashJoin& node, ExecContext& context)
        : node(node), conditions(node.conditions, context), context(context) {
        if (node.spatial) left_bounds.emplace(node, 0, context);
    }
    /// Returns true if the output has only the left side's columns.
    bool left_rows_only() const {
        return node.join == JoinKind::kSemi || node.join == JoinKind::kAnti;
    }
    /// Returns true if unmatched left rows are emitted.
    bool keeps_left() const {
        return node.join == JoinKind::kLeft || node.join == JoinKind::kFull ||
               node.join == JoinKind::kAnti;
    }
    /// Returns true if unmatched right rows are emitted.
    bool keeps_right() const {
        return node.join == JoinKind::kRight || node.join == JoinKind::kFull;
    }
    /// Returns true if the join must track whether each left row has a match.
    bool left_decided() const { return keeps_left() || node.join == JoinKind::kSemi; }
    bool first_match_suffices() const { return left_rows_only() && conditions.empty(); }

    const PhysicalHashJoin& node;
    Predicate conditions;
    std::optional<BoundsEvaluator> left_bounds;  ///< of a spatial join
    ExecContext& context;
};

/// Probes a hash table with left rows and pushes the join's output to `target`.
class HashJoinProbe final : public KeyedTarget {
  public:
    HashJoinProbe(const HashJoinPlan& plan, HashJoinTable& table, PushTarget& target)
        : plan_(plan), table_(table), target_(target) {}

    /// Declares that the partitions numbered `resident` and higher were spilled to disk. A left row of such a partition
    /// is spilled to `waiting` if the partition has right rows in `build`.
    void divide(std::size_t resident, const std::vector<RowRun>& build, Partitions& waiting) {
        resident_ = resident;
        build_ = &build;
        waiting_ = &waiting;
    }
    /// For a join in several passes over the left rows: records matches in `found`, indexed by row number, and leaves
    /// unmatched and semi-join rows for the caller to emit.
    void remember(std::vector<bool>& found) { found_before_ = &found; }

    Result<bool> push(Chunk& rows, const KeyBatch& keys) override;
    /// Returns true if the target needs no more rows.
    bool stopped() const { return stopped_; }

  private:
    Status set_aside(Chunk& rows, const KeyBatch& keys);
    /// These two gather the pairs that may match, and flush full batches of them.
    Result<bool> pair_by_key(const Chunk& rows, const KeyBatch& keys, std::size_t max_pairs);
    Result<bool> pair_by_bounds(const Chunk& rows, std::size_t max_pairs);
    Result<bool> flush(const Chunk& rows);
    Result<bool> emit_left_only(Chunk& rows);
    std::uint32_t original(std::size_t row) const {
        return selected_ ? (*selected_)[row] : static_cast<std::uint32_t>(row);
    }

    const HashJoinPlan& plan_;
    HashJoinTable& table_;
    PushTarget& target_;
    std::size_t resident_ = Partitions::kCount;
    const std::vector<RowRun>* build_ = nullptr;
    Partitions* waiting_ = nullptr;
    SelectionPtr selected_;
    std::vector<bool>* found_before_ = nullptr;
    std::size_t rows_before_ = 0;
    std::vector<bool> found_;
    Selection left_rows_, right_rows_;
    bool stopped_ = false;
};

/// Pushes the unmatched right rows, with NULLs for the left columns. Returns false if `target` needs no more rows.
Result<bool> emit_unmatched_right(const HashJoinPlan& plan, const HashJoinTable& table,
                                  PushTarget& target);

/// Appends the right side's columns, all NULL.
void append_null_columns(const std::vector<Type>& types, Chunk& rows);

}  // namespace aerolith
