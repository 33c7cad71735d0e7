# kubectl: protobuf, OpenAPI, watches, logs, streams, RBAC, notices and faults.
source "$(dirname "$0")/common.sh"

says 600 stat -c %a "$KUBECONFIG"
says 'worker2' kubectl get nodes
kubectl create deployment web --image=nginx --replicas=2
kubectl rollout status deployment/web --timeout=120s
says "$(date -u +%Y)-" kubectl get deployment web -o 'jsonpath={.metadata.creationTimestamp}'
says 'replicas' kubectl explain deployment.spec
says 'terminationGracePeriodSeconds' kubectl explain pod.spec --output plaintext-openapiv2
# kubectl itself validates a List, with OpenAPI v2.
kubectl get deployments,daemonsets,services,nodes --all-namespaces -o yaml | kubectl create --dry-run=client -f -

# A merge by the names of containers keeps the variable that another client has set.
manifest() { kubectl create deployment shop --image="$1" --dry-run=client -o yaml; }
manifest nginx:1.27 | kubectl apply -f -
kubectl set env deployment/shop MODE=test
manifest nginx:1.28 | kubectl apply -f -
says 'nginx:1.28 test' kubectl get deployment shop -o 'jsonpath={..containers[0].image} {..env[0].value}'

pod=$(kubectl get pods -l app=web -o 'jsonpath={.items[0].metadata.name}')
says 'worker process' kubectl logs "$pod"
says "$pod" kubectl exec "$pod" -- hostname
says 'exit code 3' kubectl exec "$pod" -- sh -c 'exit 3'
says 'HELLO' kubectl exec -i "$pod" -- tr a-z A-Z <<<hello
head -c 300000 /dev/urandom >bytes
kubectl cp bytes "$pod:/usr/share/nginx/html/bytes"
kubectl cp "$pod:/usr/share/nginx/html/bytes" back
cmp bytes back
forward "$pod" 80
is 10 curl -sS -w '%{num_connects}' -o first -o second "127.0.0.1:$port/bytes"{,}
cmp bytes second

kubectl create serviceaccount reader
token=$(kubectl create token reader)
says 'User "system:serviceaccount:default:reader" cannot list' kubectl get pods --token "$token"
says 'Warning: ' kubectl run meshed --image=nginx --annotations=sidecar.istio.io/inject=true

# A header names no user.
server=$(api_server)
says Forbidden request -H "Authorization: Bearer $token" -H 'X-Client-Certificate: CN=x,O=system:masters' "$server/api/v1/pods"
head -c 4000000 /dev/zero >large
says RequestEntityTooLarge request --http1.1 --data-binary @large "$server/api/v1/namespaces/default/configmaps"
says 'with its token' curl -s -X POST "${KUBARIUM_CLUSTER%%/\?*}/up/order"
says 'Only pages of this address' curl -s -H 'Origin: https://example.com' "$KUBARIUM_CLUSTER"

says 'evicting pod' kubectl drain worker2 --ignore-daemonsets --force --dry-run=server
kubarium fault stop kubelet worker1
kubarium skip 1m
says NotReady kubectl get node worker1
says 'kubelet worker2' kubarium fault kill nothing
