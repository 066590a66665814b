#include "server/migrate/relations.h"

#include <cstdlib>

namespace aerolith::migrate {

namespace {

// Publishing a table without a usable replica identity would make its UPDATE and DELETE statements fail. Generated
// columns are not published, so an identity cannot rely on them; PostgreSQL 18 enforces that for FULL too.
constexpr const char* kRelationsQuery = R"(
    SELECT c.oid::regclass, a.all_names, a.writable_names, config.filter,
        CASE WHEN config.oid IS NOT NULL THEN 'belongs to an extension'
             WHEN relpersistence = 'u' THEN 'is unlogged'
             WHEN relreplident <> 'f' AND i.indkey IS NULL THEN 'has no replica identity'
             WHEN a.generated && i.indkey::int2[] OR relreplident = 'f' AND a.generated IS NOT NULL
                 THEN 'has a generated column in its replica identity' END,
        pg_table_size(c.oid)
    FROM pg_class c
    LEFT JOIN (SELECT unnest(extconfig), unnest(extcondition) FROM pg_extension) config (oid, filter)
        ON config.oid = c.oid
    LEFT JOIN pg_index i ON indrelid = c.oid AND indisvalid AND indimmediate
        AND (relreplident = 'd' AND indisprimary OR relreplident = 'i' AND indisreplident),
    LATERAL (
        SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum),
               string_agg(quote_ident(attname), ', ' ORDER BY attnum) FILTER (WHERE attgenerated = ''),
               array_agg(attnum) FILTER (WHERE attgenerated <> '')
        FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped
    ) a (all_names, writable_names, generated)
    WHERE relkind = $1 AND relpersistence <> 't' AND relispopulated
        AND relnamespace::regnamespace::text NOT IN ('pg_catalog', 'information_schema')
        AND (config.oid IS NOT NULL OR NOT EXISTS (
            SELECT FROM pg_depend WHERE classid = c.tableoid AND objid = c.oid AND deptype = 'e'))
    ORDER BY c.oid::regclass::text)";

}  // namespace

Result<std::vector<SourceRelation>> list_relations(Connection& source, const char* kind) {
    std::vector<SourceRelation> relations;
    for (const auto& row : TRY(source.query(kRelationsQuery, {kind})))
        relations.push_back(
            {row[0], row[1], row[2], row[3], row[4], std::strtoull(row[5].c_str(), nullptr, 10)});
    return relations;
}

std::string format_size(std::uint64_t bytes) {
    for (const char* unit : {"bytes", "kB", "MB"}) {
        if (bytes < 10 * 1024) return fmt::format("{} {}", bytes, unit);
        bytes /= 1024;
    }
    return fmt::format("{} GB", bytes);
}

}  // namespace aerolith::migrate
