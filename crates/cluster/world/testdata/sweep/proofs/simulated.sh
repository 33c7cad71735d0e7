# What a case can use in a simulated cluster. The components can read the folder $FILES.
FILES=/etc/kubernetes/pki API=https://172.18.0.10:6443 CONFIG=/var/lib/kubelet/config.yaml
export ETCDCTL_CACERT=$FILES/etcd/ca.crt ETCDCTL_CERT=$FILES/etcd/server.crt ETCDCTL_KEY=$FILES/etcd/server.key
quiet() { "$@" > /dev/null 2>&1; }
code() { curl -sk -m 3 -o /dev/null -w '%{http_code}\n' "$@"; }
ends() { echo ends; exit; }
node() { kubectl get node controlplane -o jsonpath="$1"; }
# Starts the pod `probe` with these further fields.
pod() { quiet kubectl run probe --image=nginx:1.27-alpine --overrides="{\"spec\":{$1}}"; sleep 8; }
phase() { kubectl get pod probe -o jsonpath='{.status.phase} {.status.reason}'; }
restart() {
  systemctl daemon-reload; systemctl restart $1; sleep 5
  quiet systemctl is-active $1 || ends
}
# Sets a flag in the manifest of $SUBJECT, or removes it if its value is empty.
flag() {
  sed -i "/- ${1%%=*}=/d" manifest
  [ -z "${1#*=}" ] || sed -i "s#^    - $SUBJECT\$#&\n    - $1#" manifest
}
# Restarts $SUBJECT with $VALUE for $NAME, and with further flags. For kubeadm, the arguments name a phase.
configure() {
  case $SUBJECT in
    kubelet) echo "KUBELET_EXTRA_ARGS=\"${VALUE:+--$NAME=$VALUE} $*\"" > /etc/default/kubelet; restart kubelet ;;
    KubeletConfiguration) echo "${VALUE:+$NAME: $VALUE}" >> $CONFIG; restart kubelet ;;
    *.service) printf '[%s]\n%s\n' ${NAME%.*} "${VALUE:+${NAME#*.}=$VALUE}" >> $(ls /lib/systemd/system/$SUBJECT{,.d/*} | tail -1); restart $SUBJECT ;;
    kubeconfig) quiet crictl stop $(crictl ps -q --name kube-scheduler); sleep 30 ;;
    ClusterConfiguration)
      printf 'apiVersion: kubeadm.k8s.io/v1beta4\nkind: %s\n%s\n' $SUBJECT "${VALUE:+$NAME: $VALUE}" > cluster.yaml
      quiet kubeadm init phase "$@" --config cluster.yaml || ends ;;
    *)
      cp /etc/kubernetes/manifests/$SUBJECT.yaml manifest
      for one in "$@" "--$NAME=$VALUE"; do flag "$one"; done
      sed "s/^  labels:/&\n    start: s$RANDOM/" manifest > /etc/kubernetes/manifests/$SUBJECT.yaml
      sleep 30
      [ -n "$(crictl ps -q --name $SUBJECT)" ] || ends ;;
  esac
}
# Gives the scheduler a volume with $FILES.
share() { sed -i 's#\(ath: /etc/kubernetes\)/scheduler.conf#\1#; s/FileOrCreate/Directory/' /etc/kubernetes/manifests/kube-scheduler.yaml; }
# Replaces a ConfigMap with the folder that prepare.sh has made of it.
replace() { kubectl -n kube-system create configmap $1 --from-file=$1 --dry-run=client -o yaml | quiet kubectl replace -f -; }
# Edits the Corefile with sed, and starts CoreDNS again.
corefile() { sed -i "$1" coredns/Corefile; replace coredns; quiet kubectl -n kube-system delete pods -l k8s-app=kube-dns; sleep 5; }
resolves() { quiet kubectl exec probe -- nslookup $1. && echo resolves || echo fails; }
