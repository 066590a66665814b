-- The statements of the console, which run with search_path = pg_catalog. Each has a line with its name and, as JSON,
-- sample parameters for tests/api/console_checks.py, and ends with a semicolon at the end of a line.
-- The alias "console_query" marks them, so that the lists of sessions and statements can leave them out. The lists do
-- so only for the current role, because any other could hide its own statements with that word.

-- name: status
SELECT now(), node, rolsuper AS is_superuser, pg_has_role('pg_read_all_stats', 'USAGE') AS sees_all,
       (SELECT string_agg(node::text, ', ') FROM aerolith.nodes WHERE NOT connected AND role <> 'leaving')
           AS unreachable,
       (SELECT string_agg(node::text, ', ') FROM aerolith.nodes WHERE state = 'convicted') AS convicted,
       (SELECT string_agg(node::text, ', ') FROM aerolith.node_metrics WHERE name = 'disk_full' AND value = 1)
           AS full_disks,
       (SELECT count(*) FROM aerolith.group_health WHERE state = 'down') AS groups_down,
       (SELECT count(*) FROM aerolith.group_health WHERE state = 'under-replicated') AS under_replicated
FROM aerolith.nodes console_query, pg_roles WHERE is_self AND rolname = current_user;

-- name: nodes
SELECT console_query.*, m.*, (SELECT count(*) FROM aerolith.group_health WHERE node = ANY (voters)) AS replicas
FROM aerolith.nodes console_query LEFT JOIN (
    SELECT node AS reporter,
           max(value) FILTER (WHERE name = 'uptime') AS uptime,
           max(value) FILTER (WHERE name = 'sessions') AS sessions,
           max(value) FILTER (WHERE name = 'sessions_blocked') AS sessions_blocked,
           max(value) FILTER (WHERE name = 'groups') AS groups,
           max(value) FILTER (WHERE name = 'groups_led') AS groups_led,
           max(value) FILTER (WHERE name = 'entries_unapplied') AS entries_unapplied,
           max(value) FILTER (WHERE name = 'memory_bytes') AS memory_bytes,
           max(value) FILTER (WHERE name = 'memory_limit_bytes') AS memory_limit_bytes,
           max(value) FILTER (WHERE name = 'disk_bytes') AS disk_bytes,
           sum(CASE name WHEN 'disk_bytes' THEN value WHEN 'disk_free_bytes' THEN -value END) AS disk_used_bytes,
           sum(value) FILTER (WHERE name IN ('store_table_bytes', 'log_bytes')) AS data_bytes,
           max(value) FILTER (WHERE name = 'last_backup_age') AS last_backup_age
    FROM aerolith.node_metrics GROUP BY node) m ON reporter = node
ORDER BY node;

-- name: join_token
SELECT aerolith.create_join_token() AS token;

-- name: drain_node [99]
SELECT aerolith.drain_node($1::int);

-- name: resume_node [99]
SELECT aerolith.resume_node($1::int);

-- name: remove_node [99]
SELECT aerolith.remove_node($1::int);

-- name: groups
SELECT consensus_group AS id, state, fault_tolerance, leader, to_json(voters) AS voters,
       to_json(live_voters) AS live_voters, to_json(planned_voters) AS planned_voters
FROM aerolith.group_health console_query ORDER BY 1;

-- name: shards
SELECT shard_id::text AS id, consensus_group AS group, leader, relation::text, bytes, start_key, end_key
FROM aerolith.shards console_query;

-- name: shard_load
SELECT shard_id::text AS id, writes_per_second AS writes FROM aerolith.shard_load console_query;

-- name: placement
SELECT relation, replicas, placement, json_agg(json_build_array(node, state) ORDER BY node) AS holders
FROM (SELECT DISTINCT relation::text, replicas, placement, node, state FROM aerolith.row_places
      WHERE relation IS NOT NULL) console_query
GROUP BY 1, 2, 3 ORDER BY 1;

-- name: metric_history [0, 4000000000, 60, "cpu_usage,connections"]
SELECT metric, node, floor(extract(epoch FROM time) / $3::int) * $3::int AS x,
       CASE WHEN metric IN ('latency_p99_seconds', 'replication_lag_seconds') THEN max(value) ELSE avg(value) END AS y
FROM aerolith.metric_history console_query
WHERE time BETWEEN to_timestamp($1::float8) AND to_timestamp($2::float8) AND metric = ANY (string_to_array($4, ','))
GROUP BY 1, 2, 3 ORDER BY 1, 2, 3;

