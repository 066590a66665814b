
#include "ddl/access/authorize.h"
#include "features/ledger/ledger_erasure.h"
#include "features/ledger/ledger_history.h"
#include "features/ledger/ledger_signing.h"
#include "replication/ledger/audit_index.h"
#include "replication/ledger/ledger_checkpoint.h"
#include "runtime/failpoint.h"
#include "runtime/jobs.h"
#include "security/base64.h"
#include "session/session_function.h"

namespace aerolith {
namespace {

Result<Value> ledger_checkpoint_call(SessionContext& session, const std::vector<Value>& arguments) {
    const SessionEval::Away away = session.away();
    if (!arguments.empty() && !authority_of(session).is_superuser(session.current_role()))
        return Error(SqlState::kInsufficientPrivilege,
                     "must be superuser to publish a ledger checkpoint");
    const std::string text = TRY(take_ledger_checkpoint(session));
    if (!arguments.empty())
        TRY(publish_ledger_checkpoint(text, arguments[0].as<std::string_view>(),
                                      session.cancel_token()));
    return Value::text(text);
}

/// The checkpoint that a proof leads to.
struct ProofTarget {
    std::string text;
    std::uint64_t size = 0;

    /// Returns the checkpoint in the second argument or, without one, a new checkpoint.
    static Result<ProofTarget> of(const std::vector<Value>& arguments, SessionContext& session) {
        ProofTarget target;
        target.text = arguments.size() > 1 ? std::string(arguments[1].as<std::string_view>())
                                           : TRY(take_ledger_checkpoint(session));
        if (target.text.ends_with('\n')) target.text.pop_back();
        target.size = TRY(size_of(target.text, session));
        return target;
    }

    static Result<std::uint64_t> size_of(std::string_view text, CatalogView& session) {
        const Result<LedgerCheckpoint> checkpoint = LedgerCheckpoint::parse(text);
        if (!checkpoint.ok() || checkpoint->tree.size == 0)
            return Error(SqlState::kInvalidParameterValue,
                         "the argument is not a ledger checkpoint");
        if (checkpoint->tree.size > TRY(newest_ledger(session).sealed()))
            return Error(SqlState::kInvalidParameterValue,
                         "the checkpoint has more entries than the ledger")
                .detail("It belongs to another ledger, or this ledger has been rolled back.");
        return checkpoint->tree.size;
    }

