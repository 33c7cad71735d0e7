# client-go, as kube-controller-manager uses it: the program wins an election, and runs the cluster without an error.
source "$(dirname "$0")/common.sh"

# The simulated controller manager would do the same work.
kubarium fault stop kube-controller-manager
kube-controller-manager --kubeconfig "$KUBECONFIG" --secure-port 0 --use-service-account-credentials \
  --leader-elect-resource-name outside --leader-elect-lease-duration 5m --leader-elect-renew-deadline 4m \
  --kube-api-qps 200 --kube-api-burst 200 --flex-volume-plugin-dir "$work/plugins" >log 2>&1 &
soon "$(hostname)" kubectl get lease outside --namespace kube-system
kubectl create deployment web --image=nginx --replicas=2
kubectl rollout status deployment/web --timeout 3m || (cat log && false)
# Each watch gets a bookmark.
kubarium skip 61s
kubectl delete deployment web
soon 'No resources found' kubectl get pods

# A controller whose cache is behind gets a conflict, also from a real server.
if grep -E '^[EF][0-9]{4} |unable to decode' log | grep -v 'the object has been modified'; then
  exit 1
fi
