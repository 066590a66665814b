#include "features/ledger/ledger_erasure.h"

#include "catalog/column_masks.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/tables/referencing.h"
#include "executor/foreign_keys/foreign_keys.h"
#include "executor/rows/table_writer.h"
#include "features/ledger/ledger_disclosure.h"
#include "features/support/ledger_access.h"
#include "functions/text/collation_key.h"
#include "planner/bind/stored/key_rules.h"
#include "session/session_function.h"
#include "txn/transaction_manager.h"
#include "types/type_info.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

std::string ledger_text_of(const Value& value) {
    return printed_text(value, ledger_format());
}

/// The value by which an erasure selects row versions. The ledger stores values as text, in the type that their column
/// had at the time.
class ErasureKey {
  public:
    /// Matches only exactly `text`, which must outlive the key. For a column whose type is no longer known.
    explicit ErasureKey(std::string_view text) : text_(text) {}

    /// Also matches the values that equal `text` under the default equality and the collation of `column`.
    static Result<ErasureKey> of(std::string_view text, const RelationDescriptor& table,
                                 const ColumnDescriptor& column, SessionContext& session) {
        ErasureKey key(text);
        key.type_ = {column.type.oid, base_type(column.type).typmod};
        key.collation_ = find_collation(column.collation);
        BindEnvironment environment = session.bind_environment();
        const KeyRules rules =
            TRY(bind_key_rules({column.number, nullptr, column.type}, table, environment));
        if (!rules.equality.empty()) key.rule_ = KeyRule::parse(rules.equality);
        Result<Value> value = parse_ledger_value(text, key.type_, session.format());
        if (value.ok())
            key.value_ = std::move(*value);
        else
            key.invalid_ = value.take_error();
        return key;
    }

    /// Returns whether the column with the attnum `number` matches in `fields` (LedgerEntry::fields). NULL never
    /// matches. Fails if a user-defined comparison function does.
    Result<bool> matches(std::string_view fields, std::int16_t number) const {
        const std::vector<LedgerField> split = TRY(split_ledger_fields(fields));
        const auto field = std::ranges::find(split, number, &LedgerField::number);
        if (field == split.end()) return false;
        if (field->text == text_) return true;
        if (!value_) return false;
        const Result<Value> recorded = parse_ledger_value(field->text, type_, ledger_format());
        return recorded.ok() ? equals(*recorded) : false;
    }

    /// Fails if the text is not valid input for the column's current type. It can still match versions from before a
    /// type change.
    Status check_valid() const {
        if (invalid_) return invalid_->clone();
        return {};
    }

  private:
    Result<bool> equals(const Value& other) const {
        const Oid type = type_.oid;
        if (const Oid btree = default_class_of(type))
            return TRY(TRY(class_calls_for(type))
                           ->compare(btree, type, collation_, value_->datum(), other.datum())) == 0;
        if (const Oid hash = equality_class_of(type))
            return TRY(class_calls_for(type))->equals(hash, type, value_->datum(), other.datum());
        const auto compare = type_info(base_type(type_).oid).compare;
        // Such a type has no `=`, like json, or one that is not an identity: that of box compares areas.
        if (!compare) return ledger_text_of(*value_) == ledger_text_of(other);
        const Value left = TRY(comparison_key(*value_)), right = TRY(comparison_key(other));
        return compare(left.datum(), right.datum()) == 0;
    }

    Result<Value> comparison_key(const Value& value) const {
        if (!rule_) return value;
        std::string key;
        TRY(map_strings(type_.oid, value.as<std::string_view>(), *rule_, append_comparison_key,
                        key));
        return Value::of<std::string_view>(type_, key);
    }

    std::string_view text_;
    Type type_{};
    const Collation* collation_ = nullptr;
    std::optional<KeyRule> rule_;  // set under a nondeterministic collation
    std::optional<Value> value_;
    std::optional<Error> invalid_;
};

/// Selects the versions to erase from one table.
struct ErasureFilter {
    const ErasureKey& key;
    std::int16_t number;

    Result<bool> matches(std::string_view fields) const { return key.matches(fields, number); }
};

