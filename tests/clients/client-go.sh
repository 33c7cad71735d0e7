# client-go, as kube-controller-manager uses it: the program wins an election, and its informers feed a controller.
source "$(dirname "$0")/common.sh"

# The simulated controller manager would do the same work.
kubarium fault stop kube-controller-manager
kube-controller-manager --kubeconfig "$KUBECONFIG" --secure-port 0 --controllers replicaset-controller \
  --leader-elect-resource-name outside >log 2>&1 &
soon "$(hostname)" kubectl get lease outside --namespace kube-system
kubectl apply -f - <<'MANIFEST'
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: nginx, image: nginx}]}
MANIFEST
kubectl wait replicaset/web --for 'jsonpath={.status.readyReplicas}=2' --timeout 2m || (cat log && false)
