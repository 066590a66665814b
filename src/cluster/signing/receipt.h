#pragma once

#include "cluster/signing/evidence.h"
#include "cluster/signing/replication_mode.h"
#include "cluster/signing/row_proof.h"

namespace aerolith {

/// An offline proof that an entry is in a group's log, verifiable with only the certificate of the cluster's authority.
/// It has the entry's hash, the hash chain from there to heads signed by a quorum, and the signers' X.509 certificates.
struct Receipt {
    /// Longer entries are represented only by their hash.
    static constexpr std::size_t kMaxData = 1u << 20;

    std::string cluster;
    std::uint64_t group = 0;
    Replication replication;  ///< the mode at the time of signing
    RaftIndex index = 0;
    ChainLink entry;   ///< the proven entry; its ChainLink::head is not stored but recomputed
    std::string data;  ///< the entry's data; empty if omitted
    Digest previous_head{};
    std::vector<ChainLink> links;  ///< the links after the entry
    RaftConfiguration members;
    std::vector<SignedAttestation> acknowledgements;
    std::map<RaftNode, std::string> certificates;  ///< each signer's X.509 certificate, as PEM
    std::optional<RowProof> row;                   ///< set if the receipt is for one row
};

std::string receipt_to_json(const Receipt& receipt);
/// Parses a receipt without verifying it. Safe for untrusted input.
Result<Receipt> receipt_from_json(std::string_view json);

/// Returns the keys of the nodes' X.509 certificates. Fails unless `authority_pem` is the CA of `cluster` and has issued
/// each certificate for its node.
Result<std::map<RaftNode, PublicKey>> certified_keys(
    const std::map<RaftNode, std::string>& certificates, const std::string& cluster,
    const std::string& authority_pem);
/// Verifies a receipt, including its row proof, without contacting the cluster. Returns the nodes that signed it. The
/// error names the check that failed.
Result<std::vector<RaftNode>> verify_receipt(const Receipt& receipt,
                                             const std::string& authority_pem);
/// Returns the write that the receipt's row proof shows. REQUIRES: the receipt has been verified.
Result<RowWrite> row_of_receipt(const Receipt& receipt);

}  // namespace aerolith