-- name: sessions
SELECT pid, node, a.usename AS role, a.datname AS database, application_name AS application, state, query,
       backend_start, backend_start::text AS identity,
       CASE WHEN client_port < 0 THEN 'Unix socket' ELSE host(client_addr) END AS client,
       wait_event_type || ': ' || wait_event AS wait,
       extract(epoch FROM clock_timestamp() - state_change) AS state_age,
       extract(epoch FROM clock_timestamp() - xact_start) AS transaction_age,
       to_json(CASE WHEN wait_event_type = 'Lock' THEN pg_blocking_pids(pid) ELSE '{}' END) AS blockers
FROM pg_stat_activity a LEFT JOIN aerolith.resource_group_sessions console_query USING (pid)
WHERE NOT (a.usename = current_user AND application_name = 'aerolith console'
           AND (query = '' OR query ~ 'console_query'))
ORDER BY xact_start, pid;

-- name: session_locks [1]
SELECT locktype, mode, granted, relation::regclass::text AS object FROM pg_locks console_query
WHERE pid = $1::int AND locktype <> 'virtualxid' ORDER BY granted, locktype;

-- name: cancel_statement [1, null]
SELECT pg_cancel_backend(pid) AS is_sent FROM pg_stat_activity
WHERE pid = $1::int AND backend_start IS NOT DISTINCT FROM $2::timestamptz;

-- name: terminate_session [1, null]
SELECT pg_terminate_backend(pid) AS is_sent FROM pg_stat_activity
WHERE pid = $1::int AND backend_start IS NOT DISTINCT FROM $2::timestamptz;

-- name: statements ["max_ms", ""]
SELECT * FROM (
    SELECT queryid::text, datname AS database, rolname AS role, min(query) AS query, sum(calls) AS calls,
           sum(rows) AS rows, sum(total_time) AS total_ms, sum(total_time) / sum(calls) AS mean_ms,
           max(max_time) AS max_ms
    FROM aerolith.statements LEFT JOIN pg_database d ON d.oid = dbid LEFT JOIN pg_roles r ON r.oid = userid
    WHERE queryid IS NOT NULL AND calls > 0 GROUP BY 1, 2, 3) console_query
WHERE strpos(lower(query), lower($2)) > 0
      AND (query !~ 'console_query' OR role IS DISTINCT FROM current_user OR $2 <> '')
ORDER BY CASE $1 WHEN 'calls' THEN calls WHEN 'mean_ms' THEN mean_ms WHEN 'max_ms' THEN max_ms ELSE total_ms END DESC
LIMIT 100;

-- name: statement_history [0, 4000000000, "max_ms", ""]
SELECT * FROM (
    SELECT queryid::text, database, role, min(query) AS query, sum(calls) AS calls, sum(rows) AS rows,
           sum(total_ms) AS total_ms, sum(total_ms) / sum(calls) AS mean_ms, max(max_ms) AS max_ms,
           (array_agg(time ORDER BY max_ms DESC))[1] AS slowest_at
    FROM aerolith.statement_history
    WHERE time BETWEEN to_timestamp($1::float8) AND to_timestamp($2::float8) AND calls > 0
    GROUP BY 1, 2, 3) console_query
WHERE strpos(lower(query), lower($4)) > 0
      AND (query !~ 'console_query' OR role IS DISTINCT FROM current_user OR $4 <> '')
ORDER BY CASE $3 WHEN 'calls' THEN calls WHEN 'mean_ms' THEN mean_ms WHEN 'max_ms' THEN max_ms ELSE total_ms END DESC
LIMIT 100;

-- name: statement_plans [0, 4000000000, "1", "postgres", "postgres"]
SELECT (array_agg(plan ORDER BY max_ms DESC))[1] AS plan, min(time) AS first, max(time) AS last, max(max_ms) AS max_ms
FROM aerolith.statement_history console_query
WHERE time BETWEEN to_timestamp($1::float8) AND to_timestamp($2::float8) AND queryid = $3::bigint
      AND database IS NOT DISTINCT FROM $4 AND role IS NOT DISTINCT FROM $5 AND plan <> ''
GROUP BY regexp_replace(plan, '[(]cost=[^)]*[)]', '', 'g') -- plans that differ only in their estimates are one
ORDER BY 4 DESC LIMIT 5;

-- name: statement_timeline [0, 4000000000, "1", "postgres", "postgres", 60]
SELECT floor(extract(epoch FROM time) / $6::int) * $6::int AS x, max(max_ms) AS y
FROM aerolith.statement_history console_query
WHERE time BETWEEN to_timestamp($1::float8) AND to_timestamp($2::float8) AND queryid = $3::bigint
      AND database IS NOT DISTINCT FROM $4 AND role IS NOT DISTINCT FROM $5
