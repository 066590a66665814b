#pragma once

#include <string>
#include <vector>

#include "cluster/signing/merkle.h"
#include "cluster/signing/signatures.h"

namespace aerolith {

/// What an attestation asserts. Sent between nodes and stored in proofs: never change a value.
enum class AttestationKind : std::uint8_t {
    kSegment = 1,    ///< by a leader: in this term, the log up to `index` has this head
    kAck = 2,        ///< by a member: it has durably stored the log up to `index` with this head
    kVote = 3,       ///< by a voter: it votes for `candidate`, and its log ends at `index`
    kCertAck = 4,    ///< by a member: it has durably stored a certificate for `index` and `head`
    kCommitted = 5,  ///< by a leader: the entry at `index` is the commit identified by `about`
};

/// An attestation: a claim by a group member about its log in one term, for which its signature makes it accountable.
/// `head` commits to all entries up to `index`, including the configurations.
struct Attestation {
    AttestationKind kind = AttestationKind::kSegment;
    RaftNode signer = 0;
    RaftTerm term = 0;
    RaftIndex index = 0;
    Digest head{};
    Digest configuration{};  ///< kAck, kCertAck: hash of the configuration at `index`
    /// kAck: hash of the leader's segment at `index`, or zeros. kCommitted: see name_of_commit().
    Digest about{};
    RaftNode candidate = 0;         ///< kVote
    RaftTerm certified_term = 0;    ///< kVote: term of the voter's highest certificate
    RaftIndex certified_index = 0;  ///< kVote: index of that certificate
    Digest certified_head{};        ///< kVote: head of that certificate
    bool operator==(const Attestation&) const = default;
};

/// Returns the hash of an attestation bound to a signing_context(), so that it cannot be replayed in another group.
Digest attestation_hash(const Digest& context, const Attestation& statement);

/// Returns the hash that binds signatures to one cluster, group and replication mode.
Digest signing_context(std::string_view cluster, std::uint64_t group, std::string_view mode);

/// An attestation with its Merkle path, and the signature of the batch that it belongs to.
struct SignedAttestation {
    Attestation statement;
    MerklePath path;
    Ed25519Signature signature{};
    bool operator==(const SignedAttestation&) const = default;
};

/// Signs a batch of attestations with a single signature over the root of their Merkle tree.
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
