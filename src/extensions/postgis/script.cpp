// The SQL of the extension. A function with a standard body resolves its names when it is created. The PL/pgSQL
// functions receive the extension's objects as arguments, so that they depend neither on the schema nor on the search path.
#include "extensions/postgis/parts.h"

namespace aerolith::postgis {

constexpr std::string_view kPrologue = R"(
CREATE TYPE geometry_dump AS (path integer[], geom geometry);
CREATE TYPE valid_detail AS (valid boolean, reason varchar, location geometry);)";

constexpr std::string_view kScript = R"sql(
CREATE CAST (geometry AS box2d) WITH FUNCTION box2d(geometry) AS IMPLICIT;
CREATE CAST (geometry AS box3d) WITH FUNCTION box3d(geometry) AS IMPLICIT;
CREATE CAST (geometry AS box) WITH FUNCTION box(geometry) AS ASSIGNMENT;
CREATE CAST (box3d AS box2d) WITH FUNCTION box2d(box3d) AS IMPLICIT;
CREATE CAST (box2d AS box3d) WITH FUNCTION box3d(box2d) AS IMPLICIT;
CREATE CAST (box2d AS geometry) WITH FUNCTION geometry(box2d) AS IMPLICIT;
CREATE CAST (box3d AS geometry) WITH FUNCTION geometry(box3d) AS IMPLICIT;
CREATE CAST (box3d AS box) WITH FUNCTION box(box3d) AS IMPLICIT;
CREATE CAST (text AS geometry) WITH FUNCTION geometry(text) AS IMPLICIT;
CREATE CAST (geometry AS text) WITH FUNCTION text(geometry) AS IMPLICIT;
CREATE CAST (bytea AS geometry) WITH FUNCTION geometry(bytea) AS IMPLICIT;
CREATE CAST (geometry AS bytea) WITH FUNCTION bytea(geometry) AS IMPLICIT;
CREATE CAST (bytea AS geography) WITH FUNCTION geography(bytea) AS IMPLICIT;
CREATE CAST (geography AS bytea) WITH FUNCTION bytea(geography) AS IMPLICIT;
CREATE CAST (geometry AS geography) WITH FUNCTION geography(geometry) AS IMPLICIT;
CREATE CAST (geography AS geometry) WITH FUNCTION geometry(geography);
CREATE CAST (geometry AS json) WITH FUNCTION "json"(geometry);
CREATE CAST (geometry AS jsonb) WITH FUNCTION jsonb(geometry);
CREATE CAST (geometry AS point) WITH FUNCTION point(geometry);
CREATE CAST (geometry AS path) WITH FUNCTION path(geometry);
CREATE CAST (geometry AS polygon) WITH FUNCTION polygon(geometry);
CREATE CAST (point AS geometry) WITH FUNCTION geometry(point);
CREATE CAST (path AS geometry) WITH FUNCTION geometry(path);
CREATE CAST (polygon AS geometry) WITH FUNCTION geometry(polygon);

CREATE TABLE spatial_ref_sys (
    srid integer PRIMARY KEY CHECK (srid > 0 AND srid <= 998999),
    auth_name varchar(256), auth_srid integer, srtext varchar(2048), proj4text varchar(2048));
INSERT INTO spatial_ref_sys SELECT srid, auth_name, srid, srtext, proj4text FROM postgis_built_in_systems();
CREATE INDEX spatial_ref_sys_user_systems ON spatial_ref_sys (srid) WHERE postgis_is_user_system(srid);
SELECT pg_catalog.pg_extension_config_dump('spatial_ref_sys', pg_catalog.format(
    'WHERE NOT srid <@ %L::pg_catalog.int4multirange', pg_catalog.range_agg(pg_catalog.int4range(srid, srid + 1))))
FROM spatial_ref_sys;

CREATE FUNCTION get_proj4_from_srid(integer) RETURNS text STABLE STRICT
RETURN (SELECT proj4text::text FROM spatial_ref_sys WHERE srid = $1);

-- Returns the constant with which a check constraint of the column compares the result of a function.
CREATE FUNCTION _postgis_constrained(relation oid, number smallint, function text) RETURNS text STABLE STRICT
RETURN (SELECT pg_catalog.max(pg_catalog.substring(pg_catalog.pg_get_constraintdef(c.oid), function || '\([^()]*\) = ''?(\w+)'))
        FROM pg_catalog.pg_constraint c WHERE c.conrelid = relation AND c.contype = 'c' AND c.conkey = ARRAY[number]);