GROUP BY 1 ORDER BY 1;

-- name: jobs
SELECT job::text, node, kind, target, state, started, finished, done, total, error,
       extract(epoch FROM coalesce(finished, clock_timestamp()) - started) AS duration
FROM aerolith.jobs console_query ORDER BY finished IS NOT NULL, started DESC;

-- name: database_names
SELECT datname AS name FROM pg_database console_query
WHERE datallowconn AND NOT datistemplate AND has_database_privilege(oid, 'CONNECT') ORDER BY 1;

-- name: databases
SELECT d.datname AS name, pg_get_userbyid(datdba) AS owner, pg_encoding_to_char(encoding) AS encoding,
       has_database_privilege(d.oid, 'CONNECT') AS may_connect, numbackends AS sessions, xact_commit AS commits,
       xact_rollback AS rollbacks,
       CASE WHEN has_database_privilege(d.oid, 'CONNECT') OR pg_has_role('pg_read_all_stats', 'USAGE')
            THEN pg_database_size(d.oid) END AS bytes
FROM pg_database d LEFT JOIN pg_stat_database console_query ON datid = d.oid WHERE NOT datistemplate ORDER BY 1;

-- name: tables [null]
SELECT c.oid, format('%I.%I', nspname, c.relname) AS name, pg_get_userbyid(relowner) AS owner,
       CASE relkind WHEN 'r' THEN 'table' WHEN 'p' THEN 'partitioned table' WHEN 'v' THEN 'view'
                    WHEN 'm' THEN 'materialized view' ELSE 'foreign table' END AS kind,
       has_any_column_privilege(c.oid, 'SELECT') AND has_schema_privilege(n.oid, 'USAGE') AS may_read,
       CASE WHEN reltuples >= 0 THEN reltuples::bigint ELSE n_live_tup END AS rows, seq_scan AS scans,
       greatest(last_analyze, last_autoanalyze) AS analyzed,
       CASE WHEN relkind IN ('r', 'm') THEN pg_total_relation_size(c.oid) END AS bytes,
       CASE WHEN relkind IN ('r', 'm') THEN pg_indexes_size(c.oid) END AS index_bytes
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace LEFT JOIN pg_stat_user_tables console_query ON relid = c.oid
WHERE relkind IN ('r', 'p', 'v', 'm', 'f') AND nspname !~ '^(pg_|(information_schema|aerolith)$)'
      AND ($1::oid IS NULL OR c.oid = $1::oid)
ORDER BY 2;

-- name: columns [1259]
SELECT quote_ident(attname) AS name, format_type(atttypid, atttypmod) AS type, attnotnull AS not_null,
       pg_get_expr(adbin, adrelid) AS default, col_description(attrelid, attnum) AS comment,
       has_column_privilege(attrelid, attnum, 'SELECT') AS may_read, array_position(conkey, attnum) AS key_position
FROM pg_attribute console_query LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
     LEFT JOIN pg_constraint ON conrelid = attrelid AND contype = 'p'
WHERE attrelid = $1::oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum;

-- name: indexes [null]
SELECT indexrelname AS name, format('%I.%I', schemaname, relname) AS table, indisvalid AS is_valid, idx_scan AS scans,
       pg_get_indexdef(indexrelid) AS definition, pg_relation_size(indexrelid) AS bytes
FROM pg_stat_user_indexes console_query JOIN pg_index USING (indexrelid)
WHERE $1::oid IS NULL OR relid = $1::oid ORDER BY 2, 1;

-- name: constraints [1259]
SELECT conname AS name, pg_get_constraintdef(oid) AS definition FROM pg_constraint console_query
WHERE conrelid = $1::oid ORDER BY 1;

-- name: completions
SELECT quote_ident(nspname) AS schema, quote_ident(relname) AS name,
       json_agg(quote_ident(attname) ORDER BY attnum) AS columns
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace JOIN pg_attribute console_query ON attrelid = c.oid
WHERE relkind IN ('r', 'p', 'v', 'm', 'f') AND attnum > 0 AND NOT attisdropped AND nspname <> 'information_schema'
GROUP BY 1, 2 ORDER BY 1, 2 LIMIT 5000;

