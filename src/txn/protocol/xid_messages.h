#pragma once

#include "txn/protocol/messages.h"

namespace aerolith {

/// Allocates an ID for the session's transaction. A later SessionHead ends it; see SessionXids.
struct AllocateXidRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kAllocateXid;
    RequestHead head;
    SessionHead session;
    std::uint64_t number = 0;  ///< request number, counted together with lock acquisitions
    void fields(auto& archive) { archive(head, session, number); }
};
struct AllocateXidAnswer {
    Xid id = 0;
    void fields(auto& archive) { archive(id); }
};

/// Calls XidRegistry::snapshot_for(). The reply is an XidSource::IdSnapshot.
struct XidSnapshotRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kXidSnapshot;
    RequestHead head;
    Xid own = 0;
    Timestamp at;
    std::int64_t wall_micros = 0;
    void fields(auto& archive) { archive(head, own, at, wall_micros); }
};

/// Requests the current state of a transaction ID.
struct XidStateRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kXidState;
    RequestHead head;
    Xid id = 0;
    void fields(auto& archive) { archive(head, id); }
};
struct XidStateAnswer {
    XidSource::State state = XidSource::State::kUnknown;
    Timestamp at{};  ///< the snapshot that has this state
    void fields(auto& archive) { archive(state, at); }
};

}  // namespace aerolith
