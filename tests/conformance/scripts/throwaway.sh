# Starts etcd with MEMBERS members and, if KUBERNETES is true, a control plane with the flags of kubeadm.
# If MIRROR is true, a second etcd listens on port 42379. This script runs in the simulated shell, in the sandbox.
set -e
PKI=/run/pki

start() { "$@" &>> /log & }
await() {
  local limit=$((SECONDS + 240))
  until "$@" > /dev/null 2>> /log; do
    if ((SECONDS > limit)); then tail -n 20 /log; exit 1; fi
    sleep 0.5
  done
}

# With the names, ports and token of the simulation, the members get the same IDs.
start_etcd() {
  local names=(default) prefixes=('' 2 3 4 5) token=etcd-cluster cluster=
  if ((MEMBERS > 1)); then names=($(seq 0 $((MEMBERS - 1)) | sed s/^/etcd-/)) token=etcd-cluster-1; fi
  for i in ${!names[@]}; do cluster+=,${names[i]}=http://127.0.0.1:${prefixes[i]}2380; done
  for i in ${!names[@]}; do
    ETCD_ENABLE_V2=true start etcd --name=${names[i]} --data-dir=/run/etcd-$i --initial-cluster=${cluster#,} \
      --initial-cluster-token=$token --{listen,advertise}-client-urls=http://127.0.0.1:${prefixes[i]}2379 \
      --{listen,initial-advertise}-peer-urls=http://127.0.0.1:${prefixes[i]}2380
  done
  if ${MIRROR:-false}; then
    start etcd --data-dir=/run/mirror --{listen,advertise}-client-urls=http://127.0.0.1:42379 --listen-peer-urls=http://127.0.0.1:42380
    await etcdctl --endpoints=127.0.0.1:42379 endpoint health
  fi
  await etcdctl endpoint health
  # etcd only changes its members once they have been connected for five seconds.
  if ((MEMBERS > 1)); then sleep 6; fi
}

start_api_server() {
  start kube-apiserver --etcd-servers=http://127.0.0.1:2379 --bind-address=127.0.0.1 --advertise-address=172.18.0.10 \
    --allow-privileged --authorization-mode=Node,RBAC --enable-admission-plugins=NodeRestriction --enable-bootstrap-token-auth \
    --client-ca-file=$PKI/ca.crt --tls-cert-file=$PKI/apiserver.crt --tls-private-key-file=$PKI/apiserver.key \
    --requestheader-{client-ca-file=$PKI/front-proxy-ca.crt,allowed-names=front-proxy-client} \
    --requestheader-{username-headers=X-Remote-User,group-headers=X-Remote-Group,extra-headers-prefix=X-Remote-Extra-} \
    --service-account-key-file=$PKI/sa.pub --service-account-signing-key-file=$PKI/sa.key \
    --service-account-issuer=https://kubernetes.default.svc.cluster.local --service-cluster-ip-range=10.96.0.0/12
  API_SERVER=$!
}

# With a value that it cannot read, the server may never become ready.
restart_api_server() {
  kill -9 $API_SERVER
  sleep 1
  start_api_server
  await curl -sSf --cacert $PKI/ca.crt https://127.0.0.1:6443/livez
  sleep 3
}

start_control_plane() {
  mkdir -p /tmp/stage ~/.kube
  cd /tmp/stage
  echo "apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 172.18.0.10}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubeadm version -o short | cut -d- -f1)
controlPlaneEndpoint: 127.0.0.1:6443
certificatesDir: $PKI
encryptionAlgorithm: ECDSA-P256" > kubeadm.yaml
  kubeadm init phase certs all --config=kubeadm.yaml > /dev/null
  kubeadm init phase kubeconfig all --config=kubeadm.yaml --kubeconfig-dir=. > /dev/null
  cp admin.conf ~/.kube/config

  start_api_server
  await curl -sSf --cacert $PKI/ca.crt https://127.0.0.1:6443/readyz
  kubectl --kubeconfig=super-admin.conf create clusterrolebinding kubeadm:cluster-admins \
    --clusterrole=cluster-admin --group=kubeadm:cluster-admins

  local common='--master=https://127.0.0.1:6443 --secure-port=0 --leader-elect=false'
  start kube-scheduler $common --kubeconfig=scheduler.conf
  start kube-controller-manager $common --kubeconfig=controller-manager.conf --use-service-account-credentials \
    --controllers='*,bootstrapsigner,tokencleaner' --allocate-node-cidrs --cluster-cidr=10.244.0.0/16 \
    --{root-ca,cluster-signing-cert}-file=$PKI/ca.crt --cluster-signing-key-file=$PKI/ca.key \
    --service-account-private-key-file=$PKI/sa.key
  await grep -i 'caches are synced.*garbage collector' /log
  await kubectl get serviceaccount/default configmap/kube-root-ca.crt
}

before() {
  start_etcd
  if $KUBERNETES; then start_control_plane; fi
}

# The servers end with the sandbox.
after() { :; }
