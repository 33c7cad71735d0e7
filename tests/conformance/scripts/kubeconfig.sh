# Refuses a cluster that is visibly in use, and deletes the objects that appear during a transcript.
# It runs in the simulated shell, in the sandbox.
set -e -o pipefail

# Objects in other namespaces than `default` are deleted with their namespace.
objects() {
  kubectl get $KINDS -o name 2> /dev/null | sort
}

before() {
  mkdir -p ~/.kube
  cp /etc/kubeconfig ~/.kube/config
  # A transcript can change the usual file.
  cp /etc/kubeconfig /tmp/.kubeconfig
  export KUBECONFIG=/tmp/.kubeconfig
  kubectl get namespaces,all,configmaps,secrets,persistentvolumeclaims -o name > /found
  if grep -Ev '/(default|kube-.*|kubernetes|local-path-storage)$' /found; then
    echo 'The cluster has these objects, so it may be in use. Create a new one.'
    exit 1
  fi
  KINDS=$(kubectl api-resources --verbs=list,delete -o name | grep -v '^events' | paste -sd,)
  objects > /before
}

after() {
  for round in $(seq 30); do
    added=$(objects | comm -13 /before -)
    if [ -z "$added" ]; then
      kubectl delete --raw /api/v1/namespaces/default/events > /dev/null 2>&1 || kubectl delete events
      return
    fi
    # An object can be gone with its owner. The next round shows what is left.
    kubectl delete $added --force --wait=false &> /dev/null || true
    if ((round > 3)); then
      kubectl patch $added --type=merge -p '{"metadata": {"finalizers": null}}' &> /dev/null || true
      for namespace in $(sed -n 's,^namespace/,,p' <<< "$added"); do
        kubectl get namespace $namespace -o json | jq '.spec.finalizers = []' |
          kubectl replace --raw /api/v1/namespaces/$namespace/finalize -f - &> /dev/null || true
      done
    fi
    sleep $round
  done
  echo "These objects cannot be deleted: $added"
  exit 1
}
