#!/bin/bash
# The entry point of the container image. docs/start/containers.md describes its variables.
set -euo pipefail
shopt -s nullglob

fail() { printf 'docker-entrypoint.sh: %s\n' "$@" >&2; exit 1; }

# `postgres` and options alone run the server, as in the image `postgres`. Anything else is a program to run.
case "${1:-} ${2:-}" in
    "aerolith start") shift 2 ;;
    "postgres "*) shift ;;
    -* | " ") ;;
    *) exec "$@" ;;
esac

# The server has options in place of the startup parameters that Compose files commonly set.
options=()
while [[ $# -gt 0 ]]; do
    case $1 in
        -c | --set) [[ $# -gt 1 ]] || fail "$1 needs name=value"; setting=$2; shift 2 ;;
        -c* | --set=*) setting=${1#-c}; setting=${setting#--set=}; shift ;;
        *) options+=("$1"); shift; continue ;;
    esac
    value=${setting#*=}
    case $setting in
        listen_addresses=*) options+=(--listen "${value/localhost/127.0.0.1}") ;;
        port=*) options+=(--port "$value") ;;
        max_connections=*) options+=(--max-connections "$value") ;;
        shared_buffers=*) [[ ! $value =~ ^[1-9][0-9]*$ ]] || value=$((value * 8))kB; options+=(--cache-size "$value") ;;
        wal_level=logical | wal_level=replica) ;; # The level is always logical, which includes replica.
        *) options+=(--set "$setting") ;;
    esac
done
has_option() { [[ " ${options[*]} " == *" $1"[\ =]* ]]; }
! has_option --help || exec aerolith start --help
! has_option --data-dir && ! has_option -D || fail "--data-dir cannot be used in the image; set PGDATA instead"

