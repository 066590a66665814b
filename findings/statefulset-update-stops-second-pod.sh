#!/bin/bash
# One would think that a rolling update never takes a second pod away while one is down, at least with a disruption budget.
# With podManagementPolicy: Parallel, which a quorum needs to start, the controller deletes the highest pod although a lower
# one is not ready and the budget allows no disruption. Of three nodes, one is then left.
# Seen with Kubernetes 1.34.3:   disruptions allowed: 0; replaced while db-0 is not ready: db-2
set -euo pipefail
if [[ $$ -ne 1 ]]; then
    work=$(mktemp -d)
    trap 'rm -rf "$work"' EXIT
    micromamba create -qy -p "$work/tools" --override-channels -c conda-forge \
        kubernetes-server=1.34.3 kubernetes-client=1.34.3 etcd=3.4.16 >/dev/null
    PATH=$work/tools/bin:$PATH HOME=$work timeout 300 unshare -rnp --kill-child bash "$0"
    exit
fi
cd
ip link set lo up
openssl genrsa -out key 2>/dev/null
echo admin,admin,1,system:masters >tokens
etcd &>etcd.log &
kube-apiserver --etcd-servers=http://127.0.0.1:2379 --cert-dir=. --token-auth-file=tokens --advertise-address=192.0.2.1 \
    --service-cluster-ip-range=10.96.0.0/24 --service-account-{key-file,signing-key-file}=key --service-account-issuer=test &>api.log &
{
    kubectl config set-cluster test --server=https://127.0.0.1:6443 --insecure-skip-tls-verify
    kubectl config set-credentials test --token=admin
    kubectl config set-context test --cluster=test --user=test
    kubectl config use-context test
} >/dev/null
await() { until "$@" &>/dev/null; do sleep 1; done; }
await kubectl get --raw=/readyz
kube-controller-manager --kubeconfig=.kube/config --controllers=statefulset,serviceaccount,disruption --leader-elect=false &>manager.log &
await kubectl get serviceaccount default
kubectl create poddisruptionbudget db --selector=app=db --max-unavailable=1 >/dev/null
kubectl apply -f - >/dev/null <<'YAML'
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: db}}
  template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: old}]}}
YAML
for pod in db-0:False db-1:True db-2:True; do
    await kubectl patch pod "${pod%:*}" --subresource=status \
        -p '{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "'"${pod#*:}"'"}]}}'
done
await kubectl wait pdb/db --for=jsonpath='{.status.currentHealthy}=2'
await kubectl wait statefulset/db --for=jsonpath='{.status.readyReplicas}=2'
allowed=$(kubectl get pdb db -o jsonpath='{.status.disruptionsAllowed}')
kubectl set image statefulset/db db=new >/dev/null
kubectl wait statefulset/db --for=jsonpath='{.status.updatedReplicas}=1' --timeout=60s >/dev/null
replaced=$(kubectl get pods -o jsonpath='{.items[?(@.spec.containers[0].image=="new")].metadata.name}')
echo "disruptions allowed: $allowed; replaced while db-0 is not ready: $replaced"
[[ $allowed == 0 && $replaced == db-2 ]]
