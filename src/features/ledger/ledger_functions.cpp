#include "ddl/access/authorize.h"
#include "ddl/sharding/operator_statement.h"
#include "features/ledger/ledger_disclosure.h"
#include "features/ledger/ledger_erasure.h"
#include "features/ledger/ledger_signing.h"
#include "features/support/ledger_access.h"
#include "replication/ledger/audit_index.h"
#include "replication/ledger/ledger_checkpoint.h"
#include "runtime/failpoint.h"
#include "runtime/jobs.h"
#include "security/base64.h"
#include "session/session_function.h"

namespace aerolith {
namespace {

/// Returns the highest attnum in a `define` entry, whose third field is like `1 id integer, 2 "a, b" numeric(5,2)`.
Result<std::int16_t> last_defined_column(const LedgerEntry& entry) {
    std::int16_t last = 0;
    for (const auto& [number, text] : TRY(split_ledger_fields(entry.fields))) {
        bool is_quoted = false;
        for (std::size_t at = 0; number == 3 && at < text.size(); ++at) {
            if (at == 0 || (!is_quoted && text.substr(0, at).ends_with(", ")))
                std::from_chars(text.data() + at, text.data() + text.size(), last);
            is_quoted ^= text[at] == '"';
        }
    }
    return last;
}

/// Pairs the entries that begin and end row versions. An entry has no row identity, which a table rewrite would change,
/// so a version ends at the next unpaired removal of a row with the same values.
class LedgerHistory {
  public:
    /// Omits the versions that have no value for one of the `required` columns, which a policy would take for NULL.
    LedgerHistory(const std::vector<RelationPtr>& family, std::set<std::int16_t> required,
                  SessionContext& session)
        : root_(family[0]), required_(std::move(required)), session_(session) {
        for (const RelationPtr& table : family) {
            ids_.insert(ledger_table_id(*table));
            Member& member = members_[ledger_table_id(*table)];
            member.table = table;
            for (const ColumnDescriptor& column : root_->columns)
                if (!column.dropped && required_.contains(column.number))
                    member.last_required =
                        std::max(member.last_required, table->find_column(column.name)->number);
        }
    }

    Status read(std::int64_t first, std::int64_t last, LedgerResult& result) {
        LedgerStore ledger = statement_ledger(session_);
        TRY(ledger.scan(ids_, std::bind_front(&LedgerHistory::note_end, this)));
        return ledger.scan(ids_, [&](const LedgerEntry& entry) -> Status {
            if (!begins_version(entry.kind) || entry.is_erased || entry.time() > last) return {};
            const std::optional<std::int64_t> end = TRY(take_end(entry));
            if (end && *end <= first) return {};
            if (lacks_required_column(entry, end)) return {};
            std::vector<Value> row = TRY(values_of(entry));
            if (row.empty()) return {};
            append_entry_columns(entry, row);
            row.push_back(
                Value::of<std::int64_t>({type_oid::kTimestamptz}, end.value_or(INT64_MAX)));
            return result.add(row, entry.fields.size());
        });
    }

  private:
    struct Member {
        RelationPtr table;
        std::map<std::pair<Digest, std::uint64_t>, std::int64_t>
            removals;                                  // times, by values and position
        std::map<std::uint64_t, std::int64_t> resets;  // times, by position
        std::int16_t last_required = 0;                // the newest of the required columns
        std::uint64_t added_position = UINT64_MAX;  // of the first definition that has this column
        std::int64_t added_time = 0;
    };

    /// A version that outlived the transaction that added a column did have NULL in that column.
    bool lacks_required_column(const LedgerEntry& entry, std::optional<std::int64_t> end) const {
        const Member& member = members_.at(entry.table);
        if (member.last_required == 0 || entry.position > member.added_position) return false;
        return member.added_position == UINT64_MAX || (end && *end <= member.added_time);
    }

    /// Ignores dropped columns, which only the earlier entry of a pair may have.
    static Result<Digest> hash_values(const LedgerEntry& entry, const RelationDescriptor& table) {
        std::string live;
        for (const auto& [number, text] : TRY(split_ledger_fields(entry.fields)))
            if (number > 0 && number < table.next_column && !table.column(number).dropped)
                append_ledger_field(number, text, live);
        return digest_of(live);
    }

    Status note_end(const LedgerEntry& entry) {
        Member& member = members_.at(entry.table);
        if (entry.kind == LedgerKind::kReset) member.resets[entry.position] = entry.time();
        if (entry.kind == LedgerKind::kDefine && entry.position < member.added_position &&
            TRY(last_defined_column(entry)) >= member.last_required) {
            member.added_position = entry.position;
            member.added_time = entry.time();
        }
        if (!ends_version(entry.kind) || entry.is_erased) return {};
        const Digest values = TRY(hash_values(entry, *member.table));
        member.removals[{values, entry.position}] = entry.time();
        return session_.eval().check_interrupts();
    }

