# The functions of every script in this folder. content/README.md describes the format.
app={{app}} ns={{ns}} word={{word}}

# For setup

# Runs before each setup.
prepare() { echo 'alias k=kubectl' >> ~/.bashrc; }
# store KEY VALUE ...
store() { while [ $# -gt 0 ]; do etcdctl put "$1" "$2"; shift 2; done; }
# grant SECONDS: prints the ID of a new lease.
grant() { etcdctl lease grant $1 | cut -d' ' -f2; }
revision() { etcdctl get / -w json | jq .header.revision; }
# Leaves unused pages in the database.
bloat() { head -c 200000 /dev/zero | etcdctl put big; etcdctl del big; store /$app/host $ns; etcdctl compaction --physical $(revision); }
id_of() { etcdctl member list | grep $1 | cut -d, -f1; }
v2() { ETCDCTL_API=2 etcdctl "$@"; }
PKI=/etc/kubernetes/pki/etcd
TLS="--cacert $PKI/ca.crt --cert $PKI/server.crt --key $PKI/server.key"
export_tls() { echo "export ETCDCTL_CACERT=$PKI/ca.crt ETCDCTL_CERT=$PKI/server.crt ETCDCTL_KEY=$PKI/server.key" >> ~/.bashrc; }
metrics_server() {
  kubectl apply -f https://github.com/kubernetes-sigs/metrics-server/releases/latest/download/components.yaml
  kubectl -n kube-system patch deployment metrics-server --type json -p '[{op: add, path: /spec/template/spec/containers/0/args/-, value: --kubelet-insecure-tls}]'
}
namespace() { kubectl create namespace $1; until kubectl -n $1 get serviceaccount default; do sleep 0.1; done; }
# pod NAME OPTION..., and deploy
pod() { kubectl run --image=nginx:1.28 "$@"; }
deploy() { kubectl create deployment --image=nginx:1.28 "$@"; }
# talker NAME TEXT OPTION...: a pod that prints a line for each word.
talker() { kubectl run $1 --image=busybox:1.37 "${@:3}" -- sh -c "printf '%s\n' $2; sleep 9999"; }
ready() { kubectl wait --for=condition=Ready pods --all "$@"; }
rolled() { kubectl rollout status deployment "$@"; }
# object API-VERSION KIND NAME FIELDS OPTION...
object() { echo "{apiVersion: $1, kind: $2, metadata: {name: $3}, $4}" | kubectl create -f - "${@:5}"; }

# For views. Each prints a line for an item, with tabs between its name and its facts.

# keys OPTION...
keys() {
  etcdctl get '' --prefix -w json "$@" | jq -r '.kvs[]? |
    [(.key, .value // "" | @base64d), if .lease then "with a lease" else empty end] | @tsv'
}
leases() {
  for id in $(etcdctl lease list | tail -n +2); do etcdctl lease timetolive $id --keys; done |
    sed -E 's/.*TTL\(([0-9]+)s\).*keys\(\[(.*)\]\)/Lease of \1 seconds\t\2/'
}
# versions KEY: the values that etcd still has.
versions() {
  for at in $(seq 2 $(revision)); do
    value=$(etcdctl get $1 --rev $at --print-value-only) && printf 'Revision %s\t%s\n' $at "${value:-no value}"
  done
}
members() {
  etcdctl member list -w json | jq -r '.members | sort_by(.name)[] |
    [.name // "New member", .peerURLs[], if .isLearner then "learner" else "voter" end] | @tsv'
}
leader() { etcdctl endpoint status --cluster | awk -F', ' '/, true, false,/ { print "Leader\t" $1 }'; }
sizes() {
  etcdctl endpoint status --cluster -w json |
    jq -r '.[] | [.Endpoint, if .Status.dbSize > 100000 then "over 100 kB" else "under 100 kB" end] | @tsv'
}
alarms() { etcdctl alarm list | sed 's/.*alarm:/Alarm /'; }
# access: users and roles, which only root can read once authentication is on.
access() (
  if etcdctl user list > /dev/null; then printf 'Authentication\toff\n'; else printf 'Authentication\ton\n'; export ETCDCTL_USER=root:$word; fi
  for name in $(etcdctl user list); do etcdctl user get $name -w json | jq -r '["User '$name'", "role " + .roles[]?] | @tsv'; done
  for name in $(etcdctl role list); do
    etcdctl role get $name -w json | jq -r '["Role '$name'", (.perm[]? | select(.key) | ["read", "write", "readwrite"][.permType // 0] +
      " " + (.key | @base64d) + (if .range_end then " up to " + (.range_end | @base64d) else "" end))] | @tsv'
  done
)
old_keys() {
  curl -s '127.0.0.1:2379/v2/keys/?recursive=true&sorted=true' | jq -r '.. | objects | select(.key) |
    [.key + " (version 2)", .value // "directory", if .ttl then "expires" else empty end] | @tsv'
}
# files FOLDER...: what they contain, or the home directory.
files() {
  for path in $(find ${@:-~} -mindepth 1 -maxdepth 1 -not -name '.*' | sort); do
    if [ -e $path/member/snap/db ]; then kind="folder"$'\t'"etcd data"; elif [ -d $path ]; then kind=folder; else kind=file; fi
    printf '%s\t%s\n' ${path#/root/} "$kind"
  done
}
# restored FOLDER: the revision with which a member starts from this data directory.
restored() {
  # The whole path would give each drill that has a `meanwhile` a notice about the size of the log.
  (cd $1/member && test -d wal) 2> /dev/null || return 0
  (serve $1; printf 'Restored data\trevision %s\n' $(revision))
}
# serve FOLDER: starts a member on this data directory, and points etcdctl at it.
serve() {
  etcd --data-dir $1 --listen-peer-urls http://127.0.0.1:17380 --{listen,advertise}-client-urls=http://127.0.0.1:17379 &> /dev/null &
  export ETCDCTL_ENDPOINTS=127.0.0.1:17379
  sleep 2
}
downgrade() {
  etcdctl $TLS endpoint status -w json |
    jq -r '.[].Status.downgradeInfo | "Downgrade\t\(if .enabled then "to " + .targetVersion else "none" end)"'
}
# database FOLDER FILTER: what the filter for jq says about the database in a data directory.
database() { etcdutl snapshot status $1/member/snap/db -w json | jq -r '"Database in '$1'\t" + ('"$2"')'; }
contexts() {
  kubectl --kubeconfig ~/.kube/config config view -o json | jq -r '.["current-context"] as $now | .contexts[] | ["Context " + .name,
    (.context | "cluster: \(.cluster)", "user: \(.user)", "namespace: \(.namespace // "default")"), (select(.name == $now) | "current")] | @tsv'
}
# The facts that drills ask for. Generated names, addresses and times differ between right answers, so they are left out.
FACTS='
def fact($name): select(. != null and . != "" and . != []) | "\($name): \(if type == "array" then join(" ") else . end)";
def pairs: . // {} | to_entries[] | select(.key | contains("kubernetes.io/") | not) | "\(.key)=\(.value)";
def container: (.image | ltrimstr("docker.io/") | ltrimstr("library/") | rtrimstr(":latest") | fact("image")),
  (.command + .args // [] | if .[1] == "-c" then .[2:] else map(if contains(" ") then tojson else . end) end | fact("runs")), (.ports[]?.containerPort | fact("port")),
  (.env[]? | "env: \(.name)=\(if .valueFrom then "from " + .valueFrom[].name else .value // "" end)"),
  (.resources.requests | pairs | fact("request")), (.resources.limits | pairs | fact("limit"));
def pod: (.containers[] | container), (.serviceAccountName | select(. != "default") | fact("account")),
  (.ephemeralContainers[]?.image | fact("debugger"));
def labels: .metadata | (.labels | pairs | select(startswith("run=") | not)), (.annotations | pairs | fact("annotation"));
def facts: .kind as $kind |
  if $kind == "Pod" then labels, (.spec | pod)
  elif $kind == "Deployment" or $kind == "StatefulSet" then .spec | (.replicas | fact("replicas")), (.template.spec | pod),
    (select(.paused) | "paused"), (select(.template.metadata.annotations | length > 0) | "restarted")
  elif $kind == "Job" then .spec.template.spec | pod
  elif $kind == "CronJob" then .spec | (select(.suspend) | "suspended"), (.schedule | fact("schedule")), (.jobTemplate.spec.template.spec | pod)
  elif $kind == "Service" then .spec | .type, (select(.clusterIP == "None") | "headless"), .externalName //
    ((.ports[]? | "port \(.port) to \(.targetPort)"), (.selector | pairs | fact("selects")))
  elif $kind == "Ingress" then .spec | (.ingressClassName | fact("class")), (.rules[] | (.host | fact("host")),
    (.http.paths[] | "\(.pathType) \(.path)", (.backend.service | "to \(.name):\(.port.number)")))
  elif $kind == "ConfigMap" then .data | pairs
  elif $kind == "Secret" then .type, if .type == "Opaque" then .data // {} | map_values(@base64d) | pairs else .data | keys[] end
  elif $kind == "Node" then labels, (.spec | (select(.unschedulable) | "cordoned"),
    (.taints[]? | select(.key | startswith("node.") | not) | "taint: \(.key)\(if .value then "=" + .value else "" end):\(.effect)"))
  elif $kind == "HorizontalPodAutoscaler" then .spec | "\(.minReplicas) to \(.maxReplicas) replicas",
    (.metrics[]?.resource | "\(.name): \(.target.averageValue // "\(.target.averageUtilization)%")")
  elif .rules then .rules[] | "\(.verbs[]) \(.resources[])" + (.resourceNames // [] | map(" " + .) | join(""))
  elif .roleRef then (.roleRef | "grants \(.kind) \(.name)"), (.subjects[]? | "to \(.kind) \(if .namespace then .namespace + ":" else "" end)\(.name)" |
    sub("User system:serviceaccount:"; "ServiceAccount "))
  else (.spec.hard | pairs), (.spec.minAvailable | fact("min available")), (.spec.maxUnavailable | fact("max unavailable")),
    (.spec.selector.matchLabels | pairs | fact("selects")), (.value | fact("value")) end;
def own: .metadata | (.deletionTimestamp or (.namespace // "" | startswith("kube-")) or (.name | test("^(kube|system|default$)"))) | not;
(.items // [.])[] | select(own) |
  [.kind + " " + .metadata.name + (.metadata.namespace | if . and . != "default" then " in " + . else "" end), facts] | @tsv'
# objects KINDS FILTER: those that are not the cluster's own. The filter for jq adds facts.
objects() { kubectl get $1 -A --field-selector metadata.namespace!=kube-system -o json | jq -r "${FACTS/, facts]/, facts, (${2:-empty})]}"; }
# globals KINDS OPTION...: the same for kinds without a namespace.
globals() { kubectl get "$@" -o json | jq -r "$FACTS"; }

# For checks. A function that finds a mistake prints it and ends the check.

fail() { echo "$*"; exit 1; }
# What the answer has printed, and the keys and values that etcd's JSON has in base64.
output() {
  cat $OUTPUT $ERRORS
  if grep -qi '^{"header"' $OUTPUT; then jq -r '.. | objects | .key, .value | strings | @base64d' $OUTPUT; fi
}
# shows TEXT..., and hides: the output has each as whole words, or none of them.
shows() { for text; do output | grep -aqwF -- "$text" || fail "The output should show \`$text\`."; done; }
hides() { for text; do ! output | grep -aqwF -- "$text" || fail "The output should not show \`$text\`."; done; }
# matches PATTERN REASON
matches() { output | grep -aqE -- "$1" || fail "$2"; }
# prints WORD...: the output is these words, whatever is between them.
prints() { test "$(echo $(tr -d '"\r' < $OUTPUT))" = "$*" || fail "The output should be only \`$*\`."; }
# logged WORD...: the same for a log, whose lines may begin with their source and their time.
logged() { sed -i -E 's/^(\[pod\S+ )?([0-9]\S+Z )?//' $OUTPUT; prints "$@"; }
# in_order WORD...: the first lines with these words come in this order.
in_order() {
  shows "$@"
  for text; do output | grep -anwF -- "$text" | head -n 1 | cut -d: -f1; done > /tmp/order
  test "$(cat /tmp/order)" = "$(sort -n /tmp/order)" || fail "The order should be \`$*\`."
}
# ends PROGRAM: the answer has not left it running.
ends() { ! pgrep $1 > /dev/null || fail 'The command should end by itself.'; }
# reached KIND/NAME CONDITION: the answer has waited for it, in whichever words it says so.
reached() { kubectl wait $1 --for condition=$2 --timeout 0 > /dev/null || fail "\`$1\` is not \`$2\` yet."; shows ${1#*/}; ends kubectl; }
# The answer has used one of the commands of etcdctl that 3.5 has deprecated.
with_etcdctl() { grep -q ^Deprecated $ERRORS || fail 'The task asks for `etcdctl`.'; }
# logs_in USER:PASSWORD
logs_in() {
  { etcdctl user add root:$word; etcdctl user grant-role root root; etcdctl auth enable; } > /dev/null
  etcdctl --user $1 user get ${1%:*} > /dev/null || fail "\`${1%:*}\` cannot log in with \`${1#*:}\`."
}
