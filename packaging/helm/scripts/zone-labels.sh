# Writes the region and zone of the pod's machine as options of `aerolith start`.
set -euo pipefail
account=/var/run/secrets/kubernetes.io/serviceaccount
curl -fsS --retry 5 --retry-all-errors --cacert $account/ca.crt -H @<(echo "Authorization: Bearer $(<$account/token)") \
    "https://kubernetes.default.svc/api/v1/nodes/$MACHINE" \
    | jq -r '("region", "zone") as $name | .metadata.labels["topology.kubernetes.io/" + $name] // empty
             | "--label=\($name)=\(.)"' >/run/postgresql/labels
