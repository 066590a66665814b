-- Rows of PostgreSQL's built-in catalogs.

CALL emit('catalog_rows.def', $$
    SELECT fixed_rows(relation, 'oid')
    FROM unnest('{pg_am, pg_opfamily, pg_opclass, pg_amop, pg_amproc, pg_ts_parser, pg_conversion}'::regclass[]) relation
    UNION ALL SELECT fixed_rows('pg_range', 'rngtypid')
    UNION ALL SELECT 'FIXED_TABLE("pg_catalog", "pg_stat_slru")'
    UNION ALL SELECT format('FIXED_ROW("%s%s\t2000-01-01 00:00:00+00")', name, repeat('\t0', 7)) FROM pg_stat_slru $$);

-- {oid, name, access method}: the operator families.
CALL emit('operator_families.def', $$
    SELECT format('{%s, "%s", "%s"},', f.oid, opfname, amname)
    FROM pg_opfamily f JOIN pg_am m ON m.oid = opfmethod ORDER BY f.oid $$);

-- {family, is a function, number, left type, right type}: the members of the operator families.
CALL emit('family_members.def', $$
    SELECT format('{%s, false, %s, %s, %s},', amopfamily, amopstrategy, amoplefttype, amoprighttype) FROM pg_amop
    UNION ALL
    SELECT format('{%s, true, %s, %s, %s},', amprocfamily, amprocnum, amproclefttype, amprocrighttype) FROM pg_amproc
    ORDER BY 1 $$);

-- {oid, name, access method, type, comparison or 64-bit hash function, {operators}}: the B-tree and hash classes.
CALL emit('operator_classes.def', $$
    SELECT format('{%s, "%s", "%s", %s, %s, %s},', c.oid, opcname, amname, opcintype, amproc::oid,
                  ARRAY(SELECT amopopr FROM pg_amop
                        WHERE (amopfamily, amoplefttype, amoprighttype) = (opcfamily, opcintype, opcintype)
                        ORDER BY amopstrategy))
    FROM pg_opclass c JOIN pg_am m ON m.oid = opcmethod
    JOIN pg_amproc ON (amprocfamily, amproclefttype, amprocrighttype) = (opcfamily, opcintype, opcintype)
    WHERE (amname, amprocnum) IN (('btree', 1), ('hash', 2)) ORDER BY c.oid $$);

-- {name, access method, type}: the default operator classes.
CALL emit('default_classes.def', $$
    SELECT format('{"%s", "%s", %s},', opcname, amname, opcintype)
    FROM pg_opclass c JOIN pg_am m ON m.oid = opcmethod WHERE opcdefault ORDER BY c.oid $$);

-- The index support functions that SQL cannot call, as TypeFunction initializers.
CALL emit('index_support_functions.def', $$
    SELECT format('{%s, "%s", %s, "%s", Volatility{%L}, %s},', oid, proname, prorettype, proargtypes, provolatile,
                  proisstrict::text)
    FROM pg_proc WHERE oid IN (SELECT amproc FROM pg_amproc) AND 'internal'::regtype = ANY (proargtypes) ORDER BY oid $$);

-- KEY(oid, name, table, 'p' for primary or 'u' for unique, column names): the keys of the system tables.
CALL emit('keys.def', $$
    SELECT format('KEY(%s, "%s", %s, %L, "%s")', conindid, conname, conrelid, contype,
                  (SELECT string_agg(attname, ' ' ORDER BY array_position(conkey, attnum))
                   FROM pg_attribute WHERE attrelid = conrelid AND attnum = ANY (conkey)))
    FROM pg_constraint WHERE contype IN ('p', 'u') ORDER BY conindid $$);

-- The rows of pg_get_catalog_foreign_keys(), as initializers.
CALL emit('foreign_keys.def', $$
    SELECT format('{"%s", "%s", "%s", "%s", "%s", "%s"},', fktable::oid, fkcols, pktable::oid, pkcols, is_array, is_opt)
    FROM pg_get_catalog_foreign_keys() $$);

-- The settings for which pg_settings_get_flags() returns a flag, as initializers. pg_settings omits those listed here.
CALL emit('setting_flags.def', $$
    SELECT format('{"%s", "%s"},', name, pg_settings_get_flags(name))
    FROM (SELECT name FROM pg_settings UNION
          SELECT unnest('{role, session_authorization, is_superuser, default_with_oids, seed}'::text[])) every
    WHERE pg_settings_get_flags(name) <> '{}' ORDER BY name $$);

-- OPERATOR(oid, name, left, right, result, function, commutator, negator, OperatorSpec::Kind)
CALL emit('operators.def', $$
    SELECT format('OPERATOR(%s, "%s", %s, %s, %s, %s, %s, %s, %s)', oid, oprname, oprleft, oprright, oprresult,
                  oprcode::oid, oprcom, oprnegate,
                  -- Geometric comparisons are approximate or compare areas, so the planner must not reason with them.
                  CASE WHEN oprleft IN (SELECT oid FROM pg_type WHERE typcategory = 'G') THEN 'kOther'
                       WHEN oprname = '=' THEN 'kEqual' WHEN oprname = '<>' THEN 'kNotEqual'
                       WHEN oprname = '<' THEN 'kLess' WHEN oprname = '<=' THEN 'kLessEqual'
                       WHEN oprname = '>' THEN 'kGreater' WHEN oprname = '>=' THEN 'kGreaterEqual'
                       WHEN oprname IN ('~~', '!~~', '~~*', '^@') THEN 'kLike'
                       WHEN oprname = '~' AND oprright = 'text'::regtype THEN 'kLike'
                       WHEN oprname IN ('@>', '<@', '&&', '?', '?|', '?&', '@?', '@@')
                            AND oprleft IN ('jsonb'::regtype, 'anyarray'::regtype) THEN 'kContains'
                       WHEN oid = '@@(text, text)'::regoperator THEN 'kContains'
                       ELSE 'kOther' END)
    FROM pg_operator ORDER BY oid $$);

