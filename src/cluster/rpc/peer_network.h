#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "cluster/rpc/node_address.h"
#include "common/result.h"
#include "runtime/wait.h"

namespace aerolith {

/// Selects the handler of a message or request. Sent between nodes: never change or reuse a value.
enum class PeerService : std::uint8_t {
    kRaft = 1,        ///< Raft messages of all groups
    kLeader = 2,      ///< requests to the leader: snapshots, locks, commits, sequences
    kMembers = 3,     ///< membership changes and snapshot transfer
    kSessions = 4,    ///< listing and cancelling sessions on other nodes
    kFragments = 5,   ///< query plan fragments that run on other nodes
    kDigests = 7,     ///< row digests sent to the leader
    kRows = 8,        ///< each node's applied index and oldest snapshot
    kReadQuorum = 9,  ///< byzantine mode: the certified index of a node's log
    kGroups = 10,     ///< locks, reads and commits in commit groups
    kEnrolment = 15,  ///< join tokens, and the addresses and keys of the members
};

/// The reason why a node rejects a peer. Sent between nodes: never change or reuse a value.
enum class PeerRefusal : std::uint8_t { kRemoved = 1, kQuarantined = 2, kConvicted = 3 };

using PeerRefusals = std::map<RaftNode, PeerRefusal>;

/// Returns the reason as a phrase to follow a node's name, such as "has been removed from the cluster".
std::string_view reason_of(PeerRefusal refusal);

/// Interface for sending one-way messages and RPCs to the other nodes. Thread-safe.
class PeerNetwork {
  public:
    virtual ~PeerNetwork() = default;

    /// Sends a one-way message, delivered at most once and in order. Never blocks: the message is dropped if the peer
    /// is disconnected or too slow.
    virtual void send(RaftNode to, PeerService service, std::string message) = 0;
    /// Sends a request and blocks the calling fiber or thread until the response or the deadline. A cancellation is
    /// forwarded to the peer, and the call still waits for the response, which reports what was done. Fails with 08006
    /// if the peer is not connected, disconnects or times out; it may still have executed the request.
    virtual Result<std::string> call(RaftNode to, PeerService service, std::string request,
                                     Deadline deadline, CancelToken* cancel = nullptr) = 0;
    /// Fails all pending calls to this service of the peer with 08006. Used when a peer may hang and its responses are
    /// no longer needed.
    virtual void give_up(RaftNode peer, PeerService service) = 0;
    virtual bool connected(RaftNode peer) const = 0;
    /// Returns false if the peer is not connected, or has left a ping unanswered for a fraction of a second. A connection
    /// stays open for seconds after its node hangs or is cut off. Returns true for this node.
    virtual bool is_responsive(RaftNode peer) const = 0;
    /// Pings the peer soon. If it responds, PeerHandler::heard() is called.
    virtual void probe(RaftNode /*peer*/) {}
    /// Returns the listen addresses announced by the nodes that have connected to this one.
    virtual AddressBook introduced() const { return {}; }
    /// Returns the newest cluster version that the peer's binary supports, or 0 if it is not connected.
    virtual std::uint32_t version_of(RaftNode /*peer*/) const { return 0; }
    /// Rejects future connections with peers whose binaries do not support this cluster version.
    virtual void require_version(std::uint32_t /*version*/) {}
    /// Replaces the set of rejected peers, and closes their incoming connections.
    virtual void refuse(const PeerRefusals& /*nodes*/) {}

    struct Request {
        RaftNode to;
        std::string body;
    };
    /// Like call() for each request, but may send all before it waits. Returns the responses in the same order.
    virtual std::vector<Result<std::string>> call_all(PeerService service,
                                                      std::vector<Request> requests,
                                                      Deadline deadline, CancelToken* cancel) {
        std::vector<Result<std::string>> responses;
        responses.reserve(requests.size());
        for (Request& request : requests)
            responses.push_back(
                call(request.to, service, std::move(request.body), deadline, cancel));
        return responses;
    }
};

/// Handles the incoming messages and requests of one PeerService.
class PeerHandler {
  public:
    virtual ~PeerHandler() = default;

    /// Handles a one-way message. Runs on a network thread in arrival order, and must return quickly.
    virtual void received(RaftNode from, std::string_view message) = 0;
    /// Handles a request on its own fiber, and may block. `cancel` fires if the caller cancels or disconnects.
    virtual Result<std::string> called(RaftNode from, std::string_view request,
                                       CancelToken& cancel) = 0;
    /// Called periodically on a network thread while bytes arrive from the peer, so that a peer sending a long message
    /// is known to be alive.
    virtual void heard(RaftNode /*from*/) {}
    /// Called on a network thread when this node has connected to the peer. Earlier messages to it may have been lost.
    virtual void link_opened(RaftNode /*peer*/) {}
    /// Called when the peer's connection has closed. Nothing more arrives over it.
    virtual void disconnected(RaftNode peer) = 0;
};

}  // namespace aerolith
