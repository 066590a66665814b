#include "cluster/signing/fault_proof.h"

#include "cluster/signing/receipt.h"

namespace aerolith {

Result<std::string> verify_fault_proof(const FaultProof& proof, const std::string& authority_pem) {
    const Evidence& evidence = proof.evidence;
    auto keys = TRY(certified_keys(evidence.certificates, proof.cluster, authority_pem));
    const NodeSignatures signatures(SigningKey::from_seed({}), std::move(keys));
    const Digest context = evidence.context(proof.cluster);
    std::optional<std::string> offence = contradiction(context, evidence);
    if (!offence)
        return error(SqlState::kInvalidParameterValue, "the proof shows no fault of node {}",
                     evidence.accused());
    if (!convicts(context, signatures, evidence))
        return Error(SqlState::kInvalidParameterValue,
                     "a signature in the proof is invalid or lacks its certificate");
    return std::move(*offence);
}

}  // namespace aerolith
