// The extension timescaledb: TimescaleDB's names for partitions by time, incremental views and the cold tier.
#include "features/time_series/calls.h"

namespace aerolith {
namespace {

constexpr std::string_view kTimescaleScript = R"sql(
CREATE SCHEMA _timescaledb_functions;
CREATE SCHEMA timescaledb_information;
GRANT USAGE ON SCHEMA _timescaledb_functions, timescaledb_information TO PUBLIC;
CREATE TYPE _timescaledb_functions.dimension_info AS (column_name name, width text);

CREATE FUNCTION _timescaledb_functions.option(relation regclass, name text) RETURNS text STABLE
    RETURN (SELECT option_value FROM pg_catalog.pg_class c, pg_catalog.pg_options_to_table(c.reloptions) WHERE c.oid = $1::oid AND option_name = $2);

-- For a column of dates or timestamps, an integer is a number of microseconds.
CREATE FUNCTION _timescaledb_functions.width(relation regclass, time_column name, width text) RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF (SELECT atttypid NOT IN ('int2'::regtype, 'int4'::regtype, 'int8'::regtype) FROM pg_attribute WHERE attrelid = relation AND attname = time_column) IS NOT FALSE THEN
        RETURN CASE WHEN width ~ '^[0-9]+$' THEN (width::numeric / 1e6)::float8 || ' seconds' ELSE coalesce(width, '7 days') END;
    END IF;
    IF width IS NULL THEN
        RAISE invalid_parameter_value USING MESSAGE = 'integer dimensions require an explicit interval';
    END IF;
    RETURN width;
END $$;

CREATE FUNCTION _timescaledb_functions.create_hypertable(relation regclass, time_column name, width text, indexes bool, if_not_exists bool, migrate_data bool)
RETURNS bool LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    short_name name := (SELECT relname FROM pg_class WHERE oid = relation);
    has_rows bool;
BEGIN
    IF _timescaledb_functions.option(relation, 'partition_interval') IS NOT NULL THEN
        IF NOT if_not_exists THEN
            RAISE 'table "%" is already a hypertable', short_name USING ERRCODE = 'TS110';
        END IF;
        RAISE NOTICE 'table "%" is already a hypertable, skipping', short_name;
        RETURN false;
    END IF;
    EXECUTE format('ALTER TABLE %s ALTER %I SET NOT NULL', relation, time_column);
    EXECUTE format('SELECT EXISTS (SELECT FROM %s)', relation) INTO has_rows;
    IF has_rows AND NOT migrate_data THEN
        RAISE feature_not_supported USING MESSAGE = format('table "%s" is not empty', short_name),
            HINT = 'You can migrate data by specifying ''migrate_data => true'' when calling this function.';
    END IF;
    PERFORM aerolith.partition_by_time(relation, time_column, _timescaledb_functions.width(relation, time_column, width));
    IF indexes AND NOT EXISTS (SELECT FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = indkey[0]
                               WHERE indrelid = relation AND attname = time_column) THEN
        EXECUTE format('CREATE INDEX ON %s (%I DESC)', relation, time_column);
    END IF;
    RETURN true;
END $$;

CREATE FUNCTION by_range(column_name name, partition_interval anyelement = NULL::int8) RETURNS _timescaledb_functions.dimension_info
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS 'SELECT $1, $2::text';

CREATE FUNCTION create_hypertable(relation regclass, dimension _timescaledb_functions.dimension_info, create_default_indexes bool = true,
    if_not_exists bool = false, migrate_data bool = false) RETURNS TABLE (hypertable_id int4, created bool)
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS
    'SELECT $1::oid::int4, _timescaledb_functions.create_hypertable($1, ($2).column_name, ($2).width, $3, $4, $5)';

CREATE FUNCTION create_hypertable(relation regclass, time_column_name name, partitioning_column name = NULL, number_partitions int4 = NULL,
    chunk_time_interval anyelement = NULL::int8, create_default_indexes bool = true, if_not_exists bool = false, migrate_data bool = false)
RETURNS TABLE (hypertable_id int4, schema_name name, table_name name, created bool)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF partitioning_column IS NOT NULL THEN
        RAISE WARNING 'partitioning_column has no effect: each chunk is sharded automatically';
    END IF;
    created := _timescaledb_functions.create_hypertable(relation, time_column_name, chunk_time_interval::text, create_default_indexes, if_not_exists, migrate_data);
    RETURN QUERY SELECT c.oid::int4, nspname, relname, created FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid = relation;
END $$;

CREATE FUNCTION set_chunk_time_interval(hypertable regclass, chunk_time_interval anyelement) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    EXECUTE format('ALTER TABLE %s SET (partition_interval = %L)', hypertable, _timescaledb_functions.width(hypertable,
        (SELECT attname FROM pg_partitioned_table JOIN pg_attribute ON attrelid = partrelid AND attnum = partattrs[0] WHERE partrelid = hypertable),
        chunk_time_interval::text));
END $$;

-- Sets the option `name` to `age`, or resets it if that is NULL. Returns the id of the policy, or -1 if nothing has changed.
CREATE FUNCTION _timescaledb_functions.set_policy(relation regclass, name text, policy text, age interval, skips bool) RETURNS int4
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET intervalstyle = postgres AS $$
DECLARE
    problem text := format('%s policy %s for hypertable "%s"', policy, CASE WHEN age IS NULL THEN 'not found' ELSE 'already exists' END,
                           (SELECT relname FROM pg_class WHERE oid = relation));
BEGIN
    IF (_timescaledb_functions.option(relation, name) IS NULL) = (age IS NULL) THEN
        IF NOT skips THEN
            RAISE USING MESSAGE = problem, ERRCODE = CASE WHEN age IS NULL THEN '42704' ELSE '42710' END;
        END IF;
        RAISE NOTICE '%, skipping', problem;
        RETURN -1;
    END IF;
    EXECUTE format(CASE WHEN age IS NULL THEN 'ALTER TABLE %s RESET (%I)' ELSE 'ALTER TABLE %s SET (%I = %L)' END, relation, name, age);
    RETURN relation::oid::int4;
END $$;

CREATE FUNCTION add_retention_policy(relation regclass, drop_after interval, if_not_exists bool = false, schedule_interval interval = '1 day') RETURNS int4
    STRICT RETURN _timescaledb_functions.set_policy($1, 'drop_after', 'retention', $2, $3);
CREATE FUNCTION remove_retention_policy(relation regclass, if_exists bool = false) RETURNS void
    BEGIN ATOMIC SELECT _timescaledb_functions.set_policy($1, 'drop_after', 'retention', NULL, $2); END;
CREATE FUNCTION add_tiering_policy(hypertable regclass, move_after interval, if_not_exists bool = false) RETURNS int4
    STRICT RETURN _timescaledb_functions.set_policy($1, 'cold_after', 'tiering', $2, $3);
CREATE FUNCTION remove_tiering_policy(hypertable regclass, if_exists bool = false) RETURNS void
    BEGIN ATOMIC SELECT _timescaledb_functions.set_policy($1, 'cold_after', 'tiering', NULL, $2); END;
CREATE FUNCTION tier_chunk(chunk regclass) RETURNS void BEGIN ATOMIC SELECT aerolith.freeze_partition($1); END;
CREATE PROCEDURE untier_chunk(chunk regclass) BEGIN ATOMIC SELECT aerolith.thaw_partition($1); END;

-- A continuous aggregate is always maintained as a whole, which includes every window.
CREATE PROCEDURE refresh_continuous_aggregate(continuous_aggregate regclass, window_start anyelement, window_end anycompatible, force bool = false)
    LANGUAGE sql SET search_path = pg_catalog, pg_temp AS 'SELECT aerolith.await_view($1)';
CREATE PROCEDURE refresh_continuous_aggregate(continuous_aggregate regclass, window_start text, window_end anycompatible, force bool = false)
    LANGUAGE sql SET search_path = pg_catalog, pg_temp AS 'SELECT aerolith.await_view($1)';
CREATE FUNCTION add_continuous_aggregate_policy(continuous_aggregate regclass, start_offset anycompatible, end_offset anycompatible,
    schedule_interval interval, if_not_exists bool = false) RETURNS int4 LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF _timescaledb_functions.option(continuous_aggregate, 'incremental')::bool IS NOT TRUE THEN
        RAISE wrong_object_type USING MESSAGE = format('"%s" is not a continuous aggregate', continuous_aggregate);
    END IF;
    RAISE NOTICE 'the policy has no effect: every change reaches the continuous aggregate within about a second';
    RETURN continuous_aggregate::oid::int4;
END $$;

CREATE FUNCTION hypertable_size(hypertable regclass) RETURNS int8 STRICT
    RETURN (SELECT pg_catalog.sum(pg_catalog.pg_total_relation_size(relid))::int8 FROM pg_catalog.pg_partition_tree($1));

CREATE VIEW timescaledb_information.hypertables WITH (security_invoker) AS
    SELECT nspname AS hypertable_schema, relname AS hypertable_name, pg_catalog.pg_get_userbyid(relowner) AS owner, 1::int2 AS num_dimensions,
           (SELECT pg_catalog.count(*) FROM pg_catalog.pg_inherits WHERE inhparent = c.oid) AS num_chunks, false AS compression_enabled,
           attname AS primary_dimension, atttypid::regtype AS primary_dimension_type
    FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace JOIN pg_catalog.pg_partitioned_table ON partrelid = c.oid
         JOIN pg_catalog.pg_attribute ON attrelid = c.oid AND attnum = partattrs[0]
    WHERE _timescaledb_functions.option(c.oid::regclass, 'partition_interval'::text) IS NOT NULL;

CREATE VIEW timescaledb_information.chunks WITH (security_invoker) AS
    SELECT hypertable_schema, hypertable_name, n.nspname AS chunk_schema, c.relname AS chunk_name, primary_dimension, primary_dimension_type,
           CASE WHEN NOT is_integer THEN bound[1]::timestamptz END AS range_start, CASE WHEN NOT is_integer THEN bound[2]::timestamptz END AS range_end,
           CASE WHEN is_integer THEN bound[1]::int8 END AS range_start_integer, CASE WHEN is_integer THEN bound[2]::int8 END AS range_end_integer,
           false AS is_compressed
    FROM timescaledb_information.hypertables
         JOIN pg_catalog.pg_namespace pn ON pn.nspname = hypertable_schema
         JOIN pg_catalog.pg_class p ON p.relnamespace = pn.oid AND p.relname = hypertable_name
         JOIN pg_catalog.pg_inherits ON inhparent = p.oid JOIN pg_catalog.pg_class c ON c.oid = inhrelid
         JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace,
         LATERAL (SELECT pg_catalog.regexp_match(pg_catalog.pg_get_expr(c.relpartbound, c.oid),
                             $$FROM \((?:MINVALUE|'?([^')]*)'?)\) TO \((?:MAXVALUE|'?([^')]*)'?)\)$$::text) AS bound,
                         primary_dimension_type::oid < 24::oid AS is_integer) b;

CREATE VIEW timescaledb_information.continuous_aggregates WITH (security_invoker) AS
    SELECT schemaname AS view_schema, matviewname AS view_name, matviewowner AS view_owner, true AS materialized_only, definition AS view_definition
    FROM pg_catalog.pg_matviews JOIN pg_catalog.pg_namespace n ON nspname = schemaname JOIN pg_catalog.pg_class c ON relnamespace = n.oid AND relname = matviewname
    WHERE _timescaledb_functions.option(c.oid::regclass, 'keep_dropped'::text) IS NOT NULL;
GRANT SELECT ON ALL TABLES IN SCHEMA timescaledb_information TO PUBLIC;
)sql";

}  // namespace

BuiltInExtension timescaledb_extension() {
    BuiltInExtension extension{"timescaledb", "2.28.3",
                               "hypertables, time buckets and continuous aggregates"};
    add_time_functions(extension.functions);
    add_chunk_functions(extension.functions);
    extension.script = kTimescaleScript;
    return extension;
}

}  // namespace aerolith
