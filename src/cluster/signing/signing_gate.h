#pragma once

#include "cluster/raft/raft_core.h"
#include "cluster/signing/certificate.h"
#include "cluster/signing/evidence.h"
#include "cluster/signing/quorum.h"
#include "cluster/signing/receipt.h"
#include "cluster/signing/signing_guards.h"

namespace aerolith {

struct SigningOptions {
    Replication replication{ReplicationMode::kUnsigned};
    /// The cluster name, which is included in every signature.
    std::string cluster;
    /// REQUIRES: not null, unless the mode is kUnsigned.
    std::shared_ptr<const Signatures> signatures;
    SigningGuards guards;
};

/// The position and chain head that precede the first entry of a log.
struct ChainAnchor {
    RaftIndex index = 0;
    RaftTerm term = 0;
    Digest head{};
};

/// The index up to which a replica has a quorum certificate for its log, and the nodes that signed that certificate.
struct CertificateStatus {
    RaftIndex index = 0;
    RaftTerm term = 0;
    Digest head{};
    std::vector<RaftNode> signers;
    /// The number of messages and attestations rejected for a missing or invalid proof.
    std::uint64_t refused = 0;
};

/// Adds signatures to Raft. It sits between a replica's RaftCore and the network: outgoing messages get signed
/// attestations (attestation.h), and incoming messages reach the core only if their attestations are valid. See
/// docs/internals/signing.md.
///
/// A leader signs a *segment* for the entries it sends, a follower an *acknowledgement* of its durable entries, and a
/// voter its vote. A quorum of acknowledgements of the same log is a *certificate*, and no entry is applied without
/// one. Contradictory attestations by one signer are *evidence* against it.
///
/// Byzantine mode adds a second phase: members sign a *confirmation* of each certificate that they have stored, and an
/// entry is applied only once a quorum has confirmed it. Elections compare certificates instead of logs.
///
/// Like RaftCore, it does no I/O. Not thread-safe.
class SigningGate {
  public:
    SigningGate(SigningOptions options, std::uint64_t group, RaftNode self);

    // --- Tracking the local log
    /// Restarts the hash chain with `entries`, which follow `anchor`. `members` is the Raft configuration from log
    /// index `members_index`. The log up to `applied` is treated as having a quorum certificate.
    void begin(const ChainAnchor& anchor, const RaftConfiguration& members, RaftIndex members_index,
               std::span<const RaftEntry> entries, const ChainAnchor& applied);
    void set_term(RaftTerm term, bool leads);
    void appended(const RaftAppend& append);
    void durable(RaftIndex index, RaftTerm term);
    void forget_below(RaftIndex first) { chain_.forget_below(first); }
    /// Loads the output of certificates_to_store() in byzantine mode. Call after begin().
    Status restore(std::string_view certificates);
    /// Returns the encoded certificates to persist with the term and vote; empty if there are none.
    std::string certificates_to_store();
    /// Returns the index up to which this replica can prove to a new group member that a quorum has confirmed the log
    /// (the second phase of byzantine mode).
    RaftIndex provable() const { return confirmation_.index; }
    /// Returns whether the highest certificate still has to be passed to certificates_to_store().
    bool wants_stored() const { return wants_stored_; }
    /// Reports that the certificates have become durable.
    void stored() { is_storing_ = false; }
    ChainAnchor anchor() const;
    ChainAnchor genesis(RaftIndex index) const;
    /// Returns the chain head at `index`, or nullptr if it is outside of the in-memory log.
    const Digest* head_at(RaftIndex index) const { return chain_.head_at(index); }
    const ChainLink* link_at(RaftIndex index) const { return chain_.at(index); }
    RaftIndex last_index() const { return chain_.last_index(); }

