#pragma once

#include <istream>
#include <optional>
#include <set>

#include "replication/ledger/ledger_checkpoint.h"

namespace aerolith {

/// The facts that an auditor has from a source other than the document.
struct LedgerTrust {
    std::string authority;     ///< the CA certificate, as PEM
    std::uint64_t quorum = 1;  ///< the minimum number of signers
    std::optional<LedgerCheckpoint>
        earlier;  ///< a verified checkpoint that the document must extend
};

/// The contents of a valid document.
struct VerifiedLedger {
    LedgerCheckpoint checkpoint;
    std::set<std::uint64_t> signers;
    std::string included;                    ///< the encoded entry of an inclusion proof, or empty
    std::uint64_t exported = 0, erased = 0;  ///< the entries of an export
    /// The commit time, as a timestamptz, of the first exported entry after the earlier checkpoint.
    std::optional<std::int64_t> first_new_time;
};

/// Verifies a checkpoint, proof or export offline. Safe for untrusted input. The error names the check that failed.
Result<VerifiedLedger> verify_ledger_document(std::istream& document, const LedgerTrust& trust);

}  // namespace aerolith
