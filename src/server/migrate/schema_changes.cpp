#include "server/migrate/schema_changes.h"

#include "server/migrate/globals.h"

namespace aerolith::migrate {

namespace {

/// The catalogs in which each row is an object.
constexpr const char* kObjectCatalogs[] = {
    "pg_attrdef",        "pg_cast",          "pg_collation",
    "pg_constraint",     "pg_conversion",    "pg_default_acl",
    "pg_event_trigger",  "pg_extension",     "pg_foreign_data_wrapper",
    "pg_foreign_server", "pg_opclass",       "pg_operator",
    "pg_opfamily",       "pg_policy",        "pg_proc",
    "pg_rewrite",        "pg_statistic_ext", "pg_trigger",
    "pg_ts_config",      "pg_ts_dict"};

/// Returns the catalog, the OID and a part of the definition of the other objects. User OIDs start at 16384.
constexpr const char* kOtherDefinitions = R"(
    SELECT tableoid, oid, jsonb_build_array(relowner, relacl, reloptions, relpersistence, relreplident, relrowsecurity,
                                            relforcerowsecurity, relpartbound, oid)
        FROM pg_class WHERE oid >= 16384 AND relkind NOT IN ('i', 'I', 't')
    UNION ALL SELECT c.tableoid, c.oid, to_jsonb(a) - 'atthasmissing' - 'attmissingval'
        FROM pg_attribute a JOIN pg_class c ON c.oid = attrelid
        WHERE c.oid >= 16384 AND attnum > 0 AND NOT attisdropped AND relkind NOT IN ('i', 'I', 't')
    UNION ALL SELECT 'pg_class'::regclass, indexrelid, to_jsonb(i) - 'indexrelid' - 'indcheckxmin' - 'indisclustered'
        FROM pg_index i WHERE indrelid >= 16384 AND indisvalid
    UNION ALL SELECT 'pg_class'::regclass, seqrelid, to_jsonb(s) FROM pg_sequence s
    UNION ALL SELECT 'pg_class'::regclass, inhrelid, to_jsonb(inhparent) FROM pg_inherits
    UNION ALL SELECT 'pg_class'::regclass, ftrelid, to_jsonb(f) FROM pg_foreign_table f
    UNION ALL SELECT tableoid, oid, to_jsonb(t) FROM pg_type t WHERE oid >= 16384 AND typrelid = 0 AND typarray <> 0
    UNION ALL SELECT 'pg_type'::regclass, enumtypid, to_jsonb(e) FROM pg_enum e
    UNION ALL SELECT 'pg_ts_config'::regclass, mapcfg, to_jsonb(m) FROM pg_ts_config_map m WHERE mapcfg >= 16384
    UNION ALL SELECT 'pg_user_mapping'::regclass, umid, to_jsonb(m) FROM pg_user_mappings m
    UNION ALL SELECT tableoid, oid, to_jsonb(n) FROM pg_namespace n WHERE nspname !~ '^pg_'
    UNION ALL SELECT 'pg_authid'::regclass, oid, to_jsonb(r) FROM {} r
    UNION ALL SELECT 'pg_authid'::regclass, member, to_jsonb(m) FROM pg_auth_members m
    UNION ALL SELECT 'pg_authid'::regclass, setrole, to_jsonb(s) FROM pg_db_role_setting s WHERE setdatabase = 0
    UNION ALL SELECT d.tableoid, oid, jsonb_build_array(datdba, datacl, s)
        FROM pg_database d LEFT JOIN pg_db_role_setting s ON setdatabase = oid WHERE datname = current_database())";

/// ALTER COLUMN ... USING can convert all rows and keep the definition. Unlike VACUUM FULL and TRUNCATE, it replaces
/// both the table's file and the column's catalog row, so the fingerprint of a table includes their identifiers.
constexpr const char* kFingerprintQuery = R"(
    SELECT jsonb_object_agg(type || ' ' || identity, concat_ws(' ', hash,
        (SELECT relfilenode || ' ' || sum(a.xmin::text::int8) FROM pg_class c JOIN pg_attribute a ON attrelid = c.oid
         WHERE type = 'table' AND c.oid = objects.oid AND relpersistence = 'p' GROUP BY relfilenode)))
    FROM (SELECT catalog, oid, md5(string_agg(definition::text, '' ORDER BY definition::text COLLATE "C")) AS hash
          FROM ({}) parts (catalog, oid, definition) GROUP BY catalog, oid) objects,
        pg_identify_object(catalog, oid, 0)
    WHERE identity !~ '\mpg_(temp|toast)\w*\.')";

constexpr const char* kChangedObjectsQuery = R"(
    SELECT string_agg(CASE WHEN a IS NULL THEN 'created: ' WHEN b IS NULL THEN 'dropped: '
                           WHEN a[1] <> b[1] THEN 'altered: '
                           WHEN a[2] <> b[2] AND a[3] <> b[3] THEN 'rewritten: ' END || key, E'\n  ' ORDER BY key)
    FROM jsonb_each_text($1) stored FULL JOIN jsonb_each_text($2) seen USING (key),
        string_to_array(stored.value, ' ') a, string_to_array(seen.value, ' ') b)";

}  // namespace

Result<std::string> schema_fingerprint(Connection& source) {
    const std::string roles = TRY(role_catalog(source));
    std::string definitions = fmt::format(kOtherDefinitions, roles);
    // REINDEX CONCURRENTLY changes the OID of a constraint's index.
    for (const char* catalog : kObjectCatalogs)
        definitions += fmt::format(
            " UNION ALL SELECT tableoid, oid, to_jsonb(c) - 'oid' - 'conindid' - 'tgconstrindid' "
            "FROM {} c WHERE oid >= 16384",
            catalog);
    // pg_identify_object() can fail for an object that is being dropped, as temporary tables often are.
    for (int attempt = 1;; ++attempt) {
        Result<std::string> fingerprint = source.value(fmt::format(kFingerprintQuery, definitions));
        if (fingerprint.ok() || fingerprint.error().state() != SqlState::kInternalError ||
            attempt == 5)
            return fingerprint;
    }
}

Result<std::string> fingerprint_script(Connection& target, const std::string& fingerprint) {
    const std::string literal = TRY(target.literal(fingerprint));
    return fmt::format("UPDATE aerolith_migration.state SET objects = {};\n", literal);
}

Status check_schema_unchanged(Migration& migration) {
    const std::string stored =
        TRY(migration.target.value("SELECT objects FROM aerolith_migration.state"));
    const std::string current = TRY(schema_fingerprint(migration.source));
    const std::string changes =
        TRY(migration.source.value(kChangedObjectsQuery, {stored, current}));
    if (changes.empty()) return {};
    return Error(SqlState::kObjectNotInPrerequisiteState,
                 "the schema of the source has changed since it was copied")
        .detail(changes)
        .hint("Make the same changes on the target, and run the command with --accept-schema.");
}

}  // namespace aerolith::migrate
