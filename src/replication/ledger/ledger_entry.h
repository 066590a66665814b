#pragma once

#include "executor/rows/ledger_capture.h"
#include "security/digest.h"

namespace aerolith {

/// A column's value in text form, or a property of an entry that is not about a row.
struct LedgerField {
    std::int16_t number;
    std::string_view text;
};
/// Splits the output of append_ledger_field(). Fails with XX001 if it is malformed.
Result<std::vector<LedgerField>> split_ledger_fields(std::string_view fields);

/// An entry of a ledger (docs/internals/ledger-format.md). Its views point into the bytes that it was decoded from.
struct LedgerEntry {
    static constexpr std::size_t kSaltBytes = 16;

    std::uint64_t position = 0;
    LedgerTableId table = 0;
    LedgerKind kind{};
    Timestamp commit;
    std::uint32_t xid = 0;
    std::string_view role;
    Digest commitment{};  ///< set when the entry is sealed, like `salt`
    std::string_view salt, fields;
    bool is_erased = false;  ///< the salt and the fields have been removed

    /// Decodes a sealed entry. Safe for untrusted input. Fails with XX001, also if the fields do not match the commitment.
    static Result<LedgerEntry> decode(std::string_view bytes);
    /// Returns the bytes that the Merkle tree covers, which are also the encoding of the entry once it is erased.
    std::string leaf() const;
    std::string encode() const { return leaf().append(salt).append(fields); }

    std::string_view operation() const;
    /// Returns the commit time as a timestamptz.
    std::int64_t time() const;
    /// Returns a JSON object with the field numbers as keys.
    Result<std::string> fields_as_json() const;
};

/// Returns the error XX001 for a ledger or a proof that fails a check.
Error ledger_invalid(std::string_view cause);

}  // namespace aerolith
