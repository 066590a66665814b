#pragma once

#include "common/error.h"
#include "txn/commit/commit_errors.h"

namespace aerolith {

/// Returns the error (40001) for a transaction that has lost its locks, so that others may have changed the data that
/// they protected.
inline Error locks_lost_error() {
    return Error(SqlState::kSerializationFailure,
                 "could not serialize access due to the loss of the transaction's locks")
        .detail(
            "Either this node was unreachable and the leader released them, or a new leader did "
            "not learn of them in time.")
        .hint("The transaction might succeed if retried.");
}

inline Error no_leader_error() {
    return Error(SqlState::kCannotConnectNow, "the cluster has no leader")
        .hint(
            "A majority of its nodes must be running and connected. The transaction might "
            "succeed if retried.");
}

/// Returns whether an error from a replica, a lock table or the network only means that the leader has changed, is
/// changing, or is unreachable.
inline bool is_leadership_error(const Error& error) {
    return error.state() == SqlState::kConnectionFailure ||
           error.state() == SqlState::kCannotConnectNow ||
           error.state() == SqlState::kAdminShutdown;
}

}  // namespace aerolith
