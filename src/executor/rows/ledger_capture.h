#pragma once

#include "catalog/ledger_options.h"
#include "common/bytes.h"
#include "executor/context.h"
#include "executor/rows/change_capture.h"

// Appends records to Transaction::ledger_log(). On-disk format, little endian; do not change:
//
//   log    = seed record...
//   record = kind (u8) table (u64) role (string) fields (string)        string = length (u32) bytes
namespace aerolith {

/// The size of the random seed from which sealing derives a transaction's salts. A backup from before the sealing thus
/// yields the same entries. Sealing deletes the seed, so the salt of an erased entry cannot be derived again.
inline constexpr std::size_t kLedgerSeedBytes = 16;

/// The kind of a ledger entry; see docs/internals/ledger-format.md.
enum class LedgerKind : char {
    kInsert = 'I',
    kUpdateFrom = 'O',
    kUpdateTo = 'U',
    kDelete = 'D',
    kBaseline = 'B',  ///< a row that the table had after a change of its definition
    kReset = 'T',     ///< ends all row versions of the table
    kDefine = 'S',
    kDrop = 'X',
    kErase = 'E',
    kAudit = 'A',
    kCommitted = 'C',  ///< lists the audited changes of a transaction
};
inline bool begins_version(LedgerKind kind) {
    return kind == LedgerKind::kInsert || kind == LedgerKind::kUpdateTo ||
           kind == LedgerKind::kBaseline;
}
inline bool ends_version(LedgerKind kind) {
    return kind == LedgerKind::kUpdateFrom || kind == LedgerKind::kDelete;
}

/// Returns the settings with which values are converted to and from the text in the ledger.
const FormatSettings& ledger_format();
/// Appends a field: number (u16 BE), length (u32 BE), text.
void append_ledger_field(std::int16_t number, std::string_view text, std::string& out);
/// Appends a field for each stored value of a row that is not NULL. `rows` has the live columns, fully loaded.
void append_ledger_row(const RelationDescriptor& table, const Chunk& rows, std::size_t row,
                       std::string& out);

/// Adds a record to the transaction's ledger log. `role` has at most 255 bytes.
Status append_ledger_record(LedgerKind kind, LedgerTableId table, std::string_view role,
                            std::string_view fields, Transaction& transaction);
/// Adds a record, attributed to the current role, to the transaction's ledger log.
Status record_in_ledger(LedgerKind kind, LedgerTableId table, std::string_view fields,
                        ExecContext& context);
/// Records the change of a row like capture_row(). Fails with 42809 if an append-only table would lose a row.
Status record_ledger_change(LedgerTableId id, const TableFormat& format, const IndexedRow* before,
                            const IndexedRow* after, const UnreadValues& unread,
                            ExecContext& context);

}  // namespace aerolith
