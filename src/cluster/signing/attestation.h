#pragma once

#include <string>
#include <vector>

#include "cluster/signing/signatures.h"
#include "security/merkle_log.h"

namespace aerolith {

/// What an attestation asserts. Sent between nodes and stored in proofs: never change a value.
enum class AttestationKind : std::uint8_t {
    /// Signed by a leader: in this term, the log up to `index` has the chain hash `head`
    kSegment = 1,
    /// Signed by a replica: it has durably stored the log up to `index`, with chain hash `head`
    kAck = 2,
    kVote = 3,  ///< signed by a voter: it votes for `candidate`, and its log ends at `index`
    /// Signed by a replica: it has durably stored a quorum certificate for `index` and `head`
    kCertAck = 4,
    /// Signed by any node: it asks the group to enter `term`, and so to replace the leader of a lower term
    kComplaint = 6,
    // Accusations. Signed by a replica: it has applied the entry of `term` at `index`, with chain hash `head`, and found
    // this fault in it.
    kInvalidEntry = 7,
    kUnsignedCommit = 8,
    kConflictingLocks = 9,
};

/// A statement by a Raft group member about its log in one term, for which its signature makes it accountable. `head`
/// is the hash chain value (hash_chain.h) over all entries up to `index`, including the configurations.
struct Attestation {
    AttestationKind kind = AttestationKind::kSegment;
    RaftNode signer = 0;
    RaftTerm term = 0;
    RaftIndex index = 0;
    Digest head{};
    /// For kAck, kCertAck and, in byzantine mode, kSegment: the hash of the Raft configuration at `index`
    Digest configuration{};
    /// For kAck: the hash of the leader's kSegment attestation at `index`, or zeros
    Digest about{};
    RaftNode candidate = 0;       ///< for kVote: the node that the signer votes for
    RaftTerm certified_term = 0;  ///< for kVote: the term of the voter's highest quorum certificate
    /// For kVote: the log index of the voter's highest quorum certificate
    RaftIndex certified_index = 0;
    /// For kVote: the chain hash in the voter's highest quorum certificate
    Digest certified_head{};
    bool operator==(const Attestation&) const = default;
};

/// Returns the hash of an attestation bound to a signing_context(), so that it cannot be replayed in another group.
Digest attestation_hash(const Digest& context, const Attestation& statement);

/// Returns the hash that binds signatures to one cluster, group and replication mode.
Digest signing_context(std::string_view cluster, std::uint64_t group, std::string_view mode);

/// The position of an attestation among those that one signature covers, and its inclusion proof.
struct MerklePath {
    std::uint32_t leaf = 0;
    std::uint32_t leaves = 1;
    std::vector<Digest> siblings;
    bool operator==(const MerklePath&) const = default;
};

/// An attestation with its Merkle path, and the signature of the batch that it belongs to.
struct SignedAttestation {
    Attestation statement;
    MerklePath path;
    Ed25519Signature signature{};
    bool operator==(const SignedAttestation&) const = default;
};

/// The attestations that a node makes in one Raft group.
struct GroupAttestations {
    Digest context;  ///< see signing_context()
    std::vector<Attestation> statements;
};

/// Signs the attestations of all `groups` with a single signature over the root of their Merkle tree. Returns them in
/// the same order. Each can be verified without the others.
std::vector<std::vector<SignedAttestation>> sign_attestations(
    std::span<const GroupAttestations> groups, const Signatures& signatures);
/// Signs the attestations of one group with a single signature.
std::vector<SignedAttestation> sign_attestations(const Digest& context,
                                                 const Signatures& signatures,
                                                 const std::vector<Attestation>& statements);
/// Returns whether the Merkle path and signature are valid. Returns false if the signer's key is not known.
bool has_valid_signature(const Digest& context, const Signatures& signatures,
                         const SignedAttestation& statement);

void encode_attestation(std::string& bytes, const SignedAttestation& statement);
/// Decodes a signed attestation. Safe for untrusted input; does not verify it.
Result<SignedAttestation> decode_attestation(class ByteReader& reader);

}  // namespace aerolith