/// A row that outlived the dropped column cannot be found by it, and would remain without its history.
Status check_versions_ended(const RelationDescriptor& table, const ErasureFilter& wanted,
                            StatementContext& session) {
    std::int64_t open = 0;
    const auto count = [&](const LedgerEntry& entry) -> Status {
        if (entry.kind == LedgerKind::kReset) open = 0;
        if (TRY(wanted.matches(entry.fields)))
            open += begins_version(entry.kind) - ends_version(entry.kind);
        return {};
    };
    const LatestRowsSnapshot newest(session);
    TRY(newest_ledger(session).scan({ledger_table_id(table)}, count));
    if (open <= 0) return {};
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "a matching row of \"{}\" still existed when the column was dropped", table.name)
        .hint("Erase that row by another column first.");
}

/// Only sealed entries can be erased, and only committed ones can be sealed.
Status prepare_erasure(SessionContext& session, SessionFeatures& features) {
    TRY(features.check(&SessionHooks::before_bulk_access, BulkAccess::kWrite, "LEDGER ERASE"));
    if (TRY(session.transaction().ledger_log())->flags & ChangeHead::kHasLedgerRows)
        return Error(
            SqlState::kActiveSqlTransaction,
            "cannot erase from the ledger in a transaction that has written to a ledger table");
    return seal_ledger(session);
}

/// Returns whether a row was deleted.
Result<bool> delete_erased_rows(const RelationPtr& table, const ErasureFilter& wanted,
                                StatementContext& session) {
    // An ordinary deletion would record the values again.
    const auto unrecorded = std::make_shared<RelationDescriptor>(*table);
    std::erase_if(unrecorded->options,
                  [](const std::string& option) { return option.starts_with("ledger"); });
    const ScopedRoleSwitch owner(table->owner, session);  // index expressions are evaluated
    const std::unique_ptr<ExecContext> exec = session.make_exec_context();
    const UnreadValues none;
    TableWriter writer(unrecorded, *exec);
    writer.begin_dml(none);
    writer.count_in(exec->session.changes);
    bool has_deleted = false;
    TRY(scan_rows(table, session, [&](const Chunk& rows, const std::string_view* keys) -> Status {
        for (std::size_t row = 0; row < rows.size; ++row) {
            std::string fields;
            append_ledger_row(*table, rows, row, fields);
            if (!TRY(wanted.matches(fields))) continue;
            has_deleted = true;
            TRY(session.transaction().lock_row(keys[row], RowLockMode::kUpdate));
            TRY(writer.erase(keys[row], rows, row));
        }
        return {};
    }));
    return has_deleted;
}

/// A referential action would fire triggers, and could record the erased key in another table's history, so none runs.
Status check_erased_rows_unreferenced(const RelationDescriptor& table, StatementContext& session) {
    InternalQueries& queries = session.internal_queries();
    for (ForeignKeyUse& use : references_to_rows(table, session.catalog(), true)) {
        if (!TRY(queries.hold(use))) continue;
        TRY(session.storage().transactions().catch_up(session.cancel_token()));
        const ScopedRoleSwitch owner(use.table->owner, session);
        Status kept = verify_foreign_key(use, queries, session.format());
        if (kept.ok()) continue;
        if (kept.error().state() != SqlState::kForeignKeyViolation) return kept;
        return error(SqlState::kForeignKeyViolation,
                     "erasure from table \"{}\" violates foreign key constraint \"{}\" on table "
                     "\"{}\"",
                     table.name, use.constraint().name, use.table->name)
            .hint("Erase or delete the referencing rows first.")
            .table(use.table_schema, use.table->name)
            .constraint(use.constraint().name);
    }
    return {};
}

Result<std::int64_t> erase_ledger_entries(LedgerTableId table, const ErasureFilter& wanted,
                                          std::string_view reason, StatementContext& session) {
    constexpr std::size_t kMaxPositions = 8192;
    const std::unique_ptr<ExecContext> exec = session.make_exec_context();
    LedgerStore ledger = newest_ledger(session);
    std::vector<std::uint64_t> positions;
    const auto record = [&]() -> Status {
        TRY(ledger.erase_bodies(positions));
        std::string fields;
        append_ledger_field(1, reason, fields);
        append_ledger_field(2, fmt::format("{}", fmt::join(positions, " ")), fields);
        positions.clear();
        return record_in_ledger(LedgerKind::kErase, table, fields, *exec);
    };
    std::int64_t erased = 0;
    const auto erase = [&](const LedgerEntry& entry) -> Status {
        if (!(begins_version(entry.kind) || ends_version(entry.kind)) ||
            !TRY(wanted.matches(entry.fields)))
            return {};
        if (entry.salt.empty()) return concurrent_update();
        positions.push_back(entry.position);
        ++erased;
        return positions.size() >= kMaxPositions ? record() : Status();
    };
    const LatestRowsSnapshot locked(
        session);  // SERIALIZABLE must not see the sealing as a conflict
    TRY(ledger.scan({table}, erase));
    if (!positions.empty()) TRY(record());
    return erased;
}

