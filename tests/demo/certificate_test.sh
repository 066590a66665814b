#!/bin/bash
# certificate_test.sh <aerolith>: what `aerolith cert`, `cert ca` and `cert node` write and refuse.
set -uo pipefail
readonly aerolith=$1
scratch=$(mktemp -d)
readonly scratch
trap 'rm -rf "$scratch"' EXIT
passed=0 failed=0
source "$(dirname "$0")/../harness/timing.sh"

check() {  # check <what> <command>...
    local what=$1
    shift
    if "$@" >"$scratch/output" 2>&1; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
        echo "$what: $*"
        cat "$scratch/output"
    fi
}
mode_is() { [[ $(stat -c %a "$1") == "$2" ]]; }
refused() { ! "$@"; }

check "for clients" "$aerolith" cert --out "$scratch" --name db.example.org
check "its key" mode_is "$scratch/server.key" 600
check "no second time" refused "$aerolith" cert --out "$scratch"
check "but to renew it" "$aerolith" cert --out "$scratch" --name db.example.org --renew
check "an authority" "$aerolith" cert ca --out "$scratch/a/ca" --cluster test
check "its key" mode_is "$scratch/a/ca/ca.key" 600
check "an authority for another" refused "$aerolith" cert ca --out "$scratch/a/ca" --cluster other
check "no name" refused "$aerolith" cert ca --out "$scratch/b" --cluster 'a b'
check "a node" "$aerolith" cert node --ca "$scratch/a/ca" --node 3 --out "$scratch/data/cluster"
for file in ca.crt node.crt node.key; do check "file" test -s "$scratch/data/cluster/$file"; done
check "its key" mode_is "$scratch/data/cluster/node.key" 600
check "another node" "$aerolith" cert node --ca "$scratch/a/ca" --node 4 --out "$scratch/other/cluster"
check "the same authority" cmp "$scratch/data/cluster/ca.crt" "$scratch/other/cluster/ca.crt"
check "over another's key" refused "$aerolith" cert node --ca "$scratch/a/ca" --node 4 --out "$scratch/data/cluster"
check "no authority" refused "$aerolith" cert node --ca "$scratch" --node 4 --out "$scratch/c"
check "no number" refused "$aerolith" cert node --ca "$scratch/a/ca" --node 0 --out "$scratch/c"

# A client that is shown the certificate sees in pg_stat_ssl how it is connected.
port=${AEROLITH_TEST_PORT:?run this through tests/harness/isolate.sh}
"$aerolith" cert --out "$scratch/served" >/dev/null
issue() {  # issue <file> <common name> [authority]
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$2" -out "$scratch/$1.crt" \
        -keyout "$scratch/$1.key" ${3:+-CA "$scratch/$3.crt" -CAkey "$scratch/$3.key"} 2>/dev/null
}
issue clients clients; issue ann ann clients; issue bob bob clients; issue forged ann
"$aerolith" start --data-dir "$scratch/db" --socket-dir "$scratch" --port $port --client-ca "$scratch/clients.crt" \
    --certificate "$scratch/served/server.crt" --key "$scratch/served/server.key" >"$scratch/log" 2>&1 &
server=$!
trap 'kill $server; wait $server; rm -rf "$scratch"' EXIT
export PGPORT=$port PGUSER=postgres PGDATABASE=postgres PGPASSWORD=secret PGCONNECT_TIMEOUT=300
logged_or_exited() { (($(grep -c "$2" "$scratch/log") >= $1)) || ! kill -0 $server; }  # <times> <text>
wait_until logged_or_exited 1 'ready: psql'
encryption() {  # encryption <psql's connection>
    psql "$1" -XAtc "SELECT ssl, version, bits >= 128 FROM pg_stat_ssl WHERE pid = pg_backend_pid()"
}
is() { [[ $("${@:2}") == "$1" ]]; }
check "a password" psql "host=$scratch" -qc "ALTER ROLE postgres PASSWORD 'secret'"
check "by the socket" is 'f||' encryption "host=$scratch"
check "encrypted" is 't|TLSv1.3|t' encryption "host=localhost sslmode=verify-full sslrootcert=$scratch/served/server.crt"

# A reload takes a renewed one, and none that does not fit its key.
reloads=0
reload() {  # the rules are read last
    kill -HUP $server
    reloads=$((reloads + 1))
    wait_until logged_or_exited $reloads 'reloaded pg_hba.conf'
}
trusting() { encryption "host=localhost sslmode=verify-full sslrootcert=$scratch/$1"; }
cp "$scratch/served/server.crt" "$scratch/old.crt"
"$aerolith" cert --out "$scratch/renewed" >/dev/null
cp "$scratch/renewed/server.crt" "$scratch/served"
reload
check "half renewed" is 't|TLSv1.3|t' trusting old.crt
cp "$scratch/renewed/server.key" "$scratch/served"
reload
check "renewed" is 't|TLSv1.3|t' trusting renewed/server.crt
check "the old one is gone" refused trusting old.crt

# Clients that show certificates.
psql "host=$scratch" -qc "CREATE USER ann; CREATE USER bob PASSWORD 'secret'"
cat >"$scratch/db/pg_hba.conf" <<TEXT
local   all all     peer
hostssl all ann all cert
hostssl all bob all scram-sha-256 clientcert=verify-ca
TEXT
reload
shows() { psql "host=localhost sslmode=require user=$1 sslcert=$scratch/$2.crt sslkey=$scratch/$2.key" -XAtc 'SELECT user'; }
told() { grep -q "$1" <("${@:2}" 2>&1); }
check "her own" is ann shows ann ann
check "another's" told 'certificate authentication failed for user "ann"' shows ann bob
check "none" told 'connection requires a valid client certificate' shows ann none
check "of no authority" told 'unknown ca' shows ann forged
check "any, and a password" is bob shows bob ann
check "only the password" told 'requires a valid client certificate' shows bob none
PGPASSWORD=wrong check "only the certificate" told 'password authentication failed' shows bob bob
check "listed" is '{clientcert=verify-ca}' psql "host=$scratch" -XAtc "SELECT options FROM pg_hba_file_rules WHERE line_number = 3"

echo "$passed passed, $failed failed"
[[ $failed -eq 0 ]]
