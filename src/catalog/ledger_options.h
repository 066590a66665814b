#pragma once

#include "catalog/descriptors.h"
#include "common/number_spelling.h"

// The options of ledger tables (docs/guides/ledger.md).
namespace aerolith {

/// Identifies a table in the ledger. Unlike an OID, it stays the same in a copy of the database.
using LedgerTableId = std::uint64_t;

/// The table ID of the audit log in each database's ledger.
inline constexpr LedgerTableId kAuditLedgerTable = 0;

/// The option with the last day, in UTC, on which the table's database cannot be dropped.
inline constexpr std::string_view kLedgerRetainUntil = "ledger_retain_until";

/// The columns that FOR SYSTEM_TIME adds to those of the table.
inline constexpr std::pair<std::string_view, Oid> kLedgerVersionColumns[] = {
    {"tableoid", type_oid::kOid},          {"ledger_position", type_oid::kInt8},
    {"ledger_operation", type_oid::kText}, {"ledger_xid", type_oid::kInt8},
    {"ledger_role", type_oid::kText},      {"ledger_from", type_oid::kTimestamptz},
    {"ledger_to", type_oid::kTimestamptz}};

/// Returns the table's ID, or 0 if its changes are not recorded. The server assigns the ID at the end of the statement
/// that sets the option `ledger`.
inline LedgerTableId ledger_table_id(const RelationDescriptor& table) {
    if (table.options.empty() || table.kind != RelationKind::kTable) return 0;
    return number_or_zero<LedgerTableId>(table.option("ledger_id"));
}

inline bool is_append_only(const RelationDescriptor& table) {
    return table.option("ledger") == "append_only";
}

/// Returns the error 42809 for an `action`, such as "truncate", that a ledger table does not allow.
inline Error ledger_forbids(std::string_view action, const RelationDescriptor& table) {
    return error(SqlState::kWrongObjectType, "cannot {} {}ledger table \"{}\"", action,
                 is_append_only(table) ? "append-only " : "", table.name);
}

}  // namespace aerolith
