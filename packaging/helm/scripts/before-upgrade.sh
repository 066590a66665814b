# Runs before `helm upgrade` or `helm rollback` changes anything, and stops it by failing.
set -euo pipefail
nodes() { psql -XAtw -v ON_ERROR_STOP=1 -c "SELECT node FROM aerolith.nodes WHERE $1 ORDER BY node DESC"; }
ordinal="substring(address FROM '^$NAME-([0-9]+)[.]')::int"

leaving=$(nodes "$ordinal >= $REPLICAS AND role <> 'leaving'")
for node in $leaving; do aerolith cluster decommission --node "$node"; done

# A removed node cannot rejoin, so a later pod with the same name needs a new volume. Kubernetes keeps a claim until its
# pod has ended.
account=/var/run/secrets/kubernetes.io/serviceaccount
for ((pod = REPLICAS; pod <= 64; pod++)); do
    echo "url = https://kubernetes.default.svc/api/v1/namespaces/$NAMESPACE/persistentvolumeclaims/data-$NAME-$pod"
done | curl -sS --fail-early -X DELETE --config - --cacert $account/ca.crt \
    -H @<(echo "Authorization: Bearer $(<$account/token)") \
    | jq -rs 'map(select(.code != 404))[]
              | if .kind == "Status" then error(.message) else "deleting the volume \(.metadata.name)" end'

staying=$(nodes "role <> 'leaving'")
deadline=$((SECONDS + 60))
for node in $staying; do
    until aerolith cluster check-stop "$node"; do
        ((SECONDS < deadline)) || { echo "The cluster cannot spare a node, so its pods were not changed."; exit 1; }
        sleep 2
    done
done
