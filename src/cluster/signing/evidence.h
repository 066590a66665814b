#pragma once

#include <optional>

#include "cluster/signing/attestation.h"
#include "cluster/signing/hash_chain.h"

namespace aerolith {

/// Proof that a node is Byzantine: two attestations by it that contradict each other, or a signed log that no honest
/// leader would sign. It can be verified with the nodes' public keys alone.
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

    RaftNode accused() const { return first.statement.signer; }
};

/// Returns a description of the misbehaviour, or `nullopt` if the evidence shows none. Does not check signatures.
std::optional<std::string> contradiction(const Digest& context, const Evidence& evidence);
/// Returns whether the evidence shows a contradiction and both signatures are valid.
bool convicts(const Digest& context, const Signatures& signatures, const Evidence& evidence);

std::string encode_evidence(const Evidence& evidence);
/// Decodes evidence. Safe for untrusted input; does not verify it.
Result<Evidence> decode_evidence(std::string_view bytes);

}  // namespace aerolith
