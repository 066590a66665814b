#pragma once

#include <optional>

#include "txn/protocol/group_layout.h"

namespace aerolith {

class CancelToken;
class LockOwner;
struct CommitGroupsHost;

/// Keeps the rows of reference groups, which store the tables with `replicas = 'all'`, unchanged while any node has a
/// CatalogLease. Such a node reads them without asking the leader; see docs/internals/reference-tables.md. Thread-safe.
class ReferenceGroups {
  public:
    explicit ReferenceGroups(const CommitGroupsHost& host) : host_(host) {}

    /// Returns a timestamp after which the group has committed no write and handed over no key. Returns nullopt if it is
    /// no reference group, or if this node has no lease.
    std::optional<Timestamp> unchanged_since(GroupId group);
    /// If `group` may be a reference group, ends all leases, and keeps them from being granted until the transaction of
    /// `owner` ends. Must precede the request for a vote on writes, and the delivery of released keys. Fails like
    /// LockManager::acquire().
    Status before_change(GroupId group, LockOwner& owner, CancelToken& cancel);

  private:
    /// Returns nullopt if this node has not applied the creation of the group.
    std::optional<bool> is_reference(GroupId group);

    const CommitGroupsHost& host_;
};

}  // namespace aerolith
