#!/bin/bash
# soak.sh <build folder> <name> [rounds or seconds]: runs the long variant of a suite for ./dev soak.
set -e
build=$1
declare -A default_rounds=([history]=600 [join]=50 [replication]=100 [memory]=20 [clones]=200 [cold]=100 [parquet]=1000 [postgis]=100000 [quotas]=200 [stoppable]=5)

soak_history() {
    local seconds=${1:?how many seconds?}
    echo "A cluster of three under faults for $seconds s"
    "$build/tests/cluster/cluster_history" "$build/aerolith" 0 "$seconds"
}

soak_join() {
    echo "Joining by token: $1 new clusters, then growth, shrinking and new addresses under pgbench"
    AEROLITH_ROUNDS=$1 /usr/bin/python3 -B tests/replication/join_soak.py "$build/aerolith"
}

soak_parquet() {
    local peers=/var/tmp/aerolith-parquet-peers
    [[ -x $peers/bin/python ]] || micromamba create --quiet --yes --prefix $peers --override-channels --channel conda-forge \
        python=3.12 pyarrow-core libparquet libarrow-dataset python-duckdb polars
    echo "Parquet files of pyarrow, DuckDB and Polars, and $1 mutations"
    PEER_PYTHON=$peers/bin/python AEROLITH_ROUNDS=$1 /usr/bin/python3 -B tests/replication/parquet_peers.py "$build/aerolith"
}

soak_postgis() {
    tests/postgis/run.sh "$build" "${AEROLITH_SERVER:-aerolith}" "$1"
}

soak_resize() {
    local tables
    for tables in plain hashed; do
        echo "From three nodes to nine and back, under load, with $tables tables"
        "$build/tests/cluster/cluster_resize" "$build/aerolith" 9 12 "$tables"
    done
}

soak_replication() {
    echo "Replication from PostgreSQL through six nodes to PostgreSQL: $1 kills"
    AEROLITH_CHAIN_NODES=6 AEROLITH_CHAIN_KILLS=$1 /usr/bin/python3 -B tests/replication/chain_test.py "$build/aerolith"
}

soak_memory() {
    for nodes in 1 6; do
        echo "Attacks on the memory of $nodes node(s): $1 mixes"
        AEROLITH_MEMORY_NODES=$nodes AEROLITH_MEMORY_ROUNDS=$1 \
            /usr/bin/python3 -B tests/tenants/memory_test.py "$build/aerolith" attacks
        AEROLITH_CATALOG_NODES=$nodes AEROLITH_CATALOG_ATTACKS=all \
            /usr/bin/python3 -B tests/tenants/catalog_test.py "$build/aerolith"
    done
}

soak_clones() {
    echo "Clones: $((10 * $1)) seeds of the storage model, and $1 changes on six nodes"
    AEROLITH_CLONE_SEEDS=$((10 * $1)) "$build/tests/lower_unit_tests" --test-case='clones behave*'
    AEROLITH_CLONE_NODES=6 AEROLITH_CLONE_ROUNDS=$1 AEROLITH_SEED=${AEROLITH_SEED:-$RANDOM} \
        /usr/bin/python3 -B tests/tenants/clones_test.py "$build/aerolith" random
}

soak_cold() {
    local s3=/var/tmp/aerolith-seaweedfs port=$((9000 + RANDOM % 900))
    [[ -x $s3/bin/weed ]] || micromamba create --quiet --yes --prefix $s3 --override-channels --channel conda-forge seaweedfs
    export AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=secret AWS_ENDPOINT_URL=http://127.0.0.1:$port
    folder=$(mktemp -d)
    $s3/bin/weed server -dir "$folder" -ip 127.0.0.1 -ip.bind 127.0.0.1 -s3 -s3.port $port -master.port $((port + 1)) \
        -volume.port $((port + 2)) -filer.port $((port + 3)) -master.volumeSizeLimitMB 100 > "$folder/log" 2>&1 &
    trap "kill -KILL $!; rm -rf $folder" EXIT
    curl -sS -o /dev/null --noproxy '*' --retry 60 --retry-delay 1 --retry-connrefused "$AWS_ENDPOINT_URL" 2> /dev/null
    echo "The cold tier in SeaweedFS: $1 kills on six nodes"
    AEROLITH_NODES=6 AEROLITH_KILLS=$1 /usr/bin/python3 -B tests/replication/time_series_test.py "$build/aerolith"
}

soak_quotas() {
    echo "Storage quotas: $1 changes on six nodes"
    AEROLITH_NODES=6 AEROLITH_ROUNDS=$1 AEROLITH_SEED=${AEROLITH_SEED:-$RANDOM} \
        /usr/bin/python3 -B tests/tenants/quotas_test.py "$build/aerolith"
}

soak_stoppable() {
    echo "Cancelling calls and statements with large inputs: $1 rounds"
    AEROLITH_ROUNDS=$1 /usr/bin/python3 -B tests/tenants/stoppable_test.py "$build/aerolith"
}

"soak_$2" "${3:-${default_rounds[$2]}}"
