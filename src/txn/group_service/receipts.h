#pragma once

#include "cluster/signing/receipt.h"
#include "txn/gateway/commit_groups.h"

namespace aerolith {

/// Asks a commit group's leader for the receipt of a commit that it has applied, or of a row if `key` is not empty.
struct RequestReceipt {
    static constexpr GroupMessage kKind = GroupMessage::kReceipt;
    using Answer = std::string;  ///< see receipt_to_json()
    Timestamp commit;
    std::string table, key;
    std::string
        name{};  ///< CommitId::name(), if other commits of the group can have the same timestamp
    void fields(auto& archive) { archive(commit, table, key, name); }
};

/// Answers an encoded RequestReceipt from this node's log of `group`. Blocks, and fails like ClusterNode::row_receipt().
Result<std::string> serve_receipt(CommitGroups& groups, GroupId group, std::string_view request,
                                  CancelToken& cancel);

/// Returns the receipt of the entry with which one participant has applied the session's last commit. Blocks.
/// REQUIRES: that commit's log index is kLoggedInCommitGroups.
Result<Receipt> receipt_of_last_group_commit(CommitGroups& groups, LockOwner& session,
                                             CancelToken& cancel);

/// Implements ClusterNode::receipt() for the log of `replica`.
Result<Receipt> receipt_of_entry(RaftReplica& replica, RaftIndex index, CancelToken& cancel);
/// Implements ClusterNode::row_receipt(). `system` is this node's replica of the system group.
Result<Receipt> receipt_of_row(CommitGroups& groups, RaftReplica& system, std::string_view key,
                               std::string table, CancelToken& cancel);

}  // namespace aerolith