    Value with_proof(std::string_view start, const std::vector<Digest>& hashes) const {
        std::string proof = fmt::format("{}\n{}", text, start);
        for (const Digest& hash : hashes) (proof += ' ') += base64_encode(bytes_of(hash));
        return Value::text(proof);
    }
};

Result<Value> ledger_inclusion_call(SessionContext& session, SessionFeatures& features,
                                    const std::vector<Value>& arguments) {
    const SessionEval::Away away = session.away();
    const ProofTarget target = TRY(ProofTarget::of(arguments, session));
    TRY(features.check(&SessionHooks::before_bulk_access, BulkAccess::kRead, "LEDGER PROOF"));
    const auto position = static_cast<std::uint64_t>(arguments[0].as<std::int64_t>());
    if (position >= target.size)
        return error(SqlState::kInvalidParameterValue, "the ledger checkpoint has no entry {}",
                     arguments[0].as<std::int64_t>());
    LedgerStore ledger = newest_ledger(session);
    const std::vector<Digest> hashes =
        TRY(prove_inclusion(position, target.size, ledger.subtrees()));
    const LedgerEntry entry = TRY(ledger.entry(position));
    TRY(require_unmasked_ledger(session, entry.table));
    return target.with_proof("inclusion " + base64_encode(entry.encode()), hashes);
}

Result<Value> ledger_consistency_call(SessionContext& session,
                                      const std::vector<Value>& arguments) {
    const SessionEval::Away away = session.away();
    const ProofTarget target = TRY(ProofTarget::of(arguments, session));
    const std::uint64_t old =
        TRY(ProofTarget::size_of(arguments[0].as<std::string_view>(), session));
    if (old > target.size)
        return Error(SqlState::kInvalidParameterValue,
                     "the first checkpoint is later than the second");
    LedgerStore ledger = newest_ledger(session);
    const std::vector<Digest> hashes = TRY(prove_consistency(old, target.size, ledger.subtrees()));
    return target.with_proof(fmt::format("consistency {}", old), hashes);
}

Result<Value> ledger_table_id_call(CatalogView& session, const std::vector<Value>& arguments) {
    const RelationPtr table = session.catalog().relation(oid_at(arguments, 0));
    const auto id = static_cast<std::int64_t>(table ? ledger_table_id(*table) : 0);
    return id ? Value::int8(id) : Value::null({type_oid::kInt8});
}

Status list_ledger_entries(std::span<const Value>, SessionContext& session,
                           SessionFeatures& features, LedgerResult& result) {
    TRY(features.check(&SessionHooks::before_bulk_access, BulkAccess::kRead, "LEDGER ENTRIES"));
    TRY(require_unmasked_ledger(session));
    return statement_ledger(session).scan({}, [&](const LedgerEntry& entry) -> Status {
        std::vector<Value> row;
        append_entry_columns(entry, row);
        row.push_back(Value::int8(static_cast<std::int64_t>(entry.table)));
        const std::string json = TRY(entry.fields_as_json());
        row.push_back(entry.is_erased ? Value::null({type_oid::kJson})
                                      : Value::of<std::string_view>({type_oid::kJson}, json));
        return result.add(row, json.size());
    });
}

/// Returns false if an erasure has committed after the checkpoint, which then does not explain the missing values.
/// Also detects entries that history queries would show although the tree lacks them.
Result<bool> is_ledger_exportable(LedgerStore& ledger, std::uint64_t size) {
    std::uint64_t covered = 0;
    bool has_later_erasure = false;
    TRY(ledger.scan({}, [&](const LedgerEntry& entry) {
        covered += entry.position < size;
        has_later_erasure |= entry.position >= size && entry.kind == LedgerKind::kErase;
        return Status();
    }));
    if (covered != size)
        return ledger_invalid(fmt::format("{} entries are stored instead of {}", covered, size));
    return !has_later_erasure;
}

Status write_ledger_export(SessionContext& session, LedgerResult& result, Job& job) {
    for (;;) {
        const ProofTarget target = TRY(ProofTarget::of({}, session));
        job.progress(0, target.size);
        TRY(failpoint("ledger.exporting", session.cancel_token()));
        const Snapshot snapshot{session.transaction().visible()};
        LedgerStore ledger(session.transaction(), snapshot, session.database(),
                           session.cancel_token());
        if (!TRY(is_ledger_exportable(ledger, target.size))) continue;
        TRY(check_audit_index(session.transaction(), snapshot, session.database(),
                              session.cancel_token()));
        TRY(result.add({Value::text(target.text)}, target.text.size()));
        for (std::uint64_t position = 0; position < target.size; ++position) {
            const std::string line = "entry " + base64_encode(TRY(ledger.entry(position)).encode());
            TRY(result.add({Value::text(line)}, line.size()));
            TRY(session.cancel_token().check());
            job.advance();
        }
        return {};
    }
}

Status export_ledger(std::span<const Value>, SessionContext& session, SessionFeatures& features,
                     LedgerResult& result) {
    TRY(features.check(&SessionHooks::before_bulk_access, BulkAccess::kRead, "LEDGER EXPORT"));
    TRY(require_unmasked_ledger(session));
    return run_as_job("ledger export", fmt::format("database {}", session.database()),
                      session.cancel_token(),
                      [&](Job& job) { return write_ledger_export(session, result, job); });
}

constexpr SetColumn kLedgerEntryColumns[] = {{"position", type_oid::kInt8},
                                             {"operation", type_oid::kText},
                                             {"xid", type_oid::kInt8},
                                             {"role", type_oid::kText},
                                             {"committed", type_oid::kTimestamptz},
                                             {"table_id", type_oid::kInt8},
                                             {"fields", type_oid::kJson}};

constexpr FunctionSpec kLedgerCalls[] = {
    volatile_call<ledger_checkpoint_call>(15730, "aerolith.ledger_checkpoint() -> text",
                                          "Returns a signed checkpoint of the ledger."),
    volatile_call<ledger_checkpoint_call>(
        15731, "aerolith.ledger_checkpoint(text) -> text",
        "Returns a signed checkpoint of the ledger, and writes it to a folder or S3."),
    volatile_call<ledger_inclusion_call>(15732, "aerolith.ledger_inclusion_proof(bigint) -> text",
                                         "Proves that an entry is in the ledger."),
    volatile_call<ledger_inclusion_call>(15733,
                                         "aerolith.ledger_inclusion_proof(bigint, text) -> text",
                                         "Proves that the given checkpoint includes an entry."),
    volatile_call<ledger_consistency_call>(15734, "aerolith.ledger_consistency_proof(text) -> text",
                                           "Proves that the ledger extends an earlier checkpoint."),
    volatile_call<ledger_consistency_call>(15735,
                                           "aerolith.ledger_consistency_proof(text, text) -> text",
                                           "Proves that the second checkpoint extends the first."),
    volatile_call<ledger_table_id_call>(15736, "aerolith.ledger_table_id(regclass) -> bigint",
                                        "Returns the ID of a table in the ledger, or NULL."),
    in_turn(internal(15737, "aerolith.ledger_erase(regclass, name, text, text) -> bigint",
                     strict_session_kernel<erase_ledger_rows>,
                     "Erases the rows and row versions that have a value in a column.")),
    in_turn(internal(15738, "aerolith.ledger_erase_dropped(bigint, integer, text, text) -> bigint",
                     strict_session_kernel<erase_dropped_ledger_rows>,
                     "Erases row versions of a dropped table, or by a dropped column.")),
};

constexpr SetFunctionSpec kLedgerSets[] = {
    {.oid = 15720,
     .signature = "aerolith.ledger_entries() -> setof record",
     .summary = "Lists all entries of the ledger.",
     .columns = kLedgerEntryColumns,
     .volatility = Volatility::kVolatile,
     .open = open_ledger_rows<list_ledger_entries>},
    {.oid = 15721,
     .signature = "aerolith.ledger_export() -> setof text",
     .summary = "Returns a checkpoint and all its entries, for aerolith verify.",
     .volatility = Volatility::kVolatile,
     .open = open_ledger_rows<export_ledger>},
    {.oid = 15722,
     .signature = "aerolith_ledger_versions(oid, boolean, boolean, timestamptz, timestamptz, "
                  "bytea) -> setof record",
     .summary = "Implements FOR SYSTEM_TIME.",
     .volatility = Volatility::kVolatile,
     .takes_definitions = true,
     .open = open_ledger_rows<read_ledger_versions>},
};

}  // namespace

std::span<const FunctionSpec> ledger_calls() {
    return kLedgerCalls;
}
std::span<const SetFunctionSpec> ledger_sets() {
    return kLedgerSets;
}

}  // namespace aerolith
