#include "server/migrate/final_copy.h"

#include "server/migrate/checksums.h"

namespace aerolith::migrate {

namespace {

constexpr std::size_t kLargeObjectChunkBytes = 1 << 20;

/// Returns the OID of each large object, and the statements that create it without its contents.
constexpr const char* kLargeObjectsQuery = R"(
    SELECT oid, concat_ws('; ',
        format('SELECT lo_create(%1$s); ALTER LARGE OBJECT %1$s OWNER TO %2$s', oid, lomowner::regrole),
        format('COMMENT ON LARGE OBJECT %s IS ', oid) || quote_literal(obj_description(oid, 'pg_largeobject')),
        CASE WHEN lomacl IS NOT NULL THEN format('REVOKE ALL ON LARGE OBJECT %s FROM %s', oid, lomowner::regrole) END,
        (SELECT string_agg(format('GRANT %s ON LARGE OBJECT %s TO %s %s', privilege_type, oid,
                                  coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC'),
                                  CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END), '; ') FROM aclexplode(lomacl)))
    FROM pg_largeobject_metadata)";

Status copy_unstreamed_tables(Migration& migration) {
    for (const SourceRelation& table : TRY(list_relations(migration.source, "r"))) {
        if (table.is_streamed()) continue;
        const std::string rows = fmt::format("FROM ONLY {} {}", table.name, table.filter);
        const std::string& columns = table.writable_columns;
        TRY(migration.target.query("DELETE " + rows));
        TRY(migration.source.copy_to(
            migration.target, fmt::format("SELECT {} {}", columns, rows),
            columns.empty() ? table.name : fmt::format("{} ({})", table.name, columns)));
        if (!migration.options.skip_verify && !TRY(compare_table(migration, table)))
            return error(SqlState::kDataCorrupted,
                         "the checksum of table {} differs after its copy", table.name);
        TRY(migration.target.query("ANALYZE " + table.name));
    }
    return {};
}

Status copy_large_objects(Migration& migration) {
    for (const auto& object : TRY(migration.source.query(kLargeObjectsQuery))) {
        TRY(migration.target.query(object[1]));
        for (std::size_t offset = 0;; offset += kLargeObjectChunkBytes) {
            const std::string hex = TRY(migration.source.value(
                "SELECT encode(lo_get($1, $2, $3), 'hex')",
                {object[0], std::to_string(offset), std::to_string(kLargeObjectChunkBytes)}));
            TRY(migration.target.query("SELECT lo_put($1, $2, decode($3, 'hex'))",
                                       {object[0], std::to_string(offset), hex}));
            if (hex.size() < 2 * kLargeObjectChunkBytes) break;
        }
    }
    return {};
}

Status copy_sequences(Migration& migration) {
    for (const SourceRelation& sequence : TRY(list_relations(migration.source, "S"))) {
        const auto state =
            TRY(migration.source.query("SELECT last_value, is_called FROM " + sequence.name));
        TRY(migration.target.query("SELECT setval($1::text::regclass, $2, $3)",
                                   {sequence.name, state[0][0], state[0][1]}));
    }
    return {};
}

/// Views can read each other through functions, which the catalog does not record. So all are emptied first, and a view
/// that meets an unpopulated one (55000) is tried again after the others.
Status refresh_materialized_views(Migration& migration) {
    Connection& target = migration.target;
    std::vector<std::string> pending;
    for (const SourceRelation& view : TRY(list_relations(migration.source, "m"))) {
        // --skip-unsupported may have omitted the view.
        if (TRY(target.value("SELECT to_regclass($1)", {view.name})).empty()) continue;
        TRY(target.query(fmt::format("REFRESH MATERIALIZED VIEW {} WITH NO DATA", view.name)));
        pending.push_back(view.name);
    }
    // The queries of the views expect the settings of an ordinary session.
    for (const auto& setting :
         TRY(migration.source.query("SELECT name, reset_val FROM pg_settings WHERE name IN "
                                    "('search_path', 'TimeZone', 'DateStyle', 'row_security')")))
        TRY(target.query("SELECT pg_catalog.set_config($1, $2, true)", setting));
    while (!pending.empty()) {
        std::vector<std::string> postponed;
        for (const std::string& view : pending) {
            auto refreshed = target.query(fmt::format(
                "SAVEPOINT attempt; REFRESH MATERIALIZED VIEW {}; RELEASE attempt", view));
            if (refreshed.ok()) continue;
            postponed.push_back(view);
            if (refreshed.error().state() != SqlState::kObjectNotInPrerequisiteState ||
                postponed.size() == pending.size())
                return refreshed.take_error().context("while refreshing materialized view " + view);
            TRY(target.query("ROLLBACK TO attempt"));
        }
        pending = std::move(postponed);
    }
    return {};
}

}  // namespace

Status copy_unstreamed_data(Migration& migration) {
    TRY(copy_unstreamed_tables(migration));
    TRY(copy_large_objects(migration));
    TRY(copy_sequences(migration));
    return refresh_materialized_views(migration);
}

}  // namespace aerolith::migrate
