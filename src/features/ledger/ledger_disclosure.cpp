#include "features/ledger/ledger_disclosure.h"

#include "ddl/access/authorize.h"
#include "ddl/access/disclose.h"
#include "txn/transaction_manager.h"

namespace aerolith {

Status disclose_ledger(ValueExit exit, const std::set<LedgerTableId>& tables,
                       SessionContext& session) {
    TRY(check_no_dropped_masks(tables, session));
    std::vector<Disclosure> entries{Disclosure{exit}};
    for (const auto& [oid, table] : session.catalog().relations())
        if (const LedgerTableId id = ledger_table_id(*table);
            id != 0 && (tables.empty() || tables.contains(id)))
            entries.push_back({exit, table});
    return disclose_all(entries, session);
}

Status check_no_dropped_masks(const std::set<LedgerTableId>& tables, SessionContext& session) {
    if (authority_of(session).bypasses_row_security(session.current_role())) return {};
    // UNDROP TABLE restores the masks.
    std::set<LedgerTableId> existing;
    for (const auto& [oid, table] : session.catalog().relations())
        existing.insert(ledger_table_id(*table));
    TRY(session.storage().transactions().catch_up(session.cancel_token()));
    return newest_ledger(session).scan(tables, [&](const LedgerEntry& entry) -> Status {
        if (entry.kind != LedgerKind::kDefine &&
            (entry.kind != LedgerKind::kDrop || existing.contains(entry.table)))
            return {};
        const std::vector<LedgerField> fields = TRY(split_ledger_fields(entry.fields));
        const auto masks =
            std::ranges::find(fields, kLedgerDroppedMasksField, &LedgerField::number);
        if (masks == fields.end()) return {};
        return error(SqlState::kInsufficientPrivilege,
                     "permission denied to access the ledger entries of table {}: dropped column "
                     "{} was masked",
                     fields.front().text, masks->text)
            .hint("Use a role with BYPASSRLS.");
    });
}

}  // namespace aerolith
