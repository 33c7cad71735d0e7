# Starts `kubarium up`, creates the objects of comparisons/objects.sh in it, and prints its session at the end.
# It runs in the simulated shell, in the sandbox.
set -e

before() {
  mkdir -p ~/.kube
  kubarium up --kubeconfig /tmp/kubeconfig > /variables 2> /log &
  until grep -q KUBARIUM_CLUSTER /variables; do
    if ((SECONDS > 200)); then cat /log; exit 1; fi
    sleep 0.5
  done
  # The shell sees the files of a real program after the next one has run.
  kubectl --kubeconfig /tmp/kubeconfig get --raw /readyz
  cp /tmp/kubeconfig ~/.kube/config
  create_objects
}

after() {
  . /variables
  kubarium save /tmp/session.txt &> /log
  cat /tmp/session.txt
}
