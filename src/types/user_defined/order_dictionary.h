#pragma once

#include <functional>
#include <vector>
#include "common/result.h"
#include "types/value.h"

namespace aerolith {

/// Turns an order that only a function defines into byte strings. It keeps the distinct values sorted in memory, and
/// gives each new one a key between those of its neighbours. Keys never change, and none is a prefix of another.
class OrderDictionary {
  public:
    /// Returns whether the first value sorts before the second. It may contradict itself.
    using Precedes = std::function<Result<bool>(const Value&, const Value&)>;

    /// Returns the key of `value`, with a logarithmic number of calls of `precedes`.
    Result<std::string> key_of(Value value, const Precedes& precedes);

  private:
    /// The path to a node of a binary search tree that is never rebalanced. Each number is a run of steps to the right
    /// (positive) or left (negative), so sorted input has short paths.
    struct TreePath {
        /// Returns the path of a new node between two adjacent ones, each of which is null if it does not exist.
        static TreePath between(const TreePath* before, const TreePath* after);
        /// Returns bytes that sort in the order of the nodes.
        std::string key() const;

        std::vector<std::int32_t> runs;
        std::size_t depth = 0;
    };
    struct Entry {
        Value value;
        TreePath path;
    };
    using Block = std::vector<Entry>;
    static constexpr std::ptrdiff_t kMaxBlock = 256;

    std::vector<Block> blocks_ = std::vector<Block>(1);
};

}  // namespace aerolith
