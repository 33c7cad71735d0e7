# What a case for one etcd member can use. $WAY says how etcd runs, and $SOURCE whether it gets flags, variables or a
# file. The real etcd runs in the shell, where it only listens on the loopback interface.
FILES=$(mktemp -d) PEER=http://127.0.0.1:47380 IMAGE=registry.k8s.io/etcd:3.6.11-0
cd "$FILES" || exit
export ETCDCTL_ENDPOINTS=http://127.0.0.1:47379
case $WAY in
  pod | statefulset | podman) LISTEN=http://0.0.0.0:47379 ;;
  *) LISTEN=$ETCDCTL_ENDPOINTS ;;
esac
USUAL="--data-dir=$FILES/data --listen-client-urls=$LISTEN --advertise-client-urls=$ETCDCTL_ENDPOINTS
  --listen-peer-urls=$PEER --initial-advertise-peer-urls=$PEER --initial-cluster=default=$PEER"

quiet() { "$@" > /dev/null 2>&1; }
compacts() {
  for n in 1 2 3; do quiet etcdctl put a $n; done
  sleep 6
  quiet etcdctl get a --rev=2 && echo kept || echo compacted
}
as_file() {
  tls='(cert-file|key-file|trusted-ca-file|client-cert-auth)'
  lines=$(printf '%s\n' "$@" | sed 's/^--//; s/=/: /')
  echo "$lines" | grep -vE "^(peer-)?$tls"
  echo client-transport-security:; echo "$lines" | grep -E "^$tls" | sed 's/^/  /'
  echo peer-transport-security:; echo "$lines" | grep -E "^peer-$tls" | sed 's/^peer-/  /'
}
as_variables() {
  for flag in "$@"; do
    name=${flag%%=*}
    echo "ETCD_$(echo "${name#--}" | tr a-z- A-Z_)=${flag#*=}"
  done
}

# The container of a pod, with the command line in $FLAGS and the variables in $VARIABLES.
container() {
  echo "{name: etcd, image: '$IMAGE', volumeMounts: [{name: files, mountPath: $FILES}], command: [etcd"
  for flag in $FLAGS; do echo "  , '$flag'"; done
  echo "  ], env: [{name: WAY, value: $WAY}"
  for variable in $VARIABLES; do echo "  , {name: ${variable%%=*}, value: '${variable#*=}'}"; done
  echo "  ]}"
}
pod() {
  echo "---
{apiVersion: v1, kind: Pod, metadata: {name: etcd, namespace: $1}, spec: {$2, containers: [$(container)],
  volumes: [{name: files, hostPath: {path: $FILES}}]}}"
}

# Each way starts etcd, and defines `runs` and `log`.
start_shell() {
  env $VARIABLES etcd $FLAGS > etcd.log 2>&1 &
  trap 'kill -9 $! 2> /dev/null; wait; rm -r "$FILES"' EXIT
  runs() { quiet kill -0 $!; }
  log() { cat etcd.log; }
}
start_unit() {
  echo "$VARIABLES" > variables
  printf '[Service]\nEnvironmentFile=%s\nExecStart=/usr/bin/etcd %s\n' $FILES/variables "$(echo $FLAGS)" > /etc/systemd/system/proof.service
  systemctl start proof
  runs() { quiet systemctl is-active proof; }
  log() { journalctl -u proof; }
}
start_static() {
  pod kube-system 'hostNetwork: true' > /etc/kubernetes/manifests/etcd.yaml
  sleep 20
  runs() { [ -n "$(crictl ps -q --name etcd)" ]; }
  log() { crictl logs "$(crictl ps -aq --name etcd | head -1)" 2>&1; }
}
start_pod() {
  pod default 'nodeName: controlplane, restartPolicy: Never' | quiet kubectl create -f -
  sleep 8
  ETCDCTL_ENDPOINTS=$(kubectl get pod etcd -o jsonpath='{.status.podIP}'):47379
  runs() { kubectl get pod etcd | grep -q Running; }
  log() { kubectl logs etcd; }
}
start_statefulset() {
  claim='accessModes: [ReadWriteOnce], storageClassName: proof'
  quiet kubectl create -f - <<END
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: files}, spec: {$claim, capacity: {storage: 1Gi}, hostPath: {path: $FILES}}}
---
{apiVersion: v1, kind: Service, metadata: {name: etcd}, spec: {clusterIP: None, selector: {app: etcd}}}
---
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: etcd}, spec: {serviceName: etcd, selector: {matchLabels: {app: etcd}},
  template: {metadata: {labels: {app: etcd}}, spec: {containers: [$(container)]}},
  volumeClaimTemplates: [{metadata: {name: files}, spec: {$claim, resources: {requests: {storage: 1Gi}}}}]}}
END
  sleep 20
  etcdctl() { kubectl exec -i etcd-0 -- etcdctl --endpoints=etcd-0.etcd:47379 "$@" 2>&1 | grep -v '^command terminated'; return ${PIPESTATUS[0]}; }
  runs() { kubectl get pod etcd-0 | grep -q 'Running  *0 '; }
  log() { kubectl logs etcd-0; }
}
start_podman() {
  echo "$VARIABLES" > variables
  quiet podman run -d --name etcd -p 47379:47379 -v $FILES:$FILES --env-file variables $IMAGE etcd $FLAGS
  runs() { [ -n "$(podman ps -q)" ]; }
  log() { podman logs etcd 2>&1; }
}

# Sets $FLAGS and $VARIABLES to these flags, of which the last one wins, with $VALUE for $NAME.
give() {
  FLAGS=$(printf '%s\n' "$@" | tac | awk -F= -v own="--$NAME" '$1 != own && !seen[$1]++ && $2 != ""'; echo ${VALUE:+--$NAME=$VALUE})
  case $SOURCE in
    variables) VARIABLES=$(as_variables $FLAGS) FLAGS= ;;
    file) as_file $FLAGS > etcd$M.yml; FLAGS=--config-file=$FILES/etcd$M.yml ;;
  esac
}

# Starts etcd with further flags. Prints "refused" if it ends before it opens a port.
configure() {
  give $USUAL "$@"
  start_$WAY
  sleep 4
  runs && return
  log | grep -q 'configuring peer listeners' && echo ends || echo refused
  exit
}
