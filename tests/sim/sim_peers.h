#pragma once

#include <list>
#include <map>

#include "cluster/rpc/peer_network.h"
#include "sim/sim_network.h"

namespace aerolith::sim {

/// Simulates the connections between nodes. Requests and messages arrive in order after a delay, and those in
/// flight are lost when a connection closes. A connection closes after it has been partitioned for a while.
class SimPeers {
  public:
    SimPeers(SimScheduler& scheduler, Random& random, const SimNetwork& links, RaftNode nodes);
    ~SimPeers();

    /// The request handlers of a node. Once the node has started with them, the other nodes connect to it.
    using Handlers = std::map<PeerService, PeerHandler*>;
    void start(RaftNode node, Handlers handlers);
    /// Closes the node's connections as if its process had exited, and cancels the requests that it is
    /// serving.
    void stop(RaftNode node);
    /// Returns the number of requests from peers that the node is still serving.
    int at_work(RaftNode node) const { return at_work_[node]; }

    /// Returns the node's interface to the network. With `overlaps_calls`, its call_all() sends all requests before it
    /// waits, as the server does. Otherwise it makes one call after another, an order on which scripted races rely.
    std::unique_ptr<PeerNetwork> network_of(RaftNode node, bool overlaps_calls);

    struct Message {
        enum class Kind : std::uint8_t { kOneWay, kRequest, kReply };
        Kind kind;
        RaftNode caller, callee;
        PeerService service;
        std::string_view request;  ///< for a reply, the request that it answers
    };
    /// If set, sees each message at the callee. While it blocks, it delays a request or a reply, and later ones overtake
    /// that. For a one-way message it must not block, and returns whether to deliver the message.
    std::function<bool(const Message&)> intercept;

  private:
    class Side;
    struct Call;
    /// One direction between two nodes: the requests from `from` to `to`, and their responses.
    struct Connection {
        bool up = false;
        std::uint64_t epoch = 0;        // messages of earlier epochs are dropped
        std::int64_t silent_since = 0;  // start of the partition; 0 if there is none
        bool stalled = false;           // a message is missing, so later ones must wait
        std::int64_t last_arrival = 0;
        std::int64_t last_answer = 0;
        std::list<std::shared_ptr<Call>> calls;
    };
    using Pair = std::pair<RaftNode, RaftNode>;

    void watch();
    void disconnect(const Pair& pair);
    /// Calls `arrive` when the message reaches the peer, or never if the connection closes first.
    void carry(const Pair& pair, std::int64_t& last, std::function<void()> arrive);
    void try_to_arrive(const Pair& pair, std::uint64_t epoch, std::function<void()> arrive);
    void answer(const Pair& pair, PeerService service, const std::shared_ptr<Call>& call,
                const std::string& request);
    bool connected(const Pair& pair) const { return connections_.at(pair).up; }
    bool is_responsive(const Pair& pair) const;

    void send(const Pair& pair, PeerService service, std::string message);
    /// Returns nullptr if the nodes are not connected.
    std::shared_ptr<Call> begin_call(const Pair& pair, PeerService service, std::string request);
    Result<std::string> await_call(const Pair& pair, const std::shared_ptr<Call>& call,
                                   Deadline deadline, CancelToken* cancel);
    void give_up(const Pair& pair);
    void fail(Connection& connection, const char* why);

    SimScheduler& scheduler_;
    Random& random_;
    const SimNetwork& links_;
    std::map<RaftNode, Handlers> handlers_;
    std::map<Pair, Connection> connections_;
    std::vector<int> at_work_;
    std::unique_ptr<Service> watch_;
};

}  // namespace aerolith::sim
