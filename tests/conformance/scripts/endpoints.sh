# Refuses an etcd that holds data, and empties it again after a section.
# It runs in the simulated shell, in the sandbox.
set -e -o pipefail

leases() { etcdctl lease list | tail -n +2; }

before() {
  { etcdctl get '' --from-key --keys-only --limit=1; etcdctl user list; etcdctl role list; leases; } > /found
  if [ -s /found ]; then
    echo 'This etcd has keys, users, roles or leases, so it may be in use. Start a new one.'
    exit 1
  fi
}

after() {
  etcdctl del '' --from-key
  # A lease can expire meanwhile.
  for lease in $(leases); do etcdctl lease revoke $lease || true; done
  for kind in user role; do
    for name in $(etcdctl $kind list); do etcdctl $kind delete $name; done
  done
}