-- name: backup_status
SELECT min(value) FILTER (WHERE name = 'last_backup_age') AS last_backup_age,
       min(value) FILTER (WHERE name = 'archive_age') AS archive_age,
       bool_or(name = 'backup_configured' AND value = 1) AS is_scheduled,
       (SELECT setting::bigint FROM pg_settings WHERE name = 'aerolith.backup_interval') AS interval,
       (SELECT setting FROM pg_settings WHERE name = 'aerolith.backup_to') AS location
FROM aerolith.node_metrics console_query;

-- name: changefeeds
SELECT job::text, name, array_to_string(topics, ', ') AS topics, sink, state, messages, error,
       extract(epoch FROM clock_timestamp() - resolved_time) AS lag
FROM aerolith.changefeeds console_query ORDER BY name, job;

-- name: subscriptions
SELECT subname AS name, database, applied_lsn::text, extract(epoch FROM lag) AS lag, last_error AS error
FROM aerolith.subscriptions console_query ORDER BY 1;

-- name: slots
SELECT slot_name AS name, database, plugin, lag, retained_bytes,
       CASE WHEN wal_status = 'lost' THEN 'lost' WHEN active THEN 'active' ELSE 'inactive' END AS state
FROM pg_replication_slots LEFT JOIN (
    SELECT label, max(value) FILTER (WHERE name = 'slot_lag') / 1e6 AS lag,
           max(value) FILTER (WHERE name = 'slot_retained_bytes') AS retained_bytes
    FROM aerolith.node_metrics GROUP BY label) console_query ON label = 'slot ' || slot_name
ORDER BY 1;

-- name: incremental_views
SELECT view::text, state, rebuilds, error, extract(epoch FROM clock_timestamp() - exact_time) AS lag
FROM aerolith.incremental_views console_query ORDER BY 1;

-- name: tenant_usage
SELECT usename AS role, datname AS database, min(resource_group::text) AS resource_group, sum(sessions) AS sessions,
       sum(statements) AS statements, sum(cpu_time) AS cpu_ms, sum(wait_time) AS wait_ms, sum(rows_read) AS rows_read,
       sum(rows_written) AS rows_written
FROM aerolith.tenant_usage console_query GROUP BY 1, 2 ORDER BY cpu_ms DESC;

-- name: resource_groups
SELECT *, (SELECT string_agg(concat_ws(' in ', 'role ' || usename, 'database ' || datname), ', ')
           FROM aerolith.resource_group_members WHERE resource_group = name) AS members
FROM aerolith.resource_groups console_query ORDER BY name;

-- name: storage_usage
SELECT kind, name, used_bytes, quota_bytes FROM aerolith.storage_usage console_query
WHERE used_bytes > 0 OR quota_bytes IS NOT NULL ORDER BY used_bytes DESC;

-- name: integrity
SELECT replication, c.index, signers, rejected, s.state AS scrub_state, differences AS scrub_differences
FROM (SELECT) console_query LEFT JOIN aerolith.certificates c ON true LEFT JOIN aerolith.scrub_progress s ON true;

-- name: evidence
SELECT node, violation, consensus_group AS group, term, proof FROM aerolith.evidence console_query ORDER BY node;

-- name: digests
SELECT node, max(index) AS index, count(agrees) AS compared, count(*) FILTER (WHERE NOT agrees) AS differing
FROM aerolith.digests console_query GROUP BY node ORDER BY node;

-- name: proposals
SELECT id, change, approved_by, needed, proposed_at FROM aerolith.proposals console_query ORDER BY proposed_at;

-- name: index_advice
SELECT command, reason, saved_ms, bytes FROM aerolith.index_advice console_query LIMIT 200;

-- name: plan_changes
SELECT queryid::text, role, min(query) AS query, count(*) AS plans, max(first_used) AS changed,
       max(mean_ms) FILTER (WHERE is_current) AS mean_ms, max(slowdown) AS slowdown
FROM aerolith.plan_history console_query
WHERE database = current_database() AND NOT (role = current_user AND coalesce(query, '') LIKE '%console_query%')
GROUP BY 1, 2 HAVING count(*) > 1 ORDER BY slowdown DESC NULLS LAST, changed DESC LIMIT 200;

-- name: plans_of_statement ["1", "postgres"]
SELECT planid::text, calls, mean_ms, first_used, last_used, is_current, is_pinned, hints, plan
FROM aerolith.plan_history console_query
WHERE database = current_database() AND queryid = $1::bigint AND role = $2::text ORDER BY last_used DESC LIMIT 20;

-- name: pinned_plans
SELECT queryid::text, hints, pinned_at, is_automatic FROM aerolith.pinned_plans console_query ORDER BY pinned_at DESC;