CREATE VIEW geography_columns AS
SELECT pg_catalog.current_database() AS f_table_catalog, n.nspname AS f_table_schema, c.relname AS f_table_name,
       a.attname AS f_geography_column, postgis_typmod_dims(a.atttypmod) AS coord_dimension,
       postgis_typmod_srid(a.atttypmod) AS srid, postgis_typmod_type(a.atttypmod) AS type
FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_class c ON c.oid = a.attrelid
     JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
WHERE a.atttypid = pg_catalog.pg_typeof(NULL::geography)::oid AND NOT a.attisdropped AND c.relkind IN ('r', 'p', 'v', 'm', 'f')
      AND NOT pg_catalog.pg_is_other_temp_schema(n.oid) AND pg_catalog.has_table_privilege(c.oid, 'SELECT');

CREATE VIEW geometry_columns AS
SELECT pg_catalog.current_database()::varchar(256) AS f_table_catalog, n.nspname AS f_table_schema,
       c.relname AS f_table_name, a.attname AS f_geometry_column,
       coalesce(postgis_typmod_dims(a.atttypmod), _postgis_constrained(c.oid, a.attnum, 'ndims')::integer, 2) AS coord_dimension,
       coalesce(nullif(postgis_typmod_srid(a.atttypmod), 0), _postgis_constrained(c.oid, a.attnum, 'srid')::integer, 0) AS srid,
       coalesce(nullif(pg_catalog.regexp_replace(pg_catalog.upper(postgis_typmod_type(a.atttypmod)), 'ZM?$', ''), 'GEOMETRY'),
                _postgis_constrained(c.oid, a.attnum, 'geometrytype'), 'GEOMETRY')::varchar(30) AS type
FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_class c ON c.oid = a.attrelid
     JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
WHERE a.atttypid = pg_catalog.pg_typeof(NULL::geometry)::oid AND NOT a.attisdropped AND c.relkind IN ('r', 'p', 'v', 'm', 'f')
      AND NOT pg_catalog.pg_is_other_temp_schema(n.oid) AND pg_catalog.has_table_privilege(c.oid, 'SELECT');

-- Old clients still write their columns into this view, which needs no such help.
CREATE RULE geometry_columns_insert AS ON INSERT TO geometry_columns DO INSTEAD NOTHING;
CREATE RULE geometry_columns_update AS ON UPDATE TO geometry_columns DO INSTEAD NOTHING;
CREATE RULE geometry_columns_delete AS ON DELETE TO geometry_columns DO INSTEAD NOTHING;
GRANT SELECT ON spatial_ref_sys, geometry_columns, geography_columns TO PUBLIC;

CREATE FUNCTION _postgis_fail(message text, state text) RETURNS text LANGUAGE plpgsql AS
$$ BEGIN RAISE EXCEPTION USING MESSAGE = message, ERRCODE = state; END $$;

CREATE FUNCTION _postgis_execute(command text, result text) RETURNS text STRICT LANGUAGE plpgsql AS
$$ BEGIN EXECUTE command; RETURN result; END $$;

CREATE FUNCTION _postgis_query(query text) RETURNS text STABLE STRICT LANGUAGE plpgsql AS
$$ DECLARE result pg_catalog.text; BEGIN EXECUTE query INTO result; RETURN result; END $$;

-- Returns the qualified name of a table. An empty schema stands for the search path.
CREATE FUNCTION _postgis_table(schema_name text, table_name text) RETURNS text STABLE STRICT
RETURN (SELECT pg_catalog.format('%s.%I', c.relnamespace::regnamespace, c.relname) FROM pg_catalog.pg_class c
        WHERE c.oid = (CASE schema_name WHEN '' THEN '' ELSE pg_catalog.quote_ident(schema_name) || '.' END
                       || pg_catalog.quote_ident(table_name))::regclass::oid);

-- Returns the schema of the extension, quoted.
CREATE FUNCTION _postgis_schema() RETURNS text STABLE
RETURN (SELECT typnamespace::regnamespace::text FROM pg_catalog.pg_type WHERE oid = pg_catalog.pg_typeof(NULL::geometry)::oid);

CREATE FUNCTION _postgis_known_srid(wanted integer) RETURNS integer STRICT
RETURN CASE WHEN wanted <= 0 THEN 0 WHEN EXISTS (SELECT FROM spatial_ref_sys WHERE srid = wanted) THEN wanted
            ELSE _postgis_fail(pg_catalog.format('SRID %s is not in spatial_ref_sys', wanted), 'P0001')::integer END;

