#include "session/feature.h"
#include "ddl/access/authorize.h"
#include "ddl/access/disclose.h"
#include "features/support/past_tables/past_tables.h"
#include "session/run/statement_runner.h"
#include "session/state/session_transaction.h"
#include "session/state/statement_support.h"
#include "session/statements/session_statements.h"
#include "storage/mvcc/version_scan.h"

namespace aerolith {
namespace {

struct DroppedTable {
    Oid oid = kInvalidOid;
    Timestamp last;  ///< the last timestamp at which it existed
};

/// Returns the dropped tables in any schema whose final name was `name`, most recently dropped first.
Result<std::vector<DroppedTable>> find_dropped(std::string_view name, StatementContext& session) {
    MvccStore& store = session.storage().store();
    std::map<Oid, std::pair<Timestamp, bool>>
        ends;  // the end of its last version, and whether that version has the name
    TRY(scan_changes(
        store, {session.store().descriptors_of(ObjectClass::kRelation)},
        store.horizon_of(kDescriptorIndex), session.transaction().visible(),
        [&](const VersionLife& version) -> Status {
            const RelationDescriptor relation = TRY(decode_relation(version.row));
            auto& known = ends[relation.oid];
            if (version.end > known.first)
                known = {version.end, relation.name == name && !relation.temporary};
            return {};
        },
        [&](std::string_view) -> Result<bool> {
            TRY(session.cancel_token().check());
            return true;
        }));
    std::vector<DroppedTable> dropped;
    for (const auto& [oid, end] : ends)
        if (end.second && end.first != VersionLife::kOpenEnd && !session.catalog().relation(oid))
            dropped.push_back({oid, {end.first.value - 1}});
    std::ranges::sort(dropped, std::greater(), &DroppedTable::last);
    return dropped;
}

Status undrop(const RelationPtr& table, const CatalogPtr& then, const Snapshot& snapshot,
              const ast::TableAs& asked, SessionContext& session, SessionTransaction& transaction,
              UtilityRunner& utilities) {
    PastTables past{then, session.database(), true};
    TRY(past.add(table, asked, [&](const RelationDescriptor& child) {
        return !session.catalog().relation(child.oid);
    }));
    for (const RelationPtr& each : past.tables) TRY(require_owner(*each, session));
    PastContents contents;
    contents.scan = [&](const RelationPtr& old, const RowVisitor& each) {
        return scan_rows(old, KeySpan::of_prefix(index_prefix(old->storage)), snapshot,
                         session.transaction(), session.eval(), each);
    };
    return recreate_tables(past, contents, session, transaction, utilities);
}

Result<std::string> execute_undrop(const ast::Statement& syntax, SessionContext& session,
                                   SessionTransaction& transaction, UtilityRunner& utilities) {
    const ast::TableAs& asked = syntax.as<ast::UndropStatement>().table;
    TRY(require_writable("UNDROP TABLE", session));
    if (!asked.name.database.empty() && asked.name.database != session.database_name())
        return not_supported("UNDROP TABLE in another database", asked.name.location);
    TRY(disclose({ValueExit::kCopy}, session));
    TRY(session.transaction().begin_statement());
    std::uint64_t generation = 0;
    const CatalogPtr committed = TRY(session.catalog_state().committed(generation));
    const std::vector<DroppedTable> dropped = TRY(find_dropped(asked.name.name, session));
    for (const std::string& schema : schemas_to_search(asked.name, session)) {
        const SchemaDescriptor* there = committed->find_schema(schema);
        const RelationPtr going =
            there ? committed->find_relation(there->oid, asked.name.name) : nullptr;
        if (going && !session.catalog().relation(going->oid))
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "cannot undrop table \"{}\": it was dropped by the current transaction",
                         going->name)
                .hint("Use ROLLBACK to undo the DROP.");
        for (const auto& [oid, last] : dropped) {
            const PastSnapshot snapshot = TRY(session.transaction().past_snapshot_at(last));
            const CatalogPtr then = TRY(session.catalog_state().at(last));
            const RelationPtr table = then->relation(oid);
            if (!table || then->schema(table->schema)->name != schema) continue;
            TRY(undrop(table, then, *snapshot, asked, session, transaction, utilities));
            return std::string("UNDROP TABLE");
        }
    }
    return error(SqlState::kUndefinedTable, "no recently dropped table named \"{}\" was found",
                 asked.name.name)
        .hint(
            "UNDROP TABLE works for ten minutes after the DROP, or for the table's retention "
            "period. Use RESTORE TABLE to restore it from a backup.")
        .at(asked.name.location);
}

}  // namespace

Feature undrop_feature() {
    return {.statements = {{ast::StatementKind::kUndrop, with_components<execute_undrop>}}};
}

}  // namespace aerolith
