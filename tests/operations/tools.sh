#!/bin/bash
# tools.sh <build folder> [names]: programs of others, unchanged, against ours. See README.md.
set -uo pipefail
build=$(realpath "$1")
shift
cd "$(dirname "$0")/../.."
work=$(mktemp -d)
started=()
trap 'kill "${started[@]}" 2>/dev/null; wait; rm -rf "$work"' EXIT
export no_proxy=127.0.0.1,localhost PATH=$PATH:/usr/lib/postgresql/15/bin

free_port() {
    local port
    while port=$((10000 + RANDOM % 9000)); (: </dev/tcp/127.0.0.1/$port) 2>/dev/null; do :; done
    echo $port
}
in_background() { "$@" >>"$work/background.log" 2>&1 & started+=($!); }
source tests/harness/timing.sh
await() { wait_until "$@" >/dev/null 2>&1; }
# Installed, these packages would start servers that listen to everybody.
unpack() { (cd "$work" && apt-get -qq download "$1" && dpkg -x "$1"_*.deb .) 2>/dev/null; }
# need <program> <its package at conda-forge>: one that Debian 12 does not have.
need() {
    command -v "$1" && return
    command -v micromamba || { echo "Put $1 into PATH, or micromamba, which takes it from conda-forge's $2."; return 1; }
    micromamba create --quiet --yes --prefix "$work/$2" --override-channels --channel conda-forge "$2" && PATH=$PATH:$work/$2/bin
}

prometheus() {
    unpack prometheus && unpack prometheus-postgres-exporter || return
    local promtool=$work/usr/bin/promtool metrics name port
    metrics=$(curl -fsS "127.0.0.1:$http/metrics") && "$promtool" check metrics <<<"$metrics" || return
    "$promtool" check rules packaging/prometheus-alerts.yml || return
    # Those of a cluster are not at a node on its own.
    for name in $(grep -ohE 'aerolith_[a-z_]+' packaging/{prometheus-alerts.yml,grafana-dashboard.json} | sort -u); do
        grep -q "^$name[ {]" <<<"$metrics" || grep -q "\"$(sed 's/^aerolith_//; s/_seconds$//' <<<"$name")\"" src/session/monitor/node_metrics.cpp \
            || { echo "there is no $name"; return 1; }
    done
    port=$(free_port)
    DATA_SOURCE_NAME="host=$PGHOST port=$PGPORT user=postgres sslmode=disable" \
        in_background "$work/usr/bin/prometheus-postgres-exporter" --web.listen-address "127.0.0.1:$port"
    await curl -fs "127.0.0.1:$port/metrics" -o "$work/exported" || return
    grep -x 'pg_up 1' "$work/exported" && grep -x 'pg_exporter_last_scrape_error 0' "$work/exported" \
        && grep -E '^pg_stat_database_tup_inserted\{.*"postgres".*\} 100[0-9]{3}$' "$work/exported"
}

badger() {
    pgbadger -q -f stderr -x json -o "$work/report.json" "$work/log" || return
    jq -e '.overall_stat | .queries_number >= 100 and .errors_number == 1' "$work/report.json"
}

checks() {
    local action
    for action in connection backends bloat commitratio database_size disabled_triggers last_analyze locks prepared_txns \
        query_time sequence timesync txn_idle txn_time; do
        local limit=()
        case $action in
            commitratio) limit=(-c 10%) ;;
            database_size) limit=(-c 1GB) ;;
            query_time | txn_idle | txn_time) limit=(-c 100s) ;;
        esac
        check_postgres --action $action -H "$PGHOST" -p "$PGPORT" "${limit[@]}" || return
    done
}

console() { need npm nodejs && /usr/bin/python3 -B tests/api/clients/run.py "$build/aerolith" console; }

