# An operator with only the token of its ServiceAccount lives through each fault of the API server and of etcd.
source "$(dirname "$0")/common.sh"
maps=$(api_server)/api/v1/namespaces/default/configmaps

kubectl create serviceaccount greeter
kubectl create role greeter --resource configmaps --verb list,watch,patch
kubectl create rolebinding greeter --role greeter --serviceaccount default:greeter
sed "/client-key-data/d; s/client-certificate-data.*/token: $(kubectl create token greeter --duration 24h)/" "$KUBECONFIG" >own
KUBECONFIG=$work/own python3 -B -m kopf run --standalone --namespace default "$here/greeter.py" >log 2>&1 &

greets() {
  soon "\"name\":\"$1\"" request --json "{\"metadata\": {\"name\": \"$1\"}}" "$maps"
  soon '"greeted":"yes"' request "$maps/$1" || (cat log && false)
}
# suffers PROCESS FAULT:CURE...
suffers() {
  for pair in "${@:2}"; do
    process=$(kubarium fault "${pair%:*}" "$1")
    kubarium skip 20s
    kubarium fault "${pair#*:}" "$process"
    kubarium skip 100s
    greets "$1-${pair%:*}"
  done
}

greets before
both=({kill,stop}:restart pause:resume cut-{off,incoming,outgoing}:reconnect)
suffers kube-apiserver "${both[@]}"
suffers leader "${both[@]}" slow-disk:normal-disk stop-clock:start-clock