Result<std::vector<RelationPtr>> lock_ledger_family(Oid oid, StatementContext& session) {
    for (std::size_t locked = 0;;) {
        std::vector<RelationPtr> family = TRY(ledger_family(oid, false, session.catalog()));
        if (std::exchange(locked, family.size()) == family.size()) return family;
        for (const RelationPtr& table : family) {
            if (!session.claim_table_for_ddl(table->oid))
                return error(SqlState::kObjectInUse,
                             "cannot erase from \"{}\" because it is being used by active queries "
                             "in this session",
                             table->name);
            TRY(session.transaction().lock_relation(table->oid, RelationLockMode::kExclusive));
        }
        TRY(session.refresh_catalog());
    }
}

}  // namespace

Result<Value> erase_ledger_rows(SessionContext& session, SessionFeatures& features,
                                StatementRunner& runner, const std::vector<Value>& arguments) {
    const SessionEval::Away away = session.away();
    const TablesInUse::DdlScope claims(runner.tables_in_use());
    const std::vector<RelationPtr> family = TRY(lock_ledger_family(oid_at(arguments, 0), session));
    const auto name = arguments[1].as<std::string_view>();
    const ColumnDescriptor* column = family[0]->find_column(name);
    if (!column) return undefined_column(name, family[0]->name);
    const AccessChecker authority(session.catalog(), session.database());
    if (masked_columns(*family[0], session.current_role(), authority).contains(column->number))
        return mask_forbids("erase from", *family[0], column->number);
    if (column->generated == 'v') return not_supported("erasing by a virtual generated column");
    const ErasureKey key =
        TRY(ErasureKey::of(arguments[2].as<std::string_view>(), *family[0], *column, session));
    TRY(prepare_erasure(session, features));
    std::int64_t erased = 0;
    std::vector<RelationPtr> changed;
    for (const RelationPtr& table : family) {
        const ErasureFilter wanted{key, table->find_column(name)->number};
        if (TRY(delete_erased_rows(table, wanted, session))) changed.push_back(table);
        erased += TRY(erase_ledger_entries(ledger_table_id(*table), wanted,
                                           arguments[3].as<std::string_view>(), session));
    }
    for (const RelationPtr& table : changed) TRY(check_erased_rows_unreferenced(*table, session));
    if (erased == 0) TRY(key.check_valid());
    return Value::int8(erased);
}

Result<Value> erase_dropped_ledger_rows(SessionContext& session, SessionFeatures& features,
                                        const std::vector<Value>& arguments) {
    const SessionEval::Away away = session.away();
    const auto id = static_cast<LedgerTableId>(arguments[0].as<std::int64_t>());
    const auto number = arguments[1].as<std::int32_t>();
    if (id == 0 || !std::in_range<std::int16_t>(number))
        return Error(SqlState::kInvalidParameterValue, "table ID or column number is out of range");
    const ErasureKey key(arguments[2].as<std::string_view>());
    const ErasureFilter wanted{key, static_cast<std::int16_t>(number)};
    RelationPtr live;
    for (const auto& [oid, table] : session.catalog().relations())
        if (ledger_table_id(*table) == id) live = table;
    if (live && (number < 1 || number >= live->next_column || !live->column(wanted.number).dropped))
        return error(SqlState::kWrongObjectType,
                     "column {} of ledger table \"{}\" has not been dropped", number, live->name)
            .hint("Use aerolith.ledger_erase().");
    // The number of erased entries would confirm a guess.
    TRY(check_no_dropped_masks({id}, session));
    TRY(prepare_erasure(session, features));
    if (live) TRY(check_versions_ended(*live, wanted, session));
    return Value::int8(
        TRY(erase_ledger_entries(id, wanted, arguments[3].as<std::string_view>(), session)));
}

}  // namespace aerolith
