#include "features/audit/audit_record.h"
#include "features/support/ledger_access.h"
#include "functions/registry.h"
#include "replication/ledger/audit_index.h"
#include "replication/ledger/ledger_checkpoint.h"

namespace aerolith {
namespace {

/// Finds out which values of AuditRecord::change have committed.
class CommittedChanges {
  public:
    /// With `uses_index`, looks up sealed commits one by one, which is faster for a small part of the log.
    CommittedChanges(LedgerStore& ledger, bool uses_index)
        : ledger_(ledger), uses_index_(uses_index) {}

    Status load(EvalContext& eval) {
        const auto add = [&](const LedgerEntry& entry) -> Status {
            TRY(append_committed_changes(entry, loaded_));
            return eval.check_interrupts();
        };
        TRY(uses_index_ ? ledger_.scan_unsealed(add) : ledger_.scan({kAuditLedgerTable}, add));
        std::ranges::sort(loaded_);
        return {};
    }

    Result<bool> contains(std::uint64_t change) {
        return std::ranges::binary_search(loaded_, change) ||
               (uses_index_ && TRY(has_sealed_commit(change, ledger_)));
    }

    /// Returns true at the first call for a change. The changes of a session are consecutive, so they share bitmaps.
    bool mark(std::uint64_t change) {
        std::uint64_t& bits = marked_[change / 64];
        const std::uint64_t bit = std::uint64_t{1} << change % 64;
        return (std::exchange(bits, bits | bit) & bit) == 0;
    }

  private:
    LedgerStore& ledger_;
    const bool uses_index_;
    std::vector<std::uint64_t> loaded_;
    std::map<std::uint64_t, std::uint64_t> marked_;
};

/// Produces the rows of aerolith.audit_records(). Needs 8 bytes of memory for each committed change.
/// The optional argument restricts them to those with that object_id.
Status list_audit_records(std::span<const Value> arguments, SessionContext& session,
                          SessionTransaction& transaction, LedgerResult& result) {
    TRY(transaction.check_not_in_past("read the audit log"));
    LedgerStore ledger = statement_ledger(session);
    CommittedChanges committed(ledger, !arguments.empty());
    TRY(committed.load(session.eval()));
    constexpr std::size_t kClassColumn = 2;
    const auto columns = Registry::instance().sets("audit_records").front()->spec->columns;
    const auto add = [&](const LedgerEntry& entry) -> Status {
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
            const bool has_committed = TRY(committed.contains(change));
            value = Value::boolean(has_committed);
            // A failover can store a record twice, but each committed write must count once.
            if (has_committed && !row[kClassColumn].is_null() &&
                row[kClassColumn].as<std::string_view>() == "WRITE" && !committed.mark(change))
                return {};
        }
        TRY(session.eval().check_interrupts());
        return result.add(row, entry.fields.size());
    };
    if (arguments.empty()) return ledger.scan({kAuditLedgerTable}, add);
    return scan_audit_records_of(static_cast<Oid>(arguments[0].as<std::int32_t>()), ledger, add);
}

// The indexes are the field numbers that append_audit_record() writes.
constexpr std::pair<std::string_view, Oid> kAuditRecordColumns[] = {
    {"position", type_oid::kInt8},
    {"time", type_oid::kTimestamptz},
    {"class", type_oid::kText},
    {"command", type_oid::kText},
    {"object_type", type_oid::kText},
    {"object_name", type_oid::kText},
    {"object_id", type_oid::kOid},
    {"columns", type_oid::kTextArray},
    {"login", type_oid::kText},
    {"role", type_oid::kText},
    {"database", type_oid::kText},
    {"client_address", type_oid::kText},
    {"application_name", type_oid::kText},
    {"pid", type_oid::kInt4},
    {"statement", type_oid::kText},
    {"nested_statement", type_oid::kText},
    {"sqlstate", type_oid::kText},
    {"detail", type_oid::kText},
    {"committed", type_oid::kBool},
    {"identity", type_oid::kText}};

constexpr SetFunctionSpec kAuditSets[] = {
    {.oid = 15740,
     .signature = "aerolith.audit_records() -> setof record",
     .summary = "Lists the records of the audit log.",
     .columns = kAuditRecordColumns,
     .volatility = Volatility::kVolatile,
     .open = open_ledger_rows<list_audit_records>},
    {.oid = 15520,
     .signature = "aerolith_audit_records_of(oid) -> setof record",
     .summary = "Lists the audit records about one object, by index.",
     .columns = kAuditRecordColumns,
     .volatility = Volatility::kVolatile,
     .open = open_ledger_rows<list_audit_records>},
};

}  // namespace

std::span<const SetFunctionSpec> audit_sets() {
    return kAuditSets;
}

}  // namespace aerolith
