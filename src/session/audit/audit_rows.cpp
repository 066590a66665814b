#include "session/audit/audit_rows.h"

#include "functions/registry.h"
#include "replication/ledger/ledger_checkpoint.h"

namespace aerolith {
namespace {

/// Returns the sorted values of AuditRecord::change that have committed.
Result<std::vector<std::uint64_t>> committed_audit_changes(LedgerStore& ledger, EvalContext& eval) {
    std::vector<std::uint64_t> changes;
    TRY(ledger.scan({kAuditLedgerTable}, [&](const LedgerEntry& entry) -> Status {
        if (entry.kind == LedgerKind::kCommitted)
            for (const LedgerField& field : TRY(split_ledger_fields(entry.fields)))
                for (const std::string_view word : ledger_words(field.text))
                    changes.push_back(TRY(parse_ledger_number(word)));
        return eval.check_interrupts();
    }));
    std::ranges::sort(changes);
    return changes;
}

}  // namespace

Status list_audit_records(Backend& session, LedgerResult& result) {
    TRY(session.transaction_state().check_not_in_past("read the audit log"));
    LedgerStore ledger = statement_ledger(session);
    const std::vector<std::uint64_t> committed =
        TRY(committed_audit_changes(ledger, session.eval()));
    constexpr std::size_t kClassColumn = 2;
    std::vector<bool> is_listed(committed.size());
    const auto columns = Registry::instance().sets("audit_records").front()->spec->columns;
    return ledger.scan({kAuditLedgerTable}, [&](const LedgerEntry& entry) -> Status {
        if (entry.kind != LedgerKind::kAudit) return {};
        std::vector<Value> row;
        for (const auto& [name, type] : columns) row.push_back(Value::null({type}));
        row[0] = Value::int8(static_cast<std::int64_t>(entry.position));
        for (const auto& [number, text] : TRY(split_ledger_fields(entry.fields))) {
            if (number < 1 || number > kAuditFieldCount)
                return ledger_invalid("an audit record has an unknown field");
            Value& value = row[static_cast<std::size_t>(number)];
            if (number != kAuditChangeField) {
                value = TRY(parse_ledger_value(text, value.type(), ledger_format()));
                continue;
            }
            const std::uint64_t change = TRY(parse_ledger_number(text));
            const auto found = std::ranges::equal_range(committed, change);
            value = Value::boolean(!found.empty());
            // A failover can store a record twice, but each committed write must count once.
            if (found.empty() || row[kClassColumn].is_null() ||
                row[kClassColumn].as<std::string_view>() != "WRITE")
                continue;
            const auto index = static_cast<std::size_t>(found.begin() - committed.begin());
            if (is_listed[index]) return {};
            is_listed[index] = true;
        }
        return result.add(row, entry.fields.size());
    });
}

}  // namespace aerolith
