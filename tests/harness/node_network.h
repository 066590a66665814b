#pragma once

#include <memory>
#include <string>
#include <vector>

namespace aerolith::testing {

/// A private network in which a test can partition the nodes of a cluster. Each node has a network namespace,
/// and a bridge in another namespace connects them. Clients use Unix sockets, which partitions do not affect.
class NodeNetwork {
  public:
    /// Creates the network. Returns nullptr and sets `why_not` if this machine or user cannot create one.
    static std::unique_ptr<NodeNetwork> create(std::string& why_not);
    /// Removes the namespaces. REQUIRES: all processes in them have exited.
    ~NodeNetwork();
    NodeNetwork(const NodeNetwork&) = delete;

    void add(int node);
    std::string address(int node) const;
    /// Returns the command prefix that runs a program in the node's namespace.
    std::vector<std::string> enter(int node) const;

    /// Drops all traffic to and from the node.
    void isolate(int node);
    /// Drops the traffic from `from` to `to`. The opposite direction is not affected.
    void silence(int from, int to);
    /// Removes all partitions.
    void heal();

  private:
    explicit NodeNetwork(std::string prefix) : prefix_(std::move(prefix)) {}
    std::string space(int node) const { return prefix_ + std::to_string(node); }
    std::string hub() const { return prefix_ + "hub"; }
    static std::string port(int node) { return "node" + std::to_string(node); }

    std::string prefix_;
    std::vector<int> nodes_;
    std::vector<int> isolated_;
    std::vector<std::pair<int, int>> silenced_;
};

}  // namespace aerolith::testing
