#pragma once

#include "cluster/rpc/peer_network.h"
#include "runtime/timeout_scale.h"
#include "txn/node/cluster_node.h"

namespace aerolith {

/// Base class for requests between nodes about their sessions. Subclasses define the request and response formats.
class SessionRequests : public PeerHandler {
  public:
    void received(RaftNode, std::string_view) final {}
    Result<std::string> called(RaftNode from, std::string_view request, CancelToken&) final {
        return answer(from, request);
    }
    void disconnected(RaftNode) final {}

  protected:
    /// Handles a request from another node. Must return quickly and must tolerate malformed input.
    virtual Result<std::string> answer(RaftNode from, std::string_view request) = 0;

    /// Sends a request to node `whom` and returns its response. Times out after about two seconds.
    static Result<std::string> ask(ClusterNode& from, RaftNode whom, std::string request,
                                   CancelToken& cancel) {
        constexpr std::chrono::seconds kAnswer{2};
        return from.network().call(whom, PeerService::kSessions, std::move(request),
                                   Deadline::after(kAnswer * failure_timeout_scale), &cancel);
    }
};

}  // namespace aerolith
