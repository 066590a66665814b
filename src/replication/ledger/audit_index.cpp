#include "replication/ledger/audit_index.h"

#include "replication/ledger/ledger_checkpoint.h"

namespace aerolith {
namespace {

Result<std::set<std::string>> audit_index_keys(const LedgerEntry& entry, Oid database) {
    std::set<std::string> keys;
    if (const Oid object = TRY(audited_object(entry)))
        keys.insert(ledger_key(database, LedgerRow::kAuditObject, object, entry.position));
    std::vector<std::uint64_t> changes;
    TRY(append_committed_changes(entry, changes));
    for (const std::uint64_t change : changes)
        keys.insert(ledger_key(database, LedgerRow::kAuditCommit, change, entry.position));
    return keys;
}

}  // namespace

Result<Oid> audited_object(const LedgerEntry& entry) {
    constexpr std::int16_t kObjectField = 6;
    if (entry.kind == LedgerKind::kAudit)
        for (const auto& [number, text] : TRY(split_ledger_fields(entry.fields)))
            if (number == kObjectField) return static_cast<Oid>(TRY(parse_ledger_number(text)));
    return Oid{kInvalidOid};
}

Status append_committed_changes(const LedgerEntry& entry, std::vector<std::uint64_t>& changes) {
    if (entry.kind == LedgerKind::kCommitted)
        for (const LedgerField& field : TRY(split_ledger_fields(entry.fields)))
            for (const std::string_view word : ledger_words(field.text))
                changes.push_back(TRY(parse_ledger_number(word)));
    return {};
}

Status index_audit_entry(const LedgerEntry& entry, Oid database, Transaction& transaction) {
    if (entry.table != kAuditLedgerTable) return {};
    for (const std::string& key : TRY(audit_index_keys(entry, database)))
        TRY(transaction.put(key, "", PutKind::kInsertNew));
    return {};
}

Status check_audit_index(Transaction& transaction, Snapshot snapshot, Oid database,
                         CancelToken& cancel) {
    LedgerStore ledger(transaction, snapshot, database, cancel);
    const std::uint64_t sealed = TRY(ledger.sealed());
    std::uint64_t expected = 0, stored = 0;
    RowBuffer row;
    const auto look_up = [&](const LedgerEntry& entry) -> Status {
        if (entry.position >= sealed) return {};
        for (const std::string& key : TRY(audit_index_keys(entry, database))) {
            if (!TRY(transaction.get(snapshot, key, row)))
                return ledger_invalid(
                    fmt::format("the audit index lacks entry {}", entry.position));
            ++expected;
        }
        return cancel.check();
    };
    TRY(ledger.scan({kAuditLedgerTable}, look_up));
    const auto count = [&](std::string_view, std::string_view) {
        ++stored;
        return Status();
    };
    for (const LedgerRow kind : {LedgerRow::kAuditObject, LedgerRow::kAuditCommit})
        TRY(ledger.scan_rows(ledger.key(kind), count));
    if (stored == expected) return {};
    return ledger_invalid(
        fmt::format("the audit index has {} rows instead of {}", stored, expected));
}

Status scan_audit_records_of(Oid object, LedgerStore& ledger, const LedgerStore::Visitor& each) {
    if (object == kInvalidOid) return {};
    const LedgerStore::Visitor filtered = [&](const LedgerEntry& entry) -> Status {
        return TRY(audited_object(entry)) == object ? each(entry) : Status();
    };
    const auto fetch = [&](std::string_view key, std::string_view) -> Status {
        const auto position =
            load_big<std::uint64_t>(key.data() + key.size() - sizeof(std::uint64_t));
        return filtered(TRY(ledger.entry(position)));
    };
    TRY(ledger.scan_rows(ledger.key(LedgerRow::kAuditObject, object), fetch));
    return ledger.scan_unsealed(filtered);
}

Result<bool> has_sealed_commit(std::uint64_t change, LedgerStore& ledger) {
    bool found = false;
    const auto note = [&](std::string_view, std::string_view) {
        found = true;
        return Status();
    };
    TRY(ledger.scan_rows(ledger.key(LedgerRow::kAuditCommit, change), note));
    return found;
}

}  // namespace aerolith
