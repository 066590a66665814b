#include "functions/families.h"
#include "functions/misc/catalog_kernel.h"

// Functions on the ledger. They are implemented in features/ledger.
namespace aerolith {
namespace {

constexpr FunctionSpec kLedgerFunctions[] = {
    volatile_(internal(15730, "aerolith.ledger_checkpoint() -> text",
                       strict_catalog_kernel<"ledger_checkpoint">,
                       "Returns a signed checkpoint of the ledger.")),
    volatile_(
        internal(15731, "aerolith.ledger_checkpoint(text) -> text",
                 strict_catalog_kernel<"ledger_checkpoint">,
                 "Returns a signed checkpoint of the ledger, and writes it to a folder or S3.")),
    volatile_(internal(15732, "aerolith.ledger_inclusion_proof(bigint) -> text",
                       strict_catalog_kernel<"ledger_inclusion_proof">,
                       "Proves that an entry is in the ledger.")),
    volatile_(internal(15733, "aerolith.ledger_inclusion_proof(bigint, text) -> text",
                       strict_catalog_kernel<"ledger_inclusion_proof">,
                       "Proves that the given checkpoint includes an entry.")),
    volatile_(internal(15734, "aerolith.ledger_consistency_proof(text) -> text",
                       strict_catalog_kernel<"ledger_consistency_proof">,
                       "Proves that the ledger extends an earlier checkpoint.")),
    volatile_(internal(15735, "aerolith.ledger_consistency_proof(text, text) -> text",
                       strict_catalog_kernel<"ledger_consistency_proof">,
                       "Proves that the second checkpoint extends the first.")),
    volatile_(internal(15736, "aerolith.ledger_table_id(regclass) -> bigint",
                       strict_catalog_kernel<"ledger_table_id">,
                       "Returns the ID of a table in the ledger, or NULL.")),
    in_turn(internal(15737, "aerolith.ledger_erase(regclass, name, text, text) -> bigint",
                     strict_catalog_kernel<"ledger_erase">,
                     "Erases the rows and row versions that have a value in a column.")),
    in_turn(internal(15738, "aerolith.ledger_erase_dropped(bigint, integer, text, text) -> bigint",
                     strict_catalog_kernel<"ledger_erase_dropped">,
                     "Erases row versions of a dropped table, or by a dropped column.")),
};

template <FunctionName name>
Result<std::unique_ptr<SetSource>> open_ledger_rows(EvalContext& context,
                                                    std::span<const Value> arguments) {
    return context.open_catalog_rows(name.value, arguments);
}

constexpr std::pair<std::string_view, Oid> kLedgerEntryColumns[] = {
    {"position", type_oid::kInt8},
    {"operation", type_oid::kText},
    {"xid", type_oid::kInt8},
    {"role", type_oid::kText},
    {"committed", type_oid::kTimestamptz},
    {"table_id", type_oid::kInt8},
    {"fields", type_oid::kJson}};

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

constexpr SetFunctionSpec kLedgerSets[] = {
    {.oid = 15740,
     .signature = "aerolith.audit_records() -> setof record",
     .summary = "Lists the records of the audit log.",
     .columns = kAuditRecordColumns,
     .volatility = Volatility::kVolatile,
     .open = open_ledger_rows<"ledger_audit">},
    {.oid = 15520,
     .signature = "aerolith_audit_records_of(oid) -> setof record",
     .summary = "Lists the audit records about one object, by index.",
     .columns = kAuditRecordColumns,
     .volatility = Volatility::kVolatile,
     .open = open_ledger_rows<"ledger_audit">},
    {.oid = 15720,
     .signature = "aerolith.ledger_entries() -> setof record",
     .summary = "Lists all entries of the ledger.",
     .columns = kLedgerEntryColumns,
     .volatility = Volatility::kVolatile,
     .open = open_ledger_rows<"ledger_entries">},
    {.oid = 15721,
     .signature = "aerolith.ledger_export() -> setof text",
     .summary = "Returns a checkpoint and all its entries, for aerolith verify.",
     .volatility = Volatility::kVolatile,
     .open = open_ledger_rows<"ledger_export">},
    {.oid = 15722,
     .signature = "aerolith_ledger_versions(oid, boolean, boolean, timestamptz, timestamptz, "
                  "bytea) -> setof record",
     .summary = "Implements FOR SYSTEM_TIME.",
     .volatility = Volatility::kVolatile,
     .takes_definitions = true,
     .open = open_ledger_rows<"ledger_versions">},
};

}  // namespace

std::span<const FunctionSpec> ledger_functions() {
    return kLedgerFunctions;
}
std::span<const SetFunctionSpec> ledger_set_functions() {
    return kLedgerSets;
}

}  // namespace aerolith
