#pragma once

#include "replication/ledger/ledger_store.h"

// The indexes of the sealed audit log, by object and by committed change.
namespace aerolith {

/// Returns the OID that an audit record is about, or kInvalidOid.
Result<Oid> audited_object(const LedgerEntry& entry);
/// Appends the IDs of the changes that a LedgerKind::kCommitted entry lists. Ignores other entries.
Status append_committed_changes(const LedgerEntry& entry, std::vector<std::uint64_t>& changes);

/// Writes the index rows, if any, of an entry that is being sealed.
Status index_audit_entry(const LedgerEntry& entry, Oid database, Transaction& transaction);
/// Fails with XX001 unless the index has exactly the rows of the sealed entries. No checkpoint covers these rows.
Status check_audit_index(Transaction& transaction, Snapshot snapshot, Oid database,
                         CancelToken& cancel);
/// Visits the audit records about `object` in order, whether or not they are sealed.
Status scan_audit_records_of(Oid object, LedgerStore& ledger, const LedgerStore::Visitor& each);
/// Returns whether a sealed entry lists `change` as committed.
Result<bool> has_sealed_commit(std::uint64_t change, LedgerStore& ledger);

}  // namespace aerolith