    /// Returns the time at which the version ended, or nullopt if it is current.
    Result<std::optional<std::int64_t>> take_end(const LedgerEntry& entry) {
        Member& member = members_.at(entry.table);
        const auto reset = member.resets.upper_bound(entry.position);
        std::optional<std::int64_t> end;
        if (reset != member.resets.end()) end = reset->second;
        if (member.removals.empty()) return end;
        const Digest values = TRY(hash_values(entry, *member.table));
        const auto removal = member.removals.upper_bound({values, entry.position});
        if (removal != member.removals.end() && removal->first.first == values &&
            (!end || removal->first.second < reset->first)) {
            end = removal->second;
            member.removals.erase(removal);
        }
        return end;
    }

    /// Returns no values if that of a required column is not valid for the column's current type.
    Result<std::vector<Value>> values_of(const LedgerEntry& entry) {
        const RelationPtr& table = members_.at(entry.table).table;
        const std::vector<LedgerField> fields = TRY(split_ledger_fields(entry.fields));
        std::vector<Value> row;
        for (const ColumnDescriptor& column : root_->columns) {
            if (column.dropped) continue;
            const std::int16_t number =
                table == root_ ? column.number : table->find_column(column.name)->number;
            const auto field = std::ranges::find(fields, number, &LedgerField::number);
            row.push_back(field == fields.end() ? Value::null({column.type.oid})
                                                : TRY(parse(field->text, column)));
            if (field != fields.end() && row.back().is_null() && required_.contains(column.number))
                return std::vector<Value>();
        }
        row.push_back(Value::of({type_oid::kOid}, static_cast<std::int32_t>(table->oid)));
        return row;
    }

    /// An error would make the whole history unreadable after a type change, and could show a value that a policy hides.
    Result<Value> parse(std::string_view text, const ColumnDescriptor& column) {
        Result<Value> value = parse_ledger_value(text, {column.type.oid}, ledger_format());
        if (value.ok()) return value;
        TRY(session_.cancel_token().check());
        if (unreadable_.insert(column.number).second)
            session_.notice(Severity::kWarning,
                            fmt::format("earlier values of column \"{}\" are not valid for its "
                                        "current type and are shown as NULL",
                                        column.name));
        return Value::null({column.type.oid});
    }

    const RelationPtr root_;
    const std::set<std::int16_t> required_;
    SessionContext& session_;
    std::set<LedgerTableId> ids_;
    std::map<LedgerTableId, Member> members_;
    std::set<std::int16_t> unreadable_;
};

/// Produces the rows of FOR SYSTEM_TIME, in the layout that planner/bind/from/system_time.h describes. The arguments are
/// the table, ONLY, AS OF (which ignores the last time), the first and last time, and the attnums (two bytes each) of
/// the columns that policies read. A version without a value for such a column is omitted.
/// The plan checks privileges and row security.
Status read_ledger_versions(std::span<const Value> arguments, SessionContext& session,
                            LedgerResult& result) {
    const auto oid = static_cast<Oid>(arguments[0].as<std::int32_t>());
    const auto first = arguments[3].as<std::int64_t>();
    const auto last = arguments[2].as<bool>() ? first : arguments[4].as<std::int64_t>();
    const std::vector<RelationPtr> family =
        TRY(ledger_family(oid, arguments[1].as<bool>(), session.catalog()));
    if (first > last) return {};
    std::set<std::int16_t> required;
    for (auto numbers = arguments[5].as<std::string_view>(); !numbers.empty();
         numbers.remove_prefix(2))
        required.insert(static_cast<std::int16_t>(load_little<std::uint16_t>(numbers.data())));
    return LedgerHistory(family, std::move(required), session).read(first, last, result);
}

Result<Value> ledger_checkpoint_call(SessionContext& session, const std::vector<Value>& arguments) {
    const SessionEval::Away away = session.away();
    if (!arguments.empty() && !authority_of(session).is_superuser(session.current_role()))
        return Error(SqlState::kInsufficientPrivilege,
                     "must be superuser to publish a ledger checkpoint");
    if (!arguments.empty() && arguments[0].as<std::string_view>().starts_with("file:"))
        TRY(check_host_access("write a ledger checkpoint to a server file", session));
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

Result<Value> ledger_inclusion_call(SessionContext& session, const std::vector<Value>& arguments) {
    const SessionEval::Away away = session.away();
    const ProofTarget target = TRY(ProofTarget::of(arguments, session));
    const auto position = static_cast<std::uint64_t>(arguments[0].as<std::int64_t>());
    if (position >= target.size)
        return error(SqlState::kInvalidParameterValue, "the ledger checkpoint has no entry {}",
                     arguments[0].as<std::int64_t>());
    LedgerStore ledger = newest_ledger(session);
    const std::vector<Digest> hashes =
        TRY(prove_inclusion(position, target.size, ledger.subtrees()));
    const LedgerEntry entry = TRY(ledger.entry(position));
    TRY(disclose_ledger(ValueExit::kLedgerProof, {entry.table}, session));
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

Status list_ledger_entries(std::span<const Value>, SessionContext& session, LedgerResult& result) {
    TRY(disclose_ledger(ValueExit::kLedgerEntries, {}, session));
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

Status export_ledger(std::span<const Value>, SessionContext& session, LedgerResult& result) {
    TRY(disclose_ledger(ValueExit::kLedgerExport, {}, session));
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
