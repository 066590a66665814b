#pragma once

#include "txn/group_service/group_service.h"

namespace aerolith::sim {

/// Drops a new leader's requests for row locks, so that a leadership change loses them as a partition does.
class LockLosingHandler final : public PeerHandler {
  public:
    explicit LockLosingHandler(GroupService& groups) : groups_(groups) {}

    void received(RaftNode from, std::string_view message) override {
        groups_.received(from, message);
    }
    Result<std::string> called(RaftNode from, std::string_view request,
                               CancelToken& cancel) override {
        if (request.starts_with(static_cast<char>(InheritLocks::kKind)) ||
            request.starts_with(static_cast<char>(ReportLocks::kKind)))
            return no_leader_error();
        return groups_.called(from, request, cancel);
    }
    void disconnected(RaftNode peer) override { groups_.disconnected(peer); }

  private:
    GroupService& groups_;
};

}  // namespace aerolith::sim
