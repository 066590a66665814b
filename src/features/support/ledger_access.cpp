#include "features/support/ledger_access.h"

#include "catalog/inheritance.h"
#include "ddl/alter_table/table_rewrite.h"
#include "replication/ledger/ledger_sealer.h"
#include "txn/transaction_manager.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

LedgerStore statement_ledger(SessionContext& session) {
    Transaction& transaction = session.transaction();
    return {transaction, session.frame().snapshot.value_or(transaction.snapshot()),
            session.database(), session.cancel_token()};
}

LedgerStore newest_ledger(CatalogView& session) {
    Transaction& transaction = session.transaction();
    return {transaction,
            {transaction.visible(), transaction.advance_command().visible_before},
            session.database(),
            session.cancel_token()};
}

LedgerVersionProbe ledger_version_probe(SessionContext& session) {
    return [&session](const std::set<LedgerTableId>& tables) -> Result<bool> {
        TRY(session.storage().transactions().catch_up(session.cancel_token()));
        const LatestRowsSnapshot newest(session);
        bool found = false;
        const auto note = [&](const LedgerEntry& entry) {
            found |= begins_version(entry.kind);
            return Status();
        };
        TRY(newest_ledger(session).scan(tables, note));
        return found;
    };
}

std::unique_ptr<SessionSlot> ledger_side_session(SessionContext& session) {
    auto slot = session.storage().transactions().attach_session(session.process().id,
                                                                &session.cancel_token());
    slot->set_database(session.database());
    return slot;
}

Status seal_ledger(SessionContext& session) {
    return seal_ledger_entries(session.storage(), *ledger_side_session(session),
                               session.database());
}

Result<std::vector<RelationPtr>> ledger_family(Oid oid, bool only, const Catalog& catalog) {
    std::vector<RelationPtr> tables{catalog.relation(oid)};
    if (!tables[0] || !ledger_table_id(*tables[0]))
        return error(SqlState::kWrongObjectType, "\"{}\" is not a ledger table",
                     tables[0] ? tables[0]->name : std::to_string(oid));
    if (!only) std::ranges::move(descendants_of(oid, catalog), std::back_inserter(tables));
    return tables;
}

Status LedgerResult::add(const std::vector<Value>& row, std::size_t bytes) {
    for (std::size_t i = 0; i < row.size(); ++i) {
        if (i == batch_.columns.size()) batch_.columns.emplace_back(row[i].type(), kVectorSize);
        batch_.columns[i].set_value(batch_.size, row[i]);
    }
    bytes_ += bytes;
    return ++batch_.size == kVectorSize || bytes_ >= kVectorBytes ? store_batch() : Status();
}

Status LedgerResult::store_batch() {
    TRY(rows_->add(batch_));
    for (Vector& column : batch_.columns) column.reset();
    batch_.size = bytes_ = 0;
    return {};
}

Status LedgerResult::finish() {
    if (batch_.size > 0) TRY(store_batch());
    return rows_->finish();
}

Status LedgerResult::next(EvalContext&, Chunk& out) {
    out.size = 0;
    if (!expected_.empty() && !batch_.columns.empty() &&
        !std::ranges::equal(expected_, batch_.columns, {}, {}, &Vector::type))
        return not_supported("FOR SYSTEM_TIME with an earlier definition of the table");
    if (rows_->position() < rows_->size()) out = TRY(rows_->next(kVectorSize));
    return {};
}

Result<Value> parse_ledger_value(std::string_view text, Type type, const FormatSettings& format) {
    Value value = TRY(parse_typed(text, {base_type(type).oid, type.typmod}, format));
    value.set_type(type);
    return value;
}

void append_entry_columns(const LedgerEntry& entry, std::vector<Value>& row) {
    row.push_back(Value::int8(static_cast<std::int64_t>(entry.position)));
    row.push_back(Value::text(entry.operation()));
    row.push_back(Value::int8(entry.xid));
    row.push_back(Value::text(entry.role));
    row.push_back(Value::of({type_oid::kTimestamptz}, entry.time()));
}

}  // namespace aerolith
