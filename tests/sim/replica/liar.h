#pragma once

#include "cluster/replica/raft_replica.h"
#include "runtime/random.h"
#include "sim/replica/sim_signatures.h"

namespace aerolith::sim {

enum class Lie : std::uint8_t {
    kEquivocate,       ///< a leader sends one member a different log than the others
    kFalseCommit,      ///< a leader reports its whole log as committed
    kWrongAck,         ///< a follower acknowledges a different log than it received
    kUnsignedEntries,  ///< a leader changes entries without updating their signed segment
    kForgedAcks,       ///< a leader forges acknowledgements of other members
    kDoubleVote,       ///< a voter grants every vote
    kLongLog,          ///< a candidate overstates the length of its log
    kWithhold,         ///< a leader sends no certificates
    kReplay,           ///< a member resends old frames
    kForgedSnapshot,   ///< a leader sends a snapshot with a false head

    // In byzantine mode only.
    kRewrite,          ///< a leader sends different entries for indexes it has filled in its term
    kHideCertificate,  ///< a candidate or a voter conceals the highest certificate
    kForgedBacking,    ///< a member forges certificates and proofs of new terms
    kEarlyConfirm,     ///< a member confirms entries that no quorum has acknowledged
    kFlood,            ///< a member sends ever higher terms
    kAmnesia,          ///< a member loses all state in a crash, including acknowledged entries
    kInflate,   ///< a member sends each kind of message with a higher term, and poses as the leader
    kComplain,  ///< a member complains about every leader, to one member or to all
    kPreempt,   ///< a member stands for election in every term, and never leads
    kStall,     ///< a leader sends heartbeats and entries, but no commit index
    kStarve,    ///< a leader sends one member only heartbeats
};
inline constexpr int kLies = 21;
inline constexpr int kLiesInCrashMode = 10;
std::string_view name_of(Lie lie);

/// Makes an otherwise honest member Byzantine: alters its messages and signs them again with its key.
class Liar {
  public:
    Liar(RaftNode self, Lie lie, ReplicationMode mode, Random& random)
        : lie_(lie),
          random_(random),
          context_(signing_context("sim", 1, name_of(mode))),
          signatures_(self) {}

    /// Returns the frame to send instead of `frame`. `honest` is the member's unmodified replica.
    std::string twist(RaftNode to, std::string frame, const RaftReplica& honest);
    /// Returns the frame with which the member attacks the elections now, without being asked; empty if its lie is of
    /// another kind.
    std::string attack(RaftNode to, const RaftReplica& honest);
    Lie lie() const { return lie_; }
    /// Returns the number of lies so far.
    std::uint64_t told() const { return announced_; }

  private:
    void twist_message(RaftFrame& frame, RaftMessage& message, const RaftReplica& honest);
    void equivocate(RaftFrame& frame, RaftMessage& message, AppendEntries& append,
                    const RaftReplica& honest);
    RaftMessage::Body inflated_body(RaftNode self);
    /// Adds a valid vote request with the envelope of `message`, and with the highest possible certificate.
    void stand_for_election(RaftFrame& frame, RaftMessage message);
    void twist_backing(RaftFrame& frame);
    /// Forges a quorum from the member's own attestations and attestations that the other members never made.
    void forge_proof(RaftFrame& frame, Backing& backing);
    /// Resends earlier entries with a different last entry.
    void rewrite(RaftFrame& frame, const RaftReplica& honest);
    void sign_again(RaftFrame& frame, Attestation said);

    Lie lie_;
    Random& random_;
    Digest context_;
    SimSignatures signatures_;
    std::uint64_t announced_ = 0;
    RaftNode victim_ = 0;
    RaftTerm lied_in_ = 0;
    HashChain forged_;  // the log that was sent to the victim
    std::vector<std::string> sent_;
    std::optional<RaftMessage> filled_;  // entries that were already sent
};

}  // namespace aerolith::sim
