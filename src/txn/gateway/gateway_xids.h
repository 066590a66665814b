#pragma once

#include "txn/commit/xid_source.h"
#include "txn/gateway/gateway_locks.h"

namespace aerolith {

/// Implements transaction IDs for this node's sessions by sending requests to the leader.
class GatewayXids final : public XidSource {
  public:
    GatewayXids(LeaderClient& client, GatewayLocks& locks) : client_(client), locks_(locks) {}

    Result<Xid> allocate(const LockOwner& owner) override;
    void adopt(const LockOwner& owner, Xid prepared, bool commits) override;
    void release(const LockOwner& owner, bool committed) override;
    Result<IdSnapshot> snapshot(const LockOwner& owner, Timestamp at,
                                std::int64_t wall_micros) override;
    Result<State> state(Xid id) override;

  private:
    LeaderClient& client_;
    GatewayLocks& locks_;
};

}  // namespace aerolith
