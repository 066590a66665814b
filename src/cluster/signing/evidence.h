#pragma once

#include <optional>
#include <set>

#include "cluster/signing/attestation.h"
#include "cluster/signing/hash_chain.h"

namespace aerolith {

/// Proof that a node is Byzantine: two attestations by it that contradict each other, or a signed log that no honest
/// leader would sign. It can be verified with the nodes' public keys alone. See docs/internals/byzantine-evidence.md.
struct Evidence {
    static constexpr std::uint32_t kMaxLinks = 1u << 16;
    static constexpr std::size_t kMaxEntryBytes = 256u << 10;

    SignedAttestation first, second;
    /// Used if `first` and `second` are kSegment attestations of logs of different length: the chain hash that the
    /// longer log has at the shorter one's last index. `links` extend the chain from there to the longer log's signed
    /// hash.
    Digest implied{};
    std::vector<ChainLink> links;
    /// The data of the offending log entries, if the fault is in the content of the log. Then `second` is a kSegment
    /// attestation, `links` extend the hash chain from `implied` to its hash, and these entries are among those links,
    /// starting with the first link. They are two commits whose timestamps do not increase.
    std::vector<std::string> entries{};
    /// If only a replica can recognize the fault of an entry: the accusations of 2f + 1 of the `members`. Then `first`
    /// and `second` are the same kSegment attestation, and the first of the `links` is that entry.
    std::vector<SignedAttestation> witnesses{};
    RaftConfiguration members{};  ///< the configuration that the segment names
    std::uint64_t group = 0;      ///< the Raft group in which the attestations were signed
    std::string replication{};    ///< the signed_name() of the mode at that time
    /// The X.509 certificates of the signers, as PEM. They are not trusted.
    std::map<RaftNode, std::string> certificates{};

    RaftNode accused() const { return first.statement.signer; }
    std::set<RaftNode> signers() const;
    Digest context(std::string_view cluster) const {
        return signing_context(cluster, group, replication);
    }
};

/// Returns a description of the misbehaviour, or `nullopt` if the evidence shows none. Does not check signatures.
std::optional<std::string> contradiction(const Digest& context, const Evidence& evidence);
/// Returns whether the evidence shows a contradiction and all signatures are valid.
bool convicts(const Digest& context, const Signatures& signatures, const Evidence& evidence);
/// Like convicts(), for evidence from any group and mode of the cluster. Offers its certificates to `signatures` first.
bool is_valid_evidence(std::string_view cluster, const Signatures& signatures,
                       const Evidence& evidence);

std::string encode_evidence(const Evidence& evidence);
/// Decodes evidence. Safe for untrusted input; does not verify it.
Result<Evidence> decode_evidence(std::string_view bytes);

}  // namespace aerolith
