# The functions of every Setup and Check in this folder. Objects are named as in `deploy/web`.
ns={{ns}}
app={{app}}
# Paths for jq: the pod template of a workload, and its first container.
POD=.spec.template.spec
MAIN='.spec.template.spec.containers[0]'
# A filter for jq that converts a quantity, such as 250m or 1Gi, to a number.
AMOUNT='(capture("(?<n>[0-9.]+)(?<u>.*)") | (.n | tonumber) * {m: 0.001, "": 1, k: 1e3, M: 1e6, G: 1e9, Ki: 1024, Mi: 1048576, Gi: 1073741824}[.u])'
k() { kubectl -n $ns "$@"; }

# For Setup

# Creates the namespace and the folder for files.
begin() {
  kubectl create namespace $ns
  mkdir -p /opt/task
  until k get serviceaccount default; do sleep 1; done
}
# login NODE: gives the node kubectl, and the folder for files.
login() { scp ~/.kube/config $1:.kube/config; ssh $1 mkdir -p /opt/task; }
# hand_over HOST: runs after the setup. Every node gets the user candidate, who has kubectl on the host and on
# controlplane, and owns the files of the task.
hand_over() {
  for node in controlplane worker1 worker2; do
    ssh $node 'useradd -m -s /bin/bash -G sudo,adm candidate
      for file in .bashrc .config .cache; do ! test -e $file || cp -r $file /home/candidate; done
      mkdir -p /opt/task /home/candidate/.kube
      chown -R candidate:candidate /opt/task /home/candidate'
  done
  for node in controlplane $1; do scp /etc/kubernetes/admin.conf candidate@$node:.kube/config; done
  chmod 600 /etc/kubernetes/manifests/*
  install -d -m 700 /var/lib/task
}
# bystanders: objects of other teams with similar names and labels, in the namespace and in one beside it.
bystanders() {
  kubectl create namespace $ns-staging
  for one in $ns/$app-legacy $ns-staging/$app; do (
    ns=${one%/*} name=${one#*/}
    backend $name
    k create configmap $name-settings --from-literal=MODE=legacy
    k label deploy/$name svc/$name cm/$name-settings owner=others
  ) done
  rolled $app-legacy
  mkdir -p /var/lib/task
  of_others > /var/lib/task/others
}
of_others() {
  kubectl get deployments,services,configmaps -A -l owner=others -o json |
    jq -r '.items[] | "\(.kind) \(.metadata.name) in \(.metadata.namespace)|\([.metadata.uid, .spec, .data] | tojson)"'
}
# deploy NAME REPLICAS CONTAINER [POD]: a Deployment. The last two are fields in YAML's flow style.
deploy() {
  k apply -f - <<EOF
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1, labels: {app: $1}}, spec: {replicas: $2, selector: {matchLabels: {app: $1}},
  template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: main, $3}], ${4:-restartPolicy: Always}}}}}
