#pragma once

#include <condition_variable>

#include "features/endorsement/request.h"
#include "session/feature.h"

namespace aerolith {

/// A node's requests for endorsements, and its answers to those of other nodes. Thread-safe.
class Endorsers final : public NodeHooks {
  public:
    explicit Endorsers(Instance::Parts& node) : node_(node) {}

    /// Returns the endorsements of f other members for `commit`. Asks further members in place of those that fail.
    /// Fails with 40001 if concurrent changes may have made their results differ, with 57P03 if too few have answered,
    /// and otherwise with their reason. REQUIRES: this node is in a cluster.
    Result<std::vector<Endorsement>> collect(const EndorsementRequest& request,
                                             const EndorsedCommit& commit, CancelToken& cancel);
    /// Implements the NodeService. Returns an encoded Endorsement.
    static Result<std::string> serve(RaftNode gateway, std::string_view message,
                                     Instance::Parts& node);
    void stop() override;

  private:
    /// Returns the other members, in the order in which to ask them.
    Result<std::vector<RaftNode>> candidates(RaftNode self);
    /// Counts a request as running, or returns nullptr if the node takes no more from `gateway`. REQUIRES: `open_mutex` is held.
    static Endorsers* accepting(Instance::Parts& node, RaftNode gateway);

    Instance::Parts& node_;
    std::mutex mutex_;
    std::condition_variable has_ended_;
    std::map<RaftNode, int> running_;  // by gateway; without zeros
    bool is_stopped_ = false;
    std::size_t turn_ = 0;
    std::map<RaftNode, Deadline> avoided_until_;  // the nodes that failed where another succeeded
};

inline constexpr NodeService kEndorsementService{"endorse", Endorsers::serve, SIZE_MAX};

}  // namespace aerolith
