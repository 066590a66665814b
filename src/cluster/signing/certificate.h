#pragma once

#include <optional>

#include "cluster/raft/raft_configuration.h"
#include "cluster/signing/attestation.h"
#include "cluster/signing/hash_chain.h"
#include "cluster/signing/replication_mode.h"

namespace aerolith {

/// Orders quorum certificates: by term, then by index.
using CertificateRank = std::pair<RaftTerm, RaftIndex>;

/// A quorum certificate: proof that a quorum has the log up to `index`, whose chain hash is `head`. It consists of
/// signed attestations of one term and kind. An attestation may cover a longer log; `links` then extend the hash chain
/// from `head` to the hash that it signs.
struct Certificate {
    /// The term of the attestations and of the entry at `index`; 0 for an empty certificate
    RaftTerm term = 0;
    RaftIndex index = 0;
    Digest head{};
    std::vector<SignedAttestation> statements;
    /// The hash chain links of the entries after `index`; ChainLink::head is not encoded
    std::vector<ChainLink> links;

    CertificateRank rank() const { return {term, index}; }
};

/// Verifies quorum certificates, using a group's signing context and the nodes' public keys.
struct AttestationVerifier {
    ReplicationMode mode = ReplicationMode::kUnsigned;
    const Digest& context;
    const Signatures& signatures;

    /// Returns how many voters of `members` have a valid attestation of this kind in the certificate.
    std::size_t count_signers(const Certificate& certificate, AttestationKind kind,
                              const RaftConfiguration& members) const;
    /// Returns whether a quorum of `members` has a valid attestation of this kind in the certificate.
    bool certifies(const Certificate& certificate, AttestationKind kind,
                   const RaftConfiguration& members) const;
};

/// A leader's proof that it was elected, like PBFT's NEW-VIEW message: the votes of a quorum, and a base certificate
/// that ranks at least as high as any that those voters had.
struct NewTerm {
    RaftTerm term = 0;
    RaftNode leader = 0;
    std::vector<SignedAttestation> votes;
    Certificate base;
};
/// Returns whether a quorum of `members` voted for `new_term.leader`, none of them with a certificate that ranks above
/// `new_term.base`. Does not verify that base certificate; the caller must do so with the configuration at its index.
bool is_elected(const AttestationVerifier& judge, const NewTerm& new_term,
                const RaftConfiguration& members);

/// The proofs that accompany a RaftFrame in byzantine mode.
struct Backing {
    /// The rank of the sender's highest certificate; not signed, so only a hint
    CertificateRank highest;
    std::vector<Certificate> certificates;
    std::optional<NewTerm> new_term;
    /// The sender's proof that a quorum has confirmed the log; only in gossip
    std::optional<Certificate> confirmation;
    /// Proof that a quorum has confirmed the log up to the snapshot sent in the frame
    std::optional<Certificate> snapshot;
    std::string snapshot_members;  ///< the encoded Raft configuration for verifying `snapshot`
    /// The chain head at the prev_index of each AppendEntries in the frame. Index and term alone do not identify an
    /// entry of a Byzantine leader.
    std::vector<std::pair<RaftIndex, Digest>> previous;
};

void encode_certificate(std::string& bytes, const Certificate& certificate);
/// Decodes a certificate. Safe for untrusted input; does not verify it.
Result<Certificate> decode_certificate(ByteReader& reader);
/// Decodes a Backing. Safe for untrusted input; does not verify it.
Result<Backing> decode_backing(std::string_view bytes);
std::string encode_backing(const Backing& backing);

}  // namespace aerolith
