-- The initial access rules of PostgreSQL's built-in objects; see src/catalog/built_in_access.h.

-- Returns the BuiltInRule that stands for an access list. `absent` is the rule for a NULL list.
CREATE FUNCTION access_rule(acl aclitem[], absent text) RETURNS text RETURN
    CASE WHEN acl IS NULL THEN absent
         WHEN acl::text ~ '[{,]=' THEN 'kPublic'
         WHEN acl::text ~ 'pg_monitor=' THEN 'kMonitor'
         WHEN acl::text ~ 'pg_read_all_stats=' THEN 'kStatistics'
         ELSE 'kSuperuser' END;

CREATE FUNCTION public_settings() RETURNS text[] SET role = pg_checkpoint RETURN ARRAY(SELECT name FROM pg_settings);

CALL emit('access.def', $$
    SELECT format('FUNCTION_WITH_OID(%s, %s)', oid, access_rule(proacl, 'kPublic')) FROM pg_proc WHERE oid < 16384
    UNION ALL
    SELECT format('RELATION("%s.%s", %s)', relnamespace::regnamespace, relname, access_rule(relacl, 'kSuperuser'))
    FROM pg_class WHERE relkind IN ('r', 'v') AND oid < 16384
    UNION ALL
    SELECT format('SETTING("%s", %s)', name, CASE WHEN name = ANY (shown) THEN 'kPublic' ELSE 'kSettings' END)
    FROM (SELECT name FROM pg_settings OFFSET 0) every, public_settings() shown
    ORDER BY 1 $$);

