#include "replication/ledger/audit_index.h"

#include "replication/ledger/ledger_checkpoint.h"

namespace aerolith {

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
    const auto put = [&](LedgerRow kind, auto value) {
        return transaction.put(ledger_key(database, kind, value, entry.position), "",
                               PutKind::kInsertNew);
    };
    if (const Oid object = TRY(audited_object(entry))) return put(LedgerRow::kAuditObject, object);
    std::vector<std::uint64_t> changes;
    TRY(append_committed_changes(entry, changes));
    for (const std::uint64_t change : std::set(changes.begin(), changes.end()))
        TRY(put(LedgerRow::kAuditCommit, change));
    return {};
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