    // --- Incoming messages
    /// Verifies and records the attestations of a frame. Call before admit().
    void take(const std::vector<SignedAttestation>& statements);
    /// Records that `member` claims to know a certificate up to `index`.
    void certified_at(RaftNode member, RaftIndex index) { told_[member] = index; }
    /// Processes the quorum certificates and other proofs of a frame, an encoded Backing. `bytes` may be empty.
    void take_backing(RaftNode from, std::string_view bytes);
    /// Returns whether the Raft core may receive the message; false if its proof is invalid or it is held back. Caps
    /// the message's commit index at the highest index with a quorum certificate.
    /// REQUIRES: all appends of the core have been passed to appended().
    bool admit(RaftMessage& message);
    /// Returns the held-back messages that may now be passed to the core.
    std::vector<RaftMessage> released() { return std::exchange(released_, {}); }
    /// Returns synthetic messages that the core must receive before the one just admitted. They make it discard entries
    /// that have the leader's index and term but different content.
    std::vector<RaftMessage> take_truncation_messages();
    /// Returns rejections to send directly to a leader whose log differs from the local one.
    std::vector<RaftMessage> replies() { return std::exchange(replies_, {}); }

    // --- Outgoing messages
    /// Caps an acknowledgement at the index up to which the local log is known to match the leader's.
    void bound(RaftMessage& message) const;
    /// Queues the attestations that the message needs for sign().
    void prepare(const RaftMessage& message);
    /// Queues the attestations that are due regardless of any message.
    void prepare_own();
    /// Signs all queued attestations with a single signature.
    void sign();
    /// Returns whether there is something to sign, store or release.
    bool is_busy() const { return wants_stored_ || !released_.empty() || wants_own(); }
    /// Appends to `statements` the signed attestations to send with the message.
    void accompany(const RaftMessage& message, std::vector<SignedAttestation>& statements) const;

    /// Returns the proofs (an encoded Backing) to send to node `to` with these messages. The result is empty if none
    /// are needed, and always outside of byzantine mode.
    std::string backing(RaftNode to, std::span<const RaftMessage> messages);
    /// Returns whether `member` needs a quorum certificate, or a confirmation of one, that no message has carried yet.
    bool has_news_for(RaftNode member) const;
    /// Appends this replica's signed confirmation that it has stored a quorum certificate (kCertAck), to send to its
    /// leader.
    void add_confirmation(std::vector<SignedAttestation>& statements);
    /// Returns false for an InstallSnapshot message while this replica cannot prove that a quorum has confirmed the log
    /// up to the snapshot.
    bool may_send(const RaftMessage& message) const;

    /// Returns the highest index that may be applied; UINT64_MAX in an unsigned group.
    RaftIndex certified() const;
    /// Returns the last log index covered by the highest quorum certificate, even if no quorum has confirmed that
    /// certificate yet.
    RaftIndex highest_certified() const { return std::max(certified_, confirmed_); }
    /// Returns a proof that the leader of `term` signed the log entries from `first` to `last`. Both attestations in
    /// the result are a kSegment attestation that ends at or after `last`, and the links run from `first` to its end.
    /// Returns `nullopt` if this replica has no such attestation.
    std::optional<Evidence> signed_range(RaftTerm term, RaftIndex first, RaftIndex last) const;
    /// Returns recent attestations to gossip, so that other replicas can detect equivocation.
    std::vector<SignedAttestation> recent_attestations() const;
    /// Verifies the evidence and, if it is valid, marks the accused node as Byzantine and ignores its messages.
    void accuse(Evidence evidence);
    /// Marks the accused node as Byzantine and ignores its messages from now on. REQUIRES: the evidence has been
    /// verified.
    void convict(Evidence evidence);
    /// Returns the nodes proven to be Byzantine, whose messages are ignored.
    const std::map<RaftNode, Evidence>& convicted() const { return convicted_; }
    CertificateStatus certificate() const;
    /// Builds a receipt for a certified entry of the in-memory log, with a minimal quorum of signers. Returns `nullopt`
    /// if too few acknowledgements of the current term are known yet.
    std::optional<Receipt> receipt(RaftIndex index, const RaftEntry& entry);
    const Digest& context() const { return context_; }
    bool signs() const { return options_.replication.mode != ReplicationMode::kUnsigned; }
    /// Returns whether the group is in byzantine mode.
    bool is_byzantine_mode() const {
        return options_.replication.mode == ReplicationMode::kByzantine;
    }

