#pragma once

#include <compare>
#include <functional>
#include <memory>
#include <span>

#include "catalog/vector_distance.h"
#include "executor/vectors/packed_strings.h"

// Hierarchical navigable small world (HNSW) graphs; Malkov and Yashunin, "Efficient and robust approximate nearest
// neighbor search using Hierarchical Navigable Small World graphs", 2016. hnswlib chooses the links. The search is
// separate because hnswlib's cannot skip the nodes that a snapshot does not see.
namespace aerolith {

/// The codes of a graph's nodes, by node number, and their distance function.
struct GraphPoints {
    const PackedStrings& codes;
    VectorDistance::Measure measure;
};

struct NearNode {
    float distance;
    std::uint32_t node;
    auto operator<=>(const NearNode&) const = default;
};

/// Returns whether a search may return the node. An empty function admits all nodes.
using NodeFilter = std::function<bool(std::uint32_t node)>;

/// Returns the `count` admitted nodes that are nearest to `code`, nearest first, by comparing all nodes.
std::vector<NearNode> scan_points(const GraphPoints& points, std::string_view code,
                                  std::size_t count, const NodeFilter& admits);

/// The links of a graph. Immutable once built.
class VectorGraph {
  public:
    bool empty() const { return upper_starts_.empty(); }
    std::size_t bytes() const {
        return (bottom_.size() + upper_starts_.size() + upper_.size()) * sizeof(std::uint32_t);
    }
    /// Returns up to `width` admitted nodes near `code`, nearest first. It can miss nearer nodes, and can return fewer
    /// than exist. REQUIRES: !empty().
    std::vector<NearNode> search(const GraphPoints& points, std::string_view code,
                                 std::size_t width, const NodeFilter& admits) const;

    void fields(auto& archive) { archive(m_, entry_, bottom_, upper_starts_, upper_); }

  private:
    friend class GraphBuilder;

    std::uint32_t size() const {
        return empty() ? 0 : static_cast<std::uint32_t>(upper_starts_.size() - 1);
    }
    std::uint32_t top_level(std::uint32_t node) const {
        return upper_starts_[node + 1] - upper_starts_[node];
    }
    std::span<const std::uint32_t> links(std::uint32_t node, std::uint32_t level) const;
    std::vector<NearNode> search_level(const GraphPoints& points, std::string_view code,
                                       const std::vector<NearNode>& starts, std::uint32_t level,
                                       std::size_t width, const NodeFilter& admits) const;

    std::uint32_t m_ = 0, entry_ = 0;
    // A link list is a count, followed by room for 2 * m_ nodes on level 0 and for m_ nodes above.
    std::vector<std::uint32_t> bottom_;
    std::vector<std::uint32_t> upper_starts_;  // by node: the number of its first list in upper_
    std::vector<std::uint32_t> upper_;
};

/// The options m and ef_construction of an hnsw index.
struct GraphOptions {
    static constexpr std::uint32_t kMaxM = 100;

    std::uint32_t m = 16, ef_construction = 64;
};

/// Builds a graph in parts, which several threads may insert concurrently.
class GraphBuilder {
  public:
    /// `start` links the leading nodes of `points`, and may be empty. `points.codes` must outlive the builder.
    GraphBuilder(const GraphPoints& points, const VectorGraph& start, GraphOptions options);
    ~GraphBuilder();

    /// Returns the memory that a build needs for each node, including the result.
    static std::size_t bytes_per_node(GraphOptions options) { return 20 * options.m + 160; }

    /// Orders the new nodes so that consecutive insertions read the same vectors, which then stay in the CPU cache.
    /// Calls `stops` often, and returns early once it is true. Must precede insert().
    void plan(const std::function<bool()>& stops);
    std::size_t parts() const;
    void insert(std::size_t part);
    /// REQUIRES: all parts have been inserted.
    VectorGraph finish() const;

  private:
    struct Library;

    const GraphPoints points_;
    std::unique_ptr<Library> library_;
    std::vector<std::uint32_t> order_;  // of the new nodes
};

}  // namespace aerolith
