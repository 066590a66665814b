#include "sysviews/sources.h"

namespace aerolith {
namespace {

constexpr ViewSource kViews[] = {
#define VIEW(schema, view, sql) {schema, view, sql},
#include "sysviews/facts/views.def"
#undef VIEW
    {"aerolith", "settings",
     "SELECT name, setting AS value, unit, context, short_desc AS summary FROM "
     "pg_catalog.pg_settings"},
    {"pg_catalog", "pg_stat_io", R"(
SELECT backend_type, object, 'normal'::text AS context,
       sum(value) FILTER (WHERE name = 'io_reads')::bigint AS reads,
       sum(value) FILTER (WHERE name = 'io_read_bytes') AS read_bytes,
       sum(value) FILTER (WHERE name = 'io_read_time')::float8 / 1000 AS read_time,
       sum(value) FILTER (WHERE name = 'io_writes')::bigint AS writes,
       sum(value) FILTER (WHERE name = 'io_write_bytes') AS write_bytes,
       sum(value) FILTER (WHERE name = 'io_write_time')::float8 / 1000 AS write_time,
       NULL::bigint AS writebacks, NULL::float8 AS writeback_time, NULL::bigint AS extends,
       NULL::numeric AS extend_bytes, NULL::float8 AS extend_time, NULL::bigint AS hits,
       NULL::bigint AS evictions, NULL::bigint AS reuses,
       sum(value) FILTER (WHERE name = 'io_syncs')::bigint AS fsyncs,
       sum(value) FILTER (WHERE name = 'io_sync_time')::float8 / 1000 AS fsync_time,
       NULL::timestamptz AS stats_reset
FROM (VALUES ('source rows', 'client backend', 'relation'), ('source temporary', 'client backend', 'temp file'),
             ('source upkeep', 'background writer', 'relation'), ('source log', 'walwriter', 'wal'))
     sources (label, backend_type, object) JOIN aerolith.node_metrics USING (label)
GROUP BY backend_type, object)"},
    {"pg_catalog", "pg_roles",
     "SELECT rolname, rolsuper, rolinherit, rolcreaterole, rolcreatedb, rolcanlogin, "
     "rolreplication, rolconnlimit, "
     "'********'::text AS rolpassword, rolvaliduntil, rolbypassrls, "
     "(SELECT s.setconfig FROM pg_catalog.pg_db_role_setting s "
     "WHERE s.setrole = pg_authid.oid AND s.setdatabase = 0) AS rolconfig, oid "
     "FROM pg_catalog.pg_authid"},
    {"pg_catalog", "pg_shadow",
     "SELECT rolname AS usename, oid AS usesysid, rolcreatedb AS usecreatedb, rolsuper AS "
     "usesuper, rolreplication AS userepl, "
     "rolbypassrls AS usebypassrls, rolpassword AS passwd, rolvaliduntil AS valuntil, "
     "(SELECT s.setconfig FROM pg_catalog.pg_db_role_setting s "
     "WHERE s.setrole = pg_authid.oid AND s.setdatabase = 0) "
     "AS useconfig "
     "FROM pg_catalog.pg_authid WHERE rolcanlogin"},
    {"pg_catalog", "pg_user",
     "SELECT rolname AS usename, oid AS usesysid, rolcreatedb AS usecreatedb, rolsuper AS "
     "usesuper, rolreplication AS userepl, "
     "rolbypassrls AS usebypassrls, '********'::text AS passwd, rolvaliduntil AS valuntil, "
     "(SELECT s.setconfig FROM pg_catalog.pg_db_role_setting s "
     "WHERE s.setrole = pg_authid.oid AND s.setdatabase = 0) AS useconfig "
     "FROM pg_catalog.pg_authid WHERE rolcanlogin"},
    {"pg_catalog", "pg_group",
     "SELECT rolname AS groname, oid AS grosysid, ARRAY(SELECT m.member FROM "
     "pg_catalog.pg_auth_members m "
     "WHERE m.roleid = a.oid) AS grolist FROM pg_catalog.pg_authid a WHERE NOT rolcanlogin"},
    {"pg_catalog", "pg_tables",
     "SELECT n.nspname AS schemaname, c.relname AS tablename, pg_get_userbyid(c.relowner) AS "
     "tableowner, NULL::name AS tablespace, "
     "c.relhasindex AS hasindexes, c.relhasrules AS hasrules, c.relhastriggers AS hastriggers, "
     "c.relrowsecurity AS rowsecurity "
     "FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace WHERE "
     "c.relkind = 'r'"},
    {"pg_catalog", "pg_policies",
     "SELECT n.nspname AS schemaname, c.relname AS tablename, p.polname AS policyname, "
     "CASE WHEN p.polpermissive THEN 'PERMISSIVE' ELSE 'RESTRICTIVE' END AS permissive, "
     "CASE WHEN p.polroles = '{0}' THEN '{public}'::name[] ELSE ARRAY(SELECT a.rolname FROM "
     "pg_catalog.pg_authid a WHERE a.oid = ANY (p.polroles) ORDER BY a.rolname) END AS roles, "
     "CASE p.polcmd WHEN 'r' THEN 'SELECT' WHEN 'a' THEN 'INSERT' WHEN 'w' THEN 'UPDATE' "
     "WHEN 'd' THEN 'DELETE' ELSE 'ALL' END AS cmd, "
     "pg_get_expr(p.polqual, p.polrelid) AS qual, "
     "pg_get_expr(p.polwithcheck, p.polrelid) AS with_check "
     "FROM pg_catalog.pg_policy p JOIN pg_catalog.pg_class c ON c.oid = p.polrelid "
     "JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace"},
    {"pg_catalog", "pg_views",
     "SELECT n.nspname AS schemaname, c.relname AS viewname, pg_get_userbyid(c.relowner) AS "
     "viewowner, "
     "pg_get_viewdef(c.oid) AS definition "
     "FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace WHERE "
     "c.relkind = 'v'"},
    {"pg_catalog", "pg_matviews",
     "SELECT n.nspname AS schemaname, c.relname AS matviewname, pg_get_userbyid(c.relowner) AS "
     "matviewowner, NULL::name AS tablespace, c.relhasindex AS hasindexes, "
     "c.relispopulated AS ispopulated, pg_get_viewdef(c.oid) AS definition "
     "FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace WHERE "
     "c.relkind = 'm'"},
    {"pg_catalog", "pg_indexes",
     "SELECT n.nspname AS schemaname, c.relname AS tablename, i.relname AS indexname, NULL::name "
     "AS tablespace, "
     "pg_get_indexdef(i.oid) AS indexdef FROM pg_catalog.pg_index x JOIN pg_catalog.pg_class c ON "
     "c.oid = x.indrelid "
     "JOIN pg_catalog.pg_class i ON i.oid = x.indexrelid JOIN pg_catalog.pg_namespace n ON n.oid = "
     "c.relnamespace"},
    {"pg_catalog", "pg_sequences",
     "SELECT n.nspname AS schemaname, c.relname AS sequencename, pg_get_userbyid(c.relowner) AS "
     "sequenceowner, "
     "s.seqtypid::regtype AS data_type, s.seqstart AS start_value, s.seqmin AS min_value, s.seqmax "
     "AS max_value, "
     "s.seqincrement AS increment_by, s.seqcycle AS cycle, s.seqcache AS cache_size, "
     "pg_sequence_last_value(c.oid) AS last_value "
     "FROM pg_catalog.pg_sequence s JOIN pg_catalog.pg_class c ON c.oid = s.seqrelid "
     "JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace"},
};

}  // namespace

std::span<const ViewSource> view_sources() {
    return kViews;
}

}  // namespace aerolith
