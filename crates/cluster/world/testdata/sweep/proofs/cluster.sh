# What a case for three etcd members with TLS can use, besides etcd.sh. $M is the number of a member. Its files are in
# $FILES, at the same path in every container.
host() {
  case $WAY in
    pod) echo etcd$1.etcd ;;
    statefulset) echo etcd$1-0.etcd ;;
    podman) echo etcd$1 ;;
    *) echo 127.0.0.1 ;;
  esac
}
peer() { echo https://$(host $1):47${1}80; }
case $WAY in
  shell | unit) ANY=127.0.0.1 ;;
  *) ANY=0.0.0.0 ;;
esac

# Writes $1.crt and $1.key for every member and client, signed by the authority $2.
certificate() {
  quiet openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$2 -keyout $2.key -out $2.crt
  quiet openssl req -newkey rsa:2048 -nodes -subj /CN=$1 -keyout $1.key -out $1.csr
  echo "subjectAltName=IP:127.0.0.1$(printf ',DNS:%s' $(host 1) $(host 2) $(host 3))" > names
  quiet openssl x509 -req -in $1.csr -CA $2.crt -CAkey $2.key -CAcreateserial -days 1 -extfile names -out $1.crt
}
certificate own ca
certificate stranger other

usual() {
  echo --name=etcd$M --data-dir=$FILES/data$M --initial-cluster=etcd1=$(peer 1),etcd2=$(peer 2),etcd3=$(peer 3)
  echo --listen-peer-urls=https://$ANY:47${M}80 --initial-advertise-peer-urls=$(peer $M)
  echo --listen-client-urls=https://$ANY:47${M}79 --advertise-client-urls=https://$(host $M):47${M}79
  echo --{,peer-}cert-file=$FILES/own.crt --{,peer-}key-file=$FILES/own.key --{,peer-}trusted-ca-file=$FILES/ca.crt
}

# Each way can start and stop a member, tell whether it runs, print its log, and run a command beside it.
case $WAY in
  shell)
    trap 'kill -9 $(cat pid*) 2> /dev/null; wait; rm -r "$FILES"' EXIT
    start() { env $VARIABLES etcd $FLAGS > log$M 2>&1 & echo $! > pid$M; }
    stop() { kill $(cat pid$M); wait $(cat pid$M); }
    runs() { quiet kill -0 $(cat pid$M); }
    log() { cat log$M; }
    beside() { "$@"; }
    ;;
  unit)
    start() {
      echo "$VARIABLES" > variables$M
      printf '[Service]\nEnvironmentFile=%s\nExecStart=/usr/bin/etcd %s\n' $FILES/variables$M "$(echo $FLAGS)" > /etc/systemd/system/proof$M.service
      systemctl daemon-reload; systemctl start proof$M
    }
    stop() { systemctl stop proof$M; }
    runs() { quiet systemctl is-active proof$M; }
    log() { journalctl -u proof$M; }
    beside() { "$@"; }
    ;;
  pod | statefulset)
    echo '---
{apiVersion: v1, kind: Service, metadata: {name: etcd}, spec: {clusterIP: None, selector: {app: etcd}}}' | quiet kubectl create -f -
    own_pod() { host $M | cut -d. -f1; }
    start() {
      labels="{app: etcd, member: m$M}"
      spec="nodeName: controlplane, containers: [$(container)], volumes: [{name: files, hostPath: {path: $FILES}}]"
      echo --- > manifest
      case $WAY in
        pod) echo "{apiVersion: v1, kind: Pod, metadata: {name: etcd$M, labels: $labels}, spec: {hostname: etcd$M, subdomain: etcd, $spec}}" ;;
        *) echo "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: etcd$M}, spec: {serviceName: etcd,
             selector: {matchLabels: $labels}, template: {metadata: {labels: $labels}, spec: {$spec}}}}" ;;
      esac >> manifest
      quiet kubectl create -f manifest; sleep 8
    }
    stop() { quiet kubectl delete $WAY etcd$M --cascade=foreground; }
    runs() { kubectl get pod $(own_pod) | grep -q 'Running  *0 '; }
    log() { kubectl logs $(own_pod); }
    beside() { kubectl exec $(own_pod) -- "$@"; }
    ;;
  podman)
    start() {
      echo "$VARIABLES" > variables$M
      quiet podman run -d --name etcd$M --network ring -v $FILES:$FILES --env-file variables$M $IMAGE etcd $FLAGS
    }
    stop() { quiet podman stop etcd$M; quiet podman rm etcd$M; }
    runs() { podman ps | grep -q etcd$M; }
    log() { podman logs etcd$M 2>&1; }
    beside() { podman exec etcd$M "$@"; }
    ;;
esac

unset ETCDCTL_ENDPOINTS
anonymously() { beside etcdctl --endpoints=https://127.0.0.1:47${M}79 --cacert=$FILES/ca.crt --command-timeout=3s "$@"; }
ask() { anonymously --cert=$FILES/own.crt --key=$FILES/own.key "$@"; }
writes() { quiet ask put a 1 && echo writes || echo fails; }

# Starts the first member with $VALUE for $NAME, and with further flags. Prints "ends" if it does not keep running.
start_first() {
  M=1; give $(usual) "$@"; start; sleep 6
  runs || { echo ends; exit; }
}
start_others() {
  for M in "$@"; do NAME= VALUE= give $(usual); start; done
}
configure() { start_others 2 3; start_first "$@"; }