  private:
    using Place = std::tuple<RaftTerm, RaftIndex, RaftNode>;

    bool admit_entries(RaftMessage& message, AppendEntries& append);
    /// Returns false if the links would replace a certified entry, or an entry of the same term with different content.
    bool keeps_certified(RaftIndex first, const std::vector<ChainLink>& links) const;
    bool admit_acknowledgement(const RaftMessage& message, const AppendEntriesResult& result);

    // --- Byzantine mode: certificates
    void certify_in_two_phases();
    /// Returns the highest index that a quorum has attested, using the configuration in effect at each index.
    RaftIndex covered_by(const AttestationQuorum& said, RaftIndex own) const;
    /// Returns a proof that the log is confirmed up to a snapshot's `index`, or `nullopt`.
    std::optional<Certificate> proof_of(RaftIndex index) const;
    void add_later_signers(Certificate& proof) const;
    std::optional<Certificate> assemble(const AttestationQuorum& said,
                                        const std::optional<SignedAttestation>& own,
                                        RaftIndex index) const;
    void adopt(Certificate certificate);
    void adopt_heard();
    bool certifies(const Certificate& certificate, AttestationKind kind,
                   const RaftConfiguration& members) const;
    const RaftConfiguration& configuration_at(RaftIndex index) const;
    /// Returns the index of this replica's attestation if it is from the current term; otherwise 0.
    RaftIndex reach_of(const std::optional<SignedAttestation>& own) const;
    RaftIndex acknowledgeable() const;
    bool wants_own() const;
    bool wants_confirmation() const;
    bool may_acknowledge(RaftIndex index) const;
    /// Returns the highest index up to which followers' acknowledgements may be passed to the Raft core.
    RaftIndex shown_limit() const;
    void release_results();
    bool hold_result(RaftMessage& message, AppendEntriesResult& result);

    // --- Byzantine mode: terms
    void rewrite_vote_request(const RaftMessage& message, RequestVote& request) const;
    bool hold_vote(const RaftMessage& message);
    Attestation vote_for(RaftNode candidate) const;
    void accept_new_term();
    NewTerm own_new_term() const;
    /// Returns whether the leader's entries may replace conflicting local entries.
    bool may_replace(const RaftMessage& message, RaftIndex prev, std::span<const RaftEntry> entries,
                     const std::vector<ChainLink>& links);
    bool follows(const RaftMessage& message, const AppendEntries& append);
    void replace_from(const RaftMessage& message, RaftIndex first);
    bool has_higher_base(const RaftMessage& message, RaftIndex prev,
                         std::span<const RaftEntry> entries, const std::vector<ChainLink>& links);
    bool is_confirmed(const RaftMessage& message, const InstallSnapshot& install) const;
    bool admit_vote(const RaftMessage& message);
    bool admit_snapshot(const RaftMessage& message, const InstallSnapshot& install);
    bool guards(SigningGuards::Guard guard) const { return options_.guards.on(guard); }
    bool refuse() {
        ++refused_;
        return false;
    }
    void take_segment(const SignedAttestation& segment);
    /// Marks a leader as Byzantine if `segment`, its attestation of a log prefix, contradicts a longer log that it has
    /// also signed.
    void compare_with_chain(const SignedAttestation& segment);
    void note(const SignedAttestation& statement);
    void compare_with_votes(
        const Attestation& said,
        const std::function<void(const SignedAttestation&)>& hold_against) const;
    bool agrees(const Attestation& statement) const;
    const Digest* known_head(RaftIndex index) const;
    RaftTerm known_term(RaftIndex index) const;
    void certify();
    const SignedAttestation* segment(RaftTerm term, RaftIndex index, RaftNode leader) const;
    bool has_said(RaftIndex index) const;
    Attestation acknowledgement(RaftIndex index, RaftNode leader) const;
    void add_certificate(RaftIndex index, RaftNode to,
                         const std::function<void(const SignedAttestation&)>& add) const;
    Attestation statement_at(AttestationKind kind, RaftIndex index) const;
    Digest members_at(RaftIndex index) const;
    const RaftConfiguration& members() const;
    RaftIndex own_index() const;

