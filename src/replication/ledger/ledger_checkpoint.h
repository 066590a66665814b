#pragma once

#include "security/merkle_log.h"

// Checkpoints in their text form (docs/internals/ledger-format.md). Parsing is safe for untrusted input, and fails with
// XX001.
namespace aerolith {

class Disk;

/// The statement that the nodes sign.
struct LedgerCheckpoint {
    Digest ledger{};  ///< the first leaf hash, which identifies the ledger
    TreeHead tree;
    std::uint64_t time = 0;  ///< seconds since 1970
    std::uint64_t quorum = 0;

    /// Parses the first line of `text`.
    static Result<LedgerCheckpoint> parse(std::string_view text);
    std::string line() const;

    /// Returns a signature line, made with node.key and node.crt in `directory`.
    Result<std::string> sign(Disk& disk, const std::string& directory) const;
    /// Verifies a signature line against the CA certificate `authority`, and returns the ID of the signing node.
    Result<std::uint64_t> signer_of(std::string_view signature_line,
                                    const std::string& authority) const;
};

/// Creates ca.crt, node.crt and node.key for a standalone node in `directory`, unless they exist. Thread-safe.
Status ensure_ledger_key(Disk& disk, const std::string& directory);

/// Splits a line at each space.
std::vector<std::string_view> ledger_words(std::string_view line);
Result<std::uint64_t> parse_ledger_number(std::string_view word);
Result<std::string> parse_ledger_bytes(std::string_view word);
Result<Digest> parse_ledger_hash(std::string_view word);

}  // namespace aerolith
