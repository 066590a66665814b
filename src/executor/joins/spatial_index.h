#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "executor/expression/evaluator.h"
#include "planner/nodes/hash_join.h"

namespace aerolith {

/// The bounds of a row in a spatial join. Two rows can match if their boxes overlap, or if both have `matches_empty`.
struct JoinBounds {
    struct Box {
        std::array<std::uint64_t, 2> low, high;  ///< inclusive

        bool overlaps(const Box& other) const {
            return low[0] <= other.high[0] && other.low[0] <= high[0] && low[1] <= other.high[1] &&
                   other.low[1] <= high[1];
        }
    };
    std::optional<Box> box;
    bool matches_empty = false;
};

/// Computes the bounds of the rows of one side of a spatial join.
class BoundsEvaluator {
  public:
    /// `side` is 0 for the left side and 1 for the right. REQUIRES: join.spatial is set.
    BoundsEvaluator(const PhysicalHashJoin& join, std::size_t side, ExecContext& context);

    /// Replaces `bounds` with those of `rows`. A row with a NULL argument matches nothing.
    Status evaluate(const Chunk& rows, std::vector<JoinBounds>& bounds) const;

  private:
    const PhysicalHashJoin& join_;
    const std::size_t side_;
    const bool is_operand_;
    EvaluatorPtr argument_, radius_;
};

/// An R-tree in memory that is loaded once, by splitting its rows at the median of the longer axis (White and Jain,
/// "Similarity indexing: algorithms and performance", 1996). Any number of threads may search it after seal().
class SpatialIndex {
  public:
    static constexpr std::size_t kBytesPerRow = 96;

    void add(const JoinBounds& bounds, std::uint32_t row);
    /// Builds the tree. Call after the last add().
    void seal();
    /// Replaces `rows` with the rows that can match a row with these bounds, each once.
    void search(const JoinBounds& bounds, std::vector<std::uint32_t>& rows) const;

  private:
    struct Entry {
        JoinBounds::Box box;
        std::uint32_t row;
    };

    /// The node covers the entries [begin, end). Its children are the nodes 2 * node + 1 and 2 * node + 2.
    void build(std::size_t node, std::size_t begin, std::size_t end);
    void search(const JoinBounds::Box& box, std::size_t node, std::size_t begin, std::size_t end,
                std::vector<std::uint32_t>& rows) const;

    std::vector<Entry> entries_;
    std::vector<JoinBounds::Box> nodes_;
    std::vector<std::uint32_t> matching_empty_;
};

}  // namespace aerolith