CREATE FUNCTION find_srid(schema_name varchar, table_name varchar, column_name varchar) RETURNS integer STABLE STRICT
RETURN coalesce((SELECT pg_catalog.min(srid) FROM geometry_columns WHERE schema_name::text IN ('', f_table_schema::text)
                 AND f_table_name = table_name::text AND f_geometry_column = column_name::text),
                _postgis_fail(pg_catalog.format('table %I has no geometry column %I', table_name, column_name), 'P0001')::integer);

CREATE FUNCTION addgeometrycolumn(catalog_name varchar, schema_name varchar, table_name varchar, column_name varchar,
    new_srid_in integer, new_type varchar, new_dim integer, use_typmod boolean DEFAULT true) RETURNS text STRICT
RETURN (SELECT _postgis_execute(pg_catalog.format('ALTER TABLE %1$s ADD COLUMN %2$I %3$s.geometry' || CASE
           WHEN use_typmod THEN '(%4$s, %5$s)'
           ELSE ', ADD CONSTRAINT %7$I CHECK (%3$s.st_srid(%2$I) = %5$s), ADD CONSTRAINT %8$I CHECK (%3$s.st_ndims(%2$I) = %6$s)'
                || CASE pg_catalog.upper(new_type::text) WHEN 'GEOMETRY' THEN ''
                   ELSE ', ADD CONSTRAINT %9$I CHECK (%3$s.geometrytype(%2$I) = %10$L OR %2$I IS NULL)' END END,
           target, column_name, _postgis_schema(), modifier, srid, new_dim, 'enforce_srid_' || column_name::text,
           'enforce_dims_' || column_name::text, 'enforce_geotype_' || column_name::text, postgis_type_name(new_type, new_dim, false)),
           pg_catalog.format('%s.%s SRID:%s TYPE:%s DIMS:%s ', target, column_name, srid, new_type, new_dim))
        FROM _postgis_table(schema_name::text, table_name::text) target, _postgis_known_srid(new_srid_in) srid,
             coalesce(postgis_type_name(new_type, new_dim)::text, _postgis_fail(
                 pg_catalog.format('there is no geometry type %s with %s dimensions', new_type, new_dim), 'P0001')) modifier);
CREATE FUNCTION addgeometrycolumn(schema_name varchar, table_name varchar, column_name varchar, new_srid integer,
    new_type varchar, new_dim integer, use_typmod boolean DEFAULT true) RETURNS text STRICT
RETURN addgeometrycolumn(''::varchar, schema_name, table_name, column_name, new_srid, new_type, new_dim, use_typmod);
CREATE FUNCTION addgeometrycolumn(table_name varchar, column_name varchar, new_srid integer, new_type varchar,
    new_dim integer, use_typmod boolean DEFAULT true) RETURNS text STRICT
RETURN addgeometrycolumn(''::varchar, ''::varchar, table_name, column_name, new_srid, new_type, new_dim, use_typmod);

CREATE FUNCTION dropgeometrycolumn(catalog_name varchar, schema_name varchar, table_name varchar, column_name varchar)
RETURNS text STRICT
RETURN (SELECT _postgis_execute(pg_catalog.format('ALTER TABLE %s DROP COLUMN %I', target, column_name),
                                pg_catalog.format('%s.%s effectively removed.', target, column_name))
        FROM _postgis_table(schema_name::text, table_name::text) target WHERE find_srid(schema_name, table_name, column_name) >= 0);
CREATE FUNCTION dropgeometrycolumn(schema_name varchar, table_name varchar, column_name varchar) RETURNS text STRICT
RETURN dropgeometrycolumn(''::varchar, schema_name, table_name, column_name);
CREATE FUNCTION dropgeometrycolumn(table_name varchar, column_name varchar) RETURNS text STRICT
RETURN dropgeometrycolumn(''::varchar, ''::varchar, table_name, column_name);

CREATE FUNCTION dropgeometrytable(catalog_name varchar, schema_name varchar, table_name varchar) RETURNS text STRICT
RETURN (SELECT _postgis_execute('DROP TABLE IF EXISTS ' || target, target || ' dropped.')
        FROM pg_catalog.format('%I.%I', coalesce(nullif(schema_name::text, ''), current_schema::text), table_name) target);
