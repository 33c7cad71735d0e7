# etcdctl on three members: keys, watches, leases, locks, users, an election and a lost quorum.
source "$(dirname "$0")/common.sh"

says OK etcdctl put greeting hello
etcdctl watch --prefix greet --rev 1 >events &
says SUCCESS etcdctl txn <<<$'value("greeting") = "hello"\n\nput greeting again\n\n\n'
soon again cat events
lease=$(etcdctl lease grant 60 | cut -d' ' -f2)
etcdctl put --lease "$lease" short-lived yes
says 'keepalived with TTL(60)' etcdctl lease keep-alive --once "$lease"
says 'attached keys([short-lived])' etcdctl lease timetolive --keys "$lease"
says held etcdctl lock door echo held
says "${ETCDCTL_ENDPOINTS##*,}" etcdctl endpoint status --cluster
ETCDCTL_ENDPOINTS=${ETCDCTL_ENDPOINTS##*,} says "Snapshot saved" etcdctl snapshot save backup.db
kubarium skip 2m
says '"Count" : 0' etcdctl get short-lived -w fields

first=$(kubarium fault kill leader)
soon OK etcdctl put after election
second=$(kubarium fault kill leader)
says 'deadline exceeded' etcdctl --command-timeout 1s get greeting
says again etcdctl get greeting --consistency s
kubarium fault restart "$first"
kubarium fault restart "$second"
soon election etcdctl get after

etcdctl user add root:secret
etcdctl user grant-role root root
etcdctl auth enable
says 'authentication failed' etcdctl --user root:wrong get greeting
says again etcdctl --user root:secret get greeting