EOF
}
NGINX='image: "nginx:1.28"'
IDLE='image: "busybox:1.37", command: [sleep, "86400"]'
# rolled NAME...: waits for Deployments.
rolled() { for one in "$@"; do k rollout status deployment $one --timeout=60s; done; }
# backend NAME: a Deployment that answers with its name on port 5678, and a Service for it on port 80.
backend() {
  deploy $1 1 "image: hashicorp/http-echo, args: [-text=page-of-$1], ports: [{name: web, containerPort: 5678}]"
  k expose deployment $1 --port=80 --target-port=5678
}
# object API-VERSION KIND NAME FIELDS
object() { echo "{apiVersion: $1, kind: $2, metadata: {name: $3}, $4}" | k apply -f -; }
# The controller answers on the ports 30080 and 30443 of every node.
ingress_nginx() {
  kubectl apply -f https://raw.githubusercontent.com/kubernetes/ingress-nginx/controller-v1.14.0/deploy/static/provider/baremetal/deploy.yaml
  kubectl -n ingress-nginx patch service ingress-nginx-controller -p 'spec: {ports: [{port: 80, nodePort: 30080}, {port: 443, nodePort: 30443}]}'
  kubectl -n ingress-nginx rollout status deployment ingress-nginx-controller --timeout=90s
  sleep 5
}
gateway_api() {
  kubectl apply -f https://github.com/kubernetes-sigs/gateway-api/releases/download/v1.4.0/standard-install.yaml
  for file in crds nodeport/deploy; do
    kubectl apply -f https://raw.githubusercontent.com/nginx/nginx-gateway-fabric/v2.2.1/deploy/$file.yaml
  done
  kubectl wait --for=condition=Accepted gatewayclass/nginx --timeout=90s
}
metrics_server() {
  curl -sL https://github.com/kubernetes-sigs/metrics-server/releases/latest/download/components.yaml |
    sed 's/- --secure-port.*/&\n        - --kubelet-insecure-tls/' | kubectl apply -f -
  kubectl wait --for=condition=Available apiservice/v1beta1.metrics.k8s.io --timeout=90s
}
local_path() { kubectl apply -f https://raw.githubusercontent.com/rancher/local-path-provisioner/v0.0.32/deploy/local-path-storage.yaml; }
# remember OBJECT FILTER: notes a part of an object for `kept`.
remember() { mkdir -p /var/lib/task; get $1 "$2" > /var/lib/task/${1/\//-}; }

# For Check. A function that finds a mistake prints it and ends the goal.

# The last output may have no newline at its end.
fail() { printf '\n%s\n' "$*"; exit 1; }
# get OBJECT FILTER: the filter sees images by their short names.
get() { k get $1 -o json | case $2 in *.image*) short_images ;; *) cat ;; esac | jq -cr "$2"; }
need() {
  k get $1 >/dev/null && return
  case $1 in node/* | pv/* | sc/* | crd/* | csr/* | ns/* | priorityclass/*) fail "kubectl get $1 finds nothing." ;; esac
  fail "kubectl -n $ns get $1 finds nothing."
}
# is OBJECT PATH VALUE
is() {
  need $1
  found=$(get $1 "$2"; echo .)
  found=${found%.}
  found=${found%$'\n'}
  test "$found" != "$3"$'\n' || fail "In $1, ${2%% |*} ends with a newline, as the output of echo does."
  test "$found" = "$3" || fail "In $1, ${2%% |*} is $(echo ${found:-empty} | sed 's/^null$/not set/'), not $3."
}
# has OBJECT CONDITION REASON
has() { need $1; test "$(get $1 "$2")" = true || fail "$3"; }
# kept OBJECT FILTER
kept() { test "$(get $1 "$2")" = "$(cat /var/lib/task/${1/\//-})" || fail "$1 was changed or replaced."; }
# undisturbed: the bystanders are unchanged, and still answer.
undisturbed() {
  found=$(of_others | diff /var/lib/task/others - | sed -n 's/^< \([^|]*\)|.*/\1/p' | head -n 1)
  test -z "$found" || fail "The $found belongs to another team, and was changed or deleted."
  client default neighbor
  connects default neighbor $(get svc/$app-legacy .spec.clusterIP) 80 || fail "The Service $app-legacy of another team no longer answers."
}
# ready WORKLOAD COUNT: exactly this many pods exist, and they are up to date and ready.
ready() {
  need $1
  found=$(get $1 '.status | "\(.replicas // 0) in all, \(.readyReplicas // 0) ready, \(.updatedReplicas // 0) up to date"')
  test "$found" = "$2 in all, $2 ready, $2 up to date" || fail "The pods of $1 are: $found. Each number should be $2."
}
# runs OBJECT CONTAINER TEXT: the command of a container contains the text.
runs() { has $1 "$2 | .command + .args // [] | join(\" \") | contains(\"$3\")" "$1 does not run $3."; }
# healthy OBJECT: a pod or a node is ready.
healthy() { has $1 '.status.conditions // [] | any(.type == "Ready" and .status == "True")' "$1 is not ready."; }
# prints OBJECT COMMAND OUTPUT: runs a command in a container.
prints() {
  found=$(k exec $1 -- sh -c "$2")
  test "$found" = "$3" || fail "In $1, \"$2\" prints $(echo ${found:-nothing}), not $3."
}
# holds FILE TEXT [NODE]: compares words, whatever is between them.
holds() {
  found=$(ssh ${3:-controlplane} cat $1) || fail "There is no file $1 on ${3:-controlplane}."
  test "$(echo $found)" = "$(echo $2)" || fail "$1 contains \"$(echo $found | cut -c 1-64)\", not \"$(echo $2)\"."
}
# client NAMESPACE NAME: a new pod with the label app=NAME.
client() {
  kubectl -n $1 run probe-$2 --image=busybox:1.37 --labels=app=$2 -- sleep 600
  kubectl -n $1 wait --for=condition=Ready pod/probe-$2 --timeout=15s || fail "A new pod in the namespace $1 does not start."
}
connects() { kubectl -n $1 exec probe-$2 -- nc -z -w 2 $3 $4; }
# allowed NAMESPACE NAME HOST PORT, and blocked: whether that client can connect.
allowed() { client $1 $2; connects "$@" || fail "A pod with app=$2 in $1 cannot connect to $3:$4."; }
blocked() { client $1 $2; ! connects "$@" || fail "A pod with app=$2 in $1 can connect to $3:$4."; }
# answers TEXT CURL-ARGUMENT...
answers() { text=$1; shift; curl -s -m 3 "$@" | grep -q "$text" || fail "A request for ${*: -1} does not return $text."; }
# serves SERVICE PORT TEXT
serves() { need svc/$1; curl -s -m 3 $(get svc/$1 .spec.clusterIP):$2 | grep -q "$3" || fail "The Service $1 does not return the expected page on port $2."; }
# may USER ARGUMENT..., and may_not: ask `kubectl auth can-i`.
may() { who=$1; shift; k auth can-i --as=$who "$@" || about_user "${who##*:} cannot $*"; }
may_not() { who=$1; shift; ! k auth can-i --as=$who "$@" || about_user "${who##*:} can also $*"; }
about_user() { fail "$(echo "$1" | sed -E 's/^[^ ]+ (.*) --as-group=(.*)/The group \2 \1/')."; }
# release NAME FILTER VALUE: a field of a Helm release in `helm list`.
release() {
  found=$(helm -n $ns list -o json | jq -r ".[] | select(.name == \"$1\") | $2")
  test -n "$found" || fail "There is no release $1 in $ns."
  test "$found" = "$3" || fail "The release $1 has the ${2#.} $found, not $3."
}