CREATE FUNCTION dropgeometrytable(schema_name varchar, table_name varchar) RETURNS text STRICT
RETURN dropgeometrytable(''::varchar, schema_name, table_name);
CREATE FUNCTION dropgeometrytable(table_name varchar) RETURNS text STRICT
RETURN dropgeometrytable(''::varchar, ''::varchar, table_name);

CREATE FUNCTION updategeometrysrid(catalogn_name varchar, schema_name varchar, table_name varchar, column_name varchar,
    new_srid_in integer) RETURNS text STRICT
RETURN (SELECT _postgis_execute(pg_catalog.format(CASE WHEN a.atttypmod >= 0
           THEN 'ALTER TABLE %1$s ALTER COLUMN %2$I TYPE %3$s.geometry(%4$s, %5$s) USING %3$s.st_setsrid(%2$I, %5$s)'
           ELSE 'ALTER TABLE %1$s DROP CONSTRAINT IF EXISTS %6$I; UPDATE %1$s SET %2$I = %3$s.st_setsrid(%2$I, %5$s); '
                'ALTER TABLE %1$s ADD CONSTRAINT %6$I CHECK (%3$s.st_srid(%2$I) = %5$s)' END,
           target, column_name, _postgis_schema(), postgis_typmod_type(a.atttypmod), srid, 'enforce_srid_' || column_name::text),
           pg_catalog.format('%s.%s SRID changed to %s', target, column_name, srid))
        FROM _postgis_table(schema_name::text, table_name::text) target, _postgis_known_srid(new_srid_in) srid,
             find_srid(schema_name, table_name, column_name) old, pg_catalog.pg_attribute a
        WHERE a.attrelid = target::regclass::oid AND a.attname = column_name::text AND old >= 0);
CREATE FUNCTION updategeometrysrid(varchar, varchar, varchar, integer) RETURNS text STRICT
RETURN updategeometrysrid(''::varchar, $1, $2, $3, $4);
CREATE FUNCTION updategeometrysrid(varchar, varchar, integer) RETURNS text STRICT
RETURN updategeometrysrid(''::varchar, ''::varchar, $1, $2, $3);

CREATE FUNCTION st_estimatedextent(text, text, text, boolean) RETURNS box2d STABLE STRICT
RETURN _postgis_query(pg_catalog.format('SELECT %1$s.st_extent(%2$I::%1$s.geometry) FROM %3$s %4$s', _postgis_schema(), $3,
                                        CASE WHEN $4 THEN 'ONLY' END, _postgis_table($1, $2)))::box2d;
CREATE FUNCTION st_estimatedextent(text, text, text) RETURNS box2d STABLE STRICT RETURN st_estimatedextent($1, $2, $3, false);
CREATE FUNCTION st_estimatedextent(text, text) RETURNS box2d STABLE STRICT RETURN st_estimatedextent(''::text, $1, $2);
CREATE FUNCTION st_findextent(text, text, text) RETURNS box2d STABLE STRICT RETURN st_estimatedextent($1, $2, $3);
CREATE FUNCTION st_findextent(text, text) RETURNS box2d STABLE STRICT RETURN st_estimatedextent($1, $2);

-- The functions of the reference that are not implemented.
DO $$
DECLARE missing text;
BEGIN
    FOREACH missing IN ARRAY ARRAY[
        'st_asflatgeobuf(anyelement, boolean = false, text = NULL) RETURNS bytea', 'st_asgeobuf(anyelement, text = NULL) RETURNS bytea',
        'st_fromflatgeobuf(anyelement, bytea) RETURNS anyelement', 'st_fromflatgeobuftotable(text, text, bytea) RETURNS void',
        'st_asmarc21(geometry, text = NULL) RETURNS text', 'st_geomfrommarc21(text) RETURNS geometry',
        'st_asx3d(geometry, integer = 15, integer = 0) RETURNS text', 'st_letters(text, json = NULL) RETURNS geometry',
        'populate_geometry_columns(boolean = true) RETURNS text', 'populate_geometry_columns(oid, boolean = true) RETURNS integer',
        'enablelongtransactions() RETURNS text', 'postgis_extensions_upgrade() RETURNS text'] LOOP
        EXECUTE pg_catalog.format('CREATE FUNCTION %s LANGUAGE plpgsql AS %L', missing, pg_catalog.format(
            'BEGIN RAISE feature_not_supported USING MESSAGE = ''function %s is not supported yet''; END', pg_catalog.split_part(missing, '(', 1)));
    END LOOP;
END $$;)sql";

}  // namespace aerolith::postgis
