// The table functions of the pgstattuple extension (PostgreSQL manual, F.33). They scan the table with the caller's
// privileges. The storage engine has no free space inside its files, and a scan cannot see dead rows, so those columns
// are 0 and NULL.
#include "extensions/support/definitions.h"

namespace aerolith {

BuiltInExtension pgstattuple_extension() {
    constexpr std::string_view kLiveColumns =
        "OUT {0}tuple_count int8, OUT {0}tuple_len int8, OUT {0}tuple_percent float8, "
        "OUT dead_tuple_count int8, OUT dead_tuple_len int8, OUT dead_tuple_percent float8, "
        "OUT {0}free_space int8, OUT {0}free_percent float8";
    BuiltInExtension extension{"pgstattuple", "1.5", "count and measure the rows of a table"};
    extension.trusted = false;
    extension.script =
        fmt::format(R"(
        CREATE FUNCTION pgstattuple(reloid regclass, OUT table_len int8, {0}) STRICT LANGUAGE plpgsql
        SET search_path = pg_catalog, pg_temp SET row_security = off AS $$
        BEGIN
            IF NOT EXISTS (SELECT FROM pg_class WHERE oid = reloid AND relkind IN ('r', 'm')) THEN
                RAISE feature_not_supported USING MESSAGE =
                    format('cannot get tuple-level statistics for relation "%s"',
                           (SELECT relname FROM pg_class WHERE oid = reloid));
            END IF;
            EXECUTE format('SELECT count(*), coalesce(sum(pg_column_size(t.*)), 0) FROM ONLY %s t', reloid)
                INTO tuple_count, tuple_len;
            table_len := pg_table_size(reloid);
            tuple_percent := round(100.0 * tuple_len / greatest(table_len, tuple_len, 1), 2);
            free_space := 0;
            free_percent := 0;
        END $$;
        CREATE FUNCTION pgstattuple(relname text, OUT table_len int8, {0}) STRICT
            BEGIN ATOMIC SELECT * FROM pgstattuple(relname::regclass); END;
        CREATE FUNCTION pgstattuple_approx(reloid regclass, OUT table_len int8,
                                           OUT scanned_percent float8, {1}) STRICT
        BEGIN ATOMIC
            SELECT table_len, 100::float8, tuple_count, tuple_len, tuple_percent, dead_tuple_count,
                dead_tuple_len, dead_tuple_percent, free_space, free_percent FROM pgstattuple(reloid);
        END;
        CREATE FUNCTION pg_relpages(relname regclass) RETURNS int8 STRICT
            RETURN (pg_catalog.pg_relation_size(relname) + 8191) / 8192;
        CREATE FUNCTION pg_relpages(relname text) RETURNS int8 STRICT
            RETURN pg_relpages(relname::regclass);
        REVOKE ALL ON FUNCTION {2} FROM PUBLIC;
        GRANT EXECUTE ON FUNCTION {2} TO pg_stat_scan_tables;)",
                    fmt::format(kLiveColumns, ""), fmt::format(kLiveColumns, "approx_"),
                    "pgstattuple(regclass), pgstattuple(text), pgstattuple_approx(regclass), "
                    "pg_relpages(regclass), pg_relpages(text)");
    return extension;
}

}  // namespace aerolith
