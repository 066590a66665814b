#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace aerolith::history {

/// A directed graph whose edges have kinds, searched for cycles.
class Graph {
  public:
    using Node = std::uint32_t;
    struct Edge {
        Node to;
        unsigned kind;  ///< one bit
    };
    struct Step {
        Node from;
        Node to;
        unsigned kind;
    };
    using Cycle = std::vector<Step>;

    explicit Graph(std::size_t nodes) : edges_(nodes) {}

    std::size_t size() const { return edges_.size(); }
    void add(Node from, Node to, unsigned kind) { edges_[from].push_back({to, kind}); }

    /// Returns the strongly connected components with more than one node, using only edges of these kinds
    /// (Tarjan's algorithm).
    std::vector<std::vector<Node>> components(unsigned kinds) const;

    /// Returns the component's cycle with the fewest edges of the kinds `dear`, and among those the shortest.
    Cycle cheapest_cycle(const std::vector<Node>& component, unsigned kinds, unsigned dear) const;

  private:
    std::vector<std::vector<Edge>> edges_;
};

}  // namespace aerolith::history
