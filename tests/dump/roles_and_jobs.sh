#!/bin/bash
# The options of role memberships survive pg_dumpall, and the jobs of pg_cron survive pg_dump.
set -euo pipefail
export PGOPTIONS=-caerolith.announced_version=15  # for pg_dump 15
bin=/usr/lib/postgresql/15/bin
sql() { psql -X -q -At -v ON_ERROR_STOP=1 "$@"; }
expect() { diff -u <(echo "$1") <(echo "$2"); }
await() { sql -d app -c "DO \$\$ BEGIN WHILE NOT ($1) LOOP COMMIT; PERFORM pg_sleep(0.05); END LOOP; END \$\$"; }

sql <<'SQL'
CREATE ROLE "z'; top"; CREATE ROLE middle; CREATE ROLE low NOINHERIT; CREATE ROLE plain LOGIN;
GRANT "z'; top" TO middle WITH INHERIT FALSE, ADMIN TRUE;
GRANT middle TO plain WITH ADMIN TRUE;
GRANT middle TO low WITH INHERIT TRUE, SET FALSE GRANTED BY plain;
GRANT middle TO low WITH SET FALSE;
ALTER ROLE low SET work_mem = '7MB';
SQL
memberships() {
    sql -c "SELECT roleid::regrole::text, member::regrole::text, grantor::regrole, admin_option,
                inherit_option, set_option
            FROM pg_auth_members ORDER BY 1, 2, grantor::regrole::text"
}
before=$(memberships)
roles=$("$bin/pg_dumpall" --roles-only | grep -vx "CREATE ROLE $(sql -c 'SELECT current_user');")
sql -c "DROP ROLE \"z'; top\", middle, low, plain"
sql <<<"$roles"
expect "$before" "$(memberships)"

# A dump of PostgreSQL 15 can name a grantor without the ADMIN option.
sql -c "GRANT pg_read_all_data TO low GRANTED BY plain"
expect postgres "$(sql -c "SELECT grantor::regrole FROM pg_auth_members WHERE roleid = 'pg_read_all_data'::regrole")"

# The setting gives a role no way to grant itself anything.
if sql -c "SET ROLE plain" -c "ALTER ROLE plain SET aerolith.memberships TO 'GRANT pg_monitor TO plain'"; then exit 1; fi

# Only the database that cron.database_name specifies runs jobs in other databases.
sql -d postgres -c "CREATE DATABASE app" -c "CREATE EXTENSION pg_cron" \
    -c "SELECT cron.schedule_in_database('other', '1 seconds', 'CREATE TABLE IF NOT EXISTS done ()', 'app')"
await "EXISTS (SELECT FROM pg_class WHERE relname = 'done')"
sql -d postgres -c "DROP EXTENSION pg_cron"

succeeded="(SELECT count(*) FROM cron.job_run_details WHERE status = 'succeeded')"
sql -d app -c "CREATE EXTENSION pg_cron" -c "GRANT USAGE ON SCHEMA cron TO plain" -c "SET ROLE plain" \
    -c "SELECT cron.schedule('tick', '1 seconds', 'SELECT 1')"
await "$succeeded > 0"
jobs=$(sql -d app -c "TABLE cron.job")
dump=$("$bin/pg_dump" app)
sql -d postgres -c "DROP DATABASE app WITH (FORCE)" -c "CREATE DATABASE app"
sql -d app --single-transaction <<<"$dump"
expect "$jobs" "$(sql -d app -c "TABLE cron.job")"
await "$succeeded > $(sql -d app -c "SELECT $succeeded")"
expect t "$(sql -d app -c "SET ROLE plain" -c "SELECT cron.schedule('@daily', 'SELECT 1') > 1")"
