#pragma once

#include "cluster/signing/election_verifier.h"

namespace aerolith {

/// Verifies the entries and snapshots that a follower receives, and tracks how far its log matches the leader's. Not
/// thread-safe.
class AppendVerifier {
  public:
    AppendVerifier(SigningMember& member, SignedLog& log, const AttestationStore& attestations,
                   CertificateTracker& certificates, ElectionVerifier& elections)
        : member_(member),
          log_(log),
          attestations_(attestations),
          certificates_(certificates),
          elections_(elections) {}

    /// Drops the chain heads that came with the previous frame.
    void begin_frame() { previous_.clear(); }
    /// Records the frame's chain heads, and moves its snapshot proof out of `backing`.
    void take_log_proofs(RaftNode from, Backing& backing);
    /// Returns whether the Raft core may receive the entries. Caps their commit index at the certified index.
    bool admit_entries(RaftMessage& message, AppendEntries& append);
    /// Records the voters that the group directory names. A quorum of them can also confirm a snapshot.
    void set_planned_voters(RaftConfiguration voters) { planned_ = std::move(voters); }
    /// Returns whether the Raft core may receive the snapshot.
    bool admit_snapshot(const RaftMessage& message, const InstallSnapshot& install);
    /// Returns synthetic messages that the core must receive before the one just admitted. They make it discard entries
    /// that have the leader's index and term but different content.
    std::vector<RaftMessage> take_truncation_messages();
    /// Returns true, once, for the append that results from take_truncation_messages().
    bool end_replacement() { return std::exchange(is_replacing_, false); }
    /// Returns rejections to send directly to a leader whose log differs from the local one.
    std::vector<RaftMessage> replies() { return std::exchange(replies_, {}); }
    /// Caps an acknowledgement at the index up to which the local log is known to match the leader's.
    void bound(RaftMessage& message) const;
    RaftNode leader() const { return leader_; }

  private:
    /// Returns whether the segment that ends with `entries` can serve as Evidence: it names the true configuration, and
    /// no entry has the term of a later leader. Always true in crash mode.
    bool is_accountable(const Attestation& segment, std::span<const RaftEntry> entries) const;
    /// Returns false if the links would replace a certified entry, or an entry of the same term with different content.
    bool keeps_certified(RaftIndex first, const std::vector<ChainLink>& links) const;
    /// Returns whether the leader's entries may replace conflicting local entries.
    bool may_replace(const RaftMessage& message, RaftIndex prev, std::span<const RaftEntry> entries,
                     const std::vector<ChainLink>& links);
    bool follows(const RaftMessage& message, const AppendEntries& append);
    void replace_from(const RaftMessage& message, RaftIndex first);
    bool is_confirmed(const RaftMessage& message, const InstallSnapshot& install) const;

    SigningMember& member_;
    SignedLog& log_;
    const AttestationStore& attestations_;
    CertificateTracker& certificates_;
    ElectionVerifier& elections_;
    RaftNode leader_ = 0;
    RaftConfiguration planned_;
    /// By sender: the proof that a quorum has confirmed an expected snapshot, and the encoded Raft configuration for
    /// verifying that proof.
    std::map<RaftNode, std::pair<Certificate, std::string>> snapshots_;
    std::map<RaftIndex, Digest> previous_;  // Backing::previous of the current frame
    RaftIndex matched_ = 0;                 // the log matches the leader's up to here
    RaftTerm matched_in_ = 0;               // the term of the leader that matched_ refers to
    std::vector<RaftMessage> forerunners_;
    std::vector<RaftMessage> replies_;
    bool is_replacing_ = false;
};

}  // namespace aerolith
