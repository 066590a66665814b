#include "features/backups/staged_tables.h"

#include "backup/incomplete_rows.h"
#include "backup/point_catalog.h"
#include "ddl/names.h"
#include "ddl/sharding/storage_id.h"
#include "session/run/statement_runner.h"
#include "session/state/session_context.h"
#include "session/state/session_transaction.h"
#include "types/text/encoding.h"

namespace aerolith {

StagedTables::StagedTables(SessionContext& session)
    : session_(session),
      slot_(session.storage().transactions().attach_session(0, &session.cancel_token())),
      transaction_(session.storage().transactions().begin(*slot_)) {}

Status StagedTables::find(const ast::TableAs& asked) {
    for (const std::string& name : schemas_to_search(asked.name, session_)) {
        const SchemaDescriptor* schema = past_.catalog->find_schema(name);
        if (const RelationPtr table =
                schema ? past_.catalog->find_relation(schema->oid, asked.name.name) : nullptr)
            return past_.add(table, asked, [](const RelationDescriptor&) { return true; });
    }
    return error(SqlState::kUndefinedTable, "table \"{}\" is not in the backup",
                 display_name(asked.name))
        .hint("Use WITH (until = ...) to choose a point in time at which the table existed.")
        .at(asked.name.location);
}

Status StagedTables::read(ast::List<ast::TableAs> names, BackupRun& run,
                          const RestorePoint& point) {
    const auto database_of = [&](const ast::TableAs& table) {
        return table.name.database.empty() ? session_.database_name()
                                           : std::string(table.name.database);
    };
    const PointCatalog catalog = TRY(PointCatalog::read(run, point));
    past_.database = TRY(catalog.find_database(database_of(names[0]))).oid;
    past_.catalog = TRY(catalog.of_database(past_.database));
    const Encoding &source = past_.catalog->encoding(), &target = session_.catalog().encoding();
    if (source.number != target.number)
        return error(SqlState::kFeatureNotSupported,
                     "cannot restore a table in encoding {} into a database in encoding {}",
                     source.name, target.name)
            .hint("Use RESTORE DATABASE, and then copy the table with pg_dump.");
    for (const ast::TableAs& asked : names) {
        if (database_of(asked) != database_of(names[0]))
            return not_supported("RESTORE TABLE from several databases", asked.name.location);
        TRY(find(asked));
    }
    TRY(check_complete(run, point, {past_.tables}));
    TRY(check_types_still_compatible(past_, session_.catalog()));
    for (const RelationPtr& relation : past_.sequences()) {
        const SequenceDescriptor& sequence = *relation->sequence;
        const auto state = TRY(catalog.sequence({relation->oid, sequence.generation}));
        contents_.sequences[relation->oid] =
            state ? SequenceState{state->last_value, state->is_called}
                  : SequenceState{sequence.restart.value_or(sequence.start)};
    }
    for (const RelationPtr& table : past_.tables)
        for (const IndexId storage : {table->storage, table->overflow})
            if (storage != 0) storages_[storage] = TRY(new_storage_id(session_));
    TRY(transaction_->begin_statement());
    return stage_rows(run, point, storages_, *transaction_);
}

Status StagedTables::revive(SessionTransaction& transaction, UtilityRunner& utilities) {
    const Snapshot snapshot = transaction_->advance_command();
    contents_.scan = [&](const RelationPtr& old, const RowVisitor& each) {
        auto staged = std::make_shared<RelationDescriptor>(*old);
        staged->storage = storages_.at(old->storage);
        if (old->overflow != 0) staged->overflow = storages_.at(old->overflow);
        // Keep only the primary key: other indexes may use types that do not exist here.
        std::erase_if(staged->indexes,
                      [&](const IndexDescriptor& index) { return index.storage != old->storage; });
        for (IndexDescriptor& index : staged->indexes) index.storage = staged->storage;
        return scan_rows(staged, KeySpan::of_prefix(index_prefix(staged->storage)), snapshot,
                         *transaction_, session_.eval(), each);
    };
    return recreate_tables(past_, contents_, session_, transaction, utilities);
}

}  // namespace aerolith
