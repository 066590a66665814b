#pragma once

#include "txn/group_service/group_service.h"

namespace aerolith::sim {

/// How a node lies as the leader or a member of commit groups.
enum class GroupLie : std::uint8_t {
    kNone,
    kFalseVote,     ///< accepts a share without logging it or its writes, and confirms every share
    kFalseResolve,  ///< logs the abort of a committed transaction, or the commit of an undecided one
    kLowTimestamp,  ///< applies a commit below its timestamp
    kFalseRows,     ///< reports that no row exists
    kFalseHandover,  ///< hands over keys without their rows, and reports adoptions that it has not logged
    kGrantRows,  ///< grants row locks that others hold
    /// Commits the share of another gateway, in that node's name or its own, or an index that is ahead of the log
    kForgedDecision,
    kForgedCut,    ///< commits the share of another gateway with a cut that it has signed alone
    kForgedOrder,  ///< has the members sign a cut that the gateway of its share has not ordered
    kFalseCut,  ///< reports cuts that it has not made, and sends false signatures for those of others
    kMalformedEntry,  ///< logs entries that cannot be applied or recovered, or that name the future
    kCensor,          ///< fails every request to lock or to prepare
    kFalseAdoption,   ///< logs an adoption without its rows
    kStolenKeys,      ///< logs the adoption of keys that another group has not released
    kEarlyErasure,    ///< releases its keys, and erases their rows before the adoption
    kRemoveVoters,    ///< removes honest voters from its group
    kShrinkGroups,    ///< as the system group's leader, makes itself the only member of a group
    kGarbage,  ///< mutates its replies, also to requests for snapshots, and runs a MessageFuzzer
};

/// Answers the requests of PeerService::kGroups in the place of an otherwise honest node.
class LyingMember final : public PeerHandler {
  public:
    /// `tells` returns whether to lie now.
    LyingMember(GroupService& honest, GroupLie lie, std::function<bool()> tells)
        : honest_(honest), lie_(lie), tells_(std::move(tells)) {}

    void received(RaftNode from, std::string_view message) override {
        honest_.received(from, message);
    }
    Result<std::string> called(RaftNode from, std::string_view request,
                               CancelToken& cancel) override;
    void disconnected(RaftNode peer) override { honest_.disconnected(peer); }

  private:
    std::optional<std::string> invent_reply(GroupMessage kind, GroupId group);
    std::optional<std::string> alter_request(GroupMessage kind, GroupId group,
                                             std::string_view body);
    void forge_outcome(GroupId group, const CommitId& id);
    Status forge_decision(GroupId group, const CommitId& id, CancelToken& cancel);
    Status forge_cut(GroupId group, const CommitId& id, CancelToken& cancel);
    std::string malformed_entry(GroupId group);
    /// Tells the lies for which the node only has to lead a group.
    void abuse_leadership(GroupId group);
    /// Logs the adoption of the request's keys, without rows. Adds this node's signature.
    void log_empty_adoption(GroupId group, const AdoptKeys& request);
    void log_early_erasure(GroupId group, GroupId recipient);
    Status forge_handover(GroupId group, CancelToken& cancel);

    GroupService& honest_;
    const GroupLie lie_;
    const std::function<bool()> tells_;
};

}  // namespace aerolith::sim
