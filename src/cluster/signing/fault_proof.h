#pragma once

#include "cluster/signing/evidence.h"

namespace aerolith {

/// Evidence in a form that can be verified offline, with only the certificate of the cluster's authority.
struct FaultProof {
    std::string cluster;
    Evidence evidence;  ///< with the certificates of all signers
};

std::string fault_proof_to_json(const FaultProof& proof);
/// Returns whether the text claims to be the result of fault_proof_to_json().
bool is_fault_proof_json(std::string_view json);
/// Parses a proof without verifying it. Safe for untrusted input.
Result<FaultProof> fault_proof_from_json(std::string_view json);

/// Verifies a proof, and returns the offence of Evidence::accused(). The error names the check that failed.
Result<std::string> verify_fault_proof(const FaultProof& proof, const std::string& authority_pem);

}  // namespace aerolith
