#pragma once

#include <array>
#include <set>

#include "cluster/replica/raft_replica.h"
#include "sim/sim_peers.h"
#include "txn/protocol/messages.h"
#include "txn/protocol/reply.h"

namespace aerolith::sim {

/// How a member lies about transactions. Its Raft messages are honest; replica/liar.h falsifies those.
enum class LeaderLie : std::uint8_t {
    kNone,
    kFalseSuccess,    ///< reports a commit, and logs nothing
    kFalseFailure,    ///< logs a commit and reports a failure
    kLateCommit,      ///< reports a failure, and logs the commit later
    kReplay,          ///< logs a commit a second time
    kDropWrites,      ///< logs a commit without its writes, or as an unchecked entry without them
    kDropStaged,      ///< logs a large transaction without some of its staged parts
    kStaleSnapshot,   ///< returns old snapshots, and reports false indexes to the read quorum
    kFalseClose,      ///< reports a timestamp as closed without closing it
    kGrantRows,       ///< grants row locks that others hold, or refuses a request that must wait
    kGrantTables,     ///< grants table locks that others hold, or refuses a request that must wait
    kSkipWait,        ///< reports that the holders of a table lock have ended while they run
    kStaleGrant,      ///< hides the commit of a lock's last holder
    kSkipValidation,  ///< commits serializable transactions whose reads have changed
    kLowTimestamp,    ///< gives a commit a timestamp below an earlier one
    kRepeatSequence,  ///< hands out a sequence value again
    kDropPrepared,    ///< frees the locks of a prepared transaction
    kAnyReply,        ///< falsifies the verdict, the position or the bytes of any reply
    kFrameLeader,     ///< as a follower, tries to get honest leaders deposed and convicted
    kAlterWrites,     ///< logs a commit whose writes have become deletions
    kStripConditions,  ///< grants row locks that others hold, and logs commits without their conditions
    kSplitCommit,      ///< logs a commit without its first write
    kForgeCommit,      ///< deletes the rows of a commit, in the name of its gateway
    kForgeAbandonment,  ///< abandons a commit in the name of its gateway
    kFalseSignature,    ///< as a gateway, sends commits and abandonments with invalid signatures
    kMalformedEntry,    ///< logs entries that do not decode, or that later readers could not parse
    kForgedEntry,       ///< deletes committed rows with a plain transaction or a DropIndex
    kHighTimestamp,     ///< commits at the highest timestamp, or closes it
    kCensorGateway,     ///< registers one gateway, and answers none of its other requests
    kCensorCommits,     ///< answers no request to commit or to abandon a commit
    kOnlyErrors,        ///< rejects every commit
    kUnapprovedChange,  ///< changes a member, a key or the mode without approvals
    kReplayedApproval,  ///< logs an approval again after its withdrawal
    kHostileConfiguration,  ///< takes the vote of an honest member
    kFalseLocks,            ///< as a gateway, names locks that it does not hold, and false versions
};
inline constexpr auto kLeaderLies = std::to_array<std::string_view>({
    "none",
    "false success",
    "false failure",
    "late commit",
    "replay",
    "drop writes",
    "drop staged",
    "stale snapshot",
    "false close",
    "grant rows",
    "grant tables",
    "skip wait",
    "stale grant",
    "skip validation",
    "low timestamp",
    "repeat sequence",
    "drop prepared",
    "any reply",
    "frame leader",
    "alter writes",
    "strip conditions",
    "split commit",
    "forge commit",
    "forge abandonment",
    "false signature",
    "malformed entry",
    "forged entry",
    "high timestamp",
    "censor gateway",
    "censor commits",
    "only errors",
    "unapproved change",
    "replayed approval",
    "hostile voters",
    "false locks",
});

/// Sits between an otherwise honest node and both its peers and its log, and tells one kind of lie.
class LyingLeader {
  public:
    LyingLeader(LeaderLie lie, SimScheduler& scheduler, Random& random);
    ~LyingLeader();

    /// Attaches to the node until its next restart. Returns the log to which its transactions propose.
    Replica& attach(RaftReplica& replica, PeerNetwork& network);
    /// Returns the handlers that answer in the place of the honest ones.
    SimPeers::Handlers intercept(const SimPeers::Handlers& honest);
    void detach() { replica_ = nullptr; }
    /// Makes one attempt at LeaderLie::kFrameLeader.
    void frame_leader();
    /// Returns the conditions for a commit of this node. Two commits of LeaderLie::kFalseLocks conflict.
    CommitConditions conditions();
    /// Returns signatures for the node that tell LeaderLie::kFalseSignature.
    std::shared_ptr<const Signatures> signatures(RaftNode self);

    bool is_active = false;
    bool omits_epoch =
        false;  ///< reports a CheckedEpoch as applied without logging it; for scripts
    LeaderLie lie() const { return lie_; }
    std::uint64_t told() const { return announced_; }
    /// Returns the kinds of requests whose replies kAnyReply has falsified.
    const std::set<LeaderRequest>& falsified() const { return falsified_; }

  private:
    class Handler;
    class Log;
    class Signer;

    /// Returns true with a probability of 1 in `one_in` if `lie` is this node's lie.
    bool tells(LeaderLie lie, std::uint64_t one_in = 3);
    std::string answer(PeerHandler& honest, RaftNode from, std::string request,
                       CancelToken& cancel);
    bool censors(RaftNode from, LeaderRequest kind);
    std::optional<std::string> invent_reply(LeaderRequest kind, std::string_view request);
    void alter_request(LeaderRequest kind, std::string& request);
    void alter_reply(LeaderRequest kind, std::string& bytes);
    std::string garble(std::string bytes);
    void receive(PeerService service, PeerHandler& honest, RaftNode from, std::string message);
    void propose(std::string entry, ProposeOptions options, Replica::OnApplied done);
    /// Returns the entry to log instead of `commit`, with the same signature; `nullopt` to log the commit as it is.
    std::optional<std::string> alter_commit(CheckedCommit commit);
    /// Returns the entry of `commit`, signed with this node's key. `commit.inner` has no parts.
    std::string forge(CheckedCommit commit) const;
    /// Returns the entry with a timestamp above all that this leader has logged.
    std::string in_order(std::string entry);
    std::string malformed_entry(const std::string& commit);
    /// Logs an entry that deletes the row that the commit is about to write first, or its index.
    void forge_deletion(const CheckedCommit& commit, RaftTerm term);
    void propose_later(std::string entry, ProposeOptions options);

    const LeaderLie lie_;
    SimScheduler& scheduler_;
    Random& random_;
    RaftReplica* replica_ = nullptr;
    PeerNetwork* network_ = nullptr;
    std::unique_ptr<Log> log_;
    std::vector<std::unique_ptr<Handler>> handlers_;
    std::uint64_t announced_ = 0;
    std::set<LeaderRequest> falsified_;
    Timestamp last_commit_, old_snapshot_;
    std::string last_values_;
};

}  // namespace aerolith::sim
