# What a case can use with the real programs, which only listen on the loopback interface. See simulated.sh.
FILES=$(mktemp -d) API=https://127.0.0.1:47443 STORE=http://127.0.0.1:47379 PEER=http://127.0.0.1:47380
cd "$FILES" || exit
trap 'kill -9 $(jobs -p); wait; rm -r "$FILES"' EXIT
export HOME=$FILES KUBECONFIG=$FILES/kubeconfig ETCDCTL_ENDPOINTS=$STORE
quiet() { "$@" > /dev/null 2>&1; }
code() { curl -sk -m 3 -o /dev/null -w '%{http_code}\n' "$@"; }
# Starts a program, and waits until the command in the first argument succeeds.
start() {
  "${@:2}" > "$2.log" 2>&1 &
  for _ in $(seq 240); do
    quiet $1 && return
    quiet kill -0 $! || { echo ends; exit; }
    sleep 0.5
  done
}
configure() {
  local -A flags=([$SUBJECT]="${VALUE:+--$NAME=$VALUE}")
  for one in "$@"; do [ "${one%%=*}" = "--$NAME" ] || flags[$SUBJECT]+=" $one"; done
  start "curl -f $STORE/health" etcd --listen-client-urls=$STORE --advertise-client-urls=$STORE --listen-peer-urls=$PEER \
    --initial-advertise-peer-urls=$PEER --initial-cluster=default=$PEER
  quiet openssl req -x509 -newkey rsa:2048 -nodes -subj /O=system:masters/CN=admin -keyout own.key -out own.crt
  echo "{clusters: [{name: a, cluster: {server: '$API', insecure-skip-tls-verify: true}}], current-context: a,
    users: [{name: a, user: {client-certificate: own.crt, client-key: own.key}}],
    contexts: [{name: a, context: {cluster: a, user: a}}]}" | sed '1i---' > kubeconfig
  start "curl -fk --cert own.crt --key own.key $API/readyz" kube-apiserver --etcd-servers=$STORE --bind-address=127.0.0.1 \
    --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --secure-port=${API##*:} --authorization-mode=Node,RBAC \
    --{client-ca,tls-cert}-file=own.crt --{tls-private,service-account,service-account-signing}-key-file=own.key \
    --service-account-issuer=https://kubernetes.default.svc.cluster.local --service-cluster-ip-range=10.96.0.0/12 ${flags[kube-apiserver]}
  [ "$SUBJECT" = kube-apiserver ] && return
  start "grep -i caches.are.synced $SUBJECT.log" "$SUBJECT" --kubeconfig=kubeconfig --secure-port=0 --leader-elect=false \
    --controllers=nodeipam --allocate-node-cidrs --cluster-cidr=10.244.0.0/16 ${flags[$SUBJECT]}
}
