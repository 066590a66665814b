#include "server/migrate/globals.h"

#include <algorithm>

namespace aerolith::migrate {

namespace {

constexpr const char* kRoleNames = "SELECT array_agg(rolname) FROM pg_roles";

constexpr const char* kGlobalsPrefix = R"(
    WITH new_roles AS (SELECT * FROM {} WHERE rolname !~ '^pg_' AND rolname <> ALL ($1::name[])),
         db AS (SELECT *, $2::text AS target FROM pg_database WHERE datname = current_database()) )";

/// Each query follows kGlobalsPrefix, and returns the type of an object, its name and a statement.
constexpr const char* kGlobalsQueries[] = {
    R"(SELECT 'ROLE', rolname, concat_ws(' ', 'CREATE ROLE', quote_ident(rolname),
           CASE WHEN rolsuper THEN 'SUPERUSER' END, CASE WHEN NOT rolinherit THEN 'NOINHERIT' END,
           CASE WHEN rolcreaterole THEN 'CREATEROLE' END, CASE WHEN rolcreatedb THEN 'CREATEDB' END,
           CASE WHEN rolcanlogin THEN 'LOGIN' END, CASE WHEN rolreplication THEN 'REPLICATION' END,
           CASE WHEN rolbypassrls THEN 'BYPASSRLS' END, 'CONNECTION LIMIT ' || rolconnlimit,
           'PASSWORD ' || quote_literal(nullif(rolpassword, '********')), 'VALID UNTIL ' || quote_literal(rolvaliduntil))
       FROM new_roles ORDER BY rolname)",
    R"(SELECT 'COMMENT', rolname, format('COMMENT ON ROLE %I IS %L', rolname, comment)
       FROM new_roles, shobj_description(oid, 'pg_authid') comment WHERE comment IS NOT NULL)",
    // The options INHERIT and SET exist since PostgreSQL 16, where each grantor has a separate row.
    R"(SELECT 'MEMBERSHIP', rolname, concat(format('GRANT %s TO %I', roleid::regrole, rolname), ' WITH ' || nullif(
           concat_ws(', ', CASE WHEN bool_or(admin_option) THEN 'ADMIN OPTION' END,
                     'INHERIT ' || nullif(bool_or((to_jsonb(m) -> 'inherit_option')::bool), rolinherit),
                     'SET ' || nullif(bool_or((to_jsonb(m) -> 'set_option')::bool), true)), ''))
       FROM pg_auth_members m JOIN pg_roles r ON r.oid = member
       WHERE EXISTS (SELECT FROM new_roles n WHERE n.oid IN (member, roleid)) GROUP BY roleid, rolname, rolinherit)",
    R"(SELECT 'DATABASE', datname, unnest(ARRAY[
           format('ALTER DATABASE %I OWNER TO %s', target, datdba::regrole),
           format('ALTER DATABASE %I CONNECTION LIMIT %s', target, datconnlimit),
           format('COMMENT ON DATABASE %I IS %L', target, shobj_description(oid, 'pg_database'))]) FROM db)",
    R"(SELECT 'ACL', datname, format('REVOKE ALL ON DATABASE %I FROM PUBLIC, %s', target, datdba::regrole)
       FROM db WHERE datacl IS NOT NULL)",
    R"(SELECT 'ACL', datname, format('GRANT %s ON DATABASE %I TO %s %s', privilege_type, target,
           coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC'), CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END)
       FROM db, aclexplode(datacl))",
    // A list of names must be passed as one string per name.
    R"sql(SELECT 'SETTING', name, format('ALTER ROLE %s %s SET %I = %s', coalesce(nullif(setrole, 0)::regrole::text, 'ALL'),
           CASE WHEN setdatabase <> 0 THEN format('IN DATABASE %I', target) END, name, coalesce(
               (SELECT string_agg(quote_literal(coalesce(replace(m[1], '""', '"'), lower(m[2]))), ', ')
                FROM regexp_matches(value, '"((?:[^"]|"")*)"|([^",\s]+)', 'g') m
                WHERE name ~ '^(search_path|temp_tablespaces|\w+_preload_libraries)$'), quote_literal(value)))
       FROM db, pg_db_role_setting, unnest(setconfig) item, split_part(item, '=', 1) name,
           substr(item, length(name) + 2) value
       WHERE setdatabase = db.oid OR setdatabase = 0 AND setrole IN (SELECT oid FROM new_roles))sql",
};

}  // namespace

Result<std::string> role_catalog(Connection& source) {
    return source.value(
        "SELECT CASE WHEN has_table_privilege('pg_authid', 'SELECT') THEN 'pg_authid' ELSE "
        "'pg_roles' END");
}

Result<std::string> globals_script(Connection& source, Connection& target) {
    const std::string existing = TRY(target.value(kRoleNames));
    const std::string database = TRY(target.value("SELECT current_database()"));
    const std::string catalog = TRY(role_catalog(source));
    const std::string prefix = fmt::format(kGlobalsPrefix, catalog);
    std::string script;
    for (const char* query : kGlobalsQueries) {
        for (auto& row : TRY(source.query(prefix + query, {existing, database}))) {
            std::ranges::replace_if(
                row[1], [](char c) { return c == '\n' || c == '\r'; }, ' ');
            script +=
                fmt::format("-- Name: {}; Type: {}; Schema: -;\n{};\n", row[1], row[0], row[2]);
        }
    }
    return script;
}

Status check_roles(Connection& source, Connection& target, Findings& findings) {
    const std::string existing = TRY(target.value(kRoleNames));
    const std::string shared = TRY(source.value(R"(
        SELECT string_agg(quote_ident(rolname), ', ' ORDER BY rolname)
        FROM pg_roles WHERE rolname !~ '^pg_' AND rolname = ANY ($1::name[]))",
                                                {existing}));
    if (!shared.empty())
        findings.note("roles that exist on the target keep their attributes and passwords: " +
                      shared);
    if (TRY(role_catalog(source)) != "pg_authid")
        findings.note("passwords are not copied, because the role of --from cannot read pg_authid");
    return {};
}

}  // namespace aerolith::migrate