    SigningOptions options_;
    std::uint64_t group_;
    RaftNode self_;
    Digest context_;
    Digest origin_;  // seeds the hash chain
    HashChain chain_;
    std::map<RaftIndex, RaftConfiguration> members_;  // by log index; never empty
    RaftTerm term_ = 0;
    bool leads_ = false;  // whether this replica is the leader in term_
    RaftIndex durable_ = 0;
    RaftIndex certified_ = 0;
    RaftIndex confirmed_ = 0;  // byzantine mode: a quorum has confirmed the log up to here
    ChainAnchor applied_;  // the applied position passed to begin()
    /// Links of received entries that are being verified and are not in chain_ yet.
    RaftIndex judged_from_ = 0;
    std::vector<ChainLink> judged_;

    AttestationQuorum acks_;
    std::map<Place, SignedAttestation> segments_;  // by term, index and claimed leader
    std::map<std::pair<RaftTerm, RaftNode>, SignedAttestation> votes_;  // by voter
    std::optional<SignedAttestation> own_ack_;
    std::map<RaftNode, RaftIndex> told_;
    std::vector<Attestation> prepared_;
    std::map<RaftNode, Evidence> convicted_;
    /// Recent attestations of each signer, kept to detect equivocation.
    std::map<std::tuple<RaftNode, AttestationKind, RaftTerm, RaftIndex>, SignedAttestation> said_;
    std::uint64_t refused_ = 0;

    // Byzantine mode.
    Certificate certificate_;  // the highest quorum certificate that matches the local log
    bool wants_stored_ = false;
    bool is_storing_ = false;
    AttestationQuorum certacks_;
    std::optional<SignedAttestation> own_certack_;
    std::map<RaftTerm, RaftIndex> starts_;   // first index of each term
    std::map<RaftNode, Certificate> heard_;  // higher certificates that do not match the local log
    /// By sender: the proof that a quorum has confirmed an expected snapshot, and the encoded Raft configuration for
    /// verifying that proof.
    std::map<RaftNode, std::pair<Certificate, std::string>> snapshots_;
    std::map<RaftNode, CertificateRank> highest_;
    std::optional<NewTerm> new_term_;  // received from a claimed leader; unverified
    // The position of NewTerm::base in the current leader's verified election proof
    ChainAnchor accepted_;
    Certificate base_;  // NewTerm::base of this replica's own election proof
    RaftNode leader_ = 0;
    std::vector<RaftMessage> released_;
    std::map<RaftNode, RaftMessage> held_votes_;
    std::map<RaftNode, RaftMessage> held_results_;
    // For each follower, the acknowledged index last passed to the Raft core
    std::map<RaftNode, RaftIndex> shown_;
    std::map<RaftNode, CertificateRank> sent_;  // highest certificate sent to each member
    RaftIndex certack_sent_ = 0;
    Certificate confirmation_;              // quorum of confirmations for the last confirmed index
    std::map<RaftIndex, Digest> previous_;  // Backing::previous of the current frame
    RaftIndex matched_ = 0;                 // the log matches the leader's up to here
    RaftTerm matched_in_ = 0;  // the term of the leader that matched_ refers to
    std::vector<RaftMessage> forerunners_;
    std::vector<RaftMessage> replies_;
    bool is_replacing_ = false;
};

}  // namespace aerolith