# read_variable <name>: sets the variable from the file that <name>_FILE names, if there is one.
read_variable() {
    local file=$1_FILE
    [[ -n ${!file:-} ]] || return 0
    [[ -z ${!1:-} ]] || fail "both $1 and $file are set; remove one"
    [[ -r ${!file} ]] || fail "user $EUID cannot read $file (${!file})"
    export "$1=$(<"${!file}")"
}
for name in POSTGRES_{PASSWORD,USER,DB,INITDB_ARGS}; do read_variable $name; done
export POSTGRES_USER=${POSTGRES_USER:-postgres}
export POSTGRES_DB=${POSTGRES_DB:-$POSTGRES_USER}
method=${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}
scripts=(/docker-entrypoint-initdb.d/*)
# The server must own its data directory, and the root of a volume often belongs to root.
data=$PGDATA/aerolith

needs_sql() { [[ $POSTGRES_USER != postgres || $POSTGRES_DB != postgres || ${#scripts[@]} -gt 0 ]]; }

check_new_volume() {
    local word
    [[ ! -e $PGDATA/PG_VERSION ]] || fail "$PGDATA holds the files of PostgreSQL, which AerolithDB cannot read" \
        "Use a new volume, and copy the data with pg_dump or \`aerolith migrate\`."
    mkdir -p "$PGDATA" 2>/dev/null && [[ -w $PGDATA ]] \
        || fail "user $EUID cannot write to $PGDATA" \
            "Give the volume to that user, or run the container as the volume's owner."
    [[ -n ${POSTGRES_PASSWORD:-} || $method == trust ]] || fail "a new database needs a password" \
        "Set POSTGRES_PASSWORD or POSTGRES_PASSWORD_FILE. POSTGRES_HOST_AUTH_METHOD=trust admits everybody without one."
    [[ -z ${POSTGRES_INITDB_WALDIR:-} ]] || fail "POSTGRES_INITDB_WALDIR is not supported; the log is in PGDATA"
    for word in ${POSTGRES_INITDB_ARGS:-}; do
        # These describe what AerolithDB does anyway.
        [[ ${word,,} =~ ^(--data-checksums|-k|--no-locale|--(locale|lc-collate)=c|-e|(--encoding=)?utf-?8)$ ]] \
            || fail "POSTGRES_INITDB_ARGS: $word is not supported" \
                "Create the database with these options in an initialization script."
    done
    if [[ -n ${AEROLITH_JOIN:-} ]] || has_option --join; then
        ! needs_sql || fail \
            "POSTGRES_USER, POSTGRES_DB and /docker-entrypoint-initdb.d cannot initialize a node of a cluster" \
            "Create roles and databases with psql when the cluster is ready."
    fi
}

run_sql() { psql --no-psqlrc --no-password -v ON_ERROR_STOP=1 "$@"; }

run_script() {
    local sql=(run_sql -U "$POSTGRES_USER" -d "$POSTGRES_DB")
    echo "docker-entrypoint.sh: running $1"
    case $1 in
        *.sh) if [[ -x $1 ]]; then "$1"; else (set +u; source "$1"); fi ;;
        *.sql) "${sql[@]}" -f "$1" ;;
        *.sql.gz) gzip -dc "$1" | "${sql[@]}" ;;
        *.sql.xz) xz -dc "$1" | "${sql[@]}" ;;
        *.sql.zst) zstd -dc "$1" | "${sql[@]}" ;;
        *) echo "docker-entrypoint.sh: skipped $1, which is not a script" ;;
    esac
}

# initialize <directory>: runs a temporary server there that neither clients nor health checks can find.
initialize() (
    export PGDATA=$1 PGHOST=$(mktemp -d) PGPORT=15432 PGUSER=postgres PGDATABASE=postgres
    local kept=() i
    for ((i = 0; i < ${#options[@]}; i++)); do
        case ${options[i]%%=*} in
            -p | --port | --listen | --socket-dir | --http-* | --api-*) [[ ${options[i]} == *=* ]] || ((++i)) ;;
            *) kept+=("${options[i]}") ;;
        esac
    done
    aerolith start --data-dir "$1" --socket-dir "$PGHOST" --port $PGPORT --http-port 0 "${kept[@]}" &
    server=$!
    trap 'kill $server 2>/dev/null || true; wait $server; rm -rf "$PGHOST"' EXIT
    until pg_isready -q; do
        kill -0 $server 2>/dev/null || exit 1
        sleep 0.02
    done
    run_sql -q <<'SQL'
\getenv user POSTGRES_USER
\getenv database POSTGRES_DB
\set password ''
\getenv password POSTGRES_PASSWORD
SELECT format('CREATE ROLE %I SUPERUSER LOGIN PASSWORD %L', :'user', nullif(:'password', ''))
    WHERE :'user' <> 'postgres' \gexec
SELECT format('CREATE DATABASE %I OWNER %I', :'database', :'user') WHERE :'database' <> 'postgres' \gexec
SQL
    unset PGDATABASE
    for script in "${scripts[@]}"; do run_script "$script"; done
)

[[ -z ${POSTGRES_PASSWORD:-} ]] || export AEROLITH_PASSWORD=$POSTGRES_PASSWORD
if [[ ! -d $data ]]; then
    check_new_volume
    # The rename makes the initialization atomic: after a failure or a kill, the next start repeats it.
    rm -rf "$data.new"
    mkdir -m 700 "$data.new"
    printf '%s\n' "local all all trust" "host all all all $method" >"$data.new/pg_hba.conf"
    if needs_sql; then
        trap 'exit 143' TERM INT # The kernel discards the signals that process 1 does not handle.
        initialize "$data.new" &
        wait $!
    fi
    mv "$data.new" "$data"
    sync "$data/pg_hba.conf" "$PGDATA"
fi
[[ -z ${AEROLITH_PG_HBA:-} ]] || echo "$AEROLITH_PG_HBA" >"$data/pg_hba.conf"

has_option --port || has_option -p || options+=(--port "$PGPORT")
has_option --listen || options+=(--listen '*')
has_option --http-listen || options+=(--http-listen 0.0.0.0)
has_option --socket-dir || options+=(--socket-dir /var/run/postgresql)
exec aerolith start --data-dir "$data" "${options[@]}"