s3() {
    need weed seaweedfs || return
    local port
    port=$(free_port)
    export AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=secret AWS_ENDPOINT_URL=http://127.0.0.1:$port
    mkdir "$work/s3"
    in_background weed server -dir "$work/s3" -ip 127.0.0.1 -ip.bind 127.0.0.1 -s3 -s3.port "$port" \
        -master.port "$(free_port)" -volume.port "$(free_port)" -filer.port "$(free_port)" -master.volumeSizeLimitMB 100
    await curl -fs -X PUT --aws-sigv4 aws:amz:us-east-1:s3 -u test:secret -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \
        "$AWS_ENDPOINT_URL/backups" || return
    "$build/tests/operations/operations" "$build/aerolith" backup_files 's3://backups/a folder/db' || return
    "$build/tests/operations/operations" "$build/aerolith" point_in_time s3://backups/archived || return
    grep 'status 403' <(AWS_SECRET_ACCESS_KEY=wrong "$build/tests/operations/operations" "$build/aerolith" backup_files s3://backups/other)
}

ldap() {
    unpack slapd && unpack libodbc2 && unpack libltdl7 && unpack libwrap0 || return
    local port folder=$work/directory
    port=$(free_port)
    mkdir "$folder"
    cat >"$work/slapd.conf" <<TEXT
include $work/etc/ldap/schema/core.schema
modulepath $work/usr/lib/ldap
moduleload back_mdb
allow bind_anon_dn
database mdb
suffix o=shop
directory $folder
TEXT
    local slapd=(env "LD_LIBRARY_PATH=$(echo "$work"/usr/lib/*-linux-gnu)" "$work/usr/sbin/slapd")
    {
        printf 'dn: o=shop\nobjectClass: organization\no: shop\n\n'
        printf 'dn: cn=%s,o=shop\nobjectClass: person\ncn: %s\nsn: %s\nuserPassword: secret\n\n' ann ann a b b bob c c twin d d twin
    } | "${slapd[@]}" -T add -f "$work/slapd.conf" || return
    in_background "${slapd[@]}" -d 0 -f "$work/slapd.conf" -h "ldap://127.0.0.1:$port"
    cat >"$work/data/pg_hba.conf" <<TEXT
local all all peer
host all ann all ldap ldapserver=127.0.0.1 ldapport=$port ldapprefix="cn=" ldapsuffix=", o=shop"
host all all all ldap ldapserver=127.0.0.1 ldapport=$port ldapbasedn="o=shop" ldapsearchattribute=sn
TEXT
    psql -c 'CREATE USER ann; CREATE USER bob; CREATE USER twin; CREATE USER "b*"' -c 'SELECT pg_reload_conf()' || return
    login() { PGPASSWORD=$2 psql -wh 127.0.0.1 -U "$1" -c 'SELECT user'; }
    await login ann secret && login bob secret && ! login ann wrong && ! login bob wrong && ! login twin secret \
        && ! login 'b*' secret && ! login postgres secret
}

activity() {
    pgbench -n -T 5 -c 2 -R 20 >/dev/null &
    psql -c 'BEGIN' -c 'LOCK pgbench_branches' -c 'SELECT pg_sleep(4)' -c 'COMMIT' >/dev/null &
    local holder=$!
    TERM=xterm timeout 4 script -qc "stty cols 170 rows 30; pg_activity -h 127.0.0.1" "$work/screen" </dev/null >/dev/null
    wait $holder
    ! grep -a Traceback "$work/screen" && grep -aq 'Sessions' "$work/screen" && grep -aq 'pg_sleep' "$work/screen"
}

maintenance() {
    vacuumdb --all --analyze && vacuumdb -j 2 --analyze-in-stages && reindexdb -t pgbench_accounts && clusterdb
}

pooler() {
    unpack pgbouncer && unpack libevent-2.1-7 && unpack libc-ares2 || return
    local port mode as_user=()
    [[ $EUID -ne 0 ]] || { as_user=(-u nobody); chmod 755 "$work"; }
    echo "\"postgres\" \"$PGPASSWORD\"" >"$work/users"
    for mode in session transaction; do
        port=$(free_port)
        printf '%s\n' '[databases]' "* = host=127.0.0.1 port=$PGPORT" '[pgbouncer]' 'listen_addr = 127.0.0.1' "listen_port = $port" \
            'unix_socket_dir =' 'auth_type = trust' "auth_file = $work/users" "pool_mode = $mode" 'default_pool_size = 3' >"$work/$mode.ini"
        in_background env "LD_LIBRARY_PATH=$(echo "$work"/usr/lib/*-linux-gnu)" "$work/usr/sbin/pgbouncer" "${as_user[@]}" "$work/$mode.ini"
        await psql -h 127.0.0.1 -p "$port" -c 'SELECT 1' && pgbench -h 127.0.0.1 -p "$port" -nC -M extended -c 3 -t 50 || return
    done
}

balancer() {
    local package
    for package in haproxy liblua5.3-0 libopentracing-c-wrapper0 libopentracing1 pgbouncer libevent-2.1-7 libc-ares2; do
        unpack $package || return
    done
    chmod a+x "$work" # PgBouncer does not run as root.
    PATH=$PATH:$work/usr/sbin LD_LIBRARY_PATH=$(echo "$work"/usr/lib/*-linux-gnu) \
        /usr/bin/python3 -B tests/operations/balancer_test.py "$build/aerolith"
}

pgadmin() {
    [[ -f ${PGADMIN:-}/pgAdmin4.py ]] || { echo "PGADMIN has to name the folder of pgAdmin 4's sources"; return 1; }
    local port as_user=() database
    port=$(free_port)
    mkdir "$work/pg"
    [[ $EUID -ne 0 ]] || { as_user=(setpriv --reuid postgres --regid postgres --clear-groups); chmod 755 "$work"; chown postgres "$work/pg"; }
    "${as_user[@]}" initdb -D "$work/pg" -A trust -U postgres || return
    in_background "${as_user[@]}" postgres -D "$work/pg" -p "$port" -k "$work/pg" -c listen_addresses=
    local databases=("port=$PGPORT" "host=$work/pg port=$port")
    for database in "${databases[@]}"; do
        await psql -d "$database" -c 'CREATE DATABASE shop' || return
        psql -Xq -d "$database dbname=shop" -f tests/psql/schema.sql -f tests/dump/data.sql -f tests/dump/programs.sql || return
    done
    /usr/bin/python3 tests/operations/pgadmin_queries.py "$PGADMIN" "${databases[@]/%/ dbname=shop}"
}

collector() {
    need otel-tui otel-tui || return  # it has OpenTelemetry's own receiver in it
    local port
    port=$(free_port)
    TERM=xterm in_background script -qfc "stty cols 170 rows 30; exec otel-tui --host 127.0.0.1 --http $port --grpc $(free_port) --disable-internal-metrics" "$work/spans"
    await curl -s "127.0.0.1:$port" && psql -c "ALTER SYSTEM SET aerolith.otlp_endpoint = 'http://127.0.0.1:$port'" -c 'SELECT pg_reload_conf()' || return
    shown() {
        psql -c "SHOW port /*traceparent='00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01'*/" && grep -aq aerolith "$work/spans" && grep -aq SHOW "$work/spans"
    }
    await shown && ! grep 'could not export traces' "$work/log"
}

postgresql_18() { PG_BIN=$(tests/harness/postgresql_18.sh) && export PG_BIN; }

sign_on() (postgresql_18 && /usr/bin/python3 -B tests/api/clients/sign_on.py "$build/aerolith")

# Logical replication with JDBC, Node.js and PostgreSQL 18.
replication() (
    /usr/bin/python3 -B tests/replication/drivers.py "$build/aerolith" || exit
    postgresql_18 || exit
    for suite in publisher subscription; do
        /usr/bin/python3 -B "tests/replication/${suite}_test.py" "$build/aerolith" || exit
    done
)

api() { need npm nodejs && /usr/bin/python3 -B tests/api/clients/run.py "$build/aerolith"; }

package() { tests/operations/package.sh "$build/aerolith" "$(free_port)"; }

http=$(free_port)
PGPORT=$(free_port)
export PGHOST=$work PGPORT PGUSER=postgres PGDATABASE=postgres PGPASSWORD=for-tools PGCONNECT_TIMEOUT=5
"$build/aerolith" start --data-dir "$work/data" --socket-dir "$work" --port "$PGPORT" --http-port "$http" \
    -c log_min_duration_statement=0 >/dev/null 2>"$work/log" &
started+=($!)
await psql -c 'SELECT 1' && pgbench -iq >/dev/null 2>&1 && pgbench -nt 20 >/dev/null || exit
psql -c "ALTER ROLE postgres PASSWORD '$PGPASSWORD'" -c 'CREATE SEQUENCE numbers' -c 'SELECT 1 / 0' >/dev/null 2>&1

passed=0 failed=0
[[ $# -gt 0 ]] || set -- badger prometheus checks activity maintenance pooler balancer pgadmin collector ldap sign_on s3 replication api package
for name in "$@"; do
    if "$name" >"$work/output" 2>&1; then
        passed=$((passed + 1))
        echo "ok      $name"
    else
        failed=$((failed + 1))
        echo "FAILED  $name"
        tail -n 20 "$work/output"
    fi
done
echo "$passed passed, $failed failed"
[[ $failed -eq 0 ]]
