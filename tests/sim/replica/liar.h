#pragma once

#include "cluster/replica/raft_replica.h"
#include "runtime/random.h"
#include "sim/replica/sim_signatures.h"

namespace aerolith::sim {

enum class Lie : std::uint8_t {
    kEquivocate,       ///< a leader sends one member another log than the rest
    kFalseCommit,      ///< a leader says that all it has is committed
    kWrongAck,         ///< a follower acknowledges another log than it was sent
    kUnsignedEntries,  ///< a leader changes entries and leaves their segment as it was
    kForgedAcks,       ///< a leader makes up acknowledgements of others
    kDoubleVote,       ///< a voter grants every vote
    kLongLog,          ///< a candidate says its log is longer than it is
    kWithhold,         ///< a leader sends no certificates
    kReplay,           ///< old frames again
    kForgedSnapshot,   ///< a leader sends a snapshot with another head

    // In byzantine mode only.
    kRewrite,          ///< a leader sends other entries for places that it has filled in its term
    kHideCertificate,  ///< a candidate says that nobody is further, a voter that it has nothing
    kForgedBacking,    ///< certificates and new terms that are made up
    kEarlyConfirm,     ///< confirms what no quorum has acknowledged
    kFlood,            ///< ever higher terms
    kAmnesia,          ///< forgets everything in a crash, with that what it has acknowledged
};
inline constexpr int kLies = 16;
inline constexpr int kLiesInCrashMode = 10;
std::string_view name_of(Lie lie);

/// Changes what an otherwise honest member says, and signs it anew with that member's key.
class Liar {
  public:
    Liar(RaftNode self, Lie lie, ReplicationMode mode, Random& random)
        : lie_(lie),
          random_(random),
          context_(signing_context("sim", 1, name_of(mode))),
          signatures_(self) {}

    /// What it sends instead. `honest`: the member as it would be.
    std::string twist(RaftNode to, std::string frame, const RaftReplica& honest);
    Lie lie() const { return lie_; }
    /// How often it has lied.
    std::uint64_t told() const { return told_; }

  private:
    void twist_message(RaftFrame& frame, RaftMessage& message, const RaftReplica& honest);
    void equivocate(RaftFrame& frame, RaftMessage& message, AppendEntries& append,
                    const RaftReplica& honest);
    void twist_backing(RaftFrame& frame);
    /// A quorum that is itself, and others' names under what they have not said.
    void forge_proof(RaftFrame& frame, Backing& backing);
    /// What it sent before, with another last entry.
    void rewrite(RaftFrame& frame, const RaftReplica& honest);
    void sign_again(RaftFrame& frame, Attestation said);

    Lie lie_;
    Random& random_;
    Digest context_;
    SimSignatures signatures_;
    std::uint64_t told_ = 0;
    RaftNode victim_ = 0;
    RaftTerm lied_in_ = 0;
    HashChain forged_;  // what the victim has been sent
    std::vector<std::string> sent_;
    std::optional<RaftMessage> filled_;  // entries that it has sent
};

}  // namespace aerolith::sim
