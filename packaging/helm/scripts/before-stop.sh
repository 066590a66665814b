# Delays the pod's SIGTERM until every Raft group keeps a quorum without this node. A hook cannot cancel the stop.
node=$(sed -n 's/^node //p' "$PGDATA/aerolith/cluster/node.conf")
while [[ -n $node ]] && ((SECONDS < MAX_WAIT_SECONDS)); do
    reason=$(aerolith cluster check-stop "$node" 2>&1) && exit
    curl -s http://127.0.0.1:9433/ready | grep -q 'has been removed' && exit
    # `helm uninstall` deletes the Service, and all pods stop together.
    getent hosts "$PEERS" >/dev/null || exit 0
    echo "before-stop: waiting: $reason" >/proc/1/fd/2
    sleep 2
done
