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

member=${ETCDCTL_ENDPOINTS%%,*}
says '"value":"YWdhaW4="' request -d '{"key": "Z3JlZXRpbmc="}' "$member/v3/kv/range"
says "${ETCDCTL_ENDPOINTS##*,}" request -d '{}' "$member/v3/cluster/member/list"
says '"key":"ZG9vci' request -d '{"name": "ZG9vcg=="}' "$member/v3/lock/lock"
# call METHOD BYTES [OPTION...]: the headers, messages and trailers of a gRPC call.
call() { printf "$2" | request -N -D - --http2 -H 'content-type: application/grpc' --data-binary @- "$member/$1" "${@:3}" | cat -v; }
says 'grpc-status: 0' call grpc.health.v1.Health/Check '\0\0\0\0\0'
says 'grpc-status: 0' call etcdserverpb.Lease/LeaseKeepAlive '\0\0\0\0\2\10\1'
says 'grpc-status: 12' call etcdserverpb.Lease/Range '\0\0\0\0\3\n\1a'

first=$(kubarium fault kill leader)
soon OK etcdctl put after election
second=$(kubarium fault kill leader)
says 'deadline exceeded' etcdctl --command-timeout 1s get greeting
says again etcdctl get greeting --consistency s
# Only a call that asks for a leader fails without one.
kubarium skip 10s
for member in ${ETCDCTL_ENDPOINTS//,/ }; do request "$member/version" 2>/dev/null && break; done
says 'no%20leader' call etcdserverpb.KV/Range '\0\0\0\0\5\n\1a8\1' -H 'hasleader: true'
request -N -d '{"create_request": {"key": "YQ=="}}' "$member/v3/watch" >patient 2>&1 &
soon '"created":true' cat patient
kubarium skip 10s
kubarium fault restart "$first"
kubarium fault restart "$second"
soon election etcdctl get after
soon OK etcdctl put a b
soon '"events"' cat patient

etcdctl user add root:secret
etcdctl user grant-role root root
etcdctl auth enable
says 'authentication failed' etcdctl --user root:wrong get greeting
says again etcdctl --user root:secret get greeting