-- CAST(source, target, context, method, function). AerolithDB lacks the types of extended statistics.
CALL emit('casts.def', $$
    SELECT format('CAST(%s, %s, %s, %s, %s)', castsource, casttarget,
                  CASE castcontext WHEN 'i' THEN 'kImplicit' WHEN 'a' THEN 'kAssignment' ELSE 'kExplicit' END,
                  CASE castmethod WHEN 'f' THEN 'kFunction' WHEN 'b' THEN 'kBinary' ELSE 'kInOut' END, castfunc)
    FROM pg_cast WHERE castsource <> ALL ('{pg_ndistinct, pg_dependencies, pg_mcv_list}'::regtype[])
    ORDER BY castsource, casttarget $$);

-- {symbol, oid}: the names by which CREATE FUNCTION ... LANGUAGE internal refers to built-in functions.
CALL emit('function_symbols.def', $$
    SELECT format('{"%s", %s},', prosrc, oid) FROM pg_proc WHERE prolang = 12 AND prokind <> 'a' ORDER BY oid $$);

-- KEYWORD(word, category as in pg_get_keywords(), may be a label without AS), sorted by word.
CALL emit('keywords.def', $$
    SELECT format('KEYWORD("%s", %L, %s)', word, catcode, barelabel::text)
    FROM (SELECT word, catcode, barelabel FROM pg_get_keywords() WHERE word <> 'recheck'
          -- Added by PostgreSQL 16 to 18.
          UNION SELECT 'system_user', 'R', true
          UNION SELECT unnest('{json, json_array, json_arrayagg, json_exists, json_object, json_objectagg, json_query,
                                json_scalar, json_serialize, json_table, json_value, merge_action}'::text[]), 'C', true
          UNION SELECT unnest('{absent, conditional, empty, enforced, error, format, indent, keep, keys, nested, objects,
                                omit, path, period, plan, quotes, scalar, source, string, target, unconditional,
                                virtual}'::text[]), 'U', true) every
    ORDER BY word COLLATE "C" $$);

-- postgres_summary::NAME is the description of a setting.
CALL emit('setting_summaries.h', $$
    SELECT format('namespace aerolith::postgres_summary { inline constexpr char %s[] = %s; }', name, literal(short_desc))
    FROM pg_settings WHERE name NOT LIKE '%.%' ORDER BY name $$);

-- extension_comment::NAME is the comment on an extension, which pg_dump prints.
CALL emit('extension_comments.h', $$
    SELECT format('namespace aerolith::extension_comment { inline constexpr char %s[] = %s; }',
                  replace(name, '-', '_'), literal(comment))
    FROM pg_available_extensions
    WHERE name IN ('bloom', 'btree_gin', 'btree_gist', 'citext', 'hstore', 'pg_stat_statements', 'pg_trgm', 'pgcrypto',
                   'unaccent', 'uuid-ossp', 'cube', 'earthdistance', 'file_fdw',
                   'fuzzystrmatch', 'intarray', 'ltree', 'tablefunc')
    ORDER BY name $$);

-- The lines of the default rules file of the unaccent extension.
CALL emit('unaccent_rules.def', $$
    SELECT literal(line) || ','
    FROM pg_config, string_to_table(pg_read_file(setting || '/tsearch_data/unaccent.rules'), chr(10)) line
    WHERE name = 'SHAREDIR' $$);

-- AEROLITH_OFFSET(abbreviation, seconds east of UTC): a fixed offset.
-- AEROLITH_ZONE(abbreviation, zone): the offset of the zone at the timestamp in question.
CALL emit('zone_abbreviations.def', $$
    SELECT format(CASE WHEN field[2] ~ '^[-+]?\d' THEN 'AEROLITH_OFFSET("%s", %s)' ELSE 'AEROLITH_ZONE("%s", "%s")' END,
                  lower(field[1]), field[2])
    FROM regexp_matches(pg_read_file((SELECT setting FROM pg_config WHERE name = 'SHAREDIR') || '/timezonesets/Default'),
                        '^(\w+)\s+(\S+)', 'gn') field
    ORDER BY 1 $$);


-- {set, {abbreviation, seconds east of UTC, {}}}: the entries that the other values of timezone_abbreviations override.
CALL emit('regional_abbreviations.def', $$
    SELECT format('{AbbreviationSet::k%s, {"%s", %s, {}}},', region, lower(field[1]), field[2])
    FROM unnest(ARRAY['Australia', 'India']) region,
         regexp_matches(pg_read_file((SELECT setting FROM pg_config WHERE name = 'SHAREDIR') || '/timezonesets/' || region),
                        '^(\w+)\s+(\d+)', 'gn') field
    ORDER BY 1 $$);

